using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Diagnostics;

/// <summary>Selects the failure that explains the state of a service.</summary>
public static class ServiceDiagnosis
{
    private const int RelatedMax = 8;

    /// <summary>The root cause, the next step and the commands that help.</summary>
    /// <param name="record">The stored state.</param>
    /// <param name="cluster">The cluster, including this service.</param>
    /// <param name="failures">Failed agent runs, oldest first.</param>
    /// <param name="history">Recent transitions, oldest first.</param>
    /// <param name="action">The <see cref="PlacementView.Action"/> that is planned now.</param>
    public static DiagnosisView Of(
        ServiceRecord record, ClusterView cluster, IReadOnlyList<AgentRun> failures, IReadOnlyList<TransitionView> history,
        string? action = null)
    {
        // Epochs order failures across nodes whose clocks differ.
        AgentRun[] newestFirst = [.. failures.OrderBy(run => run.Epoch).Reverse()];
        TransitionView? started = history.LastOrDefault(step => step.To == ServiceState.Started);
        long startEpoch = started?.Epoch ?? 0;
        AgentRun[] current = [.. newestFirst.Where(IsCurrent).DistinctBy(run => (run.Node, run.Resource, run.Action))];

        // A stop that fails during cleanup is the cause only if it blocks the recovery.
        bool isBlocked = record is { State: ServiceState.Failed } or { Hold: not null } or { Pending.AwaitsFencing: true };
        AgentRun? cause = current.FirstOrDefault(run => run.Action == "stop" == isBlocked) ?? current.FirstOrDefault();
        NextStep next = NextStep.Of(record, cluster, action);
        return new DiagnosisView
        {
            Failure = cause ?? newestFirst.FirstOrDefault(),
            IsCurrent = cause is not null,
            Related = [.. current.Where(run => run != cause).Take(RelatedMax)],
            Next = next.Text,
            NextAt = next.At,
            Remedies = failures.Count == 0
                ? next.Remedies
                : [.. next.Remedies, NextStep.Remedy($"logs {ShellWord.Of(record.Name)}", "show agent output from all nodes")],
        };

        // A failed check of the last run may have been tolerated or repaired in place. The last one counts if a recovery followed.
        bool IsCurrent(AgentRun run) => record.State == ServiceState.Started
            ? (record.IsPartial || record.Degradation is not null) && run.Node == record.Owner && run.Epoch >= startEpoch
            : run.Epoch > startEpoch || (run.Epoch == startEpoch
                && run == Array.Find(newestFirst, last => last.Epoch == startEpoch)
                && history.Any(step => step.Id > started?.Id && step.To == ServiceState.Recoverable));
    }
}
