using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Operations;
using Quorate.Hosting.Timing;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Operations;

/// <summary>Verifies one stop operation by polling each resource's monitor until its stop timeout (rule S9).</summary>
internal sealed class StopVerification(
    ServiceName service, Func<AgentInvocation, Task<AgentResult>> run, StopProgress? progress, BootClock clock, ILogger logger)
{
    /// <summary>Even a failed stop is checked this often.</summary>
    public const int RoundsMin = 3;
    private const int PauseMilliseconds = 300;
    private const int PauseMaxMilliseconds = 1_000;

    private readonly List<StopAttempt> _stops = [];

    /// <summary>A resource that stopped too late can fail the stop of another, such as its file system, with an ordinary error.</summary>
    private bool _hasTimedOut;

    /// <summary>Records a stop action and the CLOCK_BOOTTIME millisecond until which its verification may poll.</summary>
    public void Record(AgentInvocation stop, AgentResult result, long deadline) => _stops.Add(new StopAttempt(stop, result, deadline));

    /// <summary>Waits for one resource, so that a daemon which is still flushing keeps its file system and address.</summary>
    public async Task WaitForAsync(AgentInvocation monitor, CancellationToken cancellation)
    {
        for (int round = 1; ; round++)
        {
            Check check = await CheckAsync(monitor);

            // A leftover in the kernel may belong to a resource that stops later, such as a bind mount.
            // An agent that cannot run may be stored on a failed file system, whose unmount then verifies the stop.
            if (!check.IsPending || check.Result is { SystemState: not SystemState.NotChecked }
                or { End: AgentEnd.Missing or AgentEnd.NotStarted })
            {
                return;
            }

            await PauseAsync(round, check, cancellation);
        }
    }

    /// <summary>Checks all resources after the last stop action.</summary>
    /// <param name="monitors">Called each round, because another service may have taken over a shared file system.</param>
    /// <param name="cancellation">Ends the polling.</param>
    /// <returns>The failure; null if every resource is stopped.</returns>
    public async Task<OperationResult?> ConcludeAsync(Func<ImmutableArray<AgentInvocation>> monitors, CancellationToken cancellation)
    {
        for (int round = 1; ; round++)
        {
            List<Check> open = [];
            foreach (AgentInvocation monitor in monitors())
            {
                open.Add(await CheckAsync(monitor));
            }

            open.RemoveAll(check => check.State == ResourceRunState.NotRunning);
            if (open.Count == 0)
            {
                return null;
            }

            if (round >= RoundsMin && !open.TrueForAll(check => check.IsPending))
            {
                _hasTimedOut |= open.Exists(check => check.IsOverdue);
                return FailureOf(open);
            }

            await PauseAsync(round, open[0], cancellation);
        }
    }

    private async Task<Check> CheckAsync(AgentInvocation monitor)
    {
        StopAttempt? stop = _stops.FindLast(attempt => StopRules.AreSameResource(attempt.Run, monitor));
        AgentResult result = await run(monitor);
        ResourceRunState state = AgentMeaning.Judge(monitor.Class, result, stop?.Result.IsSuccess == true);
        if (stop is not null && state != ResourceRunState.Unknown)
        {
            stop.IsVerified = state == ResourceRunState.NotRunning;
        }

        // An agent that confirmed the stop may be unable to repeat that once its file system is unmounted.
        bool isScript = monitor.Class is AgentClass.Lsb or AgentClass.Rgmanager && result.End == AgentEnd.Exited;
        bool staysVerified = stop is { IsVerified: true } && !result.IsSuccess
            && (isScript || result.SystemState == SystemState.NotChecked);
        bool isConfirmed = progress?.TrustsScripts == true && stop is { Result.IsSuccess: true }
            && (isScript || StopRules.MayBeHook(monitor, result));
        Check check = new(monitor, result, staysVerified || isConfirmed ? ResourceRunState.NotRunning : state, stop, clock);
        _hasTimedOut |= result.End == AgentEnd.TimedOut || check.IsOverdue;
        return check;
    }

    private Task PauseAsync(int round, Check check, CancellationToken cancellation)
    {
        if (round == RoundsMin && check.Stop is { } stop)
        {
            string reason = FailureOf([check]).Detail;
            logger.StopPending(service.Value, (stop.Deadline - clock.Now) / 1000, reason);
            progress?.ReportWait(reason);
        }

        return clock.DelayAsync(TimeSpan.FromMilliseconds(round < RoundsMin ? PauseMilliseconds : PauseMaxMilliseconds), cancellation);
    }

    private OperationResult FailureOf(List<Check> open)
    {
        TreeProbe probe = TreeProbe.Of([.. open.Select(check => (check.Run, check.Result, check.State))], isAfterStop: true);
        Check named = open.First(check => check.Run.Resource == probe.Resource);
        string contradiction = named.Stop is { Result.IsSuccess: true }
            ? $", although its stop returned 0{StopRules.Advice(named.Run, named.Result)}"
            : "";

        // No exit code: it would be the monitor's, whose 0 reads like a successful stop.
        return new OperationResult
        {
            Outcome = OperationOutcome.Failed,
            IsRunning = probe.IsRunning,
            Resource = probe.Resource,
            Detail = $"not verified stopped: {probe.Detail}{contradiction}",
            IsVerificationTimedOut = _hasTimedOut || _stops.Exists(stop => stop.Result.End == AgentEnd.TimedOut),
        };
    }

    private sealed record StopAttempt(AgentInvocation Run, AgentResult Result, long Deadline)
    {
        public bool IsVerified { get; set; }
    }

    private sealed record Check(AgentInvocation Run, AgentResult Result, ResourceRunState State, StopAttempt? Stop, BootClock Clock)
    {
        public bool MayStillSucceed => Stop is not null && StopRules.MayStillSucceed(Stop.Result, Result);

        public bool IsPending => State != ResourceRunState.NotRunning && MayStillSucceed && Clock.Now < Stop?.Deadline;

        public bool IsOverdue => State != ResourceRunState.NotRunning && MayStillSucceed && !IsPending;
    }
}
