using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Quorate.Contracts;

namespace Quorate.Scheduler.Core;

/// <summary>What a service remembers from the beginning of a search until one permits a start or ends in an adoption.</summary>
public sealed record OwedSearch
{
    /// <summary>Nodes where a copy was seen. No guard stops such a copy, so it blocks the start while its node is offline.</summary>
    public ImmutableArray<NodeName> SeenOn { get; init; } = [];

    /// <summary>Offline nodes on which an operator confirmed that the service does not run.</summary>
    public ImmutableArray<NodeName> Confirmed { get; init; } = [];

    /// <summary>True if the cluster has never run the service, so that a node which is still to be adopted may run it.</summary>
    public bool IsFirst { get; init; }

    /// <summary>Why the last search blocked the start; null if none has.</summary>
    public string? Obstacle { get; init; }

    /// <summary>True for a service without autostart: a complete copy is adopted, but nothing is started.</summary>
    public bool AdoptsOnly { get; init; }

    /// <summary>True if the only reason for the search is that someone may have started the service by hand.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPrecaution { get; init; }

    /// <summary>True if it has just run beside the known copies. A start then adds no harm, so the search only adopts a sole copy.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool RanBesideCopies { get; init; }

    /// <summary>True once a search has made the nodes report the size of a guest, by which it is then placed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsSized { get; init; }
}
