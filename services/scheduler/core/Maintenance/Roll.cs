using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Maintenance;

/// <summary>The stored progress of a roll. Whether it runs, is paused or has ended is the state of its saga.</summary>
internal sealed record Roll
{
    public required string Id { get; init; }

    public string? Command { get; init; }

    public bool Reboots { get; init; }

    public bool IsForced { get; init; }

    public required int TimeLimitSeconds { get; init; }

    public string? Author { get; init; }

    public string? ReportedLogin { get; init; }

    public required DateTimeOffset StartedAt { get; init; }

    public DateTimeOffset? EndedAt { get; init; }

    public required ImmutableArray<RollNodeView> Nodes { get; init; }

    public ImmutableArray<string> Notes { get; init; } = [];

    /// <inheritdoc cref="RollView.Reason"/>
    public string Reason { get; init; } = "";

    /// <summary>The faults that existed when the roll was started or resumed. Any other pauses it.</summary>
    public ImmutableArray<string> KnownFaults { get; init; } = [];

    public required DateTimeOffset StepSince { get; init; }

    /// <summary>What is known about the current node.</summary>
    public RollTurn Turn { get; init; } = new();

    /// <summary>The services that the roll has tried to bring back. None is brought back twice.</summary>
    public ImmutableArray<ServiceName> Returned { get; init; } = [];

    /// <summary>Those of them that could not start on their node after its turn, and have not been seen on such a node since.</summary>
    public ImmutableArray<ServiceName> Broken { get; init; } = [];

    /// <summary>The number of commands that the roll has given. It is part of their request ids.</summary>
    public int Requests { get; init; }

    /// <summary>The request ids of the last step's commands.</summary>
    public ImmutableArray<string> OpenRequests { get; init; } = [];

    /// <summary>The node whose turn it is; null after the last.</summary>
    public RollNodeView? Current() => Nodes.FirstOrDefault(node => node.Step != RollStep.Done);

    public Roll WithCurrent(Func<RollNodeView, RollNodeView> change) =>
        Current() is { } node ? this with { Nodes = Nodes.Replace(node, change(node)) } : this;
}

/// <summary>What a roll remembers during the turn of one node.</summary>
internal sealed record RollTurn
{
    /// <summary>True if an operator had drained the node, which then stays drained. Null until the roll has looked.</summary>
    public bool? WasDrained { get; init; }

    /// <summary>The operator was told that the command failed or has an unknown outcome. A resume accepts that.</summary>
    public bool HasReportedFailure { get; init; }

    /// <summary>True once the node was empty, so that the command may have begun.</summary>
    public bool HasBegun { get; init; }

    /// <summary>The boot in which that happened.</summary>
    public string? CommandBoot { get; init; }

    /// <summary>The boot that the roll has asked to end.</summary>
    public string? Boot { get; init; }

    /// <summary>Since when nothing has been missing on the machine.</summary>
    public DateTimeOffset? SteadySince { get; init; }
}

/// <summary>The values of <see cref="RollNodeView.Step"/>.</summary>
internal static class RollStep
{
    public const string Waiting = "waiting";
    public const string Deciding = "deciding";
    public const string Draining = "draining";
    public const string Running = "running";
    public const string Rebooting = "rebooting";
    public const string Rejoining = "rejoining";
    public const string Returning = "returning";
    public const string Done = "done";
}
