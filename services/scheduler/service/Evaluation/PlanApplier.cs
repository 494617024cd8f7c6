using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Hosting.Database;
using Quorate.Hosting.Locks;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Sagas;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Evaluation;

/// <summary>
/// Commits the sagas of one evaluation in one transaction, after checking that the lock, the membership, the configuration and each row
/// are still those the plan was made from (rule S12). A service whose row changed is left out and planned again.
/// </summary>
internal sealed class PlanApplier(
    ISchedulerStore store, ServiceTransitions transitions, IFailureMessages failures, ArbiterLooks looks, EvaluationSignals signals)
{
    /// <returns>False if the database session must be verified first (rule S14), which the caller does without the lock.</returns>
    /// <exception cref="StaleLockTokenException">Another evaluator took the lock; nothing was written.</exception>
    public async Task<bool> TryApplyAsync(
        IDistributedSynchronizationHandle handle, EvaluationInput input, IReadOnlyList<ServiceSaga> sagas, CancellationToken ct,
        bool isPartial = false)
    {
        RowStep step = RowStep.Lock;
        bool isVerified = true;
        try
        {
            return await store.RunAsync(
                async work =>
                {
                    await work.RequireTokenAsync(handle);
                    // An evaluation that changes no service is repeated if its commit is lost.
                    work.Wait = CommitWait.None;
                    if (await IsCurrentAsync(work, input))
                    {
                        long newerSession = Math.Max(work.Sessions, input.Session);
                        looks.Require(newerSession, MembershipView.From(input.Newest), _ => isVerified = false);
                        List<ServiceSaga> unchanged = await LockUnchangedAsync(work, sagas);
                        step = RowStep.Write;
                        work.Wait = unchanged.Count > 0 ? CommitWait.BeforeRelease : CommitWait.None;
                        Dictionary<ServiceName, ServiceSaga> commanded = await DecideWaitingCommandsAsync(work, unchanged);
                        unchanged.RemoveAll(saga => commanded.ContainsKey(saga.Record.Name));
                        await transitions.SaveAsync(work, [.. unchanged.Concat(commanded.Values).OrderBy(saga => saga.Record.Name)]);
                        await FinishAsync(work, input, [.. sagas.Except(unchanged).Select(saga => saga.Record.Name)], isPartial);
                    }
                    return true;
                },
                ct);
        }
        catch (DatabaseForgetsException) when (!isVerified)
        {
            return false;
        }
        catch (Exception failure) when (RowFailures.IsWorthRaising(failure))
        {
            // Publishing waits for the broker, so the lock is released first.
            await handle.DisposeAsync();
            await RaiseAsync(input, sagas, step, failure, ct);
            throw;
        }
    }

    private static async Task<List<ServiceSaga>> LockUnchangedAsync(ISchedulerTransaction work, IReadOnlyList<ServiceSaga> sagas)
    {
        HashSet<(ServiceName, long)> versions =
            [.. (await work.LockAsync(sagas.Select(saga => saga.Record.Name))).Select(row => (row.Record.Name, row.Version))];
        return [.. sagas.Where(saga => versions.Contains((saga.Record.Name, saga.Stored.Version)))];
    }

    /// <summary>The loss that causes a takeover can also lose the message of an accepted command that forbids it.</summary>
    /// <returns>The sagas that replace the planned ones.</returns>
    private async Task<Dictionary<ServiceName, ServiceSaga>> DecideWaitingCommandsAsync(ISchedulerTransaction work, List<ServiceSaga> sagas)
    {
        Dictionary<ServiceName, ServiceSaga> commanded = [];
        List<ServiceSaga> planned = sagas.FindAll(saga => saga.Steps.Exists(IsPlannedChange));
        ILookup<string, OperationRow> waiting =
            (planned.Count == 0 ? [] : await work.ReadWaitingCommandsAsync(CommandIntake.WaitingMax)).ToLookup(row => row.Service);
        foreach (StoredService stored in planned.Select(saga => saga.Stored))
        {
            // A later release may have accepted a command that this one does not know.
            OperationRow? last = waiting[stored.Record.Name.Value].TakeWhile(row => ServiceCommands.IsKnown(row.Command))
                .LastOrDefault(row => CommandPrecedence.PrecedesPlan(ServiceCommands.KindOf(row.Command)));
            if (last is not null
                && await transitions.DecideAsync(work, stored, CommandIntake.MessageOf(last).Message) is { Steps.Count: > 0 } decided)
            {
                commanded[stored.Record.Name] = decided;
            }
        }

        return commanded;
    }

    private static bool IsPlannedChange(SagaStep step) => step is { Input.Plan: not null, Decision.IsChanged: true };

    private async Task<bool> IsCurrentAsync(ISchedulerTransaction work, EvaluationInput input)
    {
        if (await work.LockMembershipAsync() != input.Newest.Generation)
        {
            work.OnCommitted(signals.MembershipChanged);
            return false;
        }
        // Locked before the services, as when a configuration is applied. A newer configuration brings its own signal.
        return await work.ReadConfigurationDigestAsync(locks: input.IsConfigurationNew) == input.Configuration.Digest;
    }

    /// <summary>A membership or configuration stays new until every service was evaluated for it: no sweep would fail one back.</summary>
    private async Task FinishAsync(ISchedulerTransaction work, EvaluationInput input, ServiceName[] skipped, bool isPartial)
    {
        if (skipped.Length > 0 || isPartial)
        {
            work.OnCommitted(() => signals.NeedPlacement(skipped));
            return;
        }
        if (input.IsMembershipNew)
        {
            await work.MarkEvaluatedAsync(input.Newest);
        }
        if (input.IsConfigurationNew)
        {
            await work.MarkEvaluatedAsync(input.Configuration);
        }
    }

    private async Task RaiseAsync(
        EvaluationInput input, IReadOnlyList<ServiceSaga> sagas, RowStep step, Exception failure, CancellationToken ct)
    {
        if (sagas.SelectMany(saga => saga.Steps).FirstOrDefault(IsPlannedChange) is not { Input.Plan: { } plan })
        {
            return;
        }
        RowMoment moment = plan.Action is PlacementAction.Start or PlacementAction.TakeOver ? RowMoment.Start : RowMoment.Stop;
        await failures.RaiseAsync(moment, step, plan.Service, failure, ct);
        if (plan is { Action: PlacementAction.Relocate or PlacementAction.Migrate, Node: { } better } && input.CameUp(better))
        {
            await failures.RaiseAsync(CatalogueMessage.FailbackNotRequested, plan.Service, failure.Message, ct);
        }
    }
}
