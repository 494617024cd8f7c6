using System.Net.NetworkInformation;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Containers;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard.Agents;
using Quorate.Executor.Guard.Containment;
using Quorate.Executor.Guard.Starters;
using Quorate.Executor.Guard.Units;
using Quorate.Model.Resources;

namespace Quorate.Executor.Guard.Verification;

/// <summary>
/// Runs agents and checks their stops and probes against the kernel, libvirt or systemd (rule S9). The check follows from the
/// invocation alone, so it covers the executor's requests, the guard's own stops and journals of older versions alike.
/// </summary>
internal sealed class VerifyingRunner(AgentRunner runner, IContainment containment, SystemdConnection systemd, UnitWatch watch, Log log)
    : IResourceAgents
{
    private readonly GuestNames _guests = new(runner.TemporaryDirectory);
    private readonly LostAgentCheck _lostAgents = new(runner, containment, log);
    private readonly ScriptCheck _scripts = new(runner);
    private readonly UnitRunner _units = new(systemd, watch, runner.TemporaryDirectory, log);

    public ServiceGroups Groups => runner.Groups;

    public bool IsInstalled(AgentInvocation run) => runner.Find(run, out _) is not null;

    /// <summary>True for guests, units and containers. They run outside the service's cgroup, so killing it does not end them.</summary>
    public static bool NeedsForce(AgentInvocation run) =>
        run.Class == AgentClass.Systemd || IsVirtualDomain(run) || ContainerTarget.Of(run) is not null;

    /// <summary>As <see cref="AgentRunner.RunAsync"/>. A stop also removes leftovers, and a probe also reports them.</summary>
    public async Task<AgentResult> RunAsync(
        ServiceName service, JournalEntry? journal, AgentInvocation run, TimeSpan limit, TimeSpan? killLimit,
        CancellationToken cancellation)
    {
        AgentResult result = _scripts.Review(journal, run, await RunCheckedAsync(service, journal, run, limit, killLimit, cancellation));
        if (journal is null || !LostAgentCheck.AppliesTo(journal))
        {
            return result;
        }

        CheckContext context = new(runner, service, run, limit < LostAgentCheck.TimeMax ? limit : LostAgentCheck.TimeMax, cancellation);
        try
        {
            if (IsProbe(run) && result is { End: AgentEnd.Missing or AgentEnd.NotStarted, SystemState: SystemState.NotChecked }
                && AgentMeaning.Judge(run.Class, result) == ResourceRunState.Unknown)
            {
                return Combine(result, await _lostAgents.InspectAsync(context, journal));
            }

            return run.Action == "stop" && result is { End: AgentEnd.Exited, IsSuccess: false }
                && await _lostAgents.TryFreeAsync(context, journal)
                ? await RunCheckedAsync(service, journal, run, limit, killLimit, cancellation)
                : result;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            log.AgentFailed(service.Value, $"cannot check the storage of {run.Resource}: {failure.Message}");
            return result;
        }
    }

    public static bool IsProbe(AgentInvocation run) => run.IsHiddenProbe
        || (run.Action is "monitor" or "status" && run.Environment.GetValueOrDefault("OCF_RESKEY_CRM_meta_interval", "0") == "0");

    private async Task<AgentResult> RunCheckedAsync(
        ServiceName service, JournalEntry? journal, AgentInvocation run, TimeSpan limit, TimeSpan? killLimit,
        CancellationToken cancellation)
    {
        bool isUnit = run.Class == AgentClass.Systemd && IsInstalled(run);
        if (run.Action == InstallationRules.Action && !isUnit)
        {
            return await InstallationCheck.RunAsync(runner, service, run, cancellation);
        }

        bool wasStarted = journal is { StartEpoch: > 0, IsStopProven: false };
        bool isUnstarted = UnstartedResources.Contains(journal, run.Resource);
        bool cannotRun = journal is null || !wasStarted || isUnstarted || ServiceJournal.WasNeverStarted(journal, run);
        bool isProbe = IsProbe(run);
        TimeSpan bound = TimeSpan.FromMilliseconds(Math.Min(run.TimeoutMilliseconds, limit.TotalMilliseconds));
        CheckContext context = new(runner, service, run, bound, cancellation);
        if (run.Action == Starter.Action)
        {
            return await new StarterSearch(new(systemd, context)).RunAsync();
        }

        if (isProbe && StopRules.IsTrusted(run) && cannotRun)
        {
            Finding seen = run.Class == AgentClass.Systemd ? Finding.Absent : await InspectAsync(context, wasStarted);
            AgentResult trusted = new() { End = AgentEnd.Exited, ExitCode = (int)OcfExitCode.NotRunning };
            return Combine(trusted, seen);
        }

        if (isUnit)
        {
            return await _units.RunAsync(service, context, wasStarted, isStopping: journal?.Action == NodeAction.Stop);
        }

        await PrepareAsync(service, context);
        AgentResult result = await runner.RunAsync(service, run, limit, cancellation, killLimit);
        bool isAbsent = result.End == AgentEnd.Missing || result.ExitCode == (int)OcfExitCode.NotInstalled
            || (run.Class == AgentClass.Lsb && result.End == AgentEnd.Exited);
        result = result with { NeverStarted = isAbsent ? cannotRun : isUnstarted && AgentMeaning.IsRefusal(result) };
        if (result.End is AgentEnd.TimedOut or AgentEnd.Cancelled)
        {
            return result;
        }

        if (run.Action == "stop")
        {
            await RemoveAsync(service, run, await InspectAsync(context, wasStarted));
        }

        // No agent looks beyond its own mount namespace.
        if (wasStarted && (isProbe || run.Action == "stop") && run is { Provider: "heartbeat", Type: "Filesystem" }
            && MountCheck.InspectOtherNamespaces(context) is { } copies)
        {
            if (isProbe)
            {
                return Combine(result, copies);
            }

            await RemoveAsync(service, run, copies);
        }

        return !isProbe || AgentMeaning.Judge(run.Class, result) == ResourceRunState.Running ? result
            : IsOwnAgent(run) ? await CompleteOwnProbeAsync(context, result, wasStarted)
            : Combine(result, await QueryAsync(context, wasStarted));
    }

    public async Task ForceAsync(ServiceName service, AgentInvocation stop, TimeSpan limit)
    {
        CheckContext context = new(runner, service, stop, limit, CancellationToken.None);
        if (stop.Class == AgentClass.Systemd)
        {
            await _units.ForceAsync(service, context);
            return;
        }

        Finding finding = ReplacementAgent.Of(stop) is null
            ? Finding.Inconclusive
            : await new GuestCheck(context, context["hypervisor"]).InspectAsync(context["name"]);
        if (finding.ForceAsync is null)
        {
            finding = await QueryAsync(context, wasStarted: true);
        }

        if (finding.ForceAsync is { } force)
        {
            log.ForcingStop(service, stop.Resource, finding.Detail);
            await TryAsync(service, $"cannot force-stop {stop.Resource}", force);
        }
    }

    private Task PrepareAsync(ServiceName service, CheckContext context) => context.Run switch
    {
        { Action: "start" or "migrate_from" or "validate-all" } run when IsVirtualDomain(run) => TryAsync(
            service, $"cannot record the guest name of {run.Resource}",
            () => _guests.RecordAsync(context, IsOwnAgent(run) ? context["name"] : null)),
        _ => Task.CompletedTask,
    };

    private static bool IsVirtualDomain(AgentInvocation run) => run is { Provider: "heartbeat", Type: "VirtualDomain" };

    private static AgentResult Combine(AgentResult result, Finding finding) =>
        result with { SystemState = finding.State, Reason = finding.Detail.Length > 0 ? finding.Detail : result.Reason };

    /// <summary>Quorate's own agents query the system themselves, and know options such as <c>no_kill</c> that forbid a removal.</summary>
    private Task<Finding> InspectAsync(CheckContext context, bool wasStarted) =>
        IsOwnAgent(context.Run) ? Task.FromResult(Finding.Inconclusive) : QueryAsync(context, wasStarted);

    private bool IsOwnAgent(AgentInvocation run) =>
        ReplacementAgent.Of(run) is { } own && runner.Find(run, out _)?.EndsWith($"/quorate/{own}", StringComparison.Ordinal) == true;

    /// <summary>An agent's error does not say whether the resource is active but unhealthy, or was never able to start.</summary>
    private async Task<AgentResult> CompleteOwnProbeAsync(CheckContext context, AgentResult result, bool wasStarted)
    {
        // These two agents read an empty reply of ip or dmsetup as "not running". The guard asks the kernel without a tool.
        bool isConclusive = result.ExitCode == (int)OcfExitCode.NotRunning && context.Run.Type is not ("IPaddr2" or "LVM-activate");
        Finding finding = isConclusive ? Finding.Inconclusive : await QueryAsync(context, wasStarted);
        return finding.State switch
        {
            SystemState.Present when result.Reason.Length == 0 || result.Reason == finding.Detail => Combine(result, finding),
            SystemState.Present => Combine(result, finding with { Detail = $"{finding.Detail} ({result.Reason})" }),
            SystemState.Absent when result.ExitCode == (int)OcfExitCode.NotInstalled => Combine(result, finding),
            _ => result,
        };
    }

    private async Task<Finding> QueryAsync(CheckContext context, bool wasStarted)
    {
        Finding finding;
        try
        {
            finding = context.Run switch
            {
                { Provider: not "heartbeat" } => Finding.Inconclusive,
                { Type: "IPaddr2" or "IPaddr" } => AddressCheck.Inspect(context, "ip"),
                { Type: "IPv6addr" } => AddressCheck.Inspect(context, "ipv6addr"),
                { Type: "Filesystem" } => await MountCheck.InspectAsync(context),
                { Type: "exportfs" } => await ExportCheck.InspectAsync(context),
                { Type: "LVM-activate" } => VolumeCheck.Inspect(context, context["vgname"], context["lvname"]),
                { Type: "LVM" } => VolumeCheck.Inspect(context, context["volgrpname"], ""),
                { Type: "VirtualDomain" } => await new GuestCheck(context, context["hypervisor"]).InspectDefinedAsync(_guests, wasStarted),
                _ => Finding.Inconclusive,
            };
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or NetworkInformationException)
        {
            finding = new Finding(SystemState.Unknown, $"the system check failed: {failure.Message}");
        }

        return finding.State == SystemState.Unknown && !wasStarted ? Finding.Inconclusive : finding;
    }

    private async Task RemoveAsync(ServiceName service, AgentInvocation stop, Finding leftover)
    {
        if (leftover.RemoveAsync is { } remove)
        {
            log.RemovingLeftover(service, stop.Resource, leftover.Detail);
            await TryAsync(service, $"cannot complete the stop of {stop.Resource}", remove);
        }
    }

    /// <summary>A failure is only logged: the probe that follows decides whether the resource is stopped.</summary>
    private async Task TryAsync(ServiceName service, string problem, Func<Task> action)
    {
        try
        {
            await action();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            log.AgentFailed(service.Value, $"{problem}: {failure.Message}");
        }
    }
}
