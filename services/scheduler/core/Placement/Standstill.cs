using Quorate.Contracts;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Predicts whether time alone gives a sweep something to do, as when a retry, a ban or a failback delay runs out.</summary>
internal static class Standstill
{
    /// <summary>True if no service waits for anything, and a sweep after <paramref name="span"/> would plan the same as one now.</summary>
    public static bool Lasts(PlacementSituation situation, TimeSpan span) =>
        situation.Services.All(IsAtRest) && Outline(situation).SequenceEqual(Outline(situation with { Now = situation.Now + span }));

    private static bool IsAtRest(ServiceRecord record) =>
        record is { Pending: null, Hold: null, Successor: null or { IsPrepared: true, Withdrawal: null, TakenAt: null } };

    private static IEnumerable<(ServiceName, PlacementAction, NodeName?, string, string?, string?)> Outline(PlacementSituation situation) =>
        FaultIsolatingPlanner.Plan(situation, new PlacementEvent.Sweep()).Services
            .Select(plan => (plan.Service, plan.Action, plan.Node, plan.Reason, plan.NoSuccessor, plan.NoReplica));
}
