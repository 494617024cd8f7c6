using Quorate.Scheduler.Core.Placement;

namespace Quorate.Bench;

/// <summary>The plans for 10,000 services on 100 nodes. Each returns the number of services that it starts or moves.</summary>
internal static class LargePlans
{
    public static IEnumerable<(string Title, int Repetitions, Func<int> Plan)> All()
    {
        foreach ((string title, PlacementSituation lost) in Clusters())
        {
            PlacementSituation stopped = LargeCluster.AllStopped(lost);
            yield return ($"{title}, one node lost", 201, () => Placed(Planner.Plan(lost, LargeCluster.Loss(lost))));
            yield return ($"{title}, all start", 9, () => Placed(Planner.Plan(stopped, new PlacementEvent.QuorumFormed())));
        }
    }

    private static int Placed(PlacementPlan plan) => plan.Services.Count(service => service.Action != PlacementAction.LeaveAlone);

    private static IEnumerable<(string, PlacementSituation)> Clusters()
    {
        yield return ("planner 10000x100", LargeCluster.OneNodeLost(10_000, 100));
        yield return ("with capacities", LargeCluster.OneNodeLost(10_000, 100, hasCapacity: true));
        yield return ("95% full", FullCluster.OneNodeLost(largest: 8, priorities: 1));
        yield return ("95%, tight fit", FullCluster.OneNodeLost(largest: 24, priorities: 1));
        yield return ("95%, oversized", FullCluster.OneNodeLost(largest: 40, priorities: 1));
        yield return ("95%, priorities", FullCluster.OneNodeLost(largest: 40, priorities: 3));
    }
}
