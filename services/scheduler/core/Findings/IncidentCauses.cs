using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Redundancy;

namespace Quorate.Scheduler.Core.Findings;

/// <summary>Decides which findings belong together.</summary>
internal sealed class IncidentCauses(ClusterView cluster, DateTimeOffset now)
{
    private const string Outage = "outage";

    /// <summary>For so long after a node has gone or returned, that explains a problem of its services or engines.</summary>
    private static readonly TimeSpan Aftermath = TimeSpan.FromMinutes(2);

    private readonly Dictionary<ServiceName, ServiceView> _services = cluster.Services.ToDictionary(service => service.Name);

    /// <summary>The nodes that are away although nobody asked for that.</summary>
    private readonly NodeName[] _missing =
        [.. (cluster.Findings ?? []).Where(one => IsAbsence(one) && Severity.IsProblem(one)).Select(one => one.Node).OfType<NodeName>()];

    public static bool IsAbsence(FindingView finding) => finding.Code is "node-lost" or "node-offline";

    /// <summary>Whether a new problem is a further effect of an open incident.</summary>
    public bool Explains(Incident incident, FindingView finding) => IsOutage(incident.Cause)
        ? IsOutage(finding) || (!cluster.IsQuorate && finding.Check == "service")
        : incident.Cause is { Node: { } node } cause && (IsAbsence(cause) || incident.Keys.Contains(FindingCodes.KeyOf(node)))
            && IsEffect(node, finding, isRecent: now - incident.BeganAt < Aftermath);

    /// <summary>New problems of one group begin one incident.</summary>
    public string GroupOf(FindingView finding) => IsOutage(finding) || !cluster.IsQuorate ? Outage
        : _missing.Where(node => IsEffect(node, finding, isRecent: true)).Select(FindingCodes.KeyOf).FirstOrDefault()
            ?? (finding.Service is null ? "cluster" : "services");

    /// <summary>The engines of a rebooted machine are still catching up, and other problems explain a simulated loss.</summary>
    public bool MayWait(FindingView finding) => finding.Severity != Severity.Critical && (finding.Check == Examination.NodeLoss
        ? (cluster.Findings ?? []).Any(other => Severity.IsProblem(other) && other.Code?.Split('-')[0] is "control" or "fence" or "node"
            && other.Check != Examination.NodeLoss)
        : _missing is [] && cluster.Nodes.Any(node => node.State == NodeState.Online && cluster.ConfirmedAt - node.Since < Aftermath
            && AbsenceEffects.Explains(node.Name, finding)));

    /// <summary>The services that the node ran when it went, of which most never get a finding.</summary>
    public IEnumerable<ServiceName> ServicesOf(FindingView cause) =>
        from node in cluster.Nodes
        where IsAbsence(cause) && node.Name == cause.Node && node.State is NodeState.Lost or NodeState.Fenced
        from service in cluster.Services
        where service.Owner == node.Name || (service.LastOwner == node.Name && service.Since >= node.Since)
        select service.Name;

    private static bool IsOutage(FindingView finding) => finding.Code is "no-quorum" or "unconfirmed" or "failsafe"
        or FindingCodes.ControlPlane + Problems.Bus or FindingCodes.ControlPlane + Problems.Node;

    private bool IsEffect(NodeName node, FindingView finding, bool isRecent) =>
        finding is { Check: "service", Service: { } name } && _services.GetValueOrDefault(name) is { } service
            ? (service.Owner == node && _missing.Contains(node)) || (isRecent && service.LastOwner == node)
            : finding.Check != Examination.NodeLoss && !IsOutage(finding)
                && (AbsenceEffects.Explains(node, finding) || (finding.Node == node && _missing.Contains(node)));
}
