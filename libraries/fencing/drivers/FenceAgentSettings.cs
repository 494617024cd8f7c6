namespace Quorate.Quorum.Drivers;

/// <summary>Where fence agents come from and how long one may take.</summary>
/// <param name="Directories">Searched in order; a configuration names agents, never paths.</param>
/// <param name="Timeout">After this an agent is killed with all its children.</param>
/// <param name="ReplicaHome">For a process of root: the state directory of the quorum replica, as whose user the agents run.</param>
internal sealed record FenceAgentSettings(IReadOnlyList<string> Directories, TimeSpan Timeout, string? ReplicaHome = null);
