using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Quorum.Core;

/// <summary>
/// When time counts as fencing (rule S7): the guard of a self-fencing node has destroyed what it ran once its lease, its stop deadline
/// and its watchdog time are over. All of them come from the row (rule S4) and are measured from this replica's own sight of the loss
/// (rule S2), so a replica that takes over waits the whole time again.
/// </summary>
public static class TimeFencing
{
    /// <summary>The rows that are due, as they become: fenced.</summary>
    public static ImmutableArray<LeaseRow> FindDue(Watch watch, Reading reading, ClusterConfiguration configuration, DateTimeOffset now) =>
        [.. Unextendable(reading)
            .Where(row => IsDue(row, watch, reading, configuration))
            .OrderBy(row => row.Node)
            .Select(row => row.Become(LeaseState.Fenced, now, ReasonFor(row)))];

    /// <summary>
    /// How long after the loss was seen the node surely runs nothing; null when no time is enough. A lost node has been silent for ttl
    /// and margin already; one whose lease was withdrawn may hold it for that long yet.
    /// </summary>
    /// <param name="row">The incarnation's.</param>
    /// <param name="arbiter">As it is now.</param>
    /// <param name="hasFenceDevice">
    /// The node can be cut off. Then its guard alone is not believed: it stands still with its machine, and a device closes that window. A
    /// watchdog does not stand still.
    /// </param>
    public static TimeSpan? WaitFor(LeaseRow row, ArbiterState arbiter, bool hasFenceDevice = false) => row switch
    {
        // Never given a lease, it never had permission to run anything; but a database that went back may have forgotten one (S14).
        { State: LeaseState.Lost, GrantedIn: 0 } when arbiter.IsTrusted => TimeSpan.Zero,
        _ when !EndsByTime(row, hasFenceDevice) && RideThroughWait(row) == TimeSpan.Zero => null,
        { State: LeaseState.Lost } => RideThroughWait(row) + row.StopDeadline + row.Watchdog,
        _ when row.IsWithdrawn(arbiter) => RideThroughWait(row) + LongestAfterWithdrawal(row),
        _ => null,
    };

    /// <summary>What a node may take from the withdrawal of its lease to the end of all it ran, by its own promise (rule S4).</summary>
    internal static TimeSpan LongestAfterWithdrawal(LeaseRow row) => row.Ttl + QuorumTiming.MarginFor(row.Ttl) + row.StopDeadline + row.Watchdog;

    /// <summary>The nodes that would count as fenced by now if their failsafe reports had arrived in time (rule S15).</summary>
    public static IEnumerable<NodeName> FindAwaitingReports(
        Watch watch, Reading reading, ClusterConfiguration configuration, QuorumTiming timing) => reading.Rows
        .Where(row => reading.MissingReports.ContainsKey(row.Node) && watch.HeldFor(LossOf(row))
            >= WaitFor(row, reading.Arbiter, HasFenceDevice(row, reading, configuration)) + WorstCase.DelayAfterOutage(timing))
        .Select(row => row.Node);

    /// <summary>How long a replica may stand still before it is restarted; null if no takeover can need its report (rule S15).</summary>
    /// <remarks>With fewer than three replicas, the report of any one is enough.</remarks>
    internal static TimeSpan? StandstillMax(Reading reading, ClusterConfiguration configuration) => reading.Rows
        .Where(row => row.FailsafeReplicas.Ids.Length > 2 && EndsByTime(row, HasFenceDevice(row, reading, configuration)))
        .Max(row => (TimeSpan?)(2 * row.Ttl));

    /// <summary>When the next row will be due; null when none waits for a time.</summary>
    public static TimeSpan? NextAt(Watch watch, Reading reading, ClusterConfiguration configuration) =>
        Unextendable(reading).Min(row => WaitOf(row, watch, reading, configuration) is { } wait ? watch.HeldAt(FactOf(row), wait) : null);

    /// <summary>True when the guard's word is enough: what the incarnation runs ends with its lease, its stop deadline and its watchdog time.</summary>
    internal static bool EndsByTime(LeaseRow row, bool hasFenceDevice) => row.IsSelfFencing && (!hasFenceDevice || row.Watchdog > TimeSpan.Zero);

    /// <summary>Time proves nothing about a lease that a majority of its replicas may still extend (rule S15).</summary>
    private static IEnumerable<LeaseRow> Unextendable(Reading reading) =>
        reading.Rows.Where(row => !reading.MissingReports.ContainsKey(row.Node));

    private static bool IsDue(LeaseRow row, Watch watch, Reading reading, ClusterConfiguration configuration) =>
        watch.HeldFor(FactOf(row)) >= WaitOf(row, watch, reading, configuration);

    /// <summary>How long <see cref="FactOf"/> must have been true.</summary>
    /// <remarks>
    /// The reports for a lost row already cover the stop after its last extension, so only the ride-through has to follow them. The whole
    /// wait must still follow the loss, which covers its last grant.
    /// </remarks>
    private static TimeSpan? WaitOf(LeaseRow row, Watch watch, Reading reading, ClusterConfiguration configuration)
    {
        TimeSpan? wait = WaitFor(row, reading.Arbiter, HasFenceDevice(row, reading, configuration));
        return wait is { } whole && FactOf(row).Kind == FactKind.Unrenewable
            && watch.HeldAt(Fact.Lost(row), whole) - watch.HeldAt(FactOf(row), TimeSpan.Zero) is { } rest && rest < whole
            ? new[] { rest, RideThroughWait(row) }.Max() : wait;
    }

    /// <summary>
    /// Also where the configuration has none any more and a device was already asked for this incarnation: a device that fails, or whose name was
    /// mistyped, must not turn into a proof by being taken out.
    /// </summary>
    private static bool HasFenceDevice(LeaseRow row, Reading reading, ClusterConfiguration configuration) =>
        configuration.FindNode(row.Node) is { HasFenceDevice: true }
        || reading.Fences.Any(fence => fence.Node == row.Node && fence.Incarnation == row.Incarnation);

    /// <summary>The lease's margin does not cover the clocks' drift during a ride-through, which therefore has its own.</summary>
    private static TimeSpan RideThroughWait(LeaseRow row) =>
        row is { RideThrough: { } limit, Watchdog.Ticks: > 0 } ? limit + QuorumTiming.MarginFor(limit) : TimeSpan.Zero;

    /// <summary>A failsafe report does not include the ride-through, which can follow the last extension.</summary>
    private static Fact FactOf(LeaseRow row) => row is { RideThrough: not null, GrantedIn: not 0 } ? Fact.Unrenewable(row) : LossOf(row);

    private static Fact LossOf(LeaseRow row) => row.State == LeaseState.Lost ? Fact.Lost(row) : Fact.Withdrawn(row);

    private static string ReasonFor(LeaseRow row) => row.GrantedIn == 0
        ? "lost, and was never given a lease"
        : "its guard has ended all services (self-fencing): "
            + $"{(RideThroughWait(row) + row.StopDeadline + row.Watchdog).TotalMilliseconds:0} ms passed after its lease expired";
}
