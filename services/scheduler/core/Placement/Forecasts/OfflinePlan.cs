using System.Collections.Immutable;

namespace Quorate.Scheduler.Core.Placement.Forecasts;

/// <summary>The result of <see cref="OfflinePlanner"/>.</summary>
/// <param name="IsQuorate">Whether the nodes that are up have enough votes.</param>
/// <param name="Services">One plan for each configured service, in document order.</param>
internal sealed record OfflinePlan(bool IsQuorate, ImmutableArray<ServicePlan> Services);
