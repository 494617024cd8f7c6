namespace Quorate.Contracts.Views;

/// <summary>Whether a failover would work now.</summary>
public sealed record DoctorView
{
    /// <summary>The worst severity among the findings: <c>ok</c>, <c>warning</c> or <c>critical</c>.</summary>
    public required string Status { get; init; }

    /// <summary>The most severe first.</summary>
    public required IReadOnlyList<FindingView> Findings { get; init; }
}
