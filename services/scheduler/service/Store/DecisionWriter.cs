using System.Diagnostics.Metrics;
using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Sagas;
using Quorate.Hosting.Telemetry;
using Quorate.Hosting.Telemetry.Metrics;
using Quorate.Hosting.Telemetry.Tracing;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Availability;
using Quorate.Scheduler.Service.Events;
using Quorate.Scheduler.Service.Sagas;

namespace Quorate.Scheduler.Service.Store;

/// <summary>Writes the records, history and messages of a batch of sagas with set-based statements (rule S12).</summary>
internal sealed class DecisionWriter(
    TimeProvider time, AnswerWaiters waiters, MessageRaiser raiser, Instruments instruments, ILogger<DecisionWriter> logger,
    PartResults parts, IOperationInterceptor? interceptor = null)
{
    /// <summary>Bounds the memory and the duration of a statement, which the server cancels after 10 s.</summary>
    private const int RowsPerStatementMax = 250;

    private readonly Counter<long> _transitions = instruments.Counter(MetricCatalogue.Transitions);

    /// <exception cref="SagaConflictException">A row is no longer at the version that its saga was loaded from.</exception>
    public async Task WriteAsync(UnitOfWork uow, IReadOnlyList<ServiceSaga> sagas, CancellationToken ct)
    {
        List<HistoryEntry> history = [];
        SqlBatch batch = new(uow);
        // The outbox sends in the order of writing, and the first operations to reach a node take its free slots.
        foreach (ServiceSaga[] some in sagas.OrderBy(saga => saga.Situation.Definition?.Priority ?? 0).Chunk(RowsPerStatementMax))
        {
            List<HistoryEntry> entries = await WithAuthorsAsync(uow, [.. some.SelectMany(HistoryEntry.Of)], ct);
            history.AddRange(entries);
            ServiceStore.Update(batch, some.Where(saga => saga.IsChanged).Select(saga => saga.Current));
            PlacementStore.Keep(batch, some);
            batch.Insert("scheduler_history", "service, at#, from_state, to_state, owner, epoch#, reason, cause", entries.Select(Values));
            AvailabilityStore.Append(batch, some);
            EventStore.Append(batch, [.. entries.Where(entry => entry.IsEvent).Select(entry => entry.Transition)]);
            uow.Outbox.AddTo(batch, await OperationsAsync(uow, some, ct));
            batch = some.Length == RowsPerStatementMax ? await FlushAsync(uow, batch, ct) : batch;
        }
        // Events follow all operations, so that a recovery does not wait for the events that describe it.
        foreach (HistoryEntry[] some in history.Chunk(RowsPerStatementMax))
        {
            uow.Outbox.AddTo(
                batch, [.. some.Select(entry => new OutgoingMessage(entry.Transition, null, entry.Transition.Service.Value, entry.Trace))]);
            batch = await FlushAsync(uow, batch, ct);
        }
        await FlushAsync(uow, batch, ct);
        foreach (Decision decision in sagas.SelectMany(saga => saga.Steps).Select(step => step.Decision))
        {
            foreach (Effect effect in decision.Effects)
            {
                await WriteAsync(uow, decision.Next, effect, ct);
            }
        }
        uow.OnCommitted(() => history.ForEach(entry => Count(entry.Transition)));
    }

    /// <summary>Reads nothing unless a command caused a transition, so that recovery takes no further round trip.</summary>
    private static async Task<List<HistoryEntry>> WithAuthorsAsync(UnitOfWork uow, List<HistoryEntry> entries, CancellationToken ct)
    {
        Dictionary<string, OperationRow> authors =
            await OperationStore.AuthorsAsync(uow, [.. entries.Select(entry => entry.RequestId).OfType<string>().Distinct()], ct);
        return entries.ConvertAll(entry => entry.RequestId is { } id && authors.TryGetValue(id, out OperationRow? by)
            ? entry with { Transition = entry.Transition with { Author = by.Author, ReportedLogin = by.ReportedLogin } }
            : entry);
    }

    private static async Task<SqlBatch> FlushAsync(UnitOfWork uow, SqlBatch batch, CancellationToken ct) =>
        await batch.ExecuteAsync(ct) ? new SqlBatch(uow) : throw new SagaConflictException("a service was written by another process");

    private static object?[] Values(HistoryEntry entry)
    {
        ServiceTransitioned moved = entry.Transition;
        return
        [
            moved.Service.Value, moved.At.ToUnixTimeMilliseconds(), SchedulerJson.TextOf(moved.From), SchedulerJson.TextOf(moved.To),
            moved.Owner?.Value, moved.Epoch, SchedulerJson.Storable(moved.Reason), SchedulerJson.Storable(entry.Cause),
        ];
    }

    private void Count(ServiceTransitioned moved)
    {
        if (moved.From != moved.To)
        {
            _transitions.Add(1, Instruments.Tags(
                MetricCatalogue.Transitions, SchedulerJson.TextOf(moved.From), SchedulerJson.TextOf(moved.To), moved.Service.Value));
        }
    }

    private async Task<List<OutgoingMessage>> OperationsAsync(UnitOfWork uow, ServiceSaga[] sagas, CancellationToken ct)
    {
        List<OutgoingMessage> messages =
        [
            .. SuccessorBatches.Of(sagas).Select(batch => new OutgoingMessage(
                batch.Message, QueueNames.ToExecutor(batch.Node, batch.Incarnation), $"successor {batch.Node}", Traces.Here)),
        ];
        foreach (ServiceSaga saga in sagas)
        {
            foreach (OperateService command in saga.Effects.OfType<Effect.Operate>().Select(effect => effect.Command))
            {
                if (interceptor is null || !await interceptor.ReplacesAsync(uow, command, ct))
                {
                    messages.Add(new(command, QueueNames.ToExecutor(command.Node, command.Incarnation), command.Service.Value, saga.Trace));
                }
            }
        }
        messages.AddRange(SearchBatches.Of(sagas).Select(batch => new OutgoingMessage(
            batch.Query, QueueNames.ToExecutor(batch.Node, batch.Incarnation), $"search of {batch.Node}", Traces.Here)));
        return messages;
    }

    private Task WriteAsync(UnitOfWork uow, ServiceRecord record, Effect effect, CancellationToken ct) => effect switch
    {
        // The quorum service keeps the reason, with what an agent printed in it.
        Effect.Fence { Command: var command } =>
            uow.Outbox.PublishAsync(command with { Reason = SchedulerJson.Storable(command.Reason) }, record.Name.Value),
        Effect.Answer answer => AnswerAsync(uow, record.Name, answer, ct),
        Effect.Raise raise => RaiseAsync(uow, record, raise),
        Effect.Operate or Effect.Search or Effect.StopStray or Effect.AnnounceFreeze => Task.CompletedTask,
        Effect.Prepare or Effect.Withdraw or Effect.NeedsPlacement or Effect.NeedsSweep => Task.CompletedTask,
        _ => throw new InvariantViolation($"unhandled effect: {effect.GetType().Name}"),
    };

    /// <summary>Stores and announces the one answer of a command; a second one changes nothing.</summary>
    public Task AnswerAsync(UnitOfWork uow, ServiceName service, Effect.Answer answer, CancellationToken ct) =>
        AnswerAsync(uow, service, service.Value, answer, EventText.Of, ct);

    /// <summary>The same for a command about a node, which as a rule the quorum service answers.</summary>
    public Task AnswerAsync(UnitOfWork uow, NodeName node, Effect.Answer answer, CancellationToken ct) =>
        AnswerAsync(uow, null, node.Value, answer, EventText.Of, ct);

    /// <summary>Stores and announces the result of a configuration change.</summary>
    public Task AnswerConfigurationAsync(UnitOfWork uow, Effect.Answer answer, CancellationToken ct) =>
        AnswerAsync(uow, null, OperationRow.Cluster, answer, EventText.OfConfigurationChange, ct, Configuration.ApplyOutcome.AddTo);

    private async Task AnswerAsync(
        UnitOfWork uow, ServiceName? service, string orderingKey, Effect.Answer answer,
        Func<CommandAnswered, string> describe, CancellationToken ct, Func<CommandAnswered, CommandAnswered>? complete = null)
    {
        DateTimeOffset now = time.GetUtcNow();
        if (await OperationStore.AnswerAsync(uow, answer, isOfQuorum: false, now, ct) is not { } row)
        {
            return;
        }
        CommandAnswered answered = new()
        {
            RequestId = answer.RequestId,
            Operation = row.Operation,
            Author = row.Author,
            ReportedLogin = row.ReportedLogin,
            Service = service,
            Result = answer.Result,
            Code = (int)answer.Result,
            IsRefused = answer.IsRefused,
            Owner = answer.Owner,
            Reasons = answer.Reasons,
        };
        answered = complete?.Invoke(answered) ?? answered;
        await EventStore.AppendAsync(uow, now, "operation", service, answer.Owner, describe(answered), answered, ct);
        await uow.Outbox.PublishAsync(answered, orderingKey);
        uow.OnCommitted(() => waiters.Announce(answered));
        if (row.Parent is not null)
        {
            uow.OnCommitted(parts.Stored.Raise);
        }
    }

    private async Task RaiseAsync(UnitOfWork uow, ServiceRecord record, Effect.Raise raise)
    {
        MessageDefinition definition = MessageCatalogue.Of(raise.Message);
        string text = MessageText.Format(definition, [.. raise.Arguments]);
        logger.Catalogued(raise.Message, raise.Arguments);
        await raiser.RaiseAsync(uow, definition.Number, text, "scheduler", record.Name, record.Owner ?? record.LastOwner);
    }
}
