using System.Text.Json.Serialization;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Quorum.Core.Fencing;

/// <summary>Proof that an incarnation of the peer's node has ended. The quorum replica stores it when the database is back.</summary>
/// <param name="Node">The peer.</param>
/// <param name="Incarnation">Read before the peer was switched off, so that it cannot be a later one.</param>
/// <param name="Reason">Completes "fenced by ...".</param>
/// <param name="Attempts">The runs of the agents, for the fence log.</param>
internal sealed record PairFence(NodeName Node, Incarnation Incarnation, string Reason, IReadOnlyList<FenceAttempted> Attempts)
{
    /// <summary>The devices that reported the machine as off; null after an operator's confirmation.</summary>
    public IReadOnlyList<string>? PowerDevices { get; init; }

    /// <summary>When they did.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>The peer continued too, and its database has won. The incarnation has not ended there; only the report is kept.</summary>
    public bool IsDiscarded { get; init; }
}

[JsonSerializable(typeof(PairFence))]
internal sealed partial class PairFenceJson : JsonSerializerContext;
