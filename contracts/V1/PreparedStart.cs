namespace Quorate.Contracts.V1;

/// <summary>Permits a successor to start one service once its owner's incarnation has ended (S18).</summary>
public sealed record PreparedStart
{
    public required ServiceName Service { get; init; }

    /// <summary>Reserved for this start.</summary>
    public required long Epoch { get; init; }

    public required NodeName Owner { get; init; }

    public required Incarnation OwnerIncarnation { get; init; }

    public required string ConfigurationDigest { get; init; }

    public required int ConfigurationVersion { get; init; }

    /// <inheritdoc cref="OperateService.Priority"/>
    public int Priority { get; init; }

    /// <summary>The stored facts of the service; null for none.</summary>
    public IReadOnlyList<ResourceFact>? Facts { get; init; }
}
