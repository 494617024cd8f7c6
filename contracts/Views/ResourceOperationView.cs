namespace Quorate.Contracts.Views;

/// <summary>One operation that a configuration change would perform on a resource.</summary>
public sealed record ResourceOperationView
{
    public required ServiceName Service { get; init; }

    /// <summary><c>TYPE:NAME</c>.</summary>
    public required string Resource { get; init; }

    /// <summary><c>stop</c>, <c>start</c>, <c>reconfigure</c> or <c>migrate</c>.</summary>
    public required string Action { get; init; }

    public required string Reason { get; init; }

    /// <summary>The node that would perform it.</summary>
    public NodeName? Node { get; init; }
}
