namespace Quorate.Hosting.Files;

/// <summary>Orders the writes to a state directory, and bounds a caller's wait for them. Methods return the failure, or null.</summary>
internal interface IDiskWriter
{
    /// <summary>Queues a write and waits for its first attempt.</summary>
    /// <param name="key">Identifies the file.</param>
    /// <param name="write">May block, and may run more than once.</param>
    /// <param name="timeout">Reduced by the time the disk has already been hanging. The write stays queued after a timeout.</param>
    Exception? Write(string key, Action write, TimeSpan timeout);

    /// <summary>
    /// Group commit. All queued writes are begun, then the actions that <paramref name="begin"/> returned run concurrently, and then
    /// one commit covers them. A write that returns no action needs no commit. Otherwise as <see cref="Write"/>.
    /// </summary>
    Task<Exception?> WriteAsync(string key, Func<Action?> begin, TimeSpan timeout);

    /// <summary>As <see cref="WriteAsync"/>, without waiting.</summary>
    void Queue(string key, Func<Action?> begin);

    /// <summary>Waits briefly until every queued write was attempted.</summary>
    void Drain();

    /// <summary>True if no write of this key is outstanding.</summary>
    bool IsWritten(string key);

    /// <summary>Stops retrying, and waits briefly for the queued writes.</summary>
    void Close();
}
