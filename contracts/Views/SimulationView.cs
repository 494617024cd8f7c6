namespace Quorate.Contracts.Views;

/// <summary>The result of <c>POST /api/simulate</c> or <c>quorate simulate</c>.</summary>
public sealed record SimulationView
{
    /// <summary>Whether the cluster would be quorate.</summary>
    public required bool IsQuorate { get; init; }

    /// <summary>The votes of the remaining members.</summary>
    public required int Votes { get; init; }

    public required int VotesNeeded { get; init; }

    /// <summary>The configuration version that would be active.</summary>
    public required int ConfigurationVersion { get; init; }

    /// <summary>Conditions that affect the outcome; normally empty.</summary>
    public required IReadOnlyList<string> Warnings { get; init; }

    /// <summary>The changes in the submitted configuration; empty if none was submitted.</summary>
    public required IReadOnlyList<string> Changes { get; init; }

    /// <summary>The results of the simulated commands, in order.</summary>
    public required IReadOnlyList<SimulatedAnswerView> Answers { get; init; }

    /// <summary>The outcome for each service, sorted by name.</summary>
    public required IReadOnlyList<SimulatedServiceView> Services { get; init; }
}
