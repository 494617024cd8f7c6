using System.Collections.Immutable;
using System.Globalization;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Model.Failsafe;

namespace Quorate.Quorum.Core;

/// <summary>Whether an operator's word opens a new era (rule S14).</summary>
public static class ArbiterAcceptance
{
    /// <summary>
    /// Accepts only the era that is not trusted, and only after every lease that may have been granted in the forgotten time has run out and
    /// its node has had the time it promised to stop: such a lease is in no row, so only time can end it (rules S1, S7). Where no time ends
    /// what a node runs, because it keeps its services, is in maintenance or has a guard that destroys nothing, that incarnation has to end first.
    /// </summary>
    /// <param name="order">The operator's word.</param>
    /// <param name="stored">The arbiter's row.</param>
    /// <param name="highest">The furthest point anybody is known to have seen; the new era lies beyond it.</param>
    /// <param name="rows">The lease rows that are left.</param>
    /// <param name="distrustedFor">How long this replica has seen the arbiter distrusted, by its own clock; null when it has not.</param>
    /// <param name="configuration">Which nodes have fence devices: there a guard alone is not believed.</param>
    /// <param name="timing">Today's times, for leases that no row knows.</param>
    public static ArbiterAcceptanceDecision Decide(
        AcceptArbiter order, ArbiterState stored, ArbiterSight highest, ImmutableArray<LeaseRow> rows, TimeSpan? distrustedFor, ClusterConfiguration configuration,
        QuorumTiming timing)
    {
        if (stored.IsTrusted)
        {
            return order.Era < stored.Era
                ? new ArbiterAcceptanceDecision(ResultCode.Success, null,
                    Text($"era {order.Era} has already ended: era {stored.Era} is trusted"))
                : new ArbiterAcceptanceDecision(ResultCode.Invalid, null,
                    "no loss of committed data was detected; there is nothing to accept");
        }

        if (order.Era != stored.Era)
        {
            return new ArbiterAcceptanceDecision(
                ResultCode.Invalid, null,
                    Text($"the untrusted database is in era {stored.Era}, not {order.Era}: check quorate arbiter status"));
        }

        TimeSpan left = WaitFor(rows, timing) - (distrustedFor ?? TimeSpan.Zero);
        if (left > TimeSpan.Zero)
        {
            return new ArbiterAcceptanceDecision(
                ResultCode.Again, null,
                Text($"nodes may still run services under leases that the database lost: retry in {Math.Ceiling(left.TotalSeconds)} s"));
        }

        return rows.Where(row => MayRunUnknown(row, configuration)).Select(row => row.Node.Value).Order(StringComparer.Ordinal).ToArray() is [_, ..] unknown
            ? new ArbiterAcceptanceDecision(
                ResultCode.Again, null,
                $"these nodes may run services unknown to the database and are not guaranteed to self-fence: {string.Join(", ", unknown)}. "
                + "Wait until they rejoin. In maintenance mode, run quorate maintenance off. If a node keeps its services or does not "
                + "rejoin, restart quorate-node there. If a node is lost, make sure that it is off and run quorate fence ack NODE")
            : new ArbiterAcceptanceDecision(ResultCode.Success, Math.Max(stored.Era, highest.Era) + 1, Text($"era {Math.Max(stored.Era, highest.Era) + 1} begins"));
    }

    /// <summary>Postpones an acceptance while a majority of replicas may still extend a lease (rule S15).</summary>
    /// <param name="decision">The result of <see cref="Decide"/>.</param>
    /// <param name="missing"><see cref="Reading.MissingReports"/> of the newest reading.</param>
    public static ArbiterAcceptanceDecision AwaitReports(
        ArbiterAcceptanceDecision decision, ImmutableSortedDictionary<NodeName, ReplicaSet> missing) =>
        decision.NewEra is null || missing.IsEmpty ? decision : new ArbiterAcceptanceDecision(
            ResultCode.Again, null,
            $"failsafe may still extend the leases of {string.Join(", ", missing.Keys)}. Make sure that these quorum replicas run and "
                + $"reach the database, then retry: {ReplicaSet.Of(missing.Values.SelectMany(set => set.Ids))}. "
                + "If they are permanently gone, see docs/backup.md");

    /// <summary>
    /// True for an incarnation that has not ended and that no time ends: it may run what the forgotten time placed on it, which the rows of the
    /// services do not say, so after the acceptance others would start it (rules S1, S7). One that never held a lease and still
    /// speaks runs nothing: it hears that there is no quorum. One that was given a lease without hearing of it is told to come anew
    /// (<see cref="Admission.AnswerWithoutLease"/>): that it runs nothing is its own word, and a new incarnation is the proof.
    /// </summary>
    private static bool MayRunUnknown(LeaseRow row, ClusterConfiguration configuration) =>
        !row.HasEnded && (row.State == LeaseState.Lost || row.GrantedIn != 0)
        && !TimeFencing.EndsByTime(row, configuration.FindNode(row.Node) is { HasFenceDevice: true });

    /// <summary>How long after the distrust no lease of the forgotten time can last any more, nor its node still be stopping.</summary>
    public static TimeSpan WaitFor(ImmutableArray<LeaseRow> rows, QuorumTiming timing) =>
        rows.Select(row => row.Ttl + QuorumTiming.MarginFor(row.Ttl) + row.StopDeadline + row.Watchdog)
            .Append(timing.Ttl + timing.Margin + timing.StopDeadline + QuorumTiming.GuardWatchdog).Max();

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
