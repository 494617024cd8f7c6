using System.Runtime.CompilerServices;
using Quorate.Contracts.V1;

namespace Quorate.Client.Bus;

/// <summary>The events of <see cref="QuorateBusClient.SubscribeAsync"/>, for one reader at a time.</summary>
public sealed class EventSubscription<T> : IAsyncDisposable
    where T : IEvent
{
    private readonly EventQueue _queue;
    private readonly Func<CancellationToken, Task> _reopen;
    private volatile bool _isDisposed;

    internal EventSubscription(EventQueue queue, Func<CancellationToken, Task> reopen) => (_queue, _reopen) = (queue, reopen);

    /// <summary>
    /// Streams the events until the subscription is disposed. An event is acknowledged when the next one is requested, so a durable queue
    /// delivers each event at least once, also after a failover or a restart of your program.
    /// </summary>
    /// <exception cref="ClusterUnavailableException">
    /// A temporary queue has lost its connection. For a durable queue, no broker was available for
    /// <see cref="ClientOptions.RetryTimeout"/>; call this method again to continue.
    /// </exception>
    public async IAsyncEnumerable<T> ReadAllAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        while (!_isDisposed)
        {
            if (await _queue.ReadAsync(cancellationToken).ConfigureAwait(false) is T received)
            {
                yield return received;
            }
            else if (!_isDisposed)
            {
                await (_queue.IsDurable ? _reopen(cancellationToken) : throw new ClusterUnavailableException(
                    "the broker connection ended, and events may be lost; subscribe again, with a queue name to avoid this"))
                    .ConfigureAwait(false);
            }
        }
    }

    /// <summary>Stops receiving. A durable queue remains and collects events.</summary>
    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        await _queue.CloseAsync().ConfigureAwait(false);
    }
}
