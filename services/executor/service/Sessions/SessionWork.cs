using System.Collections.Concurrent;
using Quorate.Hosting.Timing;

namespace Quorate.Executor.Service.Sessions;

/// <summary>The background work of one incarnation, which is cancelled and awaited as a whole.</summary>
internal sealed class SessionWork : IDisposable
{
    private readonly CancellationTokenSource _ending = new();
    private readonly ConcurrentBag<Task> _running = [];

    public SessionWork() => Token = _ending.Token;

    /// <summary>Cancelled when the incarnation ends.</summary>
    public CancellationToken Token { get; }

    /// <summary>Serializes writes to the operation store, new actors and <see cref="End"/>. Its holder may wait for a disk.</summary>
    public Lock Gate { get; } = new();

    /// <summary>True once no work may begin. Read it with <see cref="Gate"/> held.</summary>
    public bool IsEnding { get; private set; }

    /// <summary>Fails with an error that must end the process.</summary>
    public Signal Broken { get; } = new();

    public void Add(Task work) => _running.Add(work);

    public void Start(Func<Task> work) => Add(Background.RunAsync(work));

    public Task WhenAllAsync() => Task.WhenAll(_running);

    /// <summary>May be called again, even after <see cref="Dispose"/>.</summary>
    public void End()
    {
        lock (Gate)
        {
            IsEnding = true;
        }

        if (!_ending.IsCancellationRequested)
        {
            _ending.Cancel();
        }
    }

    public void Dispose() => _ending.Dispose();
}
