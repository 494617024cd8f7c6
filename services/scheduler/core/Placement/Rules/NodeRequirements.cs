using Quorate.Contracts;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Capacity;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Rules;

/// <summary>What a service needs on its node, also while it runs: its hosts, and the attributes of its rule.</summary>
internal static class NodeRequirements
{
    /// <summary>How long a service that an edit has added may take to begin its first start.</summary>
    private static readonly TimeSpan ArrivalTimeMax = TimeSpan.FromMinutes(2);

    public static bool AppliesTo(ServiceDefinition definition) => definition is not { Hosts.IsEmpty: true, Where: null, InClone: null };

    /// <summary>Why the service cannot start on a node; null if it can.</summary>
    public static string? ObjectionToStart(PlacementState state, ServiceDefinition definition, NodeName node) =>
        !AppliesTo(definition) ? null
        : definition.InClone is not null && state.Situation.Attributes is not null && state.Attribute(node, AttributeNames.Sequence) is null
            ? "it has not reported that it can run clones"
        : Objection(state, definition, node, host => IsReady(host) && state.FutureNodeOf(host) == node)
            ?? Objection(state, definition.Where, node);

    /// <summary>Why the service cannot go on running on its node; null if it can. A host counts until its stop is verified.</summary>
    public static string? ObjectionToStay(PlacementState state, ServiceRecord record) =>
        record is { State: ServiceState.Started, Owner: { } owner }
        && state.Configuration.FindService(record.Name) is { } definition && AppliesTo(definition)
        && (Objection(state, definition, owner, host => host.State != ServiceState.Failed)
            ?? (BreaksRule(state, definition, owner) ? Objection(state, definition.Where, owner) : null)) is { } objection
        && !AwaitsNewHost(state, definition, owner)
            ? objection
            : null;

    /// <summary>True if a node fails the service's rule, and no planned start of a clone is about to set the rule's attributes.</summary>
    public static bool BreaksRule(PlacementState state, ServiceDefinition definition, NodeName node) =>
        Objection(state, definition.Where, node) is not null && !AwaitsNewClone(state, node)
        && !AttributeSources.AreRestarting(state, definition.Where?.Names, node);

    /// <summary>One edit may add a rule together with the clone that sets its attribute.</summary>
    public static bool AwaitsNewClone(PlacementState state, NodeName node) =>
        state.Configuration.Services.Any(other => other.InClone?.Node == node && IsNew(state, other, node));

    /// <summary>The plan for a running service whose node no longer meets its requirements; null for any other.</summary>
    public static ServicePlan? Plan(ServiceContext context, NodeName owner) =>
        ObjectionToStay(context.State, context.Record) is not { } objection ? null
        : context.BestNode() is { } node && node != owner ? context.MoveTo(node, $"on {owner}, {objection}; moving to {node}")
        : context.Stop($"on {owner}, {objection}; no other node can take it");

    /// <summary>True if a better node that has just joined may meet the requirements later, as when its instances have started.</summary>
    public static bool AwaitsBetterNode(ServiceContext context, Score present) => context.Scores.Any(score =>
        score.Score > present && context.Newcomers.Contains(score.Node) && score.Objection is { } objection
        && (Rankings.Applies(context.Definition) || CapacityLedger.IsShortage(objection)
            || objection == ObjectionToStart(context.State, context.Definition, score.Node)));

    /// <summary>Why a node fails a rule; null if it meets it, or if the attributes are unknown, as in a simulation of a file.</summary>
    public static string? Objection(PlacementState state, NodeRule? rule, NodeName node) =>
        state.Situation.Attributes is null ? null : rule?.Objection(name => state.Attribute(node, name));

    /// <summary>One edit may add a requirement together with its host.</summary>
    private static bool AwaitsNewHost(PlacementState state, ServiceDefinition definition, NodeName owner) => definition.Hosts
        .SelectMany(requirement => requirement.Hosts).Select(state.Configuration.FindService).OfType<ServiceDefinition>()
        .Any(other => (other.InClone?.Node ?? owner) == owner && IsNew(state, other, owner));

    private static bool IsNew(PlacementState state, ServiceDefinition service, NodeName node) =>
        state.Find(service.Name) is { } record && (state.Renames.RunsUnderOldName(record) || IsArriving(state, record, node));

    /// <summary>The time also counts from the node's join, because a service can be adopted there before its hosts are.</summary>
    private static bool IsArriving(PlacementState state, ServiceRecord record, NodeName node) =>
        record is { LastOwner: null, StartFailures: 0 }
        && (record.State == ServiceState.Starting || (record.State is ServiceState.Uninitialized or ServiceState.Stopped
            && state.Membership.Nodes.Where(member => member.Name == node).Select(member => member.Since).Append(record.Since)
                .Any(since => state.Situation.Now - since < ArrivalTimeMax)));

    private static bool IsReady(ServiceRecord host) => host is { State: ServiceState.Started, Journey: null, FailedResource: null };

    private static string? Objection(PlacementState state, ServiceDefinition definition, NodeName node, Func<ServiceRecord, bool> counts)
    {
        foreach (HostRequirement requirement in definition.Hosts)
        {
            if (!requirement.Hosts.Select(state.Find).Any(host => host is not null && state.NodeOf(host) == node && counts(host)))
            {
                return $"{requirement.Target} does not run there";
            }

            if (requirement.Except is { } role && state.Find(role) is { Owner: not null } primary && state.NodeOf(primary) == node)
            {
                return $"{role} runs there, and it needs a replica";
            }
        }

        return definition.CloneAgents.Select(resource => AttributeNames.Banned + ResourceId.Of(resource.Name))
            .Where(ban => state.Attribute(node, ban) is not null)
            .Select(ban => $"its agent has banned it; repair its data, and run: quorate attributes delete {node} {ban}").FirstOrDefault();
    }
}
