using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Constraints;

/// <summary>Decides what the <c>require</c> of its dependencies means for the start or stop of a service.</summary>
/// <remarks>Source: rgmanager.md 3.11 and 4.6.</remarks>
internal static class DependencyRules
{
    private const string Missing = "dependency missing: ";

    public static bool IsAboutMissingDependency(string? reason) => reason?.StartsWith(Missing, StringComparison.Ordinal) == true;

    /// <summary>Why a started service must stop: a hard dependency is down, or a service that it excludes runs. Otherwise null.</summary>
    public static string? ReasonToStop(PlacementState state, ServiceRecord record)
    {
        if (record.State != ServiceState.Started || state.Configuration.FindService(record.Name) is not { } definition)
        {
            return null;
        }

        foreach (ServiceDependency dependency in definition.Dependencies)
        {
            ServiceRecord? other = state.Find(dependency.Target);
            if (dependency.Require == Requirement.Always && other is { Journey: null } && !state.Renames.RunsUnderOldName(other)
                && state.Situation.Earlier.GetValueOrDefault(other.Name) is not { GivesNode: true }
                && other.State is ServiceState.Stopped or ServiceState.Disabled or ServiceState.Failed or ServiceState.Uninitialized)
            {
                return $"{Missing}{dependency.Target} does not run";
            }

            if (dependency.Require == Requirement.Never && other is not null && IsStarted(state, other))
            {
                return $"{dependency.Target} runs, and the two must not run at the same time";
            }
        }

        return null;
    }

    /// <summary>The first dependency that must start before the service can; null if none. One without a record counts as met.</summary>
    public static ServiceName? Awaited(ServiceContext context) => context.Definition.Needs.Select(context.State.Find)
        .FirstOrDefault(other => other is not null && !IsStarted(context.State, other))?.Name;

    /// <summary>True if a dependency that does not run has a lower priority, and may get a node only for this service's sake.</summary>
    public static bool LendsPriority(ServiceContext context) => ServiceGraph.AllNeeds(context.Configuration, context.Record.Name)
        .Any(needed => context.State.Find(needed) is { State: not ServiceState.Started }
            && context.Configuration.FindService(needed)?.Priority > context.Definition.Priority);

    /// <summary>The record of a parked service is not updated when its owner's incarnation ends.</summary>
    private static bool IsStarted(PlacementState state, ServiceRecord record) =>
        record.State == ServiceState.Started && (!state.IsParked(record.Name) || state.MayRun(record));
}
