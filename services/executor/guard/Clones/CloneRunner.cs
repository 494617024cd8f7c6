using System.Collections.Concurrent;
using Quorate.Contracts;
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
    private const string Monitor = "monitor";
    private const string Stop = "stop";

    private readonly ConcurrentDictionary<(string Name, string Resource), Instance> _instances = new();

    private delegate Task<AgentResult> RunAction(string action);

    public ServiceGroups Groups => agents.Groups;

    public string? AttributeFile => attributeFile;

    public bool IsInstalled(AgentInvocation run) => agents.IsInstalled(run);

    public Task ForceAsync(ServiceName service, AgentInvocation stop, TimeSpan limit) => agents.ForceAsync(service, stop, limit);

    public Task<AgentResult> RunAsync(
        ServiceName service, JournalEntry? journal, AgentInvocation run, TimeSpan limit, TimeSpan? killLimit,
        CancellationToken cancellation) =>
        run.InClone is not { } clone || run.Action == InstallationRules.Action
            ? agents.RunAsync(service, journal, run, limit, killLimit, cancellation)
            : RunInTurnAsync(
                clone, run, limit,
                action => agents.RunAsync(
                    CloneMember.InstanceOf(clone.Name, node), journal, ForAction(run, action), limit, killLimit, cancellation),
                cancellation);

    /// <summary>The guard's only notification announces the recovery of this node's replica.</summary>
    private AgentInvocation ForAction(AgentInvocation run, string action) => action != CloneRuns.Notify || run.Action == action
        ? CloneRuns.As(run, action)
        : CloneRuns.With(
            CloneRuns.As(run, action),
            Notice.Before(LocalAttributes.Empty(node), CloneRuns.IdOf(run), Stop, isRecovery: true).OfType("pre").Variables);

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
                ({ IsRole: true }, "start") => PromoteAsync(instance, act),
                ({ IsRole: true }, Stop) => DemoteAsync(instance, act, clone),
                ({ IsRole: true }, Monitor) => MonitorRoleAsync(instance, act),
                ({ IsPromotable: true }, Stop) => StopAsync(instance, act, clone),
                _ => act(run.Action),
            });
        }
        finally
        {
            done.Set();
        }
    }

    private static async Task<AgentResult> PromoteAsync(Instance instance, RunAction act)
    {
        AgentResult monitor = await act(Monitor);
        if (!CloneRuns.IsUnpromoted(monitor))
        {
            return CloneRuns.IsPromoted(monitor) ? monitor with { ExitCode = 0 } : CloneRuns.Failure("the instance is not running");
        }

        instance.MayBePromoting = true;
        AgentResult result = await act("promote");
        instance.MayBePromoting = !result.IsSuccess;
        return result;
    }

    /// <summary>Where a demotion fails or proves nothing, the whole instance is stopped. Its own monitor then has it restarted.</summary>
    private static async Task<AgentResult> DemoteAsync(Instance instance, RunAction act, CloneContext clone)
    {
        AgentResult monitor = await MonitorRoleAsync(instance, act);
        AgentResult result = AgentMeaning.Judge(Model.Resources.AgentClass.Ocf, monitor) == ResourceRunState.NotRunning
            ? monitor with { ExitCode = 0, Reason = "" }
            : await act("demote");
        return (result.IsSuccess && !instance.MayBePromoting) || result.End == AgentEnd.Cancelled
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
