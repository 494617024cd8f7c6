using System.Security.Cryptography;
using System.Text;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Diagnostics;
using Quorate.Scheduler.Core.Standbys;

namespace Quorate.Scheduler.Core.Findings;

/// <summary>The stored part of a run of <see cref="Doctor"/>: what takes too long to find out for each status.</summary>
/// <param name="InspectedAt">When the nodes and the fence devices were last asked.</param>
internal sealed record Examination(DateTimeOffset InspectedAt)
{
    public const string NodeLoss = "node-loss";

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan IntervalWithProblems = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan IntervalAfterChange = TimeSpan.FromSeconds(20);

    /// <summary>The <see cref="DigestOf"/> the cluster for which the loss of each node was simulated.</summary>
    public string Digest { get; init; } = "";

    /// <summary>The same for the time of the inspection.</summary>
    public string InspectedDigest { get; init; } = "";

    public IReadOnlyDictionary<string, NodeInspection?> Nodes { get; init; } = new Dictionary<string, NodeInspection?>();

    public IReadOnlyList<FenceDeviceStatus>? Devices { get; init; }

    /// <summary>Only the problems.</summary>
    public IReadOnlyList<FindingView> Findings { get; init; } = [];

    /// <summary>Changes with whatever the outcome of a node's loss depends on.</summary>
    public static string DigestOf(ClusterView cluster) => $"{FrameOf(cluster)} " + Hash(
        cluster.Services.Select(service => $"{service.Epoch} {service.Health} {service.CheckResult} {service.Flags.Count}"));

    /// <summary>False after a change of the nodes, the configuration or the control plane, until the losses are simulated again.</summary>
    public bool Describes(ClusterView cluster) => Digest.StartsWith($"{FrameOf(cluster)} ", StringComparison.Ordinal);

    /// <summary>Without those that a change has outdated. The quorum replicas check the devices more often than this.</summary>
    public IEnumerable<FindingView> FindingsIn(ClusterView cluster) => Findings.Where(finding => finding switch
    {
        { Check: NodeLoss } => Describes(cluster),
        { Code: "fence-device" } => IsFailing(finding.Subject, cluster),
        _ => true,
    });

    public IReadOnlyList<FenceDeviceStatus>? DevicesIn(ClusterView cluster) =>
        Devices?.Select(one => one.IsUp == false && !IsFailing(one.Device, cluster) ? one with { IsUp = true } : one).ToArray();

    /// <summary>An inspection runs agents on every node, so it is repeated soon only to see whether a problem has ended.</summary>
    /// <remarks>A difference between nodes can last for months, and affects no decision. A failed comparison names its node.</remarks>
    public bool IsInspectionDue(string digest, DateTimeOffset now) => (now - InspectedAt).Duration()
        >= (Findings.All(finding => finding is { Check: NodeLoss } or { Check: StandbyExamination.Difference, Node: null }) ? Interval
            : digest == InspectedDigest ? IntervalWithProblems : IntervalAfterChange);

    private static bool IsFailing(string? device, ClusterView cluster) =>
        (cluster.Warnings ?? []).Any(warning => warning.Kind is "fence-device" or FenceFindings.WarningKind && warning.Subject == device);

    private static string FrameOf(ClusterView cluster) => Hash(
    [
        $"{cluster.Generation} {cluster.ConfigurationDigest}",
        .. cluster.Services.Where(PlannedWork.IsRestrained).Select(service => service.Name.Value),
        .. (cluster.Warnings ?? []).Where(warning => warning.Code is not null).Select(warning => $"{warning.Code} {warning.Subject}"),
    ]);

    private static string Hash(IEnumerable<string> lines) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', lines))));
}
