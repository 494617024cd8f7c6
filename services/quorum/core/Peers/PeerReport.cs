using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Core.Takeovers;
using Quorate.Quorum.Core.Witnesses;

namespace Quorate.Quorum.Core.Peers;

/// <summary>What a replica tells another one that it does not hear.</summary>
/// <param name="Replica">Its name.</param>
/// <param name="Nodes">The incarnations that have missed a heartbeat.</param>
/// <param name="Primary">Null while the database primary responds.</param>
internal sealed record PeerReport(string Replica, ImmutableArray<NodeSilence> Nodes, PrimarySilence? Primary = null)
{
    /// <summary>The node on whose machine the replica runs; empty if it has none.</summary>
    public string Machine { get; init; } = "";

    /// <summary>Null unless a successor waits for a fence that the replica could vote for.</summary>
    public Ballot? Ballot { get; init; }

    /// <summary>The fences that the replica knows of, and has not seen in the database.</summary>
    public ImmutableArray<CompletedFence> Fences { get; init; } = [];

    /// <summary>Null unless a witness responds to a <see cref="Briefing"/>.</summary>
    public WitnessReport? Witness { get; init; }

    /// <summary>The part that is taken from a witness. It can confirm a silence, but neither assert a fence nor delay one.</summary>
    public PeerReport AsVote() => new(Replica, [.. Nodes.OfType<NodeSilence>()], Primary)
    {
        Ballot = Ballot is null ? null : Ballot with { CanFence = false, IsFencing = false },
    };
}

/// <summary>The time since a replica received the last heartbeat of an incarnation.</summary>
internal sealed record NodeSilence(NodeName Node, Incarnation Incarnation, long Milliseconds);

/// <summary>The time since the database primary at <paramref name="Address"/> (host:port) last responded as the primary.</summary>
internal sealed record PrimarySilence(string Address, long Milliseconds);
