using MassTransit;
using Quorate.Contracts;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Sagas;

/// <summary>One service as MassTransit sees it: the state by name, and the record all decisions are made from.</summary>
public sealed class ServiceSaga : SagaStateMachineInstance
{
    /// <inheritdoc/>
    public Guid CorrelationId { get; set; }

    /// <summary>The machine's name of the record's state; stored as text.</summary>
    public string CurrentState { get; set; } = nameof(ServiceState.Uninitialized);

    /// <summary>The row as it was loaded.</summary>
    internal StoredService Stored { get; init; } = null!; // set by ServiceTransitions.Open

    /// <summary>The input of the next decision, with the current record.</summary>
    internal ServiceSituation Situation { get; set; } = null!; // likewise

    /// <inheritdoc cref="StoredService.Parked"/>
    internal string? Parked { get; set; }

    /// <summary>The W3C traceparent that the row and its messages continue.</summary>
    internal string? Trace { get; init; }

    /// <summary>What the event being raised carries. A command also carries the commands that were accepted before it.</summary>
    internal IReadOnlyList<SagaInput> Inputs { get; set; } = [];

    /// <summary>The state that the core asks the machine to enter.</summary>
    internal ServiceState NextState { get; set; }

    internal List<SagaStep> Steps { get; } = [];

    internal ServiceRecord Record => Situation.Service;

    internal IEnumerable<Effect> Effects => Steps.SelectMany(step => step.Decision.Effects);

    /// <summary>The row to write, with the version it replaces.</summary>
    internal StoredService Current => Stored with { Record = Record, Parked = Parked, Trace = Trace };

    internal bool IsChanged => Parked != Stored.Parked || Steps.Exists(step => step.Decision.IsChanged);

    internal bool HasWrites => IsChanged || Effects.Any();
}
