using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Fencing;

namespace Quorate.Model.Configuration;

/// <summary>One <c>clusternode</c>.</summary>
/// <param name="Name"><c>@name</c>.</param>
/// <param name="Id"><c>@nodeid</c>, from 1; 0 where it is missing.</param>
/// <param name="Votes"><c>@votes</c>, 0 to 255; 1 where it is missing.</param>
public sealed record ClusterNode(NodeName Name, int Id, int Votes)
{
    /// <summary>How a device can cut it off, in the order to try; only methods all of whose devices are defined.</summary>
    public ImmutableArray<FenceMethod> FenceMethods { get; init; } = [];

    /// <summary>
    /// <c>@on_lease_loss="keep"</c>: without a lease it goes on running what it runs. True only with a fence device, since no time fences it.
    /// </summary>
    public bool KeepsOnLeaseLoss { get; init; }

    /// <summary>The file says <c>on_lease_loss="stop"</c>, which overrides ride-through.</summary>
    internal bool StopsOnLeaseLoss { get; init; }

    /// <summary>What it offers to services; null if nothing is configured.</summary>
    internal Amounts? Capacity { get; init; }

    /// <summary>True when at least one method can be tried.</summary>
    public bool HasFenceDevice => !FenceMethods.IsEmpty;

    /// <summary>The devices that the node switches on for itself before its first start, in document order.</summary>
    public ImmutableArray<FenceDevice> UnfenceDevices { get; init; } = [];

    /// <summary>Why the <c>unfence</c> section can never succeed; null if all its devices are defined.</summary>
    public string? UnfenceProblem { get; init; }

    /// <summary>True if the node must unfence before it takes services.</summary>
    public bool HasUnfencing => !UnfenceDevices.IsEmpty || UnfenceProblem is not null;
}
