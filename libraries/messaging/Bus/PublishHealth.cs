namespace Quorate.Hosting.Bus;

/// <summary>Decides from the results of sends whether a connection can still publish.</summary>
internal sealed class PublishHealth(TimeProvider time)
{
    private readonly Lock _lock = new();
    private (long Began, long Ended)? _firstFailure;

    /// <summary>Records that the broker responded to a send, even with a rejection.</summary>
    public void Responded()
    {
        lock (_lock)
        {
            _firstFailure = null;
        }
    }

    /// <summary>Records a send without a response.</summary>
    /// <param name="began">Timestamp of the start of the send.</param>
    /// <param name="failureTime">The connection is broken when all sends fail for this long.</param>
    /// <returns>True when the connection is broken.</returns>
    public bool Failed(long began, TimeSpan failureTime)
    {
        lock (_lock)
        {
            (long firstBegan, long firstEnded) = _firstFailure ??= (began, time.GetTimestamp());
            // A pause of this process fails all sends in progress at once. Only a later send says something about the connection.
            return began >= firstEnded && time.GetElapsedTime(firstBegan) >= failureTime;
        }
    }
}
