using System.Text.Json.Serialization;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Quorum.Core.Fencing;

/// <summary>Proof that an incarnation of the peer's node has ended. The quorum replica stores it when the database is back.</summary>
/// <param name="Node">The peer.</param>
/// <param name="Incarnation">Read before the peer was switched off, so that it cannot be a later one.</param>
/// <param name="Reason">Completes "fenced by ...".</param>
/// <param name="Attempts">The runs of the agents, for the fence log.</param>
internal sealed record PairFence(NodeName Node, Incarnation Incarnation, string Reason, IReadOnlyList<FenceAttempted> Attempts);

[JsonSerializable(typeof(PairFence))]
internal sealed partial class PairFenceJson : JsonSerializerContext;
