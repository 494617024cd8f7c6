using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Scheduler.Core;

/// <summary>A search for running copies of a service. The pending start that carries it has not been sent.</summary>
public sealed record CopySearch
{
    /// <summary>The responses so far, one for each incarnation.</summary>
    public ImmutableArray<Response> Responses { get; init; } = [];

    /// <summary>The hold that the start replaced. It applies again if the start is withdrawn.</summary>
    public Hold? Hold { get; init; }

    /// <summary><see cref="ServiceRecord.RunsBy"/> before the start, for the same purpose.</summary>
    public string? RanBy { get; init; }

    /// <summary>The version of that configuration.</summary>
    public int RanByVersion { get; init; }

    /// <summary>The nodes that were told to stop an extra copy, and to search again; null if none were.</summary>
    public ImmutableArray<NodeName>? Stopping { get; init; }

    /// <summary>The response of one incarnation.</summary>
    /// <param name="Node">Who responded.</param>
    /// <param name="Incarnation">In which incarnation.</param>
    /// <param name="Finding">Null if nothing runs there.</param>
    public sealed record Response(NodeName Node, Incarnation Incarnation, CopyFinding? Finding);
}
