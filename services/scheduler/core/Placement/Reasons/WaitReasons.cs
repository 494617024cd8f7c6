using Quorate.Contracts;
using Quorate.Scheduler.Core.Placement.Search;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Reasons;

/// <summary>Keeps the stored reason of a service that stays down current. It runs when all services of a plan have their nodes.</summary>
internal sealed class WaitReasons(PlacementState state, Assignment? assignment)
{
    private readonly SmallestChange _change = new(state);
    private bool? _isAnyStarting;

    private bool IsAnyStarting => _isAnyStarting ??=
        state.Index.Unsettled.Exists(record => record.State == ServiceState.Starting || state.PlannedNodeOf(record) is not null);

    public ServicePlan Complete(ServicePlan plan)
    {
        if (plan is { HasNoNode: false, AwaitedService: null } || state.Find(plan.Service) is not { StartFailures: 0, Hold: null } record
            || state.Configuration.FindService(plan.Service) is not { } definition)
        {
            return plan;
        }

        ServiceRecord? dependency = record.StoppedFor is { } stop ? state.Find(stop.Dependency) : null;
        bool isStopOver = dependency is { State: ServiceState.Started, Journey: null } or { IsRemoved: true };
        SearchEntry? entry = assignment?.Entries.GetValueOrDefault(plan.Service);
        plan = plan with { ReleasesRoom = entry is { IsPlaced: false, IsUnproven: false } };
        if (plan.AwaitedService is { } needed)
        {
            // The links of a chain that is starting keep their reasons, which saves a write for each.
            bool isExplained = dependency is not null && !isStopOver && definition.Hosts.IsEmpty;
            return entry is not { IsPlaced: true } && !isExplained && state.Find(needed) is { Owner: null, Journey: null } && !IsAnyStarting
                ? plan with { IsReasonShown = true, EndsDependencyStop = isStopOver }
                : plan;
        }

        string?[] parts =
        [
            plan.Reason,
            entry is { IsPlaced: false, IsUnproven: true } ? "the search for a better placement reached its limit" : null,
            entry is { IsPlaced: true } || plan.IsDormant == true ? null : _change.For(record, definition, plan),
        ];
        return plan with
        {
            Reason = string.Join("; ", parts.OfType<string>()),
            IsReasonShown = true,
            IsDormant = plan.IsReasonShown ? plan.IsDormant : null,
            EndsDependencyStop = entry is null ? isStopOver : !entry.IsPlaced && (isStopOver || dependency is { IsSwitchedOff: false }),
        };
    }
}
