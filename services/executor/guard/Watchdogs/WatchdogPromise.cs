namespace Quorate.Executor.Guard.Watchdogs;

/// <summary>What a watchdog adds to the node's self-fencing guarantee; the default adds nothing.</summary>
/// <remarks>
/// Quorum replicas of every release let time replace a fence device if the watchdog time is above zero. The timeout of a limited watchdog
/// is therefore reported as part of the stop deadline: the wait stays the same, and the fence device stays necessary.
/// </remarks>
internal readonly record struct WatchdogPromise(bool IsSelfFencing, long WatchdogMilliseconds, long ExtraStopMilliseconds)
{
    public static WatchdogPromise Of(WatchdogTrust trust, TimeSpan timeout) => trust.Limitation is null
        ? new(trust.IsSelfFencing, (long)timeout.TotalMilliseconds, 0)
        : new(trust.IsSelfFencing, 0, (long)timeout.TotalMilliseconds);
}
