namespace Quorate.Contracts.V1;

/// <summary>A position in the history of the database, ordered by era and then by sequence. A decrease means data loss.</summary>
public sealed record ArbiterPoint
{
    /// <summary>Starts at 1 and increases when an operator accepts a database that lost committed data.</summary>
    public required int Era { get; init; }

    /// <summary>Increases with every heartbeat that a quorum replica writes.</summary>
    public required long Sequence { get; init; }

    /// <summary>The highest membership generation that was seen.</summary>
    public required long Generation { get; init; }
}
