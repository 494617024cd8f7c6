using Quorate.Contracts;

namespace Quorate.Scheduler.Core.Health;

/// <summary>A copy of a service that a node runs outside cluster control.</summary>
/// <param name="Node">The node that has reported it.</param>
/// <param name="Resources">The active resources, for display.</param>
/// <param name="IsSecond">True once it has been reported as a second copy.</param>
internal sealed record KnownStray(NodeName Node, string Resources, bool IsSecond);
