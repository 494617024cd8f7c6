using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Telemetry.Tracing;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Clones;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Core.Standbys;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Deadlines;
using Quorate.Scheduler.Service.Diagnostics;
using Quorate.Scheduler.Service.Evaluation;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Sagas;

/// <summary>The path of every transition: open the sagas, raise events on the state machine, and commit them as one batch.</summary>
internal sealed class ServiceTransitions(
    ServiceStateMachine machine, ConfigurationHolder configuration, ArbiterLooks looks, EvaluationSignals signals,
    OperationProgress progress, DatabaseSpeed speed, TimeProvider time, ILogger<ServiceTransitions> logger, WaitingMoves? moves = null)
{
    /// <summary>Makes a saga of a loaded row.</summary>
    public ServiceSaga Open(StoredService stored, MembershipView membership, ClusterConfiguration? plannedBy = null)
    {
        ClusterConfiguration active = plannedBy ?? configuration.Current;
        return new ServiceSaga
        {
            CurrentState = stored.Record.State.ToString(),
            Stored = stored,
            Parked = stored.Parked,
            Trace = Traces.Here,
            Situation = new ServiceSituation
            {
                Service = stored.Record,
                Configuration = active,
                Membership = membership,
                Now = time.GetUtcNow(),
                Timeouts = active.FindService(stored.Record.Name) is { } definition
                    ? OperationTimeouts.Of(definition.Tree)
                    : OperationTimeouts.Default,
            },
        };
    }

    /// <summary>Makes a saga of a locked row, with everything that a command or report needs. MassTransit then raises the event.</summary>
    public async Task<ServiceSaga> OpenAsync(
        ISchedulerTransaction work, StoredService stored, object message, bool isExpired, bool verifiesTargets = true)
    {
        IReadOnlyList<SagaInput> inputs = message switch
        {
            OperationEnded report => [InputOf(report)],
            ServiceStatusFailed report => [new($"status of {report.Resource} on {report.Node}", new ServiceEvent.StatusFailed(report))],
            IServiceCommand command => await TakeAsync(work, stored, command, isExpired, verifiesTargets),
            _ => throw new ArgumentOutOfRangeException(nameof(message), message.GetType().Name, "not an event of a service"),
        };
        ServiceSaga saga = Open(stored, inputs.Count == 0 ? MembershipView.Empty : await looks.ReadVerifiedAsync(work));
        saga.Inputs = inputs;
        await CheckConfigurationAsync(work, message is OperationEnded ? [saga] : []);
        saga.Situation = saga.Situation with { IsDatabaseTooSlow = speed.IsTooSlowForStarts };
        if (saga.Situation.Configuration is { Services.Length: > 1 } or { UsesAttributes: true }
            && inputs.Any(input => input.Event is ServiceEvent.CommandReceived { Kind: CommandKind.Relocate or CommandKind.Ban }
                or ServiceEvent.StatusFailed { Report.NeedsAnotherNode: true }
                || (input.Event is ServiceEvent.StatusFailed && DefaultRestartLimit.IsReached(saga.Situation))))
        {
            saga.Situation = await WithNeighborsAsync(work, saga.Situation);
        }
        return saga;
    }

    /// <inheritdoc cref="ServiceStateMachine.RaiseAsync"/>
    public Task RaiseAsync(ServiceSaga saga, SagaInput input) => machine.RaiseAsync(saga, input);

    /// <summary>Writes what the sagas decided. Their rows must be locked, and unchanged since they were opened.</summary>
    public async Task SaveAsync(ISchedulerTransaction work, IReadOnlyList<ServiceSaga> sagas)
    {
        if (sagas.Count > 0 && sagas.All(OrdersNothingNew))
        {
            work.Wait = CommitWait.AfterRelease;
        }

        work.OnVisible(() => RequestPlacement(sagas));
        work.OnCommitted(() => Announce(sagas));
        if (sagas.Any(saga => saga.HasWrites))
        {
            await work.WriteAsync(sagas);
            await CommandAdmission.ResumeAsync(work, sagas);
        }
    }

    /// <summary>Decides on a relocation or a ban in the transaction that accepts it, which saves a commit and a broker flush.</summary>
    /// <returns>False if the command must go over the bus instead. Nothing was written then.</returns>
    public async Task<bool> TryDecideAtOnceAsync(ISchedulerTransaction work, object command)
    {
        if (command is not (IServiceCommand move and (RelocateService or BanService)) || !looks.IsVerified(work.Sessions)
            || CloneCommand.RoleOf(configuration.Current, move.Service) is not null
            || await work.LockAsync([move.Service], skipsLocked: true) is not [var stored])
        {
            return false;
        }

        await SaveAsync(work, [await DecideAsync(work, stored, move, verifiesTargets: true)]);
        return true;
    }

    /// <summary>Decides on a stored command without waiting for its message. The caller has locked the row, and saves the saga.</summary>
    public async Task<ServiceSaga> DecideAsync(
        ISchedulerTransaction work, StoredService stored, object command, bool verifiesTargets = false)
    {
        ServiceSaga saga = await OpenAsync(work, stored, command, isExpired: false, verifiesTargets);
        foreach (SagaInput input in saga.Inputs)
        {
            await RaiseAsync(saga, input);
        }

        return saga;
    }

    /// <summary>Decides on the results of many operations and writes them together. Waits for no locked row.</summary>
    /// <returns>False if the row of a service is locked, missing or unreadable. Nothing was written then.</returns>
    public async Task<bool> TryRecordAsync(ISchedulerTransaction work, IReadOnlyList<OperationEnded> results)
    {
        ILookup<ServiceName, OperationEnded> ofService = results.ToLookup(result => result.Service);
        IReadOnlyList<StoredService> rows = await work.LockAsync(ofService.Select(group => group.Key), skipsLocked: true);
        if (rows.Count < ofService.Count)
        {
            return false;
        }
        MembershipView membership = await looks.ReadVerifiedAsync(work);
        List<ServiceSaga> sagas = [.. rows.Select(row => Open(row, membership))];
        await CheckConfigurationAsync(work, sagas);
        foreach (ServiceSaga saga in sagas)
        {
            foreach (OperationEnded result in ofService[saga.Record.Name])
            {
                await RaiseAsync(saga, InputOf(result));
            }
        }
        await SaveAsync(work, sagas);
        return true;
    }

    /// <summary>
    /// A restart on the same node needs no plan, so nothing else checks its configuration. A replica that has yet to load a rename would
    /// start the old name, whose resources now belong to the new one (rule S11).
    /// </summary>
    private static async Task CheckConfigurationAsync(ISchedulerTransaction work, List<ServiceSaga> sagas)
    {
        List<ServiceSaga> restarting = sagas.FindAll(saga =>
            saga.Record is { Pending.Action: NodeAction.Stop, Journey.Intent: Intent.Restart or Intent.Recover });
        if (restarting.Count > 0 && await work.ReadConfigurationDigestAsync(locks: false) is { } active)
        {
            foreach (ServiceSaga saga in restarting)
            {
                saga.Situation = saga.Situation with { IsConfigurationOutdated = saga.Situation.Configuration.Digest != active };
            }
        }
    }

    /// <summary>A postponed command stays accepted. One with a deadline does not wait, because the deadline is not stored.</summary>
    private async Task<IReadOnlyList<SagaInput>> TakeAsync(
        ISchedulerTransaction work, StoredService stored, IServiceCommand command, bool isExpired, bool verifiesTargets)
    {
        if (await CommandAdmission.AdmitAsync(work, command, isExpired, time.GetUtcNow()) is not { } row)
        {
            return [];
        }

        bool waits = stored.Parked is null && command.ExpiresAt is null && CommandPostponement.IsBusy(stored.Record)
            && CommandPostponement.Applies(
                Open(stored, await looks.ReadVerifiedAsync(work)).Situation, ServiceCommands.KindOf(row.Command),
                ServiceCommands.NodeOf(command), DateTimeOffset.FromUnixTimeMilliseconds(row.RequestedAt));
        return waits || (verifiesTargets && await TryAwaitTargetsAsync(work, stored, command, row))
            ? [] : await CommandAdmission.TakeThroughAsync(work, row);
    }

    /// <summary>True if the command stays accepted until its targets have verified the service.</summary>
    private async Task<bool> TryAwaitTargetsAsync(
        ISchedulerTransaction work, StoredService stored, IServiceCommand command, OperationRow row)
    {
        (CommandKind kind, NodeName? node) = (ServiceCommands.KindOf(row.Command), ServiceCommands.NodeOf(command));
        if (moves is null || stored.Parked is not null
            || !MoveTargets.IsConcerned(stored.Record, configuration.Current.FindService(command.Service), kind, node, row.Argument)
            || MoveTargets.Of(Open(stored, await looks.ReadVerifiedAsync(work)).Situation, kind, node, row.Argument) is not [_, ..] targets)
        {
            return false;
        }

        work.OnCommitted(() => moves.Add(new(command, targets)));
        return true;
    }

    private static SagaInput InputOf(OperationEnded report) => new(
        $"{report.Action.ToString().ToLowerInvariant()} on {report.Node} {report.Outcome.ToString().ToLowerInvariant()}",
        new ServiceEvent.OperationEnded(report));

    /// <summary>Lets the core refuse a relocation that could only end on the same node.</summary>
    private async Task<ServiceSituation> WithNeighborsAsync(ISchedulerTransaction work, ServiceSituation situation)
    {
        PlacementScope scope = configuration.ScopeOf(situation.Configuration);
        ServiceName name = situation.Service.Name;
        IReadOnlyList<StoredService> loaded = scope.Around([name]) is var names && (names.Count > 1 || scope.HasExclusiveServices)
            ? await work.ReadScopeAsync(names)
            : [];
        List<StoredService> others = [.. loaded.Where(other => other.Record.Name != name)];
        return situation with
        {
            Others = [.. others.Select(other => other.Record)],
            Parked = [.. others.Where(other => other.Parked is not null).Select(other => other.Record.Name)],
            Attributes = await work.ReadAttributesAsync(situation.Configuration),
            OtherLoad = scope.HasExclusiveServices ? await work.ReadLoadAsync(loaded.Select(other => other.Record.Name)) : [],
        };
    }

    /// <summary>A plan need not queue behind the flush of a report, nor a result behind that of a resend.</summary>
    private static bool OrdersNothingNew(ServiceSaga saga) =>
        saga.Steps.TrueForAll(step => step.Input.Event is not (null or ServiceEvent.CommandReceived))
        && saga.Effects.All(effect =>
            effect is Effect.NeedsPlacement or Effect.NeedsSweep or Effect.Raise or Effect.Operate { Command.Attempt: > 1 }
                or Effect.Prepare);

    private void RequestPlacement(IReadOnlyList<ServiceSaga> sagas)
    {
        // A service that lost its owner asks for placement, but the same batch has usually placed it already.
        List<ServiceName> unplaced = [.. sagas.SelectMany(saga => saga.Effects.OfType<Effect.NeedsPlacement>()
            .SelectMany(effect => effect.Services)
            .Where(name => name != saga.Record.Name || saga.Record.State != ServiceState.Starting))];
        if (unplaced.Count > 0)
        {
            signals.NeedPlacement(unplaced);
        }
        if (sagas.Any(saga => saga.Effects.OfType<Effect.NeedsSweep>().Any()))
        {
            signals.NeedSweep();
        }
    }

    private void Announce(IReadOnlyList<ServiceSaga> sagas)
    {
        foreach (ServiceSaga saga in sagas)
        {
            progress.Note(saga);
            Log(saga);
        }
    }

    private void Log(ServiceSaga saga)
    {
        foreach ((SagaInput input, ServiceRecord before, Decision decision) in saga.Steps)
        {
            if (input.Event is ServiceEvent.SuccessorChosen or ServiceEvent.StartReported && before.State == decision.Next.State)
            {
                logger.SuccessorReviewed(before.Name, input.Cause, decision.Reason);
            }
            else if (decision.IsChanged)
            {
                logger.DecisionApplied(before.Name, decision.Next.Epoch, input.Cause, decision.Reason);
            }
            else if (saga.Parked is { } reason)
            {
                logger.ParkedServiceSkipped(before.Name, reason);
            }
            else
            {
                logger.EventIgnored(before.Name, input.Cause, decision.Reason);
            }
        }
        if (saga is { Stored.Parked: { } former, Parked: null })
        {
            logger.ServiceUnparked(saga.Record.Name, former);
        }
    }
}
