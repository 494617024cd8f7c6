using System.Collections.Concurrent;
using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Clones;

namespace Quorate.Executor.Service.Clones;

/// <summary>Decides what the one monitor of an agent means for its instance and for the role.</summary>
internal sealed class CloneMonitors(AttributeExchange exchange, LocalInstances instances, CloneNotices notices, NoticeQueue queue)
{
    /// <summary>The resources whose role is being stopped.</summary>
    public ConcurrentDictionary<string, bool> Demoting { get; } = new();

    public Task<AgentResult> RunAsync(CloneStep step) =>
        !step.InClone.IsRole ? CheckInstanceAsync(step)
        : instances.RoleOf(step.InClone) is not { Service.MayRun: true } ? SearchAsync(step)
        // Agents learn from a probe that a primary which they did not promote is the cluster's.
        : StateOf(step) == AttributeNames.FoundPromoted && CloneRuns.IsPeriodic(step.Run)
            ? instances.CheckAsync(step with { Run = CloneRuns.As(step.Run, CloneRuns.Monitor) with { IsDirect = true } })
        : instances.CheckAsync(step);

    private string? StateOf(CloneStep step) => exchange.View.StateOf(exchange.View.Node, step.Id);

    /// <summary>True if the role's checks and actions replace the instance's check. A demotion may repair a failed instance.</summary>
    private bool IsCovered(CloneStep step) => Demoting.ContainsKey(step.Id)
        || (instances.RoleOf(step.InClone) is { Service.IsStarted: true } && !exchange.View.HasFailed(exchange.View.Node, step.Id));

    /// <summary>An instance that was promoted by hand has failed if another primary works. Otherwise it gets the role.</summary>
    private async Task<AgentResult> CheckInstanceAsync(CloneStep step)
    {
        await (CloneRuns.IsPeriodic(step.Run) ? queue.AwaitQuietAsync(step.Id, step.Cancellation) : Task.CompletedTask);
        if (CloneRuns.IsPeriodic(step.Run) && IsCovered(step))
        {
            return CloneRuns.Exit(OcfExitCode.Success);
        }

        AgentResult result = await instances.CheckAsync(step);
        bool IsSecond() => StateOf(step) == AttributeNames.FoundPromoted
            && exchange.View.OtherPrimaries(step.Id).Any(node => !exchange.View.HasFailed(node, step.Id));
        if (!IsSecond() || instances.InstanceOf(step.InClone) is not { Service.IsStarted: true })
        {
            return result;
        }

        await notices.CheckOthersAsync(step);
        return IsSecond()
            ? result with { ExitCode = (int)OcfExitCode.FailedPromoted, Reason = "it is promoted beside the primary" } : result;
    }

    /// <summary>Before a promotion. By OCF, a primary that has failed says so; a replica may fail just because it has no primary.</summary>
    private async Task<AgentResult> SearchAsync(CloneStep step)
    {
        AgentResult result = await instances.CheckAsync(step);
        instances.ReportTrouble(step);
        bool isInDoubt = instances.InstanceOf(step.InClone) is { Service.IsStarted: true }
            && result is { End: AgentEnd.TimedOut } or { ExitCode: (int)OcfExitCode.FailedPromoted };
        return CloneRuns.IsPromoted(result) || isInDoubt ? result : CloneRuns.Exit(OcfExitCode.NotRunning);
    }
}
