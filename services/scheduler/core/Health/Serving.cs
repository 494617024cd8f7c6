using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Scheduler.Core.Health;

/// <summary>
/// Decides whether a load balancer should send traffic to a service. A service has one owner, so a wrong "no" is an outage, while a wrong
/// "yes" only sends requests that would fail anyway. An unknown health therefore counts as "no" only with evidence.
/// </summary>
internal static class Serving
{
    /// <summary>After this many failures in quick succession, a start no longer shows that the service works.</summary>
    private const int FailuresMax = 2;

    /// <summary>Above the usual status interval. A service that is still up by then may only have a check that never passes.</summary>
    private static readonly TimeSpan DoubtMax = TimeSpan.FromSeconds(45);

    /// <summary>A scheduler that the cluster has gone on without for longer no longer relies on its copy of the state.</summary>
    private static readonly TimeSpan LagMax = TimeSpan.FromSeconds(30);

    /// <summary>Above the time in which a scheduler notices that it has lost the bus.</summary>
    private static readonly TimeSpan SilenceMin = TimeSpan.FromSeconds(15);

    private const int SilentTtlsMax = 3;

    /// <summary>Failsafe begins within a ttl, and the replicas report up to three times in one.</summary>
    private const double UnextendedTtlsMax = 1.5;

    /// <summary>By the stored state. Null if the service is not meant to run.</summary>
    public static bool? ByRecord(ServiceRecord record, MembershipChanged? membership) => record switch
    {
        { State: ServiceState.Started or ServiceState.Migrating, FailedResource: null } =>
            membership is { IsQuorate: true }
            && membership.Nodes.Any(node => node.State == NodeState.Online && node.Incarnation == record.OwnerIncarnation),
        { IsSwitchedOff: true, DisabledFor: null } => null,
        _ => false,
    };

    /// <inheritdoc cref="Contracts.Views.ServiceView.DoubtedUntil"/>
    public static DateTimeOffset? DoubtedUntil(ServiceRecord record) =>
        record.AwaitsCheck && Math.Max(record.ShortRuns, record.RestartTimes.Length) >= FailuresMax ? record.Since + DoubtMax : null;

    /// <summary>True if a state that is not fresh can still be relied on.</summary>
    public static bool Holds(Outage outage) => outage.Lag <= LagMax && (outage.IsAnyLeaseExtended
        ? outage.Silence <= outage.Ttl * UnextendedTtlsMax
        : outage.KeepsServices || outage.Silence <= SilenceMin || outage.Silence <= outage.Ttl * SilentTtlsMax);

    /// <summary>What a scheduler knows about an owner while its state is not fresh.</summary>
    /// <param name="Lag">How long the quorum replicas have been using the database while this scheduler could not.</param>
    /// <param name="Silence">How long the bus has worked without bringing a sign of the owner's lease.</param>
    /// <param name="Ttl">The lease time.</param>
    /// <param name="KeepsServices">True if the owner does not stop its services when its lease expires.</param>
    /// <param name="IsAnyLeaseExtended">True if failsafe works for other nodes.</param>
    internal readonly record struct Outage(TimeSpan Lag, TimeSpan Silence, TimeSpan Ttl, bool KeepsServices, bool IsAnyLeaseExtended);
}
