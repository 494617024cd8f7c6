using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Core.Trees;
using Quorate.Executor.Guard.Containment;
using Quorate.Executor.Guard.Verification;
using Quorate.Hosting.Timing;
using Quorate.Model;
using Quorate.Model.Resources;

namespace Quorate.Executor.Guard;

/// <summary>
/// Stops one journalled service and proves it: the stop actions in order, then the death of all its processes, then a monitor of
/// each resource. Only the monitors' word counts (rule S9).
/// </summary>
internal sealed class ServiceStopping(IResourceAgents runner, IContainment containment, BootClock clock, Log log) : IServiceStopping
{
    private const int MonitorsAtOnceMax = 4;

    /// <summary>The time in which <see cref="NfsAbort"/> can find a server silent, so that it acts when the grace ends.</summary>
    private const long AbortLeadMilliseconds = 1_000;

    /// <summary>What a kill or a monitor gets even where the deadline is nearly over: less could never succeed.</summary>
    private static readonly TimeSpan StepTimeMin = TimeSpan.FromMilliseconds(100);

    /// <summary>With less time than this, Quorate's own agents are asked to skip their optional pauses.</summary>
    private static readonly TimeSpan UrgentBelow = TimeSpan.FromSeconds(10);

    /// <summary>What the rounds of one ending have stopped. An agent that lies on the service's own file system is not there to be asked in a second one.</summary>
    private readonly ConditionalWeakTable<JournalEntry, HashSet<string>> _stopped = [];

    private readonly ConcurrentDictionary<ServiceName, string> _steps = new();

    /// <inheritdoc/>
    public ImmutableArray<string> Progress => [.. _steps.Select(step => $"{step.Key}: {step.Value}").Order(StringComparer.Ordinal)];

    /// <inheritdoc/>
    public async Task<string?> StopAsync(JournalEntry entry, Func<EndingTimes> times)
    {
        using CancellationTokenSource isOver = new();
        Task aborts = Task.WhenAll(NfsAbort.Of(entry.Tree).Select(abort => AbortAsync(entry.Service, abort, times, isOver.Token)));
        try
        {
            return await StopAndProveAsync(entry, times);
        }
        finally
        {
            isOver.Cancel();
            await aborts;
        }
    }

    private async Task AbortAsync(ServiceName service, AgentInvocation abort, Func<EndingTimes> times, CancellationToken cancellation)
    {
        TimeSpan Wait() => clock.Until(times().GraceEnds - AbortLeadMilliseconds);
        while (Wait() is var wait && wait > TimeSpan.Zero && !cancellation.IsCancellationRequested)
        {
            await clock.DelayAsync(wait < StepTimeMin ? wait : StepTimeMin, CancellationToken.None);
        }

        AgentInvocation urgent = abort with { Environment = abort.Environment.SetItem("OCF_QUORATE_URGENT", "1") };
        await runner.RunAsync(service, null, urgent, TimeSpan.FromMilliseconds(abort.TimeoutMilliseconds), StepTimeMin, cancellation);
    }

    private async Task<string?> StopAndProveAsync(JournalEntry entry, Func<EndingTimes> times)
    {
        log.UncleanStop(entry.Service);
        HashSet<string> stopped = _stopped.GetOrCreateValue(entry);
        foreach (AgentInvocation stop in entry.Stop)
        {
            _steps[entry.Service] = $"waiting for {stop.Resource} to stop";
            await StopResourceAsync(entry, stop, stopped, times);
            if (VerifyingRunner.NeedsForce(stop))
            {
                await runner.ForceAsync(entry.Service, stop, Left(times().Deadline));
            }
        }

        _steps[entry.Service] = "verifying the stop";
        string? problem = await containment.KillAsync(runner.Groups.Of(entry.Service), Left(times().Deadline))
            ? await ProveAsync(entry, stopped, times)
            : $"{entry.Service}: a process hangs in the kernel and cannot be killed";
        _steps.TryRemove(entry.Service, out _);
        return problem;
    }

    /// <summary>The journal of a service that is proven stopped.</summary>
    public static JournalEntry Proven(JournalEntry entry) => entry with
    {
        IsStopProven = true,
        Outcome = entry.Outcome ?? OperationOutcome.Failed,
        Detail = entry.Outcome is null ? "the incarnation ended during the operation" : entry.Detail,
    };

    private async Task StopResourceAsync(JournalEntry entry, AgentInvocation stop, HashSet<string> stopped, Func<EndingTimes> times)
    {
        // Killing a unit is quick, so the last resource of a service may use all the time. Destroying a guest is not.
        bool isLastUnit = stop.Class == AgentClass.Systemd && ReferenceEquals(stop, entry.Stop[^1]);
        long End() => VerifyingRunner.NeedsForce(stop) && !isLastUnit ? times().GraceEnds : times().StopsEnd;
        if (clock.Until(End()) <= TimeSpan.Zero)
        {
            log.AgentFailed(entry.Service.Value, $"no time is left for {stop.Action} of {stop.Resource}");
            return;
        }

        long timeout = clock.Now + StopRules.WindowMilliseconds(stop);
        AgentInvocation urgent = stop with { Environment = stop.Environment.SetItem("OCF_QUORATE_URGENT", "1") };
        AgentResult result = await RunUntilAsync(entry, clock.Until(End()) < UrgentBelow ? urgent : stop, End, times);
        if (!AgentMeaning.IsStopped(result))
        {
            log.AgentFailed(entry.Service.Value, AgentMeaning.Describe(stop, result));
        }

        if (result.IsSuccess && stopped.Add(stop.Resource) && stop.Class == AgentClass.Lsb
            && entry.Monitor.FirstOrDefault(run => run.Resource == stop.Resource) is { } status && !StopRules.IsTrusted(status))
        {
            // Many init scripts only signal their daemon. Give it time to exit before its cgroup is killed.
            long WaitEnds() => Math.Min(timeout, times().GraceEnds);
            while (clock.Until(WaitEnds()) > TimeSpan.Zero && (await RunUntilAsync(entry, status, WaitEnds, times)).IsSuccess)
            {
                await clock.DelayAsync(StepTimeMin);
            }
        }
    }

    private async Task<AgentResult> RunUntilAsync(JournalEntry entry, AgentInvocation action, Func<long> end, Func<EndingTimes> times)
    {
        using CancellationTokenSource isOver = new();
        TimeSpan limit = TimeSpan.FromMilliseconds(AgentTimeouts.CeilingMilliseconds);
        Task<AgentResult> run = runner.RunAsync(entry.Service, AsStopping(entry), action, limit, Left(times().Deadline), isOver.Token);
        while (clock.Until(end()) is var left && left > TimeSpan.Zero)
        {
            if (await clock.WaitAsync(run, left))
            {
                return await run;
            }
        }

        isOver.Cancel();
        AgentResult result = await run;
        return result.End == AgentEnd.Cancelled ? result with { Reason = "cancelled to meet the stop deadline" } : result;
    }

    private async Task<string?> ProveAsync(JournalEntry entry, HashSet<string> stopped, Func<EndingTimes> times)
    {
        string?[] problems = new string?[entry.Monitor.Length];
        JournalEntry known = AsStopping(entry) with { Missing = entry.Missing.AddRange(stopped) };
        int taken = -1;
        await Task.WhenAll(entry.Monitor.Take(MonitorsAtOnceMax).Select(_ => Background.RunAsync(async () =>
        {
            for (int index; (index = Interlocked.Increment(ref taken)) < problems.Length;)
            {
                problems[index] = await CheckAsync(known, entry.Monitor[index], stopped, times);
            }
        })));

        // A monitor that started something, or was cut, leaves nothing either.
        bool isEmpty = await containment.KillAsync(runner.Groups.Of(entry.Service), Left(times().Deadline));
        ImmutableArray<string> found = [.. problems.OfType<string>()];
        return found.Length > 0 ? $"{entry.Service}: {string.Join("; ", found)}"
            : isEmpty ? null
            : $"{entry.Service}: a process hangs in the kernel and cannot be killed";
    }

    private async Task<string?> CheckAsync(JournalEntry entry, AgentInvocation monitor, HashSet<string> stopped, Func<EndingTimes> times)
    {
        AgentResult judged = await runner.RunAsync(entry.Service, entry, monitor, Left(times().Deadline), StepTimeMin, default);
        string advice = stopped.Contains(monitor.Resource) ? StopRules.Advice(monitor, judged) : "";
        return AgentMeaning.Judge(monitor.Class, judged, stopped.Contains(monitor.Resource)) switch
        {
            ResourceRunState.NotRunning => null,
            ResourceRunState.Running => $"{monitor.Resource} still runs{advice}",
            // The agent objects to the data that the crash has left. The probe before the next start keeps the instance down.
            _ when entry.IsOfEarlierBoot && monitor.InClone is not null
                && judged is { End: AgentEnd.Exited, SystemState: SystemState.NotChecked } => null,
            _ => SecretText.Mask(AgentMeaning.Describe(monitor, judged), AgentOutput.SecretsOf(monitor)) + advice,
        };
    }

    /// <summary>The journal as it is during a stop that the executor runs, so that the same checks apply.</summary>
    private static JournalEntry AsStopping(JournalEntry entry) => entry with { Action = NodeAction.Stop, Outcome = null };

    private TimeSpan Left(long deadline)
    {
        TimeSpan left = clock.Until(deadline);
        return left > StepTimeMin ? left : StepTimeMin;
    }
}
