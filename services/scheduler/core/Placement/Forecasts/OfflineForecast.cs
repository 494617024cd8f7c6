using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Attributes;
using Quorate.Scheduler.Core.Placement.Rules;

namespace Quorate.Scheduler.Core.Placement.Forecasts;

/// <summary>Runs a <see cref="Forecast"/> for the <see cref="OfflinePlanner"/> if one move can cause further moves.</summary>
internal static class OfflineForecast
{
    public static bool IsNeededFor(ClusterConfiguration configuration) =>
        configuration.UsesCapacity
        || (configuration.HasCompetition && configuration.Services.DistinctBy(service => service.Priority).Skip(1).Any())
        || configuration.Services.Any(service =>
        NodeRequirements.AppliesTo(service) || service is not { PreferWhere: null, MoveWhere: null } || !service.Preferences.IsEmpty);

    /// <summary>Adds the instances and other hosts without which the running services could not be where they are.</summary>
    public static ImmutableDictionary<ServiceName, NodeName> WithHosts(
        ClusterConfiguration configuration, ImmutableDictionary<ServiceName, NodeName> running)
    {
        Queue<KeyValuePair<ServiceName, NodeName>> followers = new(running.OrderBy(pair => pair.Key));
        while (followers.TryDequeue(out KeyValuePair<ServiceName, NodeName> follower))
        {
            IEnumerable<HostRequirement> requirements = configuration.FindService(follower.Key)?.Hosts ?? [];
            foreach (ServiceName host in requirements.SelectMany(requirement => requirement.Hosts))
            {
                if (!running.ContainsKey(host) && (configuration.FindService(host)?.InClone?.Node ?? follower.Value) == follower.Value)
                {
                    running = running.Add(host, follower.Value);
                    followers.Enqueue(new(host, follower.Value));
                }
            }
        }

        return running;
    }

    public static Dictionary<ServiceName, ServicePlan> Plan(PlacementSituation situation, IEnumerable<NodeAttributeValue>? attributes)
    {
        IEnumerable<NodeAttributeValue> reported = situation.Configuration.Nodes
            .Select(node => new NodeAttributeValue { Node = node.Name, Name = AttributeNames.Sequence, Value = "0" });
        AttributeTable? table = attributes is null ? null : AttributeTable.Empty.With([.. reported, .. attributes], situation.Membership);
        ImmutableArray<ServiceForecast> forecasts = Settle(situation with { Attributes = table });
        if (situation.Configuration.Services.Any(service => !service.Preferences.IsEmpty))
        {
            // No time passes in a forecast, so a service does not notice that the target of its preference has started after it.
            ImmutableArray<ServiceForecast> again =
                Settle(situation with { Attributes = table, Services = [.. forecasts.Select(forecast => forecast.After)] });
            forecasts = [.. forecasts.Zip(again, (first, then) => then.Node == first.Node ? first : then with { Before = first.Before })];
        }

        return forecasts.ToDictionary(forecast => forecast.Before.Name, forecast => new ServicePlan
        {
            Service = forecast.Before.Name,
            Action = ActionOf(forecast, situation.Membership),
            Node = forecast.Node,
            Scores = forecast.Scores,
            Reason = forecast.Reason,
        });
    }

    private static ImmutableArray<ServiceForecast> Settle(PlacementSituation situation) =>
        Forecast.Of(new() { Situation = situation, Causes = [new PlacementEvent.QuorumFormed()], ChangeOf = static _ => null }).Services;

    private static PlacementAction ActionOf(ServiceForecast forecast, MembershipView membership) =>
        (forecast.Before.Owner, forecast.Node) switch
        {
            (null, null) when forecast.After.State == ServiceState.Disabled => PlacementAction.MarkDisabled,
            (null, null) => PlacementAction.LeaveAlone,
            (null, _) => PlacementAction.Start,
            ({ } owner, null) => membership.IsOnline(owner) ? PlacementAction.Stop : PlacementAction.LeaveAlone,
            ({ } owner, { } node) when owner == node => PlacementAction.LeaveAlone,
            ({ } owner, _) when !membership.IsOnline(owner) => PlacementAction.TakeOver,
            _ => forecast.Action == ForecastAction.Migrate ? PlacementAction.Migrate : PlacementAction.Relocate,
        };
}
