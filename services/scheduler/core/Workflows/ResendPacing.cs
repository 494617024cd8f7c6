namespace Quorate.Scheduler.Core.Workflows;

/// <summary>Delays the first resend of an operation whose result is probably queued. Resends would only lengthen that queue.</summary>
/// <remarks>An operation that was lost is resent sooner, at its node's next inventory.</remarks>
internal static class ResendPacing
{
    public static readonly TimeSpan DelayMax = TimeSpan.FromSeconds(30);

    /// <summary>So many operations end well within the first deadline.</summary>
    private const int UnqueuedMax = 8;

    /// <summary>The operation's own commit, the node's journal, the verification of a session, and the result's commit.</summary>
    private const int CommitsPerOperation = 6;

    private static readonly TimeSpan DelayPerOperation = TimeSpan.FromMilliseconds(250);

    /// <param name="record">A service.</param>
    /// <param name="pendingCount">The pending operations of the whole cluster, whose results share one queue.</param>
    /// <param name="now">The wall clock.</param>
    public static bool AwaitsBacklog(ServiceRecord record, int pendingCount, DateTimeOffset now) =>
        record.Pending is { Search: null, AwaitedDependents: null }
        && IsWithin(record, DelayPerOperation * (pendingCount - UnqueuedMax), now);

    public static bool AwaitsCommits(ServiceRecord record, TimeSpan commitTime, DateTimeOffset now) =>
        IsWithin(record, commitTime * CommitsPerOperation, now);

    private static bool IsWithin(ServiceRecord record, TimeSpan delay, DateTimeOffset now) =>
        record.Pending is { Attempt: 1, AwaitsFencing: false } pending
        && (now - pending.Deadline).Duration() is var distance && distance < delay && distance < DelayMax;
}
