using System.Text.Json.Serialization;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Quorum.Core.Fencing;

/// <summary>Proof of a fence without the database, by a pair or after a vote. A quorum replica stores it afterwards.</summary>
/// <param name="Node">The fenced node.</param>
/// <param name="Incarnation">Read before the node was switched off, so that it cannot be a later one.</param>
/// <param name="Reason">Completes "fenced by ...".</param>
/// <param name="Attempts">The runs of the agents, for the fence log.</param>
internal sealed record CompletedFence(NodeName Node, Incarnation Incarnation, string Reason, IReadOnlyList<FenceAttempted> Attempts)
{
    /// <summary>The devices that reported the machine as off; null after an operator's confirmation.</summary>
    public IReadOnlyList<string>? PowerDevices { get; init; }

    /// <summary>When they did.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>True if the quorum replicas have fenced the node for its silence (rule S19).</summary>
    public bool IsVoted { get; init; }

    /// <summary>After a vote, the devices that are still to be switched on.</summary>
    public IReadOnlyList<FenceTarget>? SwitchedOff { get; init; }

    /// <summary>Once the fencer has switched them on without the database, how many <see cref="Attempts"/> came before that.</summary>
    public int? AttemptsOfProof { get; init; }

    /// <summary>Why the node stays off, if the fencer has failed to switch it on without the database.</summary>
    public string? StaysOff { get; init; }

    /// <summary>The peer continued too, and its database has won. The incarnation has not ended there; only the report is kept.</summary>
    public bool IsDiscarded { get; init; }
}

[JsonSerializable(typeof(CompletedFence))]
internal sealed partial class PairFenceJson : JsonSerializerContext;
