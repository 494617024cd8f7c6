using Quorate.Contracts;

namespace Quorate.Scheduler.Core;

/// <summary>The service whose running resources another service takes over in a rename.</summary>
/// <param name="Service">The old name.</param>
/// <param name="NextEpoch">Its next epoch when the rename was planned. Any operation on it since then cancels the rename.</param>
public sealed record Predecessor(ServiceName Service, long NextEpoch);
