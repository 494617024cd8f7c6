using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Rules;

/// <summary>Relates the attributes of a rule to the instances whose agents set them.</summary>
internal static class AttributeSources
{
    /// <summary>Added to an interval: the time for the check itself, and for its attributes to arrive.</summary>
    private static readonly TimeSpan CheckTime = TimeSpan.FromSeconds(2);

    /// <summary>True while a source on a node restarts as planned, or has had no time to set an attribute after its start.</summary>
    public static bool AreRestarting(PlacementState state, IEnumerable<string>? names, NodeName node) => (names ?? []).Any(name =>
        (Named(state, name, node).ToList() is [_, ..] named ? named : On(state, node)).Any(source => state.Find(source.Name) switch
        {
            { Journey: { Intent: Intent.Restart, StartsFailed: 0 } } => true,
            { State: ServiceState.Started, Restarts: 0, LastOwner: not null } record =>
                state.Attribute(node, name) is null && state.Situation.Now - record.Since < RefreshTimeOf(source),
            _ => false,
        }));

    /// <summary>The time in which all nodes notice a change that concerns them all; zero for attributes that no agent sets.</summary>
    public static TimeSpan RefreshTime(PlacementState state, IEnumerable<string> names, NodeName node) =>
        names.SelectMany(name => Named(state, name, node)).Select(RefreshTimeOf).DefaultIfEmpty().Max();

    /// <summary>The time in which each agent of a clone's member is checked once.</summary>
    public static TimeSpan RefreshTimeOf(ServiceDefinition member) => CheckTime + member.CloneAgents.Select(resource =>
        resource.Actions.Where(action => action is { Name: "monitor" or "status", Interval.Ticks: > 0 })
            .OrderBy(resource.Type.Actions.Contains).Select(action => action.Interval).FirstOrDefault()).DefaultIfEmpty().Max();

    /// <summary>Most agents take the attribute's name from a parameter. If none has it, any agent may be the source.</summary>
    private static IEnumerable<ServiceDefinition> Named(PlacementState state, string name, NodeName node) =>
        On(state, node).Where(instance => instance.CloneAgents.Any(resource => resource.Attributes.ContainsValue(name)));

    private static IEnumerable<ServiceDefinition> On(PlacementState state, NodeName node) =>
        state.Configuration.Services.Where(service => service.InClone?.Node == node && service.CloneAgents.Any());
}
