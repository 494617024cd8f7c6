namespace Quorate.Contracts.V1;

/// <summary>The state of the prepared starts of one executor.</summary>
public sealed record PreparedStartReport
{
    /// <summary>Differs for each executor of an incarnation.</summary>
    public required long Session { get; init; }

    /// <summary>All starts that it would take now.</summary>
    public required IReadOnlyList<ReservedEpoch> Prepared { get; init; }

    /// <summary>Of the starts in the message that this responds to, those that it has not taken and never will.</summary>
    public required IReadOnlyList<ReservedEpoch> Withdrawn { get; init; }

    /// <summary>Of the starts in the message that this responds to, those that it has taken.</summary>
    public required IReadOnlyList<ReservedEpoch> Taken { get; init; }
}
