using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Relates the attributes of a rule to the instances whose agents set them.</summary>
internal static class AttributeSources
{
    /// <summary>Added to an interval: the time for the check itself, and for its attributes to arrive.</summary>
    private static readonly TimeSpan CheckTime = TimeSpan.FromSeconds(2);

    /// <summary>True while a source on a node restarts as planned, or has had no time to set an attribute after its start.</summary>
    public static bool AreRestarting(Board board, IEnumerable<string>? names, NodeName node) => names is not null && names.Any(name =>
        (Named(board, name, node).ToList() is [_, ..] named ? named : On(board, node)).Any(source => board.Find(source.Name) switch
        {
            { Journey: { Intent: Intent.Restart, StartsFailed: 0 } } => true,
            { State: ServiceState.Started, Restarts: 0, LastOwner: not null } record =>
                board.Attribute(node, name) is null && board.Situation.Now - record.Since < RefreshTimeOf(source),
            _ => false,
        }));

    /// <summary>The time in which all nodes notice a change that concerns them all; zero for attributes that no agent sets.</summary>
    public static TimeSpan RefreshTime(Board board, IEnumerable<string> names, NodeName node) =>
        names.SelectMany(name => Named(board, name, node)).Select(RefreshTimeOf).DefaultIfEmpty().Max();

    /// <summary>The time in which each agent of a clone's member is checked once.</summary>
    public static TimeSpan RefreshTimeOf(ServiceDefinition member) => CheckTime + member.CloneAgents.Select(resource =>
        resource.Actions.Where(action => action is { Name: "monitor" or "status", Interval.Ticks: > 0 })
            .OrderBy(resource.Type.Actions.Contains).Select(action => action.Interval).FirstOrDefault()).DefaultIfEmpty().Max();

    /// <summary>Most agents take the attribute's name from a parameter. If none has it, any agent may be the source.</summary>
    private static IEnumerable<ServiceDefinition> Named(Board board, string name, NodeName node) =>
        On(board, node).Where(instance => instance.CloneAgents.Any(resource => resource.Attributes.ContainsValue(name)));

    private static IEnumerable<ServiceDefinition> On(Board board, NodeName node) =>
        board.Situation.Configuration.Services.Where(service => service.InClone?.Node == node && service.CloneAgents.Any());
}
