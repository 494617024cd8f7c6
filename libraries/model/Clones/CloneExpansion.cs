using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Domains;
using Quorate.Model.Holdings;
using Quorate.Model.Resources;

namespace Quorate.Model.Clones;

/// <summary>Turns each clone into one service for each eligible node, and one for its promoted role.</summary>
/// <remarks>See <c>docs/decisions/0035-clones.md</c>.</remarks>
internal sealed class CloneExpansion(
    ImmutableArray<ClusterNode> nodes, ImmutableSortedDictionary<string, FailoverDomain> domains, ProblemList problems)
{
    /// <summary>The name under which a resource's actions hold <c>&lt;action name="monitor" role="promoted"&gt;</c>.</summary>
    public const string PromotedMonitor = "monitor-promoted";

    /// <summary>The name under which the role's actions hold the instance's <c>stop</c>, to which a demotion can escalate.</summary>
    public const string InstanceStop = "stop-instance";

    private readonly Dictionary<string, ImmutableArray<NodeName>> _nodesOf = new(StringComparer.Ordinal);

    /// <summary>True for the name of a whole clone, its role or its replicas.</summary>
    public static bool IsClonal(ServiceName name) => name.Type is CloneMember.CloneType or CloneMember.RoleType or CloneMember.ReplicaType;

    /// <summary>The first step: the clone, and the other names by which dependencies may refer to it.</summary>
    public IEnumerable<ServiceDefinition> Declare(
        ServiceDefinition clone, string? primaryDomain, NodeRule? primaryWhere, NodeRanking? primaryMoveWhere)
    {
        string name = clone.Name.Name;
        FailoverDomain? domain = domains.GetValueOrDefault(clone.Domain ?? "");
        _nodesOf[name] =
        [
            .. nodes.Select(node => node.Name)
                .Where(node => domain is not { IsRestricted: true } || domain.Members.Any(member => member.Node == node)),
        ];
        bool isPromotable = Flag(clone.Tree, "promotable") ?? false;
        CloneContext context = new(name, _nodesOf[name].Length, isPromotable, Flag(clone.Tree, "notify") ?? isPromotable, IsRole: false);
        clone = clone with { Tree = WithContext(clone.Tree, context) };
        CheckResources(clone, isPromotable);
        yield return clone;

        ImmutableArray<ResourceNode> promoted = [.. ResourceOrder.Start(clone.Tree).Where(node => node.InClone is not null).Select(AsRole)];
        if (isPromotable && promoted.IsEmpty && !clone.Tree.Children.IsEmpty)
        {
            Report(clone, $"{clone.Name} is promotable but has no <ocf> resource to promote; add one");
        }
        else if (isPromotable && !promoted.IsEmpty)
        {
            ServiceDefinition role = clone with
            {
                Name = CloneMember.RoleOf(name),
                InClone = new(name, null),
                Domain = primaryDomain,
                Where = primaryWhere,
                MoveWhere = primaryMoveWhere,
                Uses = null,
                IsAutostart = true,
                Dependencies = [],
                Hosts = [new(clone.Name, StopsFirst: true)],
                Tree = clone.Tree with { Children = promoted },
            };
            yield return role;
            yield return role with { Name = new($"{CloneMember.ReplicaType}:{name}") };
        }
    }

    /// <summary>The second step, after the dependencies were read.</summary>
    public ImmutableArray<ServiceDefinition> Expand(ImmutableArray<ServiceDefinition> services) =>
    [
        .. services.Where(service => service is not { InClone: not null, Name.Type: CloneMember.ReplicaType })
            .Select(Resolve).SelectMany(InstancesOf),
    ];

    private IEnumerable<ServiceDefinition> InstancesOf(ServiceDefinition service) => service.Name.Type != CloneMember.CloneType
        ? [service]
        : _nodesOf[service.Name.Name].Select(node => service with
        {
            Name = CloneMember.InstanceOf(service.Name.Name, node),
            InClone = new(service.Name.Name, node),
            Domain = null,
        });

    private ServiceDefinition Resolve(ServiceDefinition service)
    {
        foreach (ServiceName target in service.Dependencies.Select(dependency => dependency.Target)
            .Concat(service.Preferences.Select(preference => preference.Target)).Where(HasManyNodes).Distinct())
        {
            Report(service, $"{service.Name}: {target} runs on several nodes, so it can only be required; the other rule is ignored");
        }

        return service with
        {
            Dependencies = service.Dependencies.RemoveAll(dependency => HasManyNodes(dependency.Target)),
            Preferences = service.Preferences.RemoveAll(preference => HasManyNodes(preference.Target)),
            Hosts = [.. service.Hosts.Select(Resolve)],
        };
    }

    private HostRequirement Resolve(HostRequirement requirement) => !HasManyNodes(requirement.Target) ? requirement : requirement with
    {
        Hosts = [.. _nodesOf[requirement.Target.Name].Select(node => CloneMember.InstanceOf(requirement.Target.Name, node))],
        Except = requirement.Target.Type == CloneMember.ReplicaType ? CloneMember.RoleOf(requirement.Target.Name) : null,
    };

    /// <summary>True for the name of a whole clone or of its replicas.</summary>
    public static bool HasManyNodes(ServiceName name) => name.Type is CloneMember.CloneType or CloneMember.ReplicaType;

    private void CheckResources(ServiceDefinition clone, bool isPromotable)
    {
        ImmutableArray<ResourceNode> resources = ResourceOrder.Start(clone.Tree);
        if (isPromotable
            && (clone.Recovery == RecoveryPolicy.RestartFromFailed || resources.Any(node => node.Independence != Independence.None)))
        {
            Report(clone, $"{clone.Name} is promotable and restarts as a whole; remove restart-from-failed and independent subtrees");
        }

        // A device of one name may be a local disk on each node. A promotable agent coordinates the access to its own.
        foreach (Holding held in resources.Where(node => node.InClone is not { IsPromotable: true } || node.Attributes.ContainsKey("ip"))
            .SelectMany(node => ResourceHoldings.Of(node)).Where(held => held.IsExclusive))
        {
            problems.Add(
                held.Kind == HoldingKind.Device ? ConfigSeverity.Warning : ConfigSeverity.Error, ProblemCode.BadClone, clone.Line,
                $"{clone.Name} would use the {held.Description} on all nodes at once; move {held.Resource} to a service that follows it");
        }
    }

    private void Report(ServiceDefinition service, string text) =>
        problems.Add(ConfigSeverity.Error, ProblemCode.BadClone, service.Line, text);

    private bool? Flag(ResourceNode root, string attribute)
    {
        if (root.Attributes.GetValueOrDefault(attribute) is not { Length: > 0 } text)
        {
            return null;
        }

        bool? value = BooleanText.Parse(text);
        if (value is null)
        {
            problems.Add(ConfigSeverity.Error, ProblemCode.BadBoolean, root.Line,
                $"{root.Label}: {attribute}=\"{text}\" is neither yes nor no; write 1 or 0");
        }

        return value;
    }

    private static ResourceNode WithContext(ResourceNode node, CloneContext context) => node with
    {
        InClone = node.Type.Agent is { AgentAttribute.Length: > 0 } ? context : null,
        Children = [.. node.Children.Select(child => WithContext(child, context))],
    };

    private static ResourceNode AsRole(ResourceNode node) => node with
    {
        InClone = node.InClone is { } context ? context with { IsRole = true } : null,
        Children = [],
        Independence = Independence.None,
        TrustsStop = false,
        Actions =
        [
            .. node.Actions.Select(action => AsRole(action, node.Actions)),
            .. node.Actions.Where(action => action.Name == "stop").Select(action => action with { Name = InstanceStop }),
        ],
    };

    private static ResourceAction AsRole(ResourceAction action, ImmutableArray<ResourceAction> all)
    {
        string? name = action.Name switch { "start" => "promote", "stop" => "demote", "status" or "monitor" => PromotedMonitor, _ => null };
        return all.FirstOrDefault(other => other.Name == name) is not { } given ? action : action with
        {
            Timeout = given.Timeout > TimeSpan.Zero ? given.Timeout : action.Timeout,
            Interval = given.Interval > TimeSpan.Zero ? given.Interval : action.Interval,
        };
    }
}
