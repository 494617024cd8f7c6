using System.Collections.Concurrent;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Clones;
using Quorate.Executor.Service.Bus;
using Quorate.Executor.Service.Sessions;
using Quorate.Hosting.Timing;

namespace Quorate.Executor.Service.Clones;

/// <summary>Exchanges notices with the other executors over the bus.</summary>
/// <remarks>Each message names a version of the attributes, and its receiver waits for it. Agents thus see each other's writes.</remarks>
internal sealed class NoticeMessages(AttributeExchange exchange, NoticeQueue queue, IExecutorBus bus, BootClock clock)
{
    private static readonly TimeSpan ResendInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SnapshotWaitMax = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<long, ConcurrentDictionary<NodeName, long>> _confirmed = new();
    private readonly Dictionary<(NodeName, string, bool), Received> _newest = [];
    private long _sequence;

    public bool Reaches(IEnumerable<NodeName> peers) =>
        peers.Append(exchange.View.Node).All(node => exchange.View.ValueOf(node, AttributeNames.Notices) is not null);

    /// <summary>The queue is connected only when a clone runs on some node.</summary>
    public async Task RunAsync(Incarnation incarnation, CancellationToken cancellation)
    {
        for (Task changed = exchange.Changed; !HasInstances(); changed = exchange.Changed)
        {
            await changed.WaitAsync(cancellation);
        }

        await using IAsyncDisposable connection =
            await bus.ConnectClonesAsync(exchange.View.Node, incarnation, message => Take(message, cancellation), Take, cancellation);
        exchange.Update(attributes => attributes.WriteOwn(AttributeNames.Notices, "1"));
        await new Signal().Task.WaitAsync(cancellation);

        bool HasInstances() => exchange.View.All.Any(each => each.Name.StartsWith(AttributeNames.State, StringComparison.Ordinal));
    }

    /// <summary>Sends to all peers at once. Returns those that are still online and have not confirmed in time.</summary>
    public async Task<NodeName[]> SendAsync(Notice notice, NodeName[] peers, TimeSpan timeout, CancellationToken cancellation)
    {
        LocalAttributes first = exchange.View;
        NotifyInstance message = new()
        {
            Node = first.Node,
            Incarnation = first.Incarnation.GetValueOrDefault(),
            Sequence = NextSequence(),
            Resource = notice.Id,
            AttributeVersion = first.Version,
            Variables = [.. notice.Lines],
        };
        ConcurrentDictionary<NodeName, long> confirmed = _confirmed[message.Sequence] = new();
        long? sentAt = null;
        try
        {
            await exchange.WaitAsync(SendUnlessConfirmed, timeout, cancellation);
            return Awaited(exchange.View);
        }
        finally
        {
            _confirmed.TryRemove(message.Sequence, out _);
        }

        NodeName[] Awaited(LocalAttributes view) =>
            [.. view.Peers(notice.Id).Intersect(peers).Where(peer => confirmed.GetValueOrDefault(peer, long.MaxValue) > view.Version)];

        bool SendUnlessConfirmed(LocalAttributes view)
        {
            NodeName[] awaited = Awaited(view);
            if (!(clock.Now - sentAt < ResendInterval.TotalMilliseconds))
            {
                sentAt = clock.Now;
                Array.ForEach(awaited, peer => bus.SendToClones(peer, view.IncarnationOf(peer).GetValueOrDefault(), message));
            }

            return awaited.Length == 0;
        }
    }

    /// <summary>The clock keeps the numbers growing when the executor restarts.</summary>
    private long NextSequence()
    {
        lock (_gate)
        {
            return _sequence = Math.Max(_sequence + 1, clock.Now);
        }
    }

    private void Take(InstanceNotified response)
    {
        _confirmed.GetValueOrDefault(response.Sequence)?.TryAdd(response.Node, response.AttributeVersion);
        exchange.Wake();
    }

    /// <summary>The agent gets a repeated notice once, and one that a later notice has overtaken not at all.</summary>
    private void Take(NotifyInstance message, CancellationToken cancellation)
    {
        lock (_gate)
        {
            (NodeName, string, bool) key = (message.Node, message.Resource, message.Variables.Count == 0);
            if (_newest.GetValueOrDefault(key) is not { } known || known.Message.Incarnation != message.Incarnation
                || known.Message.Sequence < message.Sequence)
            {
                _newest[key] = known = new(message);
            }

            if (known.Work.IsCompleted)
            {
                known.Work = Background.RunAsync(() => RespondAsync(known, message.Sequence, cancellation).SettleAsync());
            }
        }
    }

    private async Task RespondAsync(Received received, long sequence, CancellationToken cancellation)
    {
        NotifyInstance message = received.Message;
        if (!received.IsDelivered
            && await exchange.WaitAsync(view => view.Version >= message.AttributeVersion, SnapshotWaitMax, cancellation)
            && exchange.View.IncarnationOf(message.Node) == message.Incarnation)
        {
            await queue.DeliverAsync(Notice.Parse(message.Resource, message.Variables), cancellation);
            received.IsDelivered = true;
        }

        if (received.IsDelivered && await exchange.FlushAsync(cancellation))
        {
            InstanceNotified response = new() { Node = exchange.View.Node, Sequence = sequence, AttributeVersion = exchange.View.Version };
            bus.SendToClones(message.Node, message.Incarnation, response);
        }
    }

    private sealed class Received(NotifyInstance message)
    {
        public NotifyInstance Message => message;

        public Task Work { get; set; } = Task.CompletedTask;

        public bool IsDelivered { get; set; }
    }
}
