using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Containers;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard.Agents;
using Quorate.Executor.Guard.Containment;
using Quorate.Executor.Guard.Verification;

namespace Quorate.Executor.Guard.Containers;

/// <summary>
/// Runs the agents of containers, and checks them against the engine and the kernel (rule S9). They report a paused or unhealthy
/// container as stopped, and hang with their engine. So the engine is asked first, and no agent runs unless it responds.
/// </summary>
internal sealed class ContainerRunner(IResourceAgents agents, AgentRunner runner, Log log) : IResourceAgents
{
    /// <summary>The rest of an action's time is for asking the engine after an agent that hangs.</summary>
    private const double AgentShare = 0.9;

    private readonly ContainerRecords _records = new(runner.TemporaryDirectory, log);

    public ServiceGroups Groups => agents.Groups;

    public bool IsInstalled(AgentInvocation run) => agents.IsInstalled(run);

    public async Task ForceAsync(ServiceName service, AgentInvocation stop, TimeSpan limit)
    {
        if (CheckOf(service, new(runner, service, stop, limit, CancellationToken.None)) is not { } check)
        {
            await agents.ForceAsync(service, stop, limit);
        }
        else if (check.Judge() is (not SystemState.Absent, var detail))
        {
            log.ForcingStop(service, stop.Resource, detail);
            await check.KillAsync();
        }
    }

    public async Task<AgentResult> RunAsync(
        ServiceName service, JournalEntry? journal, AgentInvocation run, TimeSpan limit, TimeSpan? killLimit,
        CancellationToken cancellation)
    {
        TimeSpan bound = TimeSpan.FromMilliseconds(Math.Min(run.TimeoutMilliseconds, limit.TotalMilliseconds));
        CheckContext context = new(runner, service, run, bound, cancellation);
        if (run.Action is not ("start" or "stop" or "monitor" or InstallationRules.Action or ContainerTarget.LogsAction)
            || CheckOf(service, context) is not { } check)
        {
            return await agents.RunAsync(service, journal, run, limit, killLimit, cancellation);
        }

        bool responds = await check.AskAsync();
        AgentResult result = run.Action switch
        {
            _ when cancellation.IsCancellationRequested => new() { End = AgentEnd.Cancelled },
            "stop" => await StopAsync(service, run, check, RunAgentAsync, cancellation),
            "monitor" when VerifyingRunner.IsProbe(run) =>
                await ProbeAsync(check, UnstartedResources.IsAtRest(journal, run.Resource), RunAgentAsync),
            "monitor" => responds ? await MonitorAsync(check, RunAgentAsync) : WithoutEngine(check),
            // A busy engine can miss the few seconds of this check, so that is only a warning.
            InstallationRules.Action when check.Silence?.EndsWith(ContainerEngine.TimedOut, StringComparison.Ordinal) == true =>
                Exit(OcfExitCode.NotConfigured, check.Silence),
            _ when !responds => Exit(OcfExitCode.NotInstalled, check.Silence),
            "start" => await StartAsync(check, RunAgentAsync),
            ContainerTarget.LogsAction => Exit(OcfExitCode.Success) with { Output = await check.ReadLogsAsync() },
            _ => await RunAgentAsync(),
        };
        await (service == InstallationRules.Group ? Task.CompletedTask : check.RemoveRestartPoliciesAsync());
        return result;

        Task<AgentResult> RunAgentAsync() => agents.RunAsync(
            service, journal, run, TimeSpan.FromTicks(Math.Max(0, context.Left.Ticks)) * AgentShare, killLimit, cancellation);
    }

    private static AgentResult Exit(OcfExitCode code, string? reason = null) =>
        new() { End = AgentEnd.Exited, ExitCode = (int)code, Reason = reason ?? "" };

    /// <summary>Containers keep serving while their engine hangs or is upgraded.</summary>
    private static AgentResult WithoutEngine(ContainerCheck check) => check.Record.IsUnchanged(new ContainerProcesses().IsAlive)
        ? Exit(OcfExitCode.Degraded, $"the containers run, but their health is unknown: {check.Silence}")
        : Exit(OcfExitCode.GenericError, $"a container has ended, and {check.Silence}");

    private static async Task<AgentResult> MonitorAsync(ContainerCheck check, Func<Task<AgentResult>> agent) =>
        await agent() is var result && (result.IsSuccess || result.End == AgentEnd.Cancelled || await check.AskAsync())
            ? result : WithoutEngine(check);

    private static async Task<AgentResult> StartAsync(ContainerCheck check, Func<Task<AgentResult>> agent)
    {
        check.Record = check.Record with { IsStarting = true };
        AgentResult result = await agent();
        if (result.IsSuccess && await check.AskAsync())
        {
            check.Record = check.Record with { IsStarting = false };
        }

        return result;
    }

    private static async Task<AgentResult> ProbeAsync(ContainerCheck check, bool isAtRest, Func<Task<AgentResult>> agent)
    {
        (SystemState state, string detail) = check.Judge(isAtRest);
        if (state == SystemState.Absent)
        {
            return Exit(OcfExitCode.NotRunning) with { SystemState = state };
        }

        AgentResult result = check.Silence is null ? await agent() : WithoutEngine(check);
        return result.ExitCode is 0 or (int)OcfExitCode.Degraded ? result
            : result with { SystemState = state, Reason = check.Silence is null ? $"{detail} {result.Reason}".Trim() : detail };
    }

    private async Task<AgentResult> StopAsync(
        ServiceName service, AgentInvocation run, ContainerCheck check, Func<Task<AgentResult>> agent, CancellationToken cancellation)
    {
        AgentResult result = Exit(OcfExitCode.Success);
        if (check.Silence is null)
        {
            await check.RemoveRestartPoliciesAsync();
            await check.ResumeAsync();
            result = await agent();
            await check.AskAsync();
        }

        if (!cancellation.IsCancellationRequested && check.Judge() is (SystemState.Present, var detail))
        {
            log.RemovingLeftover(service, run.Resource, detail);
            await check.TerminateAsync();
            await check.KillAsync();
        }

        return result;
    }

    /// <summary>Null for other resources, and where the engine is not installed. A diagnostic query changes no record.</summary>
    private ContainerCheck? CheckOf(ServiceName service, CheckContext context) =>
        ContainerTarget.Of(context.Run) is { } target && _records.Find(target) is var known
        && (known is not null || context.IsInstalled(target.Engine))
            ? new(target, context, known, service == InstallationRules.Group ? _ => { } : record => _records.Save(target, record))
            : null;
}
