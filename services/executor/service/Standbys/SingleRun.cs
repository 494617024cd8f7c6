namespace Quorate.Executor.Service.Standbys;

/// <summary>Runs work that a dead file system can block for ever. A caller gives up in time, and only one run is ever stuck.</summary>
internal sealed class SingleRun
{
    private readonly Lock _gate = new();
    private Task _last = Task.CompletedTask;

    /// <summary>The result, or the message of an I/O error. Both are null after the timeout.</summary>
    public async Task<(T? Result, string? Failure)> TryAsync<T>(Func<Task<T>> work, CancellationToken timeout) where T : class
    {
        try
        {
            for (Task<T>? own = null; ; await _last.WaitAsync(timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing))
            {
                timeout.ThrowIfCancellationRequested();
                lock (_gate)
                {
                    _last = _last.IsCompleted ? own = Task.Run(work, timeout) : _last;
                }

                if (own is not null)
                {
                    return (await own.WaitAsync(timeout), null);
                }
            }
        }
        catch (Exception failure) when (failure is OperationCanceledException or IOException or UnauthorizedAccessException)
        {
            return (null, timeout.IsCancellationRequested ? null : failure.Message);
        }
    }
}
