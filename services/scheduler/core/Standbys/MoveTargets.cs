using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Core.Placement.Rules;

namespace Quorate.Scheduler.Core.Standbys;

/// <summary>A node that verifies a service before an operator's command may move it there.</summary>
internal sealed record MoveTarget(ServiceName Service, NodeName Node, Incarnation Incarnation);

/// <summary>Decides which nodes verify a service before a command is decided. The latest examination can be minutes old.</summary>
internal static class MoveTargets
{
    /// <summary>False for a command that cannot be refused for a verification. It needs no membership, so it costs no query.</summary>
    public static bool IsConcerned(
        ServiceRecord service, ServiceDefinition? definition, CommandKind kind, NodeName? node, string? argument) =>
        kind switch
        {
            CommandKind.Relocate => argument != FailedVerifications.Force,
            CommandKind.Ban => node is not null && node == service.Owner,
            _ => false,
        }
        && service is { State: ServiceState.Started or ServiceState.Stopped, IsFrozen: false, Journey: null }
        && definition is { InClone: null }
        && (service.FailsOn is not null || ResourceOrder.Start(definition.Tree).Any(resource => MayHaveCommand(resource, service)));

    /// <summary>Empty if the command is decided at once.</summary>
    public static MoveTarget[] Of(ServiceSituation situation, CommandKind kind, NodeName? node, string? argument = null) =>
        situation is { Service: var service, Membership: { IsQuorate: true, IsLocked: false } membership }
        && IsConcerned(service, situation.Definition, kind, node, argument)
        && (service.Owner is not { } owner || membership.IsOnline(owner))
            ?
            [
                .. from member in membership.Nodes.IntersectBy(
                       Candidates(situation, null).Where(other => kind == CommandKind.Ban || other == (node ?? other)), one => one.Name)
                   where member is { State: NodeState.Online, Incarnation: not null }
                   select new MoveTarget(service.Name, member.Name, member.Incarnation.GetValueOrDefault()),
            ]
            : [];

    /// <summary>The named target of a relocation, or else all nodes that it may choose.</summary>
    public static NodeName[] Candidates(ServiceSituation situation, NodeName? target) => target is { } named ? [named] :
    [
        .. situation.Membership.Nodes.Select(node => node.Name).Where(node =>
            situation is { Service: var service, Definition: { } definition } && node != service.Owner
            && FailoverDomainScore.Of(node, definition, situation.Configuration, situation.Membership, service) != Score.Illegal
            && NodeBans.Find(service, node, situation.Now) is null),
    ];

    /// <summary>Only a node knows which daemon a unit runs, so a unit counts until one has reported it as plain.</summary>
    private static bool MayHaveCommand(ResourceNode resource, ServiceRecord service) =>
        resource.Type.Name is "systemd" or "script" && resource.Attributes.GetValueOrDefault("verify") switch
        {
            "none" => false,
            [_, ..] => true,
            _ => AgentCall.For(resource) is { Class: AgentClass.Systemd } call && service.PlainUnits?.Contains(call.Type) != true,
        };
}
