using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model;

namespace Quorate.Scheduler.Core.Health;

/// <summary>Decides the health of a service for every interface. See <c>docs/decisions/0032-service-health.md</c>.</summary>
/// <remarks>
/// The health is the worst of the verdicts on the data's freshness, on the nodes that may run the service, and on its record. Among equal
/// verdicts the first in that order gives the reason. The sources change independently, so each verdict can be stored with its source.
/// </remarks>
internal static class HealthRules
{
    /// <summary>From best to worst.</summary>
    public static readonly ImmutableArray<ServiceHealth> Ranking =
        [ServiceHealth.Off, ServiceHealth.Ok, ServiceHealth.Degraded, ServiceHealth.Down, ServiceHealth.Unknown];

    /// <summary>The verdict on data that is not fresh.</summary>
    public static readonly HealthVerdict Unconfirmed = Unknown("no quorum replica confirms this state, or the database is unavailable");

    /// <summary>The verdict on a host that <see cref="OfHosts"/> does not list.</summary>
    public static readonly HealthVerdict UnlistedHost = Unknown("its node has restarted or is no longer a member");

    /// <summary>The health of a service, provided that the data is fresh; see <see cref="WithFreshness"/>.</summary>
    /// <param name="record">The stored state.</param>
    /// <param name="isQuarantined">True if the service is parked.</param>
    /// <param name="hosts">The result of <see cref="OfHosts"/>, for a membership that is not older than the record.</param>
    public static HealthVerdict Of(ServiceRecord record, bool isQuarantined, IReadOnlyDictionary<string, HealthVerdict?> hosts) =>
        HostsOf(record).Select(host => hosts.GetValueOrDefault(host, UnlistedHost)).OfType<HealthVerdict>()
            .Append(OfRecord(record, isQuarantined))
            .Aggregate((worst, next) => Ranking.IndexOf(next.Health) > Ranking.IndexOf(worst.Health) ? next : worst);

    /// <summary>Sets the freshness of a view. Unless it is fresh, the health is unknown.</summary>
    public static ServiceView WithFreshness(ServiceView service, Freshness freshness) => freshness == Freshness.Fresh
        ? service with { Freshness = freshness }
        : service with { Freshness = freshness, Health = Unconfirmed.Health, HealthReason = Unconfirmed.Reason };

    /// <summary>The incarnations on which the health of a service depends: its owner, and the target of a migration.</summary>
    public static IEnumerable<string> HostsOf(ServiceRecord record)
    {
        if (record is { Owner: { } owner, OwnerIncarnation: { } incarnation })
        {
            yield return Host(owner, incarnation);
        }

        if (record.Receiver is { } receiver)
        {
            yield return Host(receiver.Node, receiver.Incarnation);
        }
    }

    /// <summary>The verdict on each current incarnation; null for one that does not lower the health of its services.</summary>
    public static IReadOnlyDictionary<string, HealthVerdict?> OfHosts(MembershipChanged? membership)
    {
        SortedDictionary<string, HealthVerdict?> hosts = new(StringComparer.Ordinal);
        foreach (MemberNode node in membership?.Nodes ?? [])
        {
            if (membership is not null && node.Incarnation is { } incarnation)
            {
                hosts[Host(node.Name, incarnation)] = OfHost(node, membership);
            }
        }

        return hosts;
    }

    /// <summary>The verdict on a record, on the assumption that its hosts are members of a quorate cluster.</summary>
    public static HealthVerdict OfRecord(ServiceRecord record, bool isQuarantined) =>
        (OfState(record, isQuarantined), StrayCopies.Describe(record)) switch
        {
            (var verdict, null) => verdict,
            ({ Health: ServiceHealth.Ok }, var copies) => Degraded($"it runs on {record.Owner}, and {copies}"),
            ({ Health: ServiceHealth.Off }, var copies) => Unknown($"it is not meant to run, but {copies}"),
            var (verdict, copies) => verdict with { Reason = $"{verdict.Reason}; {copies}" },
        };

    private static HealthVerdict OfState(ServiceRecord record, bool isQuarantined)
    {
        string reason = IncompleteServices.StatusReason(record);
        return record switch
        {
            _ when isQuarantined => Unknown("it is quarantined after an internal error, and reports about it are ignored"),
            { State: ServiceState.Failed } => Down(reason),
            { State: ServiceState.Started } => OfStarted(record, reason),
            { State: ServiceState.Migrating } => Degraded($"a migration is in progress: {reason}"),
            { Hold: { } hold } => Unknown($"it may still run on {hold.Node}, where its stop is not verified"),
            { State: ServiceState.Disabled or ServiceState.Stopped, UnverifiedTarget: { } target } =>
                Unknown($"it may run on {target}, the target of a migration whose result is not verified"),
            { State: ServiceState.Disabled, DisabledFor: { } failure, IsRemoved: false } =>
                Down($"its recovery policy has disabled it, because {failure}"),
            { IsDormant: true, Owner: null, Journey: null } => new(ServiceHealth.Off, reason),
            { State: ServiceState.Uninitialized } => Unknown("it has not been evaluated yet"),
            { State: ServiceState.Stopping } when WillBeOff(record.Journey) => Unknown($"its stop is not complete: {reason}"),
            { State: ServiceState.Disabled, Journey: null } => new(ServiceHealth.Off, reason),
            { State: ServiceState.Stopped, Journey: null } and ({ AwaitsOperator: true } or { AwaitsTransition: true }) =>
                new(ServiceHealth.Off, reason),
            { State: ServiceState.Starting } => Down($"its start is not complete: {reason}"),
            { State: ServiceState.Stopping or ServiceState.Stopped or ServiceState.Disabled } => Down(reason),
            { State: ServiceState.Recoverable or ServiceState.Recovering } => Down(reason),
            _ => Unknown($"its state {record.State} is not known to this scheduler"),
        };
    }

    /// <summary>Such a service is not called off before its stop is verified, because a program may wait for that.</summary>
    private static bool WillBeOff(Journey? journey) => journey is { Intent: Intent.Disable }
        or ({ Intent: Intent.Stop } and ({ IsOperators: true } or { KeepsStopped: true } or { RequestIds.IsEmpty: false }));

    private static HealthVerdict OfStarted(ServiceRecord record, string reason) => record switch
    {
        { FailedResource: { } resource } => Down($"{record.Owner} reports that {resource} has failed, and no recovery has begun"),
        { IsPartial: true } => Degraded($"it runs on {record.Owner} without "
            + (record.LeftStopped.IsEmpty ? "a failed non-critical resource" : string.Join(", ", record.LeftStopped))),
        { Pending.Action: NodeAction.Condstop or NodeAction.Condstart } or { PrunedFor: not null } =>
            Degraded($"a configuration change is in progress on {record.Owner}"),
        _ when IncompleteServices.FlagReason(record) is { } missing => Degraded(missing),
        { FailingCheck: { IsExhausted: true } failing, Degradation: { } report } => Degraded(
            $"its check fails on every node that can run it ({string.Join(", ", failing.Nodes)}), "
            + $"so it stays on {record.Owner} until the check passes: {report}"),
        { IsFlapping: true } => Degraded($"it runs on {record.Owner}, but failed {record.ShortRuns} times in a row soon after starting"),
        { Hold: { } hold } => Degraded($"it runs on {record.Owner}, but its stop on {hold.Node} is not verified"),
        { NoSuccessor: { } why } => Degraded(why),
        { NoReplica: { } why } => Degraded(why),
        { Degradation: { } report } => Degraded($"on {record.Owner}, {report}"),
        { Checks.Cause: { } cause } => Degraded($"it was restarted on {record.Owner}, and has passed no check since this failure: {cause}"),
        { FailedMigration.Rounds: > 0 } => Degraded($"it should leave {record.Owner}, but cannot be migrated"),
        { IsFrozen: true } => Degraded($"it runs on {record.Owner}, but is frozen and would not be recovered"),
        _ => new(ServiceHealth.Ok, reason),
    };

    private static HealthVerdict? OfHost(MemberNode node, MembershipChanged membership) => node.State switch
    {
        NodeState.Fenced => Down($"{node.Name} was fenced"),
        NodeState.Left => Down($"{node.Name} has left the cluster"),
        not NodeState.Online => Unknown($"{node.Name} is lost and not yet fenced"),
        _ when !membership.IsQuorate => Unknown($"the cluster has no quorum, so {node.Name} may have stopped it"),
        _ when BusProblems.IsSilent(node.Problems) => Unknown($"{node.Name} has lost the bus, so it cannot report a failure"),
        _ when membership.IsMaintenance => Degraded($"maintenance mode is on, so the loss of {node.Name} would not be detected"),
        _ => null,
    };

    private static string Host(NodeName node, Incarnation incarnation) => $"{node.Value}/{incarnation.Value}";

    private static HealthVerdict Degraded(string reason) => new(ServiceHealth.Degraded, reason);

    private static HealthVerdict Down(string reason) => new(ServiceHealth.Down, reason);

    private static HealthVerdict Unknown(string reason) => new(ServiceHealth.Unknown, reason);
}
