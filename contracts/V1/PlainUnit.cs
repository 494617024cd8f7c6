namespace Quorate.Contracts.V1;

/// <summary>An installed systemd unit whose daemon has no default verification.</summary>
public sealed record PlainUnit
{
    public required ServiceName Service { get; init; }

    /// <summary>As the configuration spells it.</summary>
    public required string Unit { get; init; }
}
