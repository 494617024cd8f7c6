namespace Quorate.Hosting.Bus;

/// <summary>Lets a send continue after its caller has stopped waiting. A retry of the message then waits for that send.</summary>
/// <remarks>A slow broker would otherwise get each message many times, and its late confirms would not count.</remarks>
internal sealed class LateSends(PublishHealth health, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<object, (Task Sending, long KeptAt)> _late = [];

    /// <summary>Begins to send, unless an earlier attempt was kept.</summary>
    /// <param name="key">Equal for all attempts to send one message.</param>
    /// <param name="send">Completes with the broker's confirm.</param>
    public Task SendAsync(object key, Func<CancellationToken, Task> send)
    {
        lock (_lock)
        {
            foreach ((object old, _) in _late.Where(late => time.GetElapsedTime(late.Value.KeptAt) >= SessionBackOff.FailureTimeMax))
            {
                _late.Remove(old);
            }
            if (_late.Count > 0 && _late.Remove(key, out var kept) && !kept.Sending.IsCanceled)
            {
                return kept.Sending;
            }
        }
        return BeginAsync(send);
    }

    /// <summary>Keeps an unfinished send for the next attempt.</summary>
    public void Keep(object key, Task? sending)
    {
        lock (_lock)
        {
            if (sending is { IsCompleted: false })
            {
                _late[key] = (sending, time.GetTimestamp());
            }
        }
    }

    private async Task BeginAsync(Func<CancellationToken, Task> send)
    {
        using CancellationTokenSource limit = new(SessionBackOff.FailureTimeMax, time);
        await send(limit.Token).WaitAsync(limit.Token);
        health.Responded();
    }
}
