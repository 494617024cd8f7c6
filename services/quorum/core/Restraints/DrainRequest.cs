using Quorate.Contracts;

namespace Quorate.Quorum.Core.Restraints;

/// <summary>The latest drain command for a drained node.</summary>
/// <param name="Node">The node.</param>
/// <param name="RequestId">The command's id.</param>
/// <param name="AllowsRestart">True if a guest whose migration fails may be restarted on another node.</param>
public sealed record DrainRequest(NodeName Node, string RequestId, bool AllowsRestart);
