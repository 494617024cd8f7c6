using System.Text.Json.Nodes;
using Quorate.Machine.Core.Brokers;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Broker;

namespace Quorate.Machine.Service.Brokers;

/// <summary>Bounds the queues of other programs on the active broker, and reports those that are full or abandoned.</summary>
internal sealed class SubscriberWatch(LocalMachine machine)
{
    /// <summary>A listing costs half a second of processor time.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(45);

    private volatile ServerProblem[] _problems = [];
    private bool _hasWaited;
    private bool _isBounded;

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

        // Without a bound, a queue can fill the broker's memory, which blocks every publisher. RabbitMQ 3.10 cannot list a queue's policy.
        await (queues.IsEmpty || _isBounded ? Task.CompletedTask : broker.RunAsync(SubscriberQueues.Bounding));
        _isBounded = !queues.IsEmpty;
    }
}
