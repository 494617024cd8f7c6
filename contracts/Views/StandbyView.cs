namespace Quorate.Contracts.Views;

/// <summary>What the latest examination knows of a service on one of its eligible nodes.</summary>
public sealed record StandbyView
{
    public required ServiceName Service { get; init; }

    public required NodeName Node { get; init; }

    /// <summary><c>ready</c>, <c>differs</c>, <c>failed</c>, <c>unverifiable</c>, <c>unknown</c> or <c>owner</c>.</summary>
    public required string State { get; init; }

    public string? Reason { get; init; }

    public required DateTimeOffset CheckedAt { get; init; }
}
