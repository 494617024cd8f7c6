using MassTransit;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Maintenance;

namespace Quorate.Scheduler.Service.Maintenance;

/// <summary>The one instance of <see cref="RollStateMachine"/>: the stored roll, and the input and result of one event.</summary>
internal sealed class RollSaga : SagaStateMachineInstance
{
    public Guid CorrelationId { get; set; }

    public string? CurrentState { get; set; }

    /// <summary>Grows with every change, so that an observation counts only for the roll that it was made for.</summary>
    public long Version { get; set; }

    /// <summary>Null before the first roll.</summary>
    public Roll? Roll { get; set; }

    /// <summary>The roll as it will be if the machine accepts the event.</summary>
    public RollDecision? Proposal { get; set; }

    /// <summary>Why the machine did not accept a command.</summary>
    public string? Refusal { get; set; }

    public bool IsRunning => CurrentState == nameof(RollStateMachine.Running);

    public bool IsPaused => CurrentState == nameof(RollStateMachine.Paused);

    /// <summary>The command and its output can hold secrets.</summary>
    public RollView View(bool showsCommand) => Roll is not { } roll ? new() { State = "none", Reason = "", Nodes = [], Notes = [] } : new()
    {
        State = $"{CurrentState}".ToLowerInvariant(),
        Id = roll.Id,
        Reason = roll.Reason,
        Nodes = showsCommand ? roll.Nodes : [.. roll.Nodes.Select(node => node with { Output = null })],
        Notes = roll.Notes,
        Command = showsCommand ? roll.Command : null,
        Reboots = roll.Reboots,
        Author = roll.Author,
        ReportedLogin = roll.ReportedLogin,
        StartedAt = roll.StartedAt,
        EndedAt = roll.EndedAt,
    };
}
