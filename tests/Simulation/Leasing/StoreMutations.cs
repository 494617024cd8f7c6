using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Failsafe;
using Quorate.Quorum.Service;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Failsafe;

namespace Quorate.Tests.Simulation.Leasing;

/// <summary>The mutations that make the database return wrong rows to one replica.</summary>
internal sealed class StoreMutations(SimulatedCluster cluster, string replica, QuorumTiming timing, ReplicaView view)
{
    /// <summary>A lease length that cancels every wait to which it is added.</summary>
    public static readonly TimeSpan NoWait = TimeSpan.FromHours(-1);

    /// <summary>By how much a mutation dates extensions back. The wait for a report is longer by as much, so it stays correct.</summary>
    public static readonly TimeSpan ExtensionLag = TimeSpan.FromSeconds(4);

    private const double TtlWithMargin = 1.1;

    private readonly World _world = cluster.World;

    public LeaseRow ForTick(LeaseRow row) =>
        _world.Breaks(Mutation.SettingsOfToday) ? row with { Ttl = timing.Ttl }
        : _world.Breaks(Mutation.MarginDropped) ? row with { Ttl = LessMargin(row.Ttl) }
        : _world.Breaks(Mutation.TimeFencesAnyNode) ? row with { IsSelfFencing = true }
        // Only a watchdog lets time fence a node that has a device.
        : _world.Breaks(Mutation.TimeFencesBesideDevices) ? row with { Watchdog = row.Watchdog + TimeSpan.FromMilliseconds(1) }
        : _world.Breaks(Mutation.RideThroughIgnored) && row.RideThrough is not null ? row with { RideThrough = TimeSpan.FromTicks(1) }
        : _world.Breaks(Mutation.ExtendedNodeIsSilent) && (row.State == LeaseState.Lost || row.IsWithdrawn(cluster.Arbiter))
            ? row with { Ttl = row.Ttl + ExtensionLag }
        : _world.Breaks(Mutation.ClosedLeaseExtended) && row.State == LeaseState.Lost && IsReported(row)
            ? row with { State = LeaseState.Live }
        : row;

    public ArbiterState ForTick(ArbiterState state)
    {
        view.Note(_world.Breaks(Mutation.ReadPositionRemembered) ? ArbiterSight.Of(state) : default);
        return state;
    }

    public LeaseRow ForCommand(LeaseRow row) => _world.Breaks(Mutation.AcceptanceTooEarly) ? row with { Ttl = NoWait } : row;

    public IEnumerable<FailsafeReport> ForgedReports() => !_world.Breaks(Mutation.ReportsIgnored) ? [] :
        from node in cluster.Configuration.Nodes
        from row in cluster.Store.Peek<NodeLeases>(NodeLeases.KeyOf(node.Name))?.Rows ?? []
        from other in cluster.Installations.Values
        select new FailsafeReport(FailsafeReport.SubjectOf(row.Node, row.Incarnation), other.Id);

    /// <summary>The length that equals <paramref name="ttl"/> once the core has added its margin.</summary>
    private static TimeSpan LessMargin(TimeSpan ttl) =>
        QuorumTiming.MarginFor(ttl / TtlWithMargin) > QuorumTiming.MarginMin ? ttl / TtlWithMargin : ttl - QuorumTiming.MarginMin;

    private bool IsReported(LeaseRow row) => cluster.Store.Peek<StoredReports>(StoredReports.Key) is { } reports
        && reports.All.Contains(new FailsafeReport(FailsafeReport.SubjectOf(row.Node, row.Incarnation), replica));
}
