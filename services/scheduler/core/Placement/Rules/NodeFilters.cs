using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Clones;
using Quorate.Scheduler.Core.Placement.Constraints;
using Quorate.Scheduler.Core.Placement.Reasons;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Rules;

/// <summary>One node that is considered for one service.</summary>
internal readonly record struct Candidate(PlacementState State, ServiceRecord Record, ServiceDefinition Definition, int Index)
{
    public NodeName Node => State.Nodes[Index].Name;
}

/// <summary>Returns why the node cannot take the service, or null.</summary>
internal delegate string? NodeFilter(Candidate candidate);

/// <summary>The rules that forbid a node that is online and allowed by the failover domain. The first objection is reported.</summary>
internal static class NodeFilters
{
    private const string RunsExclusive = "runs an exclusive service";
    private const string RunsOthers = "runs other services, and this one is exclusive";

    public static ImmutableArray<NodeFilter> All { get; } =
    [
        AlreadyTried,
        BeingLeft,
        Banned,
        UnverifiedStop,
        Exclusivity,
        HeldResources,
        Requirements,
        Promotion.Objection,
        OptionalMoves.ObjectionToRequest,
        Constraints,

        // Last, so that its objection means that only room is missing.
        Capacity,
    ];

    /// <summary>For services that are placed together, and whose constraints a <see cref="GroupSearch"/> checks.</summary>
    public static ImmutableArray<NodeFilter> WithoutConstraints { get; } = All.Remove(Constraints);

    /// <summary>For the node that a service has left, if no other node could start it.</summary>
    public static ImmutableArray<NodeFilter> ForReturn { get; } = All.Remove(BeingLeft).Remove(Banned);

    /// <summary>The filters that no move or stop of another service may change.</summary>
    public static ImmutableArray<NodeFilter> OfServiceAlone { get; } =
        ForReturn.RemoveRange([Exclusivity, Constraints, Capacity]).Replace(Requirements, RequirementsOfNode).Add(Banned);

    /// <summary>The filters for which <see cref="SmallestChange"/> has no advice.</summary>
    public static ImmutableArray<NodeFilter> WithoutRemedy { get; } = All.RemoveRange([Banned, Exclusivity, Constraints, Capacity]);

    private static ImmutableArray<NodeFilter> OnlyCapacity { get; } = [Capacity];

    private static ImmutableArray<NodeFilter> OnlyLoad { get; } = [Exclusivity, Capacity];

    /// <summary>The same objections as <see cref="All"/>. Most services have no rule of their own, and need fewer checks.</summary>
    public static ImmutableArray<NodeFilter> For(PlacementState state, ServiceRecord record, ServiceDefinition definition) =>
        record is not { Journey: null, Bans: null, Hold: null } || NodeRequirements.AppliesTo(definition)
        || state.Constraints.ApplyTo(record.Name) || state.Configuration.Holdings.SharedBy(record.Name).Any() ? All
        : state.Index.Exclusives.Count > 0 ? OnlyLoad : OnlyCapacity;

    public static string? Objection(this ImmutableArray<NodeFilter> filters, Candidate candidate)
    {
        foreach (NodeFilter filter in filters)
        {
            if (filter(candidate) is { } objection)
            {
                return objection;
            }
        }

        return null;
    }

    public static bool IsAboutExclusivity(string? objection) => objection is RunsExclusive or RunsOthers;

    private static string? AlreadyTried(Candidate candidate) =>
        candidate.Record.Journey?.HasTried(candidate.Node) == true ? "already tried" : null;

    /// <summary>After a failed promotion, the demoted instance may be the only one with all the data.</summary>
    private static string? BeingLeft(Candidate candidate) =>
        candidate.Record.Journey is { Intent: Intent.Relocate or Intent.Failback } journey && journey.Origin == candidate.Node
        && (journey.StartsFailed == 0 || candidate.Definition.InClone is null)
            ? "it is leaving this node"
            : null;

    private static string? Banned(Candidate candidate) =>
        candidate.Record.Bans is null || candidate.Record.Owner == candidate.Node ? null
        : NodeBans.Objection(candidate.Record, candidate.Node, candidate.State.Situation.Now);

    private static string? UnverifiedStop(Candidate candidate) =>
        candidate.Record.Hold is { } hold && !candidate.State.Membership.HasEnded(hold, candidate.Record) && hold.Node != candidate.Node
            ? $"it may still run on {hold.Node}"
            : null;

    private static string? Exclusivity(Candidate candidate)
    {
        (NodeOccupancy occupancy, bool isExclusive) = (candidate.State.Occupancy, candidate.Definition.Exclusive > 0);
        int own = candidate.State.PresentNodeOf(candidate.Record) == candidate.Node ? 1 : 0;
        return candidate.Definition.InClone is not null ? null
            : occupancy.ExclusivesOn(candidate.Index) > (isExclusive ? own : 0) ? RunsExclusive
            : isExclusive && occupancy.ServicesOn(candidate.Index) > own ? RunsOthers
            : null;
    }

    private static string? HeldResources(Candidate candidate) => candidate.State.Held.ObjectionTo(candidate.Record, candidate.Node);

    private static string? Requirements(Candidate candidate) =>
        NodeRequirements.ObjectionToStart(candidate.State, candidate.Definition, candidate.Node);

    private static string? RequirementsOfNode(Candidate candidate) => Requirements(
        candidate.Definition.Hosts.IsEmpty ? candidate : candidate with { Definition = candidate.Definition with { Hosts = [] } });

    private static string? Constraints(Candidate candidate) => candidate.State.Constraints.Objection(candidate.Record.Name, candidate.Node);

    private static string? Capacity(Candidate candidate) =>
        candidate.State.Capacity?.Objection(candidate.Definition, candidate.Record, candidate.Index);
}
