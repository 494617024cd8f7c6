using System.Diagnostics;
using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Telemetry.Tracing;

namespace Quorate.Executor.Service.Bus;

/// <summary>
/// The executor's side of the bus. Bounded lanes, so that a broker which is away never holds up a heartbeat: what is said again
/// anyway is dropped when it cannot be sent at once; answers wait in order until the broker is back.
/// </summary>
internal sealed class ExecutorBus(IBusSender sender, IBusEndpoints endpoints, BusProbe probe, ILogger<ExecutorBus> logger) : BackgroundService, IExecutorBus
{
    /// <summary>Heartbeats and inventories that may wait; the oldest goes first.</summary>
    private const int RhythmMax = 16;

    /// <summary>Answers that may wait in a lane; the oldest goes first, and is asked for again by the scheduler.</summary>
    private const int AnswersMax = 1024;

    /// <summary>Each lane waits for one publisher confirm at a time. The messages of a service share a lane and stay in order.</summary>
    private const int AnswerLanes = 16;

    /// <summary>How often an answer is tried, at least half a second apart; one that never left is asked for again (rule S8).</summary>
    private const int AnswerTriesMax = 600;

    /// <summary>A queue that nobody reads for this long is removed by the broker: its incarnation is gone, though not this process.</summary>
    private static readonly TimeSpan QueueExpiry = TimeSpan.FromMinutes(1);

    /// <summary>What the last words of a leaving node may take, the goodbye above all: without it the others find it lost.</summary>
    private static readonly TimeSpan LastWordsTimeMax = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

    /// <summary>The broker may lack the permission for clones until an operator loads it.</summary>
    private static readonly TimeSpan PermissionPause = TimeSpan.FromSeconds(15);

    /// <summary>Spread by receiver, so that a node whose broker hangs rarely delays another.</summary>
    private readonly Channel<Func<CancellationToken, Task<bool>>>[] _notices =
        [.. Enumerable.Range(0, AnswerLanes).Select(_ => Lane(AnswersMax))];

    private readonly Channel<Func<CancellationToken, Task<bool>>> _rhythm = Lane(RhythmMax);
    private readonly Channel<Func<CancellationToken, Task<bool>>>[] _answers =
        [.. Enumerable.Range(0, AnswerLanes).Select(_ => Lane(AnswersMax))];

    /// <summary>Responses to diagnostic queries, which must not displace heartbeats.</summary>
    private readonly Channel<Func<CancellationToken, Task<bool>>> _inspections = Lane(RhythmMax);

    /// <inheritdoc/>
    public bool IsAlive => probe.IsAlive;

    /// <inheritdoc/>
    public void Publish<T>(T message) where T : class
    {
        Channel<Func<CancellationToken, Task<bool>>> lane =
            Carriers.Unwrap(message).Any(part => part is NodeInspected or CopiesSearched) ? _inspections
            : message is NodeHeartbeat or NodeInventory ? _rhythm : _answers[LaneOf(message)];
        string? trace = Traces.Here;
        lane.Writer.TryWrite(cancellation => PublishAsync(message, trace, cancellation));
    }

    /// <inheritdoc/>
    public Task<SendOutcome> AskRmtabAsync(SyncRmtab request, CancellationToken cancellation) =>
        sender.AskAsync(request, QueueNames.ToRmtab(request.Node), cancellation);

    /// <inheritdoc/>
    public void SendToClones<T>(NodeName node, Incarnation incarnation, T message) where T : class =>
        _notices[unchecked((uint)node.Value.Sum(letter => letter)) % AnswerLanes].Writer.TryWrite(async cancellation =>
            await sender.AskAsync(message, $"{QueueNames.Clones(node, incarnation)}?durable=false", cancellation) == SendOutcome.Sent);

    /// <inheritdoc/>
    public Task<IAsyncDisposable> ConnectAsync(
        NodeName node, Incarnation incarnation, IIncarnationInbox inbox, CancellationToken cancellation) =>
        ConnectAsync(
            QueueNames.Executor(node, incarnation),
            endpoint => endpoint
                .OfOneLife(QueueExpiry, inbox.Connected)
                .On(Handler<OperateService>(inbox.Take))
                .On(Handler<HeartbeatAnswer>(inbox.Take))
                .On(Handler<ConfigurationPublished>(inbox.Take))
                .On(Handler<QuorumDissolved>(inbox.Take))
                .On(Handler<RmtabSynced>(inbox.Take))
                .OnSent(Handler<InspectNode>(inbox.Take))
                .OnSent(Handler<SearchForCopies>(inbox.Take))
                .OnSent(Handler<StopCopies>(inbox.Take))
                .OnSent(Handler<RunRollCommand>(inbox.Take))
                .OnSent(Handler<RebootMachine>(inbox.Take))
                .OnSent(Handler<FreezesChanged>(inbox.Take))
                .OnSent(Handler<PrepareStarts>(inbox.Take))
                .OnSent(Handler<WithdrawStarts>(inbox.Take))
                .OnSent(Handler<AttributesChanged>(inbox.Take)),
            RetryPause, cancellation);

    /// <inheritdoc/>
    public Task<IAsyncDisposable> ConnectClonesAsync(
        NodeName node, Incarnation incarnation, Action<NotifyInstance> notify, Action<InstanceNotified> confirm,
        CancellationToken cancellation) => ConnectAsync(
            QueueNames.Clones(node, incarnation),
            endpoint => endpoint.OfOneLife(QueueExpiry, static () => { }).OnSent(Handler(notify)).OnSent(Handler(confirm))
                .RequiredPermission = QueueNames.Clones(new($"not-{node}"), incarnation),
            PermissionPause, cancellation);

    private static Func<T, Delivery, CancellationToken, Task> Handler<T>(Action<T> take) => (message, _, _) =>
    {
        take(message);
        return Task.CompletedTask;
    };

    private async Task<IAsyncDisposable> ConnectAsync(
        string queue, Action<Hosting.Bus.EndpointBuilder> configure, TimeSpan pause, CancellationToken cancellation)
    {
        OutageLog outage = new(logger, $"Connecting to queue {queue}", TimeProvider.System);
        while (true)
        {
            try
            {
                IAsyncDisposable connection = await endpoints.ConnectAsync(queue, configure, cancellation);
                outage.Succeeded();
                return connection;
            }
            catch (Exception failure) when (!cancellation.IsCancellationRequested)
            {
                // Whatever the transport throws, there is one thing to do: say so, and try again until the broker is there.
                outage.Failed(failure).QueueNotConnected(queue, failure.Message);
            }

            await Task.Delay(pause, cancellation);
        }
    }

    /// <inheritdoc/>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        _rhythm.Writer.TryComplete();
        _inspections.Writer.TryComplete();
        Array.ForEach([.. _answers, .. _notices], lane => lane.Writer.TryComplete());
        if (ExecuteTask is { } delivering)
        {
            await Task.WhenAny(delivering, Task.Delay(LastWordsTimeMax, cancellationToken));
        }

        await base.StopAsync(cancellationToken);
    }

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(_answers.Select(lane => DeliverAsync(lane.Reader, AnswerTriesMax, stoppingToken))
            .Concat(_notices.Select(lane => DeliverAsync(lane.Reader, triesMax: 1, stoppingToken)))
            .Append(DeliverAsync(_inspections.Reader, triesMax: 1, stoppingToken))
            .Append(DeliverAsync(_rhythm.Reader, triesMax: 1, stoppingToken)));

    private static uint LaneOf(object message)
    {
        ServiceName? service =
            (message as OperationEnded)?.Service ?? (message as ServiceStatusFailed)?.Service ?? (message as MessageRaised)?.Service;
        return unchecked((uint)service.GetHashCode()) % AnswerLanes;
    }

    /// <summary>On a lane's own task, where the trace that the message belongs to has to be taken up again.</summary>
    private async Task<bool> PublishAsync<T>(T message, string? trace, CancellationToken cancellation) where T : class
    {
        using Activity? span = trace is null ? null : Traces.Begin($"publish {typeof(T).Name}", trace);
        return await sender.TryPublishAsync(message, cancellation);
    }

    private static async Task DeliverAsync(ChannelReader<Func<CancellationToken, Task<bool>>> lane, int triesMax, CancellationToken cancellation)
    {
        await foreach (Func<CancellationToken, Task<bool>> send in lane.ReadAllAsync(cancellation))
        {
            for (int tries = 1; !await send(cancellation) && tries < triesMax; tries++)
            {
                await Task.Delay(RetryPause, cancellation);
            }
        }
    }

    private static Channel<Func<CancellationToken, Task<bool>>> Lane(int max) =>
        Channel.CreateBounded<Func<CancellationToken, Task<bool>>>(
            new BoundedChannelOptions(max) { FullMode = BoundedChannelFullMode.DropOldest, SingleReader = true });
}
