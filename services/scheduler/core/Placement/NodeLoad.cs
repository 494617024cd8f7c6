using Quorate.Contracts;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>A number of services on one node whose records were not loaded.</summary>
/// <param name="Node">The node that owns or holds them.</param>
/// <param name="Incarnation">The owner's incarnation; null if unknown. Services of an ended incarnation do not count.</param>
/// <param name="Services">How many.</param>
public sealed record NodeLoad(NodeName Node, Incarnation? Incarnation, int Services);
