using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>The plan for a membership without a cluster: what the product would do, asked of the same planner.</summary>
public static class WhatIf
{
    private const long Generation = 1;

    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;

    /// <summary>Plans for every service of a configuration.</summary>
    /// <param name="configuration">What is configured.</param>
    /// <param name="down">Nodes that are down and proven to run nothing; all others are members.</param>
    /// <param name="running">Where services run, or ran until their node went down; all others have never run.</param>
    /// <returns>Whether the membership is quorate, and one plan for each service in document order.</returns>
    public static WhatIfPlan Plan(
        ClusterConfiguration configuration, ImmutableHashSet<NodeName> down, ImmutableDictionary<ServiceName, NodeName> running) =>
        Plan(configuration, down, running, attributes: null);

    /// <summary>The same with the nodes' attributes. If they are null, every node meets every rule and has a promotion score.</summary>
    internal static WhatIfPlan Plan(
        ClusterConfiguration configuration, ImmutableHashSet<NodeName> down, ImmutableDictionary<ServiceName, NodeName> running,
        IEnumerable<NodeAttributeValue>? attributes)
    {
        running = SettledWhatIf.WithHosts(configuration, running);
        MembershipView membership = Membership(configuration, down);
        Dictionary<ServiceName, ServiceRecord> records = configuration.Services.ToDictionary(
            service => service.Name,
            service => running.TryGetValue(service.Name, out NodeName node) ? Running(service.Name, node) : ServiceRecord.New(service.Name, Now));
        bool isPermitted = membership.IsQuorate && !configuration.ResourceManager.IsDisabled;
        PlacementSituation situation =
            new() { Configuration = configuration, Membership = membership, Services = [.. records.Values], Now = Now };
        Dictionary<ServiceName, ServicePlan> plans = isPermitted && SettledWhatIf.IsNeededFor(configuration)
            ? SettledWhatIf.Plan(situation, attributes)
            : PlanAll(configuration, membership, new(records));
        if (!isPermitted)
        {
            plans = plans.ToDictionary(plan => plan.Key, plan => WithoutPermission(plan.Value, membership, records[plan.Key]));
        }

        return new WhatIfPlan(membership.IsQuorate, [.. configuration.Services.Select(service => plans[service.Name])]);
    }

    private static Dictionary<ServiceName, ServicePlan> PlanAll(
        ClusterConfiguration configuration, MembershipView membership, Dictionary<ServiceName, ServiceRecord> records)
    {
        Dictionary<ServiceName, ServicePlan> plans = [];
        ImmutableArray<ServicePlan> last = Planner.Plan(Situation(), new PlacementEvent.QuorumFormed()).Services;
        Carry(last);

        // A service that waits for another starts as soon as that one has. Each round places at least one more link of a chain, so there
        // are at most as many rounds as services.
        for (int round = 0; round < configuration.Services.Length && plans.Values.Any(IsReady); round++)
        {
            if (ChainedStarts.IsDue(configuration, round)
                && last.All(plan => plan.Action is not (PlacementAction.Relocate or PlacementAction.Migrate)))
            {
                ChainedStarts chain = new(Situation(), records);
                while ((last = chain.After([.. last.Where(IsPlaced).Select(plan => plan.Service)])) is [_, ..])
                {
                    Carry(last.Select(plan => Following(configuration, plan)));
                }
            }

            ImmutableArray<ServiceName> waiting = [.. plans.Values.Where(IsReady).Select(plan => plan.Service)];
            last = Planner.Plan(Situation(), new PlacementEvent.ServicesNeedPlacement(waiting)).Services;
            if (last.All(plan => plan.Node is null))
            {
                break;
            }

            Carry(last.Select(plan => Following(configuration, plan)));
        }

        return plans;

        PlacementSituation Situation() => new()
        {
            Configuration = configuration,
            Membership = membership,
            Services = [.. configuration.Services.Select(service => records[service.Name])],
            Now = Now,
        };

        bool IsReady(ServicePlan plan) => plan is { Action: PlacementAction.LeaveAlone, Node: null }
            && configuration.FindService(plan.Service) is { } definition and not { Dependencies: [] }
            && definition.Needs.All(needed => records.GetValueOrDefault(needed) is { State: ServiceState.Started });

        void Carry(IEnumerable<ServicePlan> next)
        {
            foreach (ServicePlan plan in next)
            {
                plans[plan.Service] = plan;
                records[plan.Service] = IsPlaced(plan) ? Running(plan.Service, plan.Node.GetValueOrDefault()) : records[plan.Service];
            }
        }
    }

    private static bool IsPlaced(ServicePlan plan) =>
        plan is { Action: PlacementAction.Start or PlacementAction.TakeOver or PlacementAction.Relocate, Node: not null };

    private static ServicePlan Following(ClusterConfiguration configuration, ServicePlan plan) =>
        plan.Node is null || configuration.FindService(plan.Service)?.Needs.ToArray() is not { Length: > 0 } needs
            ? plan
            : plan with { Reason = $"{plan.Reason}, once {string.Join(", ", needs)} {(needs.Length == 1 ? "is" : "are")} started" };

    /// <summary>Without quorum nothing starts, and a node that is still there stops what it runs (#1, #69).</summary>
    private static ServicePlan WithoutPermission(ServicePlan plan, MembershipView membership, ServiceRecord record) =>
        record.Owner is { } owner && membership.IsOnline(owner)
            ? plan with { Action = PlacementAction.Stop, Node = null, Reason = $"{plan.Reason}: {owner} stops its services" }
            : plan with { Action = PlacementAction.LeaveAlone, Node = null, Reason = $"{plan.Reason}: nothing is started" };

    private static MembershipView Membership(ClusterConfiguration configuration, ImmutableHashSet<NodeName> down)
    {
        MemberNode[] nodes = [.. configuration.Nodes.Select(node => new MemberNode
        {
            Name = node.Name,
            Id = node.Id,
            State = down.Contains(node.Name) ? NodeState.Fenced : NodeState.Online,
            Votes = node.Votes,
            Incarnation = OnlyLifeOf(node.Name),
            Since = Now,
        })];
        return new MembershipView(Generation, VoteCount.Of(configuration, nodes).IsQuorate, nodes);
    }

    private static ServiceRecord Running(ServiceName service, NodeName node) => ServiceRecord.New(service, Now) with
    {
        State = ServiceState.Started,
        Owner = node,
        OwnerIncarnation = OnlyLifeOf(node),
        Epoch = 1,
        WasEvaluated = true,
        Reason = $"runs on {node}",
    };

    private static Incarnation OnlyLifeOf(NodeName node) => new(node.Value);
}
