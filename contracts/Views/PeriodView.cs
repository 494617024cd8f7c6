namespace Quorate.Contracts.Views;

/// <summary>A period during which a node, or a service on that node, was in one state.</summary>
public sealed record PeriodView
{
    public required NodeName Node { get; init; }

    /// <summary>Null for a state of the node itself.</summary>
    public ServiceName? Service { get; init; }

    /// <summary>A service state, a node state or <c>drained</c>.</summary>
    public required string State { get; init; }

    public required DateTimeOffset From { get; init; }

    /// <summary>Null for the current state.</summary>
    public DateTimeOffset? To { get; init; }
}
