using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Lets running services wait for their turn to be moved or restarted, so that each is interrupted only briefly.</summary>
/// <remarks>
/// Every start and stop in the cluster takes a turn, and only the plans with a <see cref="ServicePlan.Deferral"/> wait for one. Recoveries
/// therefore go first. Forecasts are not paced, because they show only the outcome. See decision 0064.
/// </remarks>
internal static class MovePacing
{
    /// <summary>
    /// How many services may be busy for less than a time. A slow agent mostly waits, so it gives its turn to another. The last count is
    /// what a node runs at once by default, so that no stopped service waits in its target's queue.
    /// </summary>
    private static readonly Limit[] Limits =
    [
        new(Count: 16, TimeSpan.FromSeconds(5), CountsUnchecked: false),
        new(Count: 64, TimeSpan.FromSeconds(15), CountsUnchecked: true),
        new(Count: 128, TimeSpan.MaxValue, CountsUnchecked: false),
    ];

    /// <summary>The deferrals that replace some of the plans of one evaluation.</summary>
    /// <param name="situation">Has the services that may be busy.</param>
    /// <param name="plans">By service.</param>
    /// <param name="hasTurns">False if the situation lacks busy services, and other moves are known to wait.</param>
    public static List<ServicePlan> Deferrals(
        PlacementSituation situation, IReadOnlyDictionary<ServiceName, ServicePlan> plans, bool hasTurns = true)
    {
        ClusterConfiguration configuration = situation.Configuration;
        if (!plans.Values.Any(plan => plan.Deferral is not null) || plans.Values.Any(plan => NeedsRoom(configuration, plan)))
        {
            return [];
        }

        ServiceRecord[] services = [.. situation.Services.Where(record => !situation.Parked.Contains(record.Name))];
        HashSet<ServiceName> busy = [.. services.Where(IsBusy).Select(record => record.Name)];
        ServiceName[] urgent =
        [
            .. plans.Values.Where(plan => plan is { Deferral: null } and ({ GivesNode: true } or { Action: PlacementAction.Condstart }))
                .Select(plan => plan.Service),
        ];
        int turns = !hasTurns ? 0
            : Limits.Min(limit => limit.Count - services.Count(record => limit.Counts(record, situation.Now))) - urgent.Length;
        busy.UnionWith(urgent);

        // The services that a drain has left down keep their turns, so that it cannot take down the others too. A shutdown cannot wait.
        int stranded = services.Count(IsStranded);
        HashSet<ServiceName> drained =
        [
            .. from record in services
               where record.Owner is { } owner && situation.Membership.IsDrained(owner) && !situation.Membership.IsHandingOver(owner)
               select record.Name,
        ];

        List<ServicePlan> deferrals = [];
        HashSet<ServiceName> decided = [];
        foreach (ServicePlan plan in plans.Values.Where(plan => plan.Deferral is not null)
            .OrderBy(plan => configuration.FindService(plan.Service)?.Priority).ThenBy(plan => plan.Service))
        {
            // Services that are tied to each other were planned together, and one that has begun may wait for the others.
            HashSet<ServiceName> group = decided.Contains(plan.Service) ? [] : GroupOf(configuration, plan.Service);
            ServicePlan[] waiting = [.. group.Order().Select(name => plans.GetValueOrDefault(name)?.Deferral).OfType<ServicePlan>()];
            decided.UnionWith(group);
            if (turns > (drained.Contains(plan.Service) ? stranded : 0) || group.Overlaps(busy))
            {
                turns -= waiting.Length;
            }
            else
            {
                deferrals.AddRange(waiting);
            }
        }

        return deferrals;
    }

    /// <summary>The plan with the deferral that may replace it. Clones and their followers have an order of their own.</summary>
    public static ServicePlan WithDeferral(ServiceContext context, ServicePlan plan) =>
        plan.Action is PlacementAction.Relocate or PlacementAction.Replace or PlacementAction.Condstop
        && context is { Definition: { InClone: null, Hosts.IsEmpty: true }, State.Correction: null }
            ? plan with { Deferral = context.Postpone($"it waits for its turn: {plan.Reason}") }
            : plan;

    /// <summary>Such a plan may count on the other moves of its evaluation.</summary>
    private static bool NeedsRoom(ClusterConfiguration configuration, ServicePlan plan) =>
        plan.AwaitedNode is not null || (plan.GivesNode && configuration.FindService(plan.Service) is { Exclusive: > 0 });

    private static bool IsBusy(ServiceRecord record) =>
        record.AwaitsPlacement || record.Pending is { Action: not (NodeAction.Probe or NodeAction.Migrate) };

    private static bool IsStranded(ServiceRecord record) =>
        record is { Checks.IsDisplaced: true } and not { State: ServiceState.Disabled, DisabledFor: null }
            and ({ StartFailures: > 0 } or { Checks.Result: CheckResult.Failed });

    private static HashSet<ServiceName> GroupOf(ClusterConfiguration configuration, ServiceName service) =>
        [.. ServiceGraph.Closure([service], name => ServiceGraph.Neighbors(configuration, name))];

    /// <param name="CountsUnchecked">A daemon can still be starting until its first check has passed.</param>
    private readonly record struct Limit(int Count, TimeSpan AgeMax, bool CountsUnchecked)
    {
        /// <summary>A service that keeps failing takes no turn, or enough of them would prevent every move.</summary>
        public bool Counts(ServiceRecord record, DateTimeOffset now) =>
            record is { IsFlapping: false, StartFailures: 0, Hold: null }
            && (now - (record.Pending?.EditedAt ?? record.Since)).Duration() < AgeMax
            && (IsBusy(record) || (CountsUnchecked && record is { State: ServiceState.Started, Checks.Result: CheckResult.Pending }));
    }
}
