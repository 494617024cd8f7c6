using System.Collections.Concurrent;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Clones;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard.Containment;
using Quorate.Hosting.Timing;
using Quorate.Model.Clones;

namespace Quorate.Executor.Guard.Clones;

/// <summary>
/// Runs the agents of clones. An instance and the promoted role are two services with one agent, so their actions take turns and
/// share the instance's process group. The role's start promotes, its stop demotes, and it runs while the instance is promoted.
/// </summary>
internal sealed class CloneRunner(IResourceAgents agents, NodeName node, string attributeFile, BootClock clock) : IResourceAgents
{
    private const string Monitor = CloneRuns.Monitor;
    private const string Stop = "stop";

    private readonly ConcurrentDictionary<(string Name, string Resource), Instance> _instances = new();

    private delegate Task<AgentResult> RunAction(string action);

    public ServiceGroups Groups => agents.Groups;

    public string? AttributeFile => attributeFile;

    public bool IsInstalled(AgentInvocation run) => agents.IsInstalled(run);

    public Task ForceAsync(ServiceName service, AgentInvocation stop, TimeSpan limit) => agents.ForceAsync(service, stop, limit);

    public Task<AgentResult> RunAsync(
        ServiceName service, JournalEntry? journal, AgentInvocation run, TimeSpan limit, TimeSpan? killLimit,
        CancellationToken cancellation)
    {
        if (run.InClone is not { } clone || run.Action == InstallationRules.Action)
        {
            return agents.RunAsync(service, journal, run, limit, killLimit, cancellation);
        }

        bool isProbe = run.Action == Monitor && !CloneRuns.IsPeriodic(run)
            && (run.IsDirect || (!clone.IsRole && journal is null or { IsStopProven: true }));
        return RunInTurnAsync(
            clone, run, limit, action => action == Monitor && !isProbe ? CheckAsync() : ExecuteAsync(ForAction(run, action)), cancellation);

        Task<AgentResult> ExecuteAsync(AgentInvocation action) =>
            agents.RunAsync(CloneMember.InstanceOf(clone.Name, node), journal, action, limit, killLimit, cancellation);

        // Many agents tolerate missing files only in a probe, and a stop may have unmounted them.
        async Task<AgentResult> CheckAsync() =>
            await ExecuteAsync(CloneRuns.AsCheck(ForAction(run, Monitor))) is var result && result is { End: AgentEnd.Exited }
            && result.ExitCode is > 0 and < (int)OcfExitCode.NotRunning && !clone.IsRole && journal is { Action: NodeAction.Stop }
            && run.Action == Monitor
                ? await ExecuteAsync(run)
                : result;
    }

    /// <summary>The guard's only notification announces the recovery of this node's replica.</summary>
    private AgentInvocation ForAction(AgentInvocation run, string action) =>
        run.Action == action && action != Stop ? run
        : action != CloneRuns.Notify ? CloneRuns.As(run, action)
        : CloneRuns.With(
            CloneRuns.As(run, action),
            new CloneChange(Stop: node, Start: node).Describe(LocalAttributes.Empty(node), CloneRuns.IdOf(run)).For("pre", Stop).Variables);

    private async Task<AgentResult> RunInTurnAsync(
        CloneContext clone, AgentInvocation run, TimeSpan limit, RunAction act, CancellationToken cancellation)
    {
        Instance instance = _instances.GetOrAdd((clone.Name, run.Resource), _ => new());
        Signal done = new();
        Task turn = instance.Enqueue(done.Task);
        try
        {
            await turn.WaitAsync(limit, clock, cancellation)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            if (!turn.IsCompleted || cancellation.IsCancellationRequested)
            {
                AgentEnd end = cancellation.IsCancellationRequested ? AgentEnd.Cancelled : AgentEnd.TimedOut;
                return new() { End = end, Reason = "another action of the instance was running" };
            }

            return await ((clone, run.Action) switch
            {
                ({ IsRole: true }, "start") => PromoteAsync(instance, act, run.IsDirect),
                ({ IsRole: true }, Stop) => run.IsDirect ? act("demote") : DemoteAsync(instance, act, clone),
                ({ IsRole: true }, Monitor) => MonitorRoleAsync(instance, act),
                ({ IsPromotable: true }, Stop) => run.IsDirect ? StopOnlyAsync(instance, act, clone) : StopAsync(instance, act, clone),
                _ => act(run.Action),
            });
        }
        finally
        {
            done.Set();
        }
    }

    private static async Task<AgentResult> PromoteAsync(Instance instance, RunAction act, bool isChecked)
    {
        if (!isChecked && await act(Monitor) is var monitor && !CloneRuns.IsUnpromoted(monitor))
        {
            return CloneRuns.IsPromoted(monitor) ? monitor with { ExitCode = 0 } : CloneRuns.Failure("the instance is not running");
        }

        instance.MayBePromoting = true;
        AgentResult result = await act("promote");
        if (result.IsSuccess && CloneRuns.IsUnpromoted(await act(Monitor)))
        {
            result = CloneRuns.Failure("the agent reported success, but the instance is not promoted");
        }

        instance.MayBePromoting = !result.IsSuccess;
        return result;
    }

    /// <summary>Where a demotion fails or has no effect, the whole instance is stopped. Its own monitor then has it restarted.</summary>
    private static async Task<AgentResult> DemoteAsync(Instance instance, RunAction act, CloneContext clone)
    {
        if (CloneRuns.IsStopped(await MonitorRoleAsync(instance, act)) && !instance.MayBePromoting)
        {
            return CloneRuns.Exit(OcfExitCode.Success);
        }

        AgentResult result = await act("demote");
        return result.End == AgentEnd.Cancelled
            || (result.IsSuccess && !instance.MayBePromoting && CloneRuns.IsStopped(await MonitorRoleAsync(instance, act)))
            ? result : await StopOnlyAsync(instance, act, clone);
    }

    private static async Task<AgentResult> MonitorRoleAsync(Instance instance, RunAction act) =>
        await act(Monitor) is var monitor && instance.MayBePromoting && CloneRuns.IsUnpromoted(monitor)
            ? CloneRuns.Failure("a failed promotion may still take effect")
            : CloneRuns.AsRole(monitor);

    private static async Task<AgentResult> StopAsync(Instance instance, RunAction act, CloneContext clone)
    {
        if (await act(Monitor) is var monitor && (CloneRuns.IsPromoted(monitor) || monitor.ExitCode == (int)OcfExitCode.FailedPromoted))
        {
            await act("demote");
        }

        return await StopOnlyAsync(instance, act, clone);
    }

    /// <remarks>
    /// Some agents stop a crashed replica only after a notification has let them repair it, and a node that has not joined gets none.
    /// A crashed primary is never repaired here, because that would start it beside its successor.
    /// </remarks>
    private static async Task<AgentResult> StopOnlyAsync(Instance instance, RunAction act, CloneContext clone)
    {
        AgentResult result = await act(Stop);
        if (clone.Notifies && result is { End: AgentEnd.Exited, IsSuccess: false } && !instance.MayBePromoting
            && await act(Monitor) is { End: AgentEnd.Exited, ExitCode: (int)OcfExitCode.GenericError })
        {
            await act(CloneRuns.Notify);
            result = await act(Stop);
        }

        instance.MayBePromoting &= !result.IsSuccess;
        return result;
    }

    private sealed class Instance
    {
        private readonly Lock _gate = new();
        private Task _idle = Task.CompletedTask;

        /// <summary>True from a promotion that did not succeed until the instance has stopped. Used only during a turn.</summary>
        public bool MayBePromoting { get; set; }

        /// <summary>Returns a task that completes when all earlier actions have ended. Later ones wait for this action too.</summary>
        public Task Enqueue(Task action)
        {
            lock (_gate)
            {
                Task earlier = _idle;
                _idle = Task.WhenAll(earlier, action);
                return earlier;
            }
        }
    }
}
