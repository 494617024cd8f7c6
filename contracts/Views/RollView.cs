namespace Quorate.Contracts.Views;

/// <summary>The current or last roll, or the plan of one.</summary>
public sealed record RollView
{
    /// <summary><c>none planned running paused completed cancelled</c>.</summary>
    public required string State { get; init; }

    public string? Id { get; init; }

    /// <summary>What the roll waits for, or why it has paused or ended. For a plan, why it would be refused, or empty.</summary>
    public required string Reason { get; init; }

    /// <summary>In the order of their turns.</summary>
    public required IReadOnlyList<RollNodeView> Nodes { get; init; }

    /// <summary>What the roll leaves to the operator.</summary>
    public required IReadOnlyList<string> Notes { get; init; }

    /// <summary>Only an operator gets it, and only over HTTP.</summary>
    public string? Command { get; init; }

    public bool Reboots { get; init; }

    public string? Author { get; init; }

    /// <inheritdoc cref="OperationView.ReportedLogin"/>
    public string? ReportedLogin { get; init; }

    public DateTimeOffset? StartedAt { get; init; }

    public DateTimeOffset? EndedAt { get; init; }
}
