using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Diagnostics;

/// <summary>The facts that <see cref="Doctor"/> has about one online node.</summary>
/// <param name="Node">The node.</param>
/// <param name="Inspection">Its response; null if there was none.</param>
/// <param name="Loss">The simulated outcome of losing it; null if the simulation failed.</param>
public sealed record NodeEvidence(NodeView Node, NodeInspection? Inspection, SimulationView? Loss)
{
    /// <summary>How far its time of day is ahead of the database's, at least.</summary>
    internal TimeSpan ClockOffset { get; init; }
}
