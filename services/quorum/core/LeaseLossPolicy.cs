using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Quorum.Core;

/// <summary>What a node is told to do when its lease runs out.</summary>
public static class LeaseLossPolicy
{
    /// <summary>The order for one node, as the configuration and the arbiter have it now.</summary>
    /// <param name="node">In <c>cluster.conf</c>. One that keeps has a fence device: the reader sees to that.</param>
    /// <param name="arbiter">Whether an operator works on the cluster.</param>
    /// <param name="configurationVersion">Of that <c>cluster.conf</c>.</param>
    public static LeaseLossOrder OrderFor(ClusterNode node, ArbiterState arbiter, int configurationVersion) => new()
    {
        OnLeaseLoss = arbiter.IsMaintenance ? OnLeaseLoss.Maintenance : node.KeepsOnLeaseLoss ? OnLeaseLoss.Keep : OnLeaseLoss.Stop,
        Era = arbiter.Era,
        MaintenanceChange = arbiter.MaintenanceChange,
        ConfigurationVersion = configurationVersion,
    };

    /// <summary>The order for a heartbeat's node, with ride-through. Null if the node is not configured.</summary>
    /// <param name="heartbeat">Tells the node's watchdog and present mode.</param>
    /// <param name="configuration">The active one.</param>
    /// <param name="arbiter">Whether maintenance mode is on.</param>
    /// <param name="powerFencing">Where it is unknown the mode stays, so that no other replica's order is undone.</param>
    /// <param name="hasOlderReplica">A replica of 0.5.0 is active. It orders a node with a watchdog to stop, and stores no limit.</param>
    /// <param name="ttl">The lease time to change to; null if the replica's is fixed.</param>
    internal static LeaseLossOrder? OrderFor(
        NodeHeartbeat heartbeat, ClusterConfiguration configuration, ArbiterState arbiter, PowerFencing? powerFencing,
        bool hasOlderReplica, TimeSpan? ttl)
    {
        if (string.IsNullOrEmpty(heartbeat.Node.Value) || configuration.FindNode(heartbeat.Node) is not { } node)
        {
            return null;
        }

        LeaseLossOrder order = OrderFor(node, arbiter, configuration.Version)
            with { TtlMilliseconds = hasOlderReplica ? null : (long?)ttl?.TotalMilliseconds };
        TimeSpan time = configuration.Fencing.RideThrough.GetValueOrDefault();
        bool ridesThrough = order.OnLeaseLoss == OnLeaseLoss.Stop && time > TimeSpan.Zero
            && heartbeat.Promise is { } promise && RideThrough.Suits(node)
            && (promise.WatchdogMilliseconds == 0 || (promise.CanEnforceRideThrough && !hasOlderReplica))
            && (powerFencing?.Of(node.Name, configuration) ?? promise.OnLeaseLoss == OnLeaseLoss.Keep);
        return ridesThrough ? order with { OnLeaseLoss = OnLeaseLoss.Keep, KeepMilliseconds = (long)time.TotalMilliseconds } : order;
    }
}
