using System.Collections.Immutable;
using System.Diagnostics;
using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Containers;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Core.Units;
using Quorate.Executor.Guard.Verification;
using Quorate.Model;

namespace Quorate.Executor.Guard.Units;

/// <summary>Runs the actions of systemd resources, and reports their results as an OCF agent would.</summary>
/// <param name="connection">To systemd.</param>
/// <param name="watch">Has the histories of the units.</param>
/// <param name="directory">The agents' temporary directory.</param>
/// <param name="log">Receives the failures of steps that do not decide an action's result.</param>
internal sealed class UnitRunner(SystemdConnection connection, UnitWatch watch, string directory, Log log)
{
    /// <summary>The stored fact that lists <see cref="UnitHistory.Daemons"/>.</summary>
    private const string DaemonsFact = "daemons";

    /// <summary>A recovery waits for the journal's lines no longer than this.</summary>
    private static readonly TimeSpan JournalTimeMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RecheckPause = TimeSpan.FromSeconds(1);

    private readonly UnitActivators _activators = new(directory);
    private readonly ShutdownOrder _shutdown = new();

    /// <param name="service">For the log.</param>
    /// <param name="context">The action.</param>
    /// <param name="wasStarted">True if the journal has a start of the service, and no verified stop.</param>
    /// <param name="isStopping">True while the service is being stopped.</param>
    public async Task<AgentResult> RunAsync(ServiceName service, CheckContext context, bool wasStarted, bool isStopping)
    {
        (SystemdClient systemd, long began) = (new(connection, context), Stopwatch.GetTimestamp());
        bool isPeriodic = context.Run.Action is "monitor" or "status" && !VerifyingRunner.IsProbe(context.Run);
        AgentResult result;
        try
        {
            result = context.Run.Action switch
            {
                "start" => await StartAsync(service, systemd),
                "stop" => await StopAsync(service, systemd),
                _ when isPeriodic => await CheckAsync(service, systemd),
                "monitor" or "status" => await ProbeAsync(systemd, wasStarted, isStopping),
                InstallationRules.Action => await ValidateAsync(systemd),
                ContainerTarget.LogsAction => Exit(OcfExitCode.Success) with
                {
                    Output = await UnitJournal.ReadAsync(context, await new UnitGraph(systemd).MembersAsync(context.Run.Type)),
                },
                _ => Exit(OcfExitCode.Unimplemented),
            };
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Daemons keep serving while systemd is busy, and could not be stopped without it.
            result = context.IsCancelled ? new() { End = AgentEnd.Cancelled }
                : isPeriodic ? Exit(OcfExitCode.Degraded, $"its state is unknown: {failure.Message}") with { IsUnsettled = true }
                : context.Left <= TimeSpan.Zero ? new() { End = AgentEnd.TimedOut }
                : Exit(OcfExitCode.GenericError, failure.Message);
        }

        return result with { DurationMilliseconds = (long)Stopwatch.GetElapsedTime(began).TotalMilliseconds };
    }

    /// <summary>Kills what is left of a unit.</summary>
    public Task ForceAsync(ServiceName service, CheckContext context) =>
        TryAsync(service, $"cannot force-stop {context.Run.Resource}", async () =>
        {
            watch.End(context.Run.Type);
            UnitPermits.Revoke(context.Run.Type);
            if (await new UnitStop(new(connection, context)).ForceAsync() is { } left)
            {
                log.ForcingStop(service, context.Run.Resource, left);
            }
        });

    private static AgentResult Exit(OcfExitCode code, string reason = "") =>
        new() { End = AgentEnd.Exited, ExitCode = (int)code, Reason = reason };

    /// <summary>As many names as a fact can hold.</summary>
    private static string ListOf(IEnumerable<string> names) => names.Aggregate(
        "", (list, name) => list.Length + name.Length < ResourceFacts.ValueLengthMax ? $"{list} {name}".TrimStart() : list);

    /// <summary>The output is for <see cref="UnitOverlap"/>.</summary>
    private static async Task<AgentResult> ValidateAsync(SystemdClient systemd)
    {
        List<UnitState> members = await new UnitGraph(systemd).MembersAsync(systemd.Context.Run.Type);
        UnitState unit = members[0];
        string[] related = [.. members.SelectMany(member => member.Names), .. unit.Activators, .. unit.Wholes];
        return UnitObstacles.Of(unit) is { } obstacle ? Exit(OcfExitCode.NotInstalled, obstacle)
            : unit is { IsUmbrella: true, Parts: [] } ? Exit(OcfExitCode.NotConfigured, $"{unit.Name} only starts instances, and has none")
            : await UnitObstacles.FindUnmetAsync(systemd.Context, unit) is { } unmet ? Exit(OcfExitCode.NotConfigured, unmet)
            : Exit(OcfExitCode.Success) with { Output = string.Join('\n', related) };
    }

    /// <summary>Says whether anything of the unit is here. Whether it works is the question of the checks.</summary>
    private static async Task<AgentResult> ProbeAsync(SystemdClient systemd, bool wasStarted, bool isStopping)
    {
        UnitGraph graph = new(systemd);
        UnitState unit = await graph.ReadAsync(systemd.Context.Run.Type);
        if (unit.IsActive || (unit.IsChanging && wasStarted && !isStopping))
        {
            return Exit(unit.IsActive ? OcfExitCode.Success : OcfExitCode.Degraded, unit.IsActive ? "" : unit.Description);
        }

        Finding left = await new UnitStop(systemd).InspectAsync(graph, includesActivators: wasStarted);
        return Exit(OcfExitCode.NotRunning, left.Detail) with { SystemState = left.State };
    }

    private static async Task<AgentResult> ExplainAsync(SystemdClient systemd, List<UnitState> units, OcfExitCode code, string reason)
    {
        JournalExcerpt journal = new(await UnitJournal.ReadAsync(systemd.Context.Half(JournalTimeMax), units));
        if (systemd.Context.IsCancelled)
        {
            // A result without the journal's lines would replace an earlier failure that has them.
            return new() { End = AgentEnd.Cancelled };
        }

        // A daemon that was killed has not said why, and a unit that is inactive has not failed this time.
        bool hasFailed =
            units.Exists(unit => unit.Result is { IsFailure: true, Signal: 0 } || unit is { Restarts: > 0, IsInactive: false });
        string? message = hasFailed ? journal.Complaint : null;
        return Exit(code, message is null ? reason : $"{reason}: {PlainText.Shorten(message, AgentOutput.LineLengthMax)}") with
        {
            Output = journal.Relevant,
        };
    }

    private async Task<AgentResult> StartAsync(ServiceName service, SystemdClient systemd)
    {
        AgentInvocation run = systemd.Context.Run;
        List<UnitState> units = await new UnitGraph(systemd).RequiredAsync(run.Type);
        if (UnitObstacles.Of(units[0]) is { } obstacle)
        {
            return await ExplainAsync(systemd, units, OcfExitCode.NotInstalled, obstacle);
        }

        ImmutableSortedDictionary<string, string>? runs = await new TimerRunner(systemd).PrepareAsync();
        await PermitAsync(service, run);
        await TryAsync(service, $"cannot restore the units that activate {run.Resource}", () => _activators.RestoreAsync(systemd));
        await Task.WhenAll(units.Select(unit => systemd.ResetAsync(unit.Name)));
        Task<string> job = await systemd.StartAsync(units[0].Name);
        units = await UnitWait.UntilSettledAsync(systemd, job, graph => graph.RequiredAsync(run.Type));
        watch.Begin(run.Type);
        watch.Arm(run.Type);
        if (Judge(run, units, judgement => judgement.Decide()).Verdict is not (UnitVerdict.Working or UnitVerdict.Impaired) and var failed)
        {
            string reason = (job.IsCompleted ? await job : "") switch
            {
                "dependency" when !units.Exists(unit => unit.Result.IsFailure) =>
                    $"a unit that {units[0].Name} requires has failed to start",
                _ => (units[0].ActiveState == "inactive" ? await UnitObstacles.FindUnmetAsync(systemd.Context, units[0]) : null)
                    ?? failed.Reason,
            };
            return await ExplainAsync(systemd, units, OcfExitCode.GenericError, reason);
        }

        _shutdown.Forget(run.Type);
        await OrderAsync(service, systemd);
        return Exit(OcfExitCode.Success) with { Facts = runs };
    }

    private async Task<AgentResult> StopAsync(ServiceName service, SystemdClient systemd)
    {
        AgentInvocation run = systemd.Context.Run;
        if (await systemd.ReadAsync(run.Type) is var unit && UnitObstacles.IsProtected(unit))
        {
            return Exit(OcfExitCode.NotInstalled, UnitObstacles.Of(unit) ?? "");
        }

        watch.End(run.Type);
        await TryAsync(service, $"cannot block {run.Resource}", () => Task.Run(() => UnitPermits.Revoke(run.Type)));
        ImmutableSortedDictionary<string, string>? runs = null;
        await TryAsync(service, $"cannot record the runs of {run.Resource}", async () => runs = await new TimerRunner(systemd).EndAsync());
        await TryAsync(service, $"cannot stop the units that activate {run.Resource}", () => _activators.StopAsync(systemd));
        await new UnitStop(systemd).RunAsync();
        return Exit(OcfExitCode.Success) with { Facts = runs };
    }

    /// <summary>The first check follows a start or an adoption at once.</summary>
    private async Task<AgentResult> CheckAsync(ServiceName service, SystemdClient systemd)
    {
        AgentInvocation run = systemd.Context.Run;
        watch.Arm(run.Type);
        await PermitAsync(service, run);
        (List<UnitState> units, UnitVerdict verdict, UnitHistory history) = await ObserveAsync(systemd);

        // The states are read one after another, so the beginning of a restart can look like an end.
        (units, verdict, history) = verdict is UnitVerdict.Ended ? await ObserveAsync(systemd) : (units, verdict, history);
        if (verdict is UnitVerdict.Ended ended)
        {
            AgentResult failure = await ExplainAsync(systemd, units, OcfExitCode.NotRunning, ended.Reason);
            return failure with { NeedsAnotherNode = ended.NeedsAnotherNode };
        }

        if (verdict is UnitVerdict.Unsettled)
        {
            watch.CheckAfter(run.Type, RecheckPause);
        }

        await OrderAsync(service, systemd);
        return Exit(verdict is UnitVerdict.Working ? OcfExitCode.Success : OcfExitCode.Degraded, verdict.Reason) with
        {
            IsUnsettled = verdict is UnitVerdict.Unsettled,
            ActiveSince = units.Max(unit => unit.ActiveSince),
            Facts = history.Daemons.IsEmpty ? await new TimerRunner(systemd).CheckAsync()
                : ImmutableSortedDictionary<string, string>.Empty.Add(DaemonsFact, ListOf(history.Daemons)),
        };
    }

    private async Task<(List<UnitState> Units, UnitVerdict Verdict, UnitHistory History)> ObserveAsync(SystemdClient systemd)
    {
        AgentInvocation run = systemd.Context.Run;
        List<UnitState> units = await new UnitGraph(systemd).RequiredAsync(run.Type);
        bool isInstalling = units.Exists(unit => unit.IsInactive) && DpkgLock.IsHeld();
        (UnitVerdict verdict, UnitHistory history) = Judge(run, units, judgement =>
            (judgement with { StartTimeout = UnitTimeouts.ConfiguredStart(run), IsPackageManagerRunning = isInstalling }).Decide());
        return (units, verdict, history);
    }

    private (UnitVerdict Verdict, UnitHistory History) Judge(
        AgentInvocation run, List<UnitState> units, Func<UnitJudgement, UnitVerdict> decide) =>
        watch.Judge(run.Type, units, run.Facts?.GetValueOrDefault(DaemonsFact)?.Split(' ') ?? [], decide);

    /// <summary>A unit that is not reserved starts without a permit too.</summary>
    private Task PermitAsync(ServiceName service, AgentInvocation run) =>
        TryAsync(service, $"cannot permit the start of {run.Resource}", () => Task.Run(() => UnitPermits.Grant(run.Type)));

    private Task OrderAsync(ServiceName service, SystemdClient systemd) =>
        TryAsync(service, $"cannot order {systemd.Context.Run.Resource} for shutdown", () => _shutdown.EnsureAsync(systemd));

    private async Task TryAsync(ServiceName service, string problem, Func<Task> step)
    {
        try
        {
            await step();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            log.AgentFailed(service.Value, $"{problem}: {failure.Message}");
        }
    }
}
