namespace Quorate.Hosting.Timing;

/// <summary>Forms of asynchronous work that stay in the caller's synchronization context.</summary>
/// <remarks>Daemons have no such context and use the thread pool. The simulation has one, and orders all work through it.</remarks>
internal static class Background
{
    /// <summary>Like <see cref="Task.Run(Func{Task})"/>.</summary>
    public static async Task RunAsync(Func<Task> work)
    {
        await Task.Yield();
        await work();
    }

    /// <inheritdoc cref="RunAsync(Func{Task})"/>
    public static async Task<T> RunAsync<T>(Func<Task<T>> work)
    {
        await Task.Yield();
        return await work();
    }

    /// <summary>For <c>WaitAsync</c> and <c>WhenAny</c>, which leave the context if a task continues asynchronously.</summary>
    public static async Task<T> RelayAsync<T>(this Task<T> task) => await task;

    /// <inheritdoc cref="RelayAsync{T}(Task{T})"/>
    public static async Task<T> RelayAsync<T>(this ValueTask<T> task) => await task;
}

/// <summary>An event that happens once. Setting it runs no waiter's code, so it may be set under a lock.</summary>
internal sealed class Signal
{
    private readonly TaskCompletionSource<bool> _source = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Signal() => Task = _source.Task.RelayAsync();

    /// <summary>Completes shortly after <see cref="IsSet"/> becomes true.</summary>
    public Task Task { get; }

    public bool IsSet => _source.Task.IsCompleted;

    public void Set() => _source.TrySetResult(true);

    public void Fail(Exception failure) => _source.TrySetException(failure);
}
