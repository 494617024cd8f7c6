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
        : Objection(board, definition, node, host => IsReady(host) && board.WillBe(host) == node);

    /// <summary>Why the service cannot go on running on its node; null if it can. A host counts until its stop is verified.</summary>
    public static string? ObjectionToStay(Board board, ServiceRecord record) =>
        record is { State: ServiceState.Started, Owner: { } owner }
        && board.Situation.Configuration.FindService(record.Name) is { } definition && AppliesTo(definition)
        && Objection(board, definition, owner, host => host.State != ServiceState.Failed) is { } objection
        && !AwaitsNewService(board, definition, owner)
            ? objection
            : null;

    /// <summary>The plan for a running service whose node no longer meets its requirements; null for any other.</summary>
    public static ServicePlan? Plan(Case @case, NodeName owner) => ObjectionToStay(@case.Board, @case.Record) is not { } objection ? null
        : @case.Choose(above: Score.Illegal) is { } node && node != owner ? @case.Moved(node, $"on {owner}, {objection}; moving to {node}")
        : @case.Stopped($"on {owner}, {objection}; no other node can take it");

    /// <summary>True if a better node that has just joined may meet the requirements later, as when its instances have started.</summary>
    public static bool AwaitsBetterNode(Case @case, Score present) => AppliesTo(@case.Definition) && @case.Scores.Index().Any(pair =>
        pair.Item.Score > present && @case.Newcomers.Contains(pair.Item.Node) && pair.Item.Objection is { } objection
        && objection == (ObjectionToStart(@case.Board, @case.Definition, pair.Item.Node)
            ?? Promotion.Objection(new(@case.Board, @case.Record, @case.Definition, pair.Index))));

    /// <summary>Why a node fails a rule; null if it meets it, or if the attributes are unknown, as in a simulation of a file.</summary>
    public static string? Objection(Board board, NodeRule? rule, NodeName node) =>
        board.Situation.Attributes is null ? null
            : rule?.Objection(name => name == NodeRule.NodeNameAttribute ? node.Value : board.Attribute(node, name));

    /// <summary>One edit may add a requirement together with what will meet it: a host, or a clone that sets an attribute.</summary>
    private static bool AwaitsNewService(Board board, ServiceDefinition definition, NodeName owner) => definition.Hosts
        .SelectMany(requirement => requirement.Hosts).Select(board.Situation.Configuration.FindService).OfType<ServiceDefinition>()
        .Concat(board.Situation.Configuration.Services.Where(other => definition.Where is not null && other.InClone?.Node == owner))
        .Where(other => (other.InClone?.Node ?? owner) == owner).Select(other => board.Find(other.Name))
        .Any(other => other is not null && (board.Renames.RunsUnderOldName(other) || IsArriving(board, other, owner)));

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

        return Objection(board, definition.Where, node);
    }
}
