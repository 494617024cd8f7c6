using Quorate.Contracts.V1;
using Quorate.Hosting.Sagas;
using Quorate.Hosting.Timing;
using Quorate.Scheduler.Service.Sagas;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Diagnostics;

/// <summary>
/// Verifies the targets of the <see cref="WaitingMoves"/>, and then decides on the commands. No row is locked and no consumer is occupied
/// during the wait, so a failover is not delayed.
/// </summary>
internal sealed class WaitingMoveWorker(
    WaitingMoves moves, TargetVerifier verifier, ISchedulerStore store, ServiceTransitions transitions, ILogger<WaitingMoveWorker> logger)
    : BackgroundService
{
    /// <summary>A verification command has 10 s.</summary>
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(12);

    /// <summary>Each set of nodes has one round at a time, so many commands share a query, and a silent node delays only its own.</summary>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        Dictionary<string, Task> rounds = [];
        while (!stoppingToken.IsCancellationRequested)
        {
            Task added = moves.Added.Next;
            foreach ((string nodes, Task ended) in rounds.Where(round => round.Value.IsCompleted).ToArray())
            {
                rounds.Remove(nodes);
                await ended;
            }

            foreach (IGrouping<string, WaitingMove> same in moves.Take(rounds.ContainsKey).GroupBy(move => move.Nodes))
            {
                rounds[same.Key] = RunAsync([.. same], stoppingToken);
            }

            Task changed = Task.WhenAny([added, .. rounds.Values]);
            await changed.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await Task.WhenAll(rounds.Values).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task RunAsync(WaitingMove[] round, CancellationToken ct)
    {
        Task verified = verifier.RunAsync(round.SelectMany(move => move.Targets), NodeTimeout, ct);
        foreach (IServiceCommand command in round.Select(move => move.Command))
        {
            try
            {
                await verified;
                await store.RunAsync(work => TryDecideAsync(work, command), ct);
            }
            catch (Exception failure) when (!ct.IsCancellationRequested && (PeriodicLoop.IsDatabaseOutage(failure)
                || failure is SagaConflictException or RowUnreadableException or OperationCanceledException))
            {
                logger.VerifiedMoveNotDecided(command.RequestId, failure.Message);
            }
        }
    }

    /// <summary>False if a later command for the service has ended the wait.</summary>
    private async Task<bool> TryDecideAsync(ISchedulerTransaction work, IServiceCommand command)
    {
        if (await work.LockAsync([command.Service]) is not [var stored]
            || await work.FindCommandAsync(command.RequestId) is not { State: OperationRow.Accepted })
        {
            return false;
        }

        await transitions.SaveAsync(work, [await transitions.DecideAsync(work, stored, command)]);
        return true;
    }
}
