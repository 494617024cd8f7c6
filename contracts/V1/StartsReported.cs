namespace Quorate.Contracts.V1;

/// <summary>Sent by an executor with each inventory, and after <see cref="PrepareStarts"/> and <see cref="WithdrawStarts"/>.</summary>
public sealed record StartsReported
{
    public required NodeName Node { get; init; }

    public required Incarnation Incarnation { get; init; }

    public required PreparedStartReport Report { get; init; }
}
