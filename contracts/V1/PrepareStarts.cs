namespace Quorate.Contracts.V1;

/// <summary>Sent by a scheduler to a successor, which responds with <see cref="StartsReported"/>. Repeated until it does.</summary>
public sealed record PrepareStarts
{
    public required Incarnation Incarnation { get; init; }

    /// <summary>From the successor's report. Any other executor ignores the message, because it may have been withdrawn.</summary>
    public required long Session { get; init; }

    public required IReadOnlyList<PreparedStart> Starts { get; init; }
}
