namespace Quorate.Contracts.Views;

/// <summary>One result of <c>quorate doctor</c>.</summary>
public sealed record FindingView
{
    /// <summary><c>critical</c>, <c>warning</c>, <c>note</c> or <c>ok</c>.</summary>
    public required string Severity { get; init; }

    /// <summary><c>cluster</c>, <c>service</c>, <c>installation</c>, <c>fencing</c> or <c>node-loss</c>.</summary>
    public required string Check { get; init; }

    public NodeName? Node { get; init; }

    public ServiceName? Service { get; init; }

    public required string Text { get; init; }

    /// <summary>Null if no action is needed, or if <see cref="Text"/> includes the remedy.</summary>
    public string? Remedy { get; init; }
}
