using System.Diagnostics;
using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Guard.Agents;

namespace Quorate.Executor.Guard.Verification;

/// <summary>Gives a system check its resource's parameters, and runs its commands contained and within one time limit.</summary>
internal sealed class CheckContext(
    AgentRunner runner, ServiceName service, AgentInvocation run, TimeSpan limit, CancellationToken cancellation)
{
    private static readonly TimeSpan KillLimit = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan TimerResolution = TimeSpan.FromMilliseconds(10);

    private readonly long _started = Stopwatch.GetTimestamp();

    public AgentInvocation Run => run;

    /// <summary>The time left; zero or less once it is used up or the run is cancelled.</summary>
    public TimeSpan Left => cancellation.IsCancellationRequested ? TimeSpan.Zero : limit - Stopwatch.GetElapsedTime(_started);

    public bool IsCancelled => cancellation.IsCancellationRequested;

    /// <summary>The agent's parameter; empty if it is not set.</summary>
    public string this[string parameter] => run.Environment.GetValueOrDefault($"OCF_RESKEY_{parameter}", "");

    /// <summary>The context of another resource of the service, with the time that is left.</summary>
    public CheckContext For(AgentInvocation other) => new(runner, service, other, Left, cancellation);

    /// <summary>The same with half of the time that is left, for a command that may hang.</summary>
    public CheckContext Half(TimeSpan longest) => new(runner, service, run, Left / 2 < longest ? Left / 2 : longest, cancellation);

    public static Task PauseAsync() => Task.Delay(Pause);

    /// <summary>A source that is cancelled with the run, when the time is used up, or after <paramref name="longest"/>.</summary>
    public CancellationTokenSource CreateLimit(TimeSpan longest)
    {
        CancellationTokenSource source = CancellationTokenSource.CreateLinkedTokenSource(cancellation);

        // A timer can fire a little early, and the time must be over when it has.
        source.CancelAfter(TimeSpan.FromTicks(Math.Clamp((Left + TimerResolution).Ticks, 0, longest.Ticks)));
        return source;
    }

    /// <summary>Returns when the task has ended, or at the limit of <see cref="CreateLimit"/>.</summary>
    public async Task WaitAsync(Task task, TimeSpan longest)
    {
        using CancellationTokenSource source = CreateLimit(longest);
        await task.WaitAsync(source.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public bool IsInstalled(string program) => runner.FindProgram(program) is not null;

    public Task<AgentResult> TryAsync(params string[] command) => Left is var left && left > TimeSpan.Zero
        ? runner.RunProgramAsync(service, run, command, left, KillLimit, cancellation)
        : Task.FromResult(new AgentResult { End = AgentEnd.TimedOut, Reason = "no time left" });

    public Task<AgentResult> TryAsync(AgentInvocation agent) => Left is var left && left > TimeSpan.Zero
        ? runner.RunAsync(service, agent, left, cancellation, KillLimit)
        : Task.FromResult(new AgentResult { End = AgentEnd.TimedOut, Reason = "no time left" });

    /// <summary>Returns the command's standard output.</summary>
    /// <exception cref="IOException">The command failed.</exception>
    public async Task<string> ExecuteAsync(params string[] command)
    {
        AgentResult result = await TryAsync(command);
        return result.IsSuccess ? result.Output : throw new IOException($"{string.Join(' ', command)} failed: {ErrorOf(result)}");
    }

    /// <summary>Resolves symbolic links in a child process, because the path may be on a file system that hangs.</summary>
    public async Task<string> ResolveAsync(string path) => (await ExecuteAsync("realpath", "-m", "--", path)).TrimEnd('\n');

    public static string ErrorOf(AgentResult result) => $"{result.Errors} {result.Reason}".Trim().ReplaceLineEndings(" ");
}
