using Quorate.Hosting.Timing;

namespace Quorate.Executor.Service.Leases;

/// <summary>
/// Lets starts wait for the first lease. When a quorum forms, the scheduler's orders come at once, but the grant comes with the next
/// heartbeat's answer: refusing them would send every service of a starting cluster past the node it belongs to.
/// </summary>
internal sealed class FirstLease(BootClock clock)
{
    /// <summary>How many grants a start waits for. On a slow database, one can expire before the start is accepted.</summary>
    public const int GrantsMax = 8;

    /// <summary>Starts that may wait; more are refused.</summary>
    private const int WaitingMax = 1024;

    /// <summary>How long a start may wait: beyond two heartbeats of the longest usual lease the refusal is the better answer.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    private readonly Signal _granted = new();
    private int _waiting;

    /// <summary>True while one more may wait.</summary>
    public bool HasRoom => Volatile.Read(ref _waiting) < WaitingMax;

    public bool IsAwaited => Volatile.Read(ref _waiting) > 0;

    /// <summary>The lease is there: whoever waits goes on.</summary>
    public void Grant() => _granted.Set();

    /// <summary>Returns when it is granted, or after the timeout.</summary>
    public Task WaitAsync(CancellationToken cancellation) => WaitAsync(_granted.Task, cancellation);

    /// <summary>Also waits for the first grant after a held lease has expired, or during failsafe.</summary>
    /// <returns>False after the timeout.</returns>
    public Task<bool> WaitAsync(LeaseKeeper lease, CancellationToken cancellation)
    {
        Task renewed = lease.BecameValid.Next;
        bool isSuspended = lease.Current is { IsAdmitted: true } held && !held.PermitsStartAt(clock.Now);
        return WaitAsync(isSuspended ? renewed : _granted.Task, cancellation);
    }

    private async Task<bool> WaitAsync(Task granted, CancellationToken cancellation)
    {
        Interlocked.Increment(ref _waiting);
        try
        {
            return await clock.WaitAsync(granted, WaitMax, cancellation);
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }
}
