using System.Collections.Immutable;

namespace Quorate.Tests.Storm.Judging;

/// <summary>What a storm has shown.</summary>
/// <param name="Overlaps">Every proof that a service had two owners, or ran on where it had provably ended.</param>
/// <param name="LostCommands">Commands without an answer, or with two.</param>
/// <param name="NotRunning">Services that do not run where the API says, after all was healed.</param>
internal sealed record Verdict(ImmutableArray<string> Overlaps, ImmutableArray<string> LostCommands, ImmutableArray<string> NotRunning)
{
    /// <summary>The single control plane faults that were run.</summary>
    public ImmutableArray<TrialResult> Trials { get; init; } = [];

    public IEnumerable<string> Violations => [.. Overlaps, .. LostCommands, .. NotRunning, .. Trials.SelectMany(trial => trial.Violations)];
}
