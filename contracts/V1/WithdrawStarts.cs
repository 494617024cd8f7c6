namespace Quorate.Contracts.V1;

/// <summary>Takes prepared starts back. The successor responds with <see cref="StartsReported"/>. Repeated until it does.</summary>
public sealed record WithdrawStarts
{
    public required IReadOnlyList<ReservedEpoch> Starts { get; init; }
}
