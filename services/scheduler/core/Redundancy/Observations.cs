using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Redundancy;

/// <summary>The problems that a scheduler finds without a report of quorate-repair.</summary>
public static class Observations
{
    /// <summary>The scheduler's test messages do not return: no broker is up, or an alarm blocks them.</summary>
    public static ProblemView BusOutage(string scheduler) => Down(
        null, Problems.Bus, $"Messages of {scheduler} do not pass through the broker, which commands and recovery need",
        "Check that a majority of the brokers runs, and that none has a disk or memory alarm.");

    /// <summary>The scheduler cannot use the database, or no quorum replica can commit.</summary>
    public static ProblemView DatabaseOutage(string scheduler, string reason) => Down(
        null, Problems.Database, $"The database, which commands and recovery need, is unavailable to {scheduler}: {reason.TrimEnd('.')}",
        "Run: quorate status");

    /// <summary>The scheduler's own time of day, if it differs from the database's.</summary>
    internal static IEnumerable<ProblemView> OfClock(string scheduler, TimeSpan offset) =>
        Diagnostics.ClockDifference.Describe(scheduler, offset) is not { } text ? [] :
        [
            Down(scheduler, Diagnostics.ClockDifference.Code, text, Diagnostics.ClockDifference.Remedy)
                with { Severity = Problems.Warning },
        ];

    /// <summary>The unreachable members of a broker cluster.</summary>
    public static IEnumerable<ProblemView> OfBrokers(IReadOnlyList<ComponentView> brokers) =>
        from broker in brokers
        where brokers.Count > 1 && broker.State == ComponentState.Unreachable
        select Down(
            broker.Name, Problems.Broker, $"Broker {broker.Name} is unreachable ({broker.Detail})",
            "Start that broker. If it runs, check the network and the other servers.");

    /// <summary>Standbys that are missing or not streaming.</summary>
    /// <param name="hosts">The hosts of the connection string, of which all but one should be standbys.</param>
    /// <param name="standbys">The connected standbys.</param>
    public static IEnumerable<ProblemView> OfStandbys(IReadOnlyList<string> hosts, IReadOnlyList<(string Name, bool IsStreaming)> standbys)
    {
        string[] Names(bool isStreaming) =>
            [.. standbys.Where(one => one.IsStreaming == isStreaming).Select(one => one.Name).Order(StringComparer.Ordinal)];

        (string[] streaming, string[] behind) = (Names(true), Names(false));
        int expected = Math.Max(hosts.Count - 1, standbys.Count);
        if (streaming.Length < expected)
        {
            yield return Down(
                null, Problems.Database,
                $"The database on {Problems.Enumerate(hosts)} has {streaming.Length} of {expected} standbys streaming"
                + (streaming is [] ? "" : $" ({string.Join(", ", streaming)})")
                + (behind is [] ? "" : $"; connected but not streaming: {string.Join(", ", behind)}"),
                "Check PostgreSQL's log on the standbys.");
        }
    }

    /// <summary>The server's own quorum replica, if it does not report although another replica does.</summary>
    public static IEnumerable<ProblemView> OfQuorumReplica(string server, IReadOnlyList<ComponentView> replicas) =>
        replicas.Any(replica => replica.State == ComponentState.Up)
        && !replicas.Any(replica => replica.Name == $"quorum-{server}" && replica.State != ComponentState.Unknown)
            ? [Down(
                server, Problems.Quorum, $"The quorum replica on {server} does not report", "Run there: systemctl status quorate-quorum")]
            : [];

    /// <summary>The nodes whose loss the quorum replicas have recorded, but could not publish.</summary>
    /// <param name="received">The newest membership that the schedulers received.</param>
    /// <param name="recorded">The membership in the quorum replicas' table.</param>
    public static IEnumerable<ProblemView> OfUnpublishedLosses(MembershipChanged received, MembershipChanged recorded) =>
        from node in recorded.Nodes
        where recorded.Generation > received.Generation && node.State is NodeState.Lost or NodeState.Fenced
            && received.Nodes.Any(known => known.Name == node.Name && known.State == NodeState.Online)
        select Down(
            node.Name.Value, Problems.Node, $"Node {node.Name} is lost, and its services cannot be recovered without the broker",
            "Restore the broker.");

    private static ProblemView Down(string? server, string kind, string text, string remedy) =>
        new() { Server = server, Kind = kind, Severity = Problems.Down, Text = text, Remedy = remedy };
}
