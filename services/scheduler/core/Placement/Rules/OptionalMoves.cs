using Quorate.Contracts;
using Quorate.Scheduler.Core.Placement.Clones;
using Quorate.Scheduler.Core.Placement.State;
using Quorate.Scheduler.Core.Standbys;

namespace Quorate.Scheduler.Core.Placement.Rules;

/// <summary>Rules out the moves that a service does not need, and that would lose data or be undone at once.</summary>
internal static class OptionalMoves
{
    /// <summary>The context for a failback or a preference.</summary>
    public static ServiceContext Narrow(ServiceContext context, NodeName owner) =>
        Rankings.Applies(context.Definition) || context.WithFollowers is not null
            ? context.Excluding(node => ObjectionTo(context, owner, node))
        : context.Record is { FailedOn: null, FailsOn: null } ? context
        : context.Excluding(node => FailedVerifications.Objection(context.Record, node)
            ?? (node != owner && DefaultRestartLimit.Avoids(context, node) ? HasFailed(context, node) : null));

    public static string? ObjectionTo(ServiceContext context, NodeName owner, NodeName node) =>
        node == owner ? null
        : FailedVerifications.Objection(context.Record, node) is { } failure ? failure
        : !Rankings.Applies(context.Definition) ? LacksRoom(context, node)
        : HasFailed(context, node) ?? Promotion.WhyNotCurrent(context, node) ?? LosesFollower(context, owner, node)
        ?? LacksRoom(context, node)
        ?? (Rankings.Penalty(context.State, context.Definition, node) > Rankings.Penalty(context.State, context.Definition, owner)
            ? $"move_where ranks it below {owner}" : null);

    /// <summary>The filter for an operator's relocation, which another rule would undo.</summary>
    public static string? ObjectionToRequest(Candidate candidate)
    {
        (PlacementState state, NodeName node) = (candidate.State, candidate.Node);
        if (candidate.Record.Journey is not { Intent: Intent.Relocate, Origin: { } origin, StartsFailed: 0 }
            || node == origin || !Rankings.Applies(candidate.Definition) || !state.Membership.IsAvailable(origin))
        {
            return null;
        }

        // An attribute that is named after the clone's resource may change with the role.
        bool IsOfClone(string attribute) =>
            candidate.Definition.CloneAgents.Any(resource => attribute.Split('-', '_').Contains(resource.Name));
        return Followers.Of(state, candidate.Definition).Select(follower =>
                follower.Record.IsFrozen ? $"its follower {follower.Record.Name} is frozen"
                : follower.Definition.Where?.Names.Any(IsOfClone) != true && Followers.IsRuledOut(state, follower.Definition, node)
                    && !Followers.IsRuledOut(state, follower.Definition, origin) ? $"its follower {follower.Record.Name} cannot run there"
                : null).FirstOrDefault(objection => objection is not null)
            ?? (Rankings.Penalty(state, candidate.Definition, node) > Rankings.Penalty(state, candidate.Definition, origin)
                ? $"move_where ranks it below {origin}" : null);
    }

    public static string? HasFailed(ServiceContext context, NodeName node) =>
        NodeFailures.Has(context.Record, node, context.Membership, context.Now)
            ? $"it failed there within the last {NodeFailures.Lifetime.TotalMinutes:0} minutes" : null;

    public static string? LosesFollower(ServiceContext context, NodeName owner, NodeName node) =>
        Followers.BarredOn(context.State, context.Definition, node).Except(Followers.BarredOn(context.State, context.Definition, owner))
            .Select(follower => $"its follower {follower} cannot run there").FirstOrDefault();

    private static string? LacksRoom(ServiceContext context, NodeName node) =>
        context.State.Capacity?.Unfit(context.WithFollowers?.Where(member => member.Record.Owner is not null) ?? [], node)
            is [var unfit, ..] ? $"{unfit}, which runs with it, would have no room there" : null;
}
