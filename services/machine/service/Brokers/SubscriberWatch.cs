using System.Text.Json.Nodes;
using Quorate.Machine.Core.Brokers;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Broker;

namespace Quorate.Machine.Service.Brokers;

/// <summary>Reports the queues of other programs on the active broker that are full or abandoned.</summary>
internal sealed class SubscriberWatch(LocalMachine machine)
{
    /// <summary>A listing costs half a second of processor time.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(45);

    private volatile ServerProblem[] _problems = [];
    private bool _hasWaited;

    public ServerProblem[] Problems => _problems;

    public async Task CheckAsync()
    {
        // The first round is skipped, so that it does not slow down a boot. Any member of a broker cluster lists all queues.
        ClusterRecord cluster = machine.Cluster;
        bool isDue = _hasWaited && cluster.RunsBroker(machine.Node) && machine.State.IsComplete
            && (cluster.HasIndependentBrokers ? !machine.Store.IsBrokerStandby() : cluster.JoinedServers()[0] == machine.Node);
        _hasWaited = true;
        RabbitCluster broker = new(machine);
        SubscriberQueues queues = new(isDue ? await broker.TryListQueuesAsync(SubscriberQueues.Columns) : Array.Empty<JsonNode>());
        _problems = queues.Problems(machine.Node);
    }
}
