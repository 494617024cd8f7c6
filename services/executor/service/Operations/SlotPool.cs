namespace Quorate.Executor.Service.Operations;

/// <summary>A fixed number of slots. A freed one goes to the lowest priority number, and among equals to the first waiter.</summary>
/// <remarks>A service waits for one slot at a time, so the number of services bounds the queue.</remarks>
internal sealed class SlotPool(int count)
{
    private readonly Lock _gate = new();
    private readonly PriorityQueue<TaskCompletionSource, (int Priority, long Arrival)> _waiters = new();
    private int _free = count;
    private long _arrivals;

    /// <summary>The number of free slots.</summary>
    public int Free => Volatile.Read(ref _free);

    /// <summary>Takes a slot if one is free.</summary>
    public bool TryTake()
    {
        lock (_gate)
        {
            bool isFree = _free > 0;
            _free -= isFree ? 1 : 0;
            return isFree;
        }
    }

    /// <summary>Takes a slot; completes synchronously if one is free.</summary>
    /// <remarks>The owner names the waiter for <see cref="Advance"/>.</remarks>
    public async Task TakeAsync(int priority, CancellationToken cancellation, object? owner = null)
    {
        cancellation.ThrowIfCancellationRequested();
        TaskCompletionSource turn;
        lock (_gate)
        {
            if (TryTake())
            {
                return;
            }

            turn = new(owner, TaskCreationOptions.RunContinuationsAsynchronously);
            _waiters.Enqueue(turn, (priority, _arrivals++));
        }

        await using CancellationTokenRegistration withdrawal = cancellation.Register(() => Withdraw(turn, cancellation));
        await turn.Task;
    }

    /// <summary>Lets a waiter go before those that were not advanced.</summary>
    public void Advance(object owner)
    {
        lock (_gate)
        {
            if (_waiters.UnorderedItems.FirstOrDefault(waiter => waiter.Element.Task.AsyncState == owner).Element is { } turn)
            {
                _waiters.Remove(turn, out _, out _);
                _waiters.Enqueue(turn, (int.MinValue, _arrivals++));
            }
        }
    }

    /// <summary>Returns a slot.</summary>
    public void Release()
    {
        lock (_gate)
        {
            if (_waiters.TryDequeue(out TaskCompletionSource? next, out _))
            {
                next.SetResult();
            }
            else
            {
                _free++;
            }
        }
    }

    private void Withdraw(TaskCompletionSource turn, CancellationToken cancellation)
    {
        lock (_gate)
        {
            if (_waiters.Remove(turn, out _, out _))
            {
                turn.SetCanceled(cancellation);
            }
        }
    }
}
