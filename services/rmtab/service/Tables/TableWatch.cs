namespace Quorate.Rmtab.Service.Tables;

/// <summary>
/// Says when to look at the node's table: at once when <c>rpc.mountd</c> wrote it, and at intervals in any case, since notifications may be lost, run out,
/// or miss what a symbolic link leads to. Not for use by two threads at once.
/// </summary>
/// <remarks>Source: rgmanager.md 7.1 for the intervals. An unmount arrives as a rename, a mount as a write (environment.md C.4).</remarks>
public sealed class TableWatch : IDisposable
{
    /// <summary>The time between two looks where nothing is set, as in the original.</summary>
    public static readonly TimeSpan IntervalDefault = TimeSpan.FromSeconds(2);

    /// <summary>The shortest that can be set; shorter ones count as this.</summary>
    public static readonly TimeSpan IntervalMin = TimeSpan.FromSeconds(1);

    /// <summary>The longest that can be set; longer ones count as this.</summary>
    public static readonly TimeSpan IntervalMax = TimeSpan.FromSeconds(10);

    /// <summary>After a change this long is waited for more of them: when a client boots it mounts everything at once.</summary>
    public static readonly TimeSpan Settling = TimeSpan.FromMilliseconds(100);

    private readonly DirectoryWatch _table;
    private readonly TimeSpan _interval;
    private readonly TimeProvider _clock;

    private volatile TaskCompletionSource _written = NewSignal();

    /// <param name="table">The table.</param>
    /// <param name="interval">The longest time between two looks; <see cref="IntervalDefault"/> where null.</param>
    /// <param name="clock">The machine's where null.</param>
    public TableWatch(SystemTable table, TimeSpan? interval = null, TimeProvider? clock = null)
    {
        _table = new DirectoryWatch(Path.GetDirectoryName(table.Path) ?? "/", Path.GetFileName(table.Path), () => _written.TrySetResult());
        _interval = TimeSpan.FromTicks(Math.Clamp((interval ?? IntervalDefault).Ticks, IntervalMin.Ticks, IntervalMax.Ticks));
        _clock = clock ?? TimeProvider.System;
        _table.Renew();
    }

    /// <summary>Why changes are only noticed at intervals, in the system's words; null where they are noticed at once.</summary>
    public string? Problem => _table.Problem;

    /// <summary>Waits until the table was written, or the interval is over. Changes since the last wait count, many at once as one.</summary>
    /// <returns>Whether the table was written.</returns>
    /// <exception cref="OperationCanceledException">The waiting was called off.</exception>
    public async Task<bool> WaitAsync(CancellationToken cancellationToken)
    {
        _table.Renew();
        Task written = _written.Task;
        using (CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken))
        {
            await Task.WhenAny(written, Task.Delay(_interval, _clock, over.Token));
            await over.CancelAsync();
        }

        cancellationToken.ThrowIfCancellationRequested();
        if (!written.IsCompleted)
        {
            return false;
        }

        await Task.Delay(Settling, _clock, cancellationToken);
        // What is written from here on may come after the caller's look, and has to wake it again.
        _written = NewSignal();
        return true;
    }

    /// <inheritdoc/>
    public void Dispose() => _table.Dispose();

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
