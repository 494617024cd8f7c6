namespace Quorate.Contracts.Views;

/// <summary>The simulated outcome of one command, from <c>GET /api/preview</c>.</summary>
public sealed record CommandPreview
{
    /// <summary>Why the command would be refused; null if it would be attempted.</summary>
    public string? Refusal { get; init; }

    /// <summary>The cluster after the command, assuming that every agent succeeds.</summary>
    public required SimulationView Simulation { get; init; }
}
