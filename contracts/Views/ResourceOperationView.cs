namespace Quorate.Contracts.Views;

/// <summary>The effect of a configuration change on one resource, if its service is running.</summary>
public sealed record ResourceOperationView
{
    public required ServiceName Service { get; init; }

    /// <summary><c>TYPE:NAME</c>.</summary>
    public required string Resource { get; init; }

    /// <summary><c>stop</c>, <c>start</c> or <c>reconfigure</c>.</summary>
    public required string Action { get; init; }

    public required string Reason { get; init; }
}
