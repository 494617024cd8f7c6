using System.Collections.Immutable;
using Quorate.Tests.Storm.Faults;

namespace Quorate.Tests.Storm.Judging;

/// <summary>The effect of a single control plane fault.</summary>
/// <param name="Fault">The fault.</param>
/// <param name="NeedlessStops">Healthy services on healthy, connected nodes that were interrupted.</param>
/// <param name="RecoveryDelay">How much longer a takeover took than without the fault; null if no node was killed.</param>
internal sealed record TrialResult(Fault Fault, ImmutableArray<string> NeedlessStops, TimeSpan? RecoveryDelay)
{
    private static readonly TimeSpan RecoveryDelayMax = TimeSpan.FromSeconds(10);

    public IEnumerable<string> Violations => NeedlessStops.Select(service => $"needless stop of {service}")
        .Concat(RecoveryDelay > RecoveryDelayMax ? [$"recovery delayed by {RecoveryDelay?.TotalSeconds:F1} s"] : [])
        .Select(violation => $"{Fault.Kind} of {Fault.Target}: {violation}");

    public override string ToString() =>
        $"{Fault.Kind} of {Fault.Target} for {Fault.Lasts.TotalSeconds:0} s: {NeedlessStops.Length} needless stops"
        + (RecoveryDelay is { } delay ? $", recovery delayed by {delay.TotalSeconds:F1} s" : "");
}
