using System.Collections.Immutable;
using Quorate.Contracts;

namespace Quorate.Scheduler.Core;

/// <summary>The failed migrations of a guest that should leave its owner and is still running there.</summary>
/// <param name="Occasion">The drain command or shutdown under which they failed. Another one starts the attempts afresh.</param>
public sealed record FailedMigration(string? Occasion)
{
    /// <summary>The targets that have failed in the current round. A round tries each eligible node once.</summary>
    public ImmutableArray<NodeName> Targets { get; init; } = [];

    /// <summary>The number of rounds in which every target failed.</summary>
    public int Rounds { get; init; }
}
