using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;

namespace Quorate.Executor.Service.Bus;

/// <summary>What an executor needs of the bus. Publishing never waits for the broker: what is lost is sent again by the rhythm of its kind.</summary>
internal interface IExecutorBus
{
    /// <summary>True while what this process sends itself over the broker comes back.</summary>
    bool IsAlive { get; }

    /// <summary>Publishes, or drops when the broker is away too long; everything an executor publishes is repeated or asked for again.</summary>
    void Publish<T>(T message) where T : class;

    /// <summary>Asks this node's rmtab service; its answer comes to the incarnation's queue. Says at once when there is no such service.</summary>
    Task<SendOutcome> AskRmtabAsync(SyncRmtab request, CancellationToken cancellation);

    /// <summary>Connects the queue of one incarnation. Returns at once; the queue is there when the broker is.</summary>
    Task<IAsyncDisposable> ConnectAsync(NodeName node, Incarnation incarnation, IIncarnationInbox inbox, CancellationToken cancellation);

    /// <summary>Connects the incarnation's queue for clones. Waits until the broker also lets this node send to the others'.</summary>
    Task<IAsyncDisposable> ConnectClonesAsync(
        NodeName node, Incarnation incarnation, Action<NotifyInstance> notify, Action<InstanceNotified> confirm,
        CancellationToken cancellation);

    /// <summary>Sends once to another incarnation's queue for clones, without waiting.</summary>
    void SendToClones<T>(NodeName node, Incarnation incarnation, T message) where T : class;
}
