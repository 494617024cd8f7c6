using Quorate.Contracts;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>What a service needs on its node, also while it runs: its hosts, and the attributes of its rule.</summary>
internal static class NodeRequirements
{
    /// <summary>How long a service that an edit has added may take to begin its first start.</summary>
    private static readonly TimeSpan ArrivalTimeMax = TimeSpan.FromMinutes(2);

    public static bool AppliesTo(ServiceDefinition definition) => definition is not { Hosts.IsEmpty: true, Where: null, InClone: null };

    /// <summary>Why the service cannot start on a node; null if it can.</summary>
    public static string? ObjectionToStart(Board board, ServiceDefinition definition, NodeName node) => !AppliesTo(definition) ? null
        : definition.InClone is not null && board.Situation.Attributes is not null && board.Attribute(node, AttributeNames.Sequence) is null
            ? "it has not reported that it can run clones; a node of an older release never does"
        : Objection(board, definition, node, host => IsReady(host) && board.WillBe(host) == node)
            ?? Objection(board, definition.Where, node);

    /// <summary>Why the service cannot go on running on its node; null if it can. A host counts until its stop is verified.</summary>
    public static string? ObjectionToStay(Board board, ServiceRecord record) =>
        record is { State: ServiceState.Started, Owner: { } owner }
        && board.Situation.Configuration.FindService(record.Name) is { } definition && AppliesTo(definition)
        && (Objection(board, definition, owner, host => host.State != ServiceState.Failed)
            ?? (BreaksRule(board, definition, owner) ? Objection(board, definition.Where, owner) : null)) is { } objection
        && !AwaitsNewHost(board, definition, owner)
            ? objection
            : null;

    /// <summary>True if a node fails the service's rule, and no planned start of a clone is about to set the rule's attributes.</summary>
    public static bool BreaksRule(Board board, ServiceDefinition definition, NodeName node) =>
        Objection(board, definition.Where, node) is not null && !AwaitsNewClone(board, node)
        && !AttributeSources.AreRestarting(board, definition.Where?.Names, node);

    /// <summary>One edit may add a rule together with the clone that sets its attribute.</summary>
    public static bool AwaitsNewClone(Board board, NodeName node) =>
        board.Situation.Configuration.Services.Any(other => other.InClone?.Node == node && IsNew(board, other, node));

    /// <summary>The plan for a running service whose node no longer meets its requirements; null for any other.</summary>
    public static ServicePlan? Plan(Case @case, NodeName owner) => ObjectionToStay(@case.Board, @case.Record) is not { } objection ? null
        : @case.Choose(above: Score.Illegal) is { } node && node != owner ? @case.Moved(node, $"on {owner}, {objection}; moving to {node}")
        : @case.Stopped($"on {owner}, {objection}; no other node can take it");

    /// <summary>True if a better node that has just joined may meet the requirements later, as when its instances have started.</summary>
    public static bool AwaitsBetterNode(Case @case, Score present) => @case.Scores.Any(score =>
        score.Score > present && @case.Newcomers.Contains(score.Node) && score.Objection is { } objection
        && (Rankings.Applies(@case.Definition) || Room.IsLacking(objection)
            || objection == ObjectionToStart(@case.Board, @case.Definition, score.Node)));

    /// <summary>Why a node fails a rule; null if it meets it, or if the attributes are unknown, as in a simulation of a file.</summary>
    public static string? Objection(Board board, NodeRule? rule, NodeName node) =>
        board.Situation.Attributes is null ? null : rule?.Objection(name => board.Attribute(node, name));

    /// <summary>One edit may add a requirement together with its host.</summary>
    private static bool AwaitsNewHost(Board board, ServiceDefinition definition, NodeName owner) => definition.Hosts
        .SelectMany(requirement => requirement.Hosts).Select(board.Situation.Configuration.FindService).OfType<ServiceDefinition>()
        .Any(other => (other.InClone?.Node ?? owner) == owner && IsNew(board, other, owner));

    private static bool IsNew(Board board, ServiceDefinition service, NodeName node) =>
        board.Find(service.Name) is { } record && (board.Renames.RunsUnderOldName(record) || IsArriving(board, record, node));

    /// <summary>The time also counts from the node's join, because a service can be adopted there before its hosts are.</summary>
    private static bool IsArriving(Board board, ServiceRecord record, NodeName node) => record is { LastOwner: null, StartFailures: 0 }
        && (record.State == ServiceState.Starting || (record.State is ServiceState.Uninitialized or ServiceState.Stopped
            && board.Situation.Membership.Nodes.Where(member => member.Name == node).Select(member => member.Since).Append(record.Since)
                .Any(since => board.Situation.Now - since < ArrivalTimeMax)));

    private static bool IsReady(ServiceRecord host) => host is { State: ServiceState.Started, Journey: null, FailedResource: null };

    private static string? Objection(Board board, ServiceDefinition definition, NodeName node, Func<ServiceRecord, bool> counts)
    {
        foreach (HostRequirement requirement in definition.Hosts)
        {
            if (!requirement.Hosts.Select(board.Find).Any(host => host is not null && board.NodeOf(host) == node && counts(host)))
            {
                return $"{requirement.Target} does not run there";
            }

            if (requirement.Except is { } role && board.Find(role) is { Owner: not null } primary && board.NodeOf(primary) == node)
            {
                return $"{role} runs there, and it needs a replica";
            }
        }

        return definition.CloneAgents.Select(resource => AttributeNames.Banned + ResourceId.Of(resource.Name))
            .Where(ban => board.Attribute(node, ban) is not null)
            .Select(ban => $"its agent has banned it; repair its data, and run: quorate attributes delete {node} {ban}").FirstOrDefault();
    }
}
