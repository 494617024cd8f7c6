using Quorate.Contracts;

namespace Quorate.Scheduler.Core.Health;

/// <summary>The health that one source of evidence allows, with the reason.</summary>
internal sealed record HealthVerdict(ServiceHealth Health, string Reason);
