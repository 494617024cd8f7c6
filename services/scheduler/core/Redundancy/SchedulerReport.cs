using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Redundancy;

/// <summary>The problems that one scheduler shares with the others through the database.</summary>
/// <param name="Scheduler">The replica's name.</param>
/// <param name="Server">The report of its machine; null in a layout without reports.</param>
/// <param name="Observed">The problems that the scheduler found itself.</param>
public sealed record SchedulerReport(string Scheduler, ServerReport? Server, IReadOnlyList<ProblemView> Observed);
