namespace Quorate.Tests.Simulation.Engine;

/// <summary>Turns the continuations of a process into events, so that channels and signals need no thread pool.</summary>
/// <remarks>
/// Code that runs in it must not use <c>Task.Run</c>, <c>CancelAsync</c>, <c>ConfigureAwait(false)</c> or the system's timers.
/// <c>WaitAsync</c> and <c>WhenAny</c> use the pool too, if they are given a task that runs its continuations asynchronously.
/// <see cref="Hosting.Timing.Background"/> and <see cref="Hosting.Timing.Signal"/> have replacements.
/// </remarks>
internal sealed class ProcessContext(World world, Life life) : SynchronizationContext
{
    public override void Post(SendOrPostCallback d, object? state) => world.After(0, life, () => d(state));
}
