namespace Quorate.Contracts.Views;

/// <summary>One entry of the list of findings. See docs/status.md.</summary>
public sealed record FindingView
{
    /// <summary><c>critical</c>, <c>warning</c>, <c>note</c> or <c>ok</c>.</summary>
    public required string Severity { get; init; }

    /// <summary><c>cluster</c>, <c>service</c>, <c>timer</c>, <c>installation</c>, <c>fencing</c> or <c>node-loss</c>.</summary>
    public required string Check { get; init; }

    public NodeName? Node { get; init; }

    public ServiceName? Service { get; init; }

    public required string Text { get; init; }

    /// <summary>Null if no action is needed, or if <see cref="Text"/> includes the remedy.</summary>
    public string? Remedy { get; init; }

    /// <summary>A stable identifier of the condition, such as <c>service-down</c>.</summary>
    public string? Code { get; init; }

    /// <summary>The service, node, device or component concerned; null for the whole cluster.</summary>
    public string? Subject { get; init; }
}
