using Quorate.Contracts;

namespace Quorate.Scheduler.Core.History;

/// <summary>The state and owner that a service had from <paramref name="At"/> on.</summary>
public sealed record ServiceStep(ServiceName Service, DateTimeOffset At, ServiceState State, NodeName? Owner);
