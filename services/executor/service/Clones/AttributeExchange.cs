using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Clones;
using Quorate.Executor.Service.Leases;
using Quorate.Executor.Service.Sessions;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Timing;

namespace Quorate.Executor.Service.Clones;

/// <summary>Keeps the node's attribute file in step with the schedulers: inventories carry writes, snapshots confirm them.</summary>
/// <param name="disk">Holds the file.</param>
/// <param name="file">The file that the agents' tools use.</param>
/// <param name="empty">The attributes at the beginning of this incarnation.</param>
/// <param name="send">Sends an inventory now.</param>
/// <param name="clock">The node's clock.</param>
/// <param name="logger">Gets the failures of the disk.</param>
internal sealed class AttributeExchange(
    IExecutorDisk disk, string file, LocalAttributes empty, Action send, BootClock clock, ILogger logger)
{
    /// <summary>A wait ends if no scheduler responds for this long.</summary>
    private const long SilenceMaxMilliseconds = 5_000;

    /// <summary>How often the file is read while an instance runs here, and how often a wait asks again.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly LocalAttributes _empty = empty;
    private readonly Lock _gate = new();
    private readonly ChangeSignal _changed = new();
    private readonly ChangeSignal _due = new();
    private readonly OutageLog _outage = new(logger, "Writing the attribute file", clock);
    private AttributeSnapshot? _received;
    private long _heardAt;
    private long _givenUpAt = long.MinValue;
    private long _keys;
    private int _waiting;
    private bool _isFileBehind;

    public LocalAttributes View { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); } = empty;

    /// <summary>Completes when <see cref="View"/> may have changed.</summary>
    public Task Changed => _changed.Next;

    /// <summary>A text that no other call returns, on any node. The time tells the executors of one incarnation apart.</summary>
    public string NewKey() => $"{_empty.Incarnation}.{clock.Now}.{Interlocked.Increment(ref _keys)}";

    /// <summary>For an inventory. Does not touch the disk.</summary>
    public AttributeReport Report() =>
        View.Report(asks: Volatile.Read(ref _waiting) > 0 || Volatile.Read(ref _givenUpAt) > Volatile.Read(ref _heardAt));

    /// <summary>An operation has arrived, so the schedulers are worth waiting for again.</summary>
    public void ForgetSilence() => Volatile.Write(ref _givenUpAt, long.MinValue);

    /// <summary>Lets each wait test its condition again.</summary>
    public void Wake() => _changed.Raise();

    /// <summary>Does not touch the disk, because leases arrive through the same queue.</summary>
    public void Receive(AttributeSnapshot snapshot)
    {
        Volatile.Write(ref _heardAt, clock.Now);
        if (Volatile.Read(ref _received) is not { } last
            || (snapshot.Version, snapshot.Generation).CompareTo((last.Version, last.Generation)) > 0)
        {
            Volatile.Write(ref _received, snapshot);
            _due.Raise();
        }
    }

    public Task RunAsync(CancellationToken cancellation)
    {
        Task due = Task.CompletedTask;
        return new PeriodicLoop(clock).RunAsync(
            _ =>
            {
                due = _due.Next;
                Update(static attributes => attributes);
                return Task.CompletedTask;
            },
            stop => clock.WaitAsync(due, IsInUse() ? Interval : Timeout.InfiniteTimeSpan, stop), cancellation);

        bool IsInUse() => !View.Pending.IsEmpty || View.All.Any(attribute =>
            attribute.Node == View.Node && attribute.Name.StartsWith(AttributeNames.State, StringComparison.Ordinal));
    }

    /// <summary>Applies a pure change, and sends whatever is new, including the writes of tools.</summary>
    public void Update(Func<LocalAttributes, LocalAttributes> change)
    {
        long sent;
        lock (_gate)
        {
            sent = View.Sequence;
            LocalAttributes next = View;
            try
            {
                disk.UpdateShared(file, text =>
                {
                    LocalAttributes stored = LocalAttributes.Parse(text) ?? _empty;
                    next = Apply(_isFileBehind ? View : stored.Incarnation == _empty.Incarnation ? stored : _empty);
                    return ReferenceEquals(next, stored) ? null : next.Format();
                });
                _outage.Succeeded();
                (View, _isFileBehind) = (next, false);
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                // A node that confirmed no notice would keep every other node from promoting.
                (View, _isFileBehind) = (Apply(View), true);
                _outage.Failed(failure.Message).AttributeFileFailed(file, failure.Message);
            }
        }

        _changed.Raise();
        if (View.Sequence != sent)
        {
            _due.Raise();
            send();
        }

        LocalAttributes Apply(LocalAttributes before) =>
            change(Volatile.Read(ref _received) is { } snapshot ? before.Take(snapshot) : before).Release(clock.Now);
    }

    /// <summary>Waits until the schedulers have stored this node's writes. False if they do not respond.</summary>
    public Task<bool> FlushAsync(CancellationToken cancellation) =>
        WaitAsync(static attributes => attributes.IsConfirmed, TimeSpan.FromMilliseconds(2 * SilenceMaxMilliseconds), cancellation);

    /// <summary>Waits for a condition. False after the timeout, or if the schedulers do not respond.</summary>
    public async Task<bool> WaitAsync(Func<LocalAttributes, bool> isMet, TimeSpan timeout, CancellationToken cancellation)
    {
        Update(static attributes => attributes);
        Interlocked.Increment(ref _waiting);
        try
        {
            for (long began = clock.Now, asked = began; ;)
            {
                Task changed = Changed;
                long now = clock.Now;
                long heardAt = Volatile.Read(ref _heardAt);
                if (isMet(View) is var met && (met || now - began > timeout.TotalMilliseconds))
                {
                    return met;
                }

                // The waits of one action do not add up.
                if (now - Math.Max(began, heardAt) > SilenceMaxMilliseconds || Volatile.Read(ref _givenUpAt) > heardAt)
                {
                    Volatile.Write(ref _givenUpAt, now);
                    return false;
                }

                // A long wait for an agent asks less often than one for a write.
                if (now - asked >= (View.IsConfirmed ? 3 : 1) * Interval.TotalMilliseconds)
                {
                    asked = now;
                    send();
                }

                await clock.WaitAsync(changed, Interval, cancellation);
            }
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }
}
