namespace Quorate.Contracts.V1;

/// <summary>One service in <see cref="SearchRequest"/>.</summary>
public sealed record SearchedService
{
    public required ServiceName Service { get; init; }

    /// <summary>The epoch of the start that waits for the search. The node only repeats it in its finding.</summary>
    public required long Epoch { get; init; }

    /// <summary>True if the node first stops the service's reserved units, which are an extra copy there.</summary>
    public bool StopsUnits { get; init; }
}
