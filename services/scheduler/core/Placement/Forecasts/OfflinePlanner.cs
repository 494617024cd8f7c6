using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement.Forecasts;

/// <summary>Computes a placement from a configuration alone, without a running cluster.</summary>
internal static class OfflinePlanner
{
    private const long Generation = 1;

    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;

    /// <summary>Plans for every service of a configuration.</summary>
    /// <param name="down">The fenced nodes. All others are online.</param>
    /// <param name="running">The present owners, which may be fenced. All other services have never run.</param>
    /// <param name="attributes">If null, every node meets every rule and has a promotion score.</param>
    public static OfflinePlan Plan(
        ClusterConfiguration configuration, ImmutableHashSet<NodeName> down, ImmutableDictionary<ServiceName, NodeName> running,
        IEnumerable<NodeAttributeValue>? attributes = null)
    {
        running = OfflineForecast.WithHosts(configuration, running);
        MembershipView membership = Membership(configuration, down);
        Dictionary<ServiceName, ServiceRecord> records = configuration.Services.ToDictionary(
            service => service.Name,
            service => running.TryGetValue(service.Name, out NodeName node)
                ? Running(service.Name, node) : ServiceRecord.New(service.Name, Now));
        bool isPermitted = membership.IsQuorate && !configuration.ResourceManager.IsDisabled;
        PlacementSituation situation =
            new() { Configuration = configuration, Membership = membership, Services = [.. records.Values], Now = Now };
        Dictionary<ServiceName, ServicePlan> plans = isPermitted && OfflineForecast.IsNeededFor(configuration)
            ? OfflineForecast.Plan(situation, attributes)
            : PlanAll(situation, new(records));
        if (!isPermitted)
        {
            plans = plans.ToDictionary(plan => plan.Key, plan => WithAllStopped(plan.Value, membership, records[plan.Key]));
        }

        return new OfflinePlan(membership.IsQuorate, [.. configuration.Services.Select(service => plans[service.Name])]);
    }

    private static Dictionary<ServiceName, ServicePlan> PlanAll(PlacementSituation initial, Dictionary<ServiceName, ServiceRecord> records)
    {
        ClusterConfiguration configuration = initial.Configuration;
        Dictionary<ServiceName, ServicePlan> plans = [];
        ImmutableArray<ServicePlan> last = Planner.Plan(Situation(), new PlacementEvent.QuorumFormed()).Services;
        Apply(last);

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
                    Apply(last.Select(plan => WithAwaitedDependencies(configuration, plan)));
                }
            }

            ImmutableArray<ServiceName> waiting = [.. plans.Values.Where(IsReady).Select(plan => plan.Service)];
            last = Planner.Plan(Situation(), new PlacementEvent.ServicesNeedPlacement(waiting)).Services;
            if (last.All(plan => plan.Node is null))
            {
                break;
            }

            Apply(last.Select(plan => WithAwaitedDependencies(configuration, plan)));
        }

        return plans;

        PlacementSituation Situation() => initial with { Services = [.. configuration.Services.Select(service => records[service.Name])] };

        bool IsReady(ServicePlan plan) => plan is { Action: PlacementAction.LeaveAlone, Node: null }
            && configuration.FindService(plan.Service) is { } definition and not { Dependencies: [] }
            && definition.Needs.All(needed => records.GetValueOrDefault(needed) is { State: ServiceState.Started });

        void Apply(IEnumerable<ServicePlan> next)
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

    private static ServicePlan WithAwaitedDependencies(ClusterConfiguration configuration, ServicePlan plan) =>
        plan.Node is null || configuration.FindService(plan.Service)?.Needs.ToArray() is not { Length: > 0 } needs
            ? plan
            : plan with { Reason = $"{plan.Reason}, once {string.Join(", ", needs)} {(needs.Length == 1 ? "is" : "are")} started" };

    /// <summary>Without quorum nothing starts, and the online nodes stop their services (#1, #69).</summary>
    private static ServicePlan WithAllStopped(ServicePlan plan, MembershipView membership, ServiceRecord record) =>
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
            Incarnation = IncarnationOf(node.Name),
            Since = Now,
        })];
        return new MembershipView(Generation, VoteCount.Of(configuration, nodes).IsQuorate, nodes);
    }

    private static ServiceRecord Running(ServiceName service, NodeName node) => ServiceRecord.New(service, Now) with
    {
        State = ServiceState.Started,
        Owner = node,
        OwnerIncarnation = IncarnationOf(node),
        Epoch = 1,
        WasEvaluated = true,
        Reason = $"runs on {node}",
    };

    private static Incarnation IncarnationOf(NodeName node) => new(node.Value);
}
