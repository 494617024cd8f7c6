using Quorate.Contracts;
using Quorate.Executor.Core.Clones;

namespace Quorate.Executor.Core.Tools;

/// <summary>The decisions of DRBD's fence-peer handler, which records that only this node has the current data.</summary>
internal static class DrbdFencing
{
    /// <summary>DRBD's codes: nothing is known about the peer; it is outdated; it is switched off.</summary>
    public const int Failed = 1, PeerOutdated = 4, PeerFenced = 7;

    /// <summary>Claims the resource for this node, unless another node has.</summary>
    public static LocalAttributes Claim(LocalAttributes attributes, string resource) => HasRival(attributes, resource) ? attributes
        : attributes.Write(new() { Node = attributes.Node, Name = AttributeNames.UpToDate + resource, Value = "1" });

    /// <summary>Deletes all claims, after a resynchronization.</summary>
    public static LocalAttributes Clear(LocalAttributes attributes, string resource) => attributes.All
        .Where(attribute => attribute.Name == AttributeNames.UpToDate + resource)
        .Aggregate(attributes, (next, claim) => next.Write(claim with { Value = null }));

    /// <summary>The handler's exit code; null until the database has the claim.</summary>
    public static int? Verdict(LocalAttributes attributes, string resource) =>
        HasRival(attributes, resource) ? Failed
        : attributes.Snapshot is not { } snapshot
            || !snapshot.Attributes.Any(stored => stored.Node == attributes.Node && stored.Name == AttributeNames.UpToDate + resource)
            || attributes.Pending.Any(write => write.Change.Name == AttributeNames.UpToDate + resource) ? null
        : snapshot.Nodes.All(node => node.Name == attributes.Node || node.State == NodeState.Fenced) ? PeerFenced
        : PeerOutdated;

    private static bool HasRival(LocalAttributes attributes, string resource) =>
        attributes.All.Any(attribute => attribute.Name == AttributeNames.UpToDate + resource && attribute.Node != attributes.Node);
}
