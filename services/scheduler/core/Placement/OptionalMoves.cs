using Quorate.Contracts;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Rules out the moves that a service does not need, and that would lose data or be undone at once.</summary>
internal static class OptionalMoves
{
    /// <summary>The case for a failback or a preference.</summary>
    public static Case Narrow(Case @case, NodeName owner) =>
        Rankings.Applies(@case.Definition) || @case.Company is not null ? @case.Excluding(node => ObjectionTo(@case, owner, node))
        : @case.Record.FailedOn is null ? @case
        : @case.Excluding(node => node != owner && DefaultRestartLimit.Avoids(@case, node) ? HasFailed(@case, node) : null);

    public static string? ObjectionTo(Case @case, NodeName owner, NodeName node) =>
        node == owner ? null : !Rankings.Applies(@case.Definition) ? LacksRoom(@case, node)
        : HasFailed(@case, node) ?? Promotion.WhyNotCurrent(@case, node) ?? LosesFollower(@case, owner, node) ?? LacksRoom(@case, node)
        ?? (Rankings.Penalty(@case.Board, @case.Definition, node) > Rankings.Penalty(@case.Board, @case.Definition, owner)
            ? $"move_where ranks it below {owner}" : null);

    /// <summary>The filter for an operator's relocation, which another rule would undo.</summary>
    public static string? ObjectionToRequest(Candidate candidate)
    {
        (Board board, NodeName node) = (candidate.Board, candidate.Node);
        if (candidate.Record.Journey is not { Intent: Intent.Relocate, Origin: { } origin, StartsFailed: 0 }
            || node == origin || !Rankings.Applies(candidate.Definition) || !board.Situation.Membership.IsAvailable(origin))
        {
            return null;
        }

        // An attribute that is named after the clone's resource may change with the role.
        bool IsOfClone(string attribute) =>
            candidate.Definition.CloneAgents.Any(resource => attribute.Split('-', '_').Contains(resource.Name));
        return Followers.Of(board, candidate.Definition).Select(follower =>
                follower.Record.IsFrozen ? $"its follower {follower.Record.Name} is frozen"
                : follower.Definition.Where?.Names.Any(IsOfClone) != true && Followers.IsRuledOut(board, follower.Definition, node)
                    && !Followers.IsRuledOut(board, follower.Definition, origin) ? $"its follower {follower.Record.Name} cannot run there"
                : null).FirstOrDefault(objection => objection is not null)
            ?? (Rankings.Penalty(board, candidate.Definition, node) > Rankings.Penalty(board, candidate.Definition, origin)
                ? $"move_where ranks it below {origin}" : null);
    }

    public static string? HasFailed(Case @case, NodeName node) =>
        NodeFailures.Has(@case.Record, node, @case.Membership, @case.Board.Situation.Now)
            ? $"it failed there within the last {NodeFailures.Lifetime.TotalMinutes:0} minutes" : null;

    public static string? LosesFollower(Case @case, NodeName owner, NodeName node) =>
        Followers.BarredOn(@case.Board, @case.Definition, node).Except(Followers.BarredOn(@case.Board, @case.Definition, owner))
            .Select(follower => $"its follower {follower} cannot run there").FirstOrDefault();

    private static string? LacksRoom(Case @case, NodeName node) =>
        @case.Board.Room?.Unfit(@case.Company?.Where(member => member.Record.Owner is not null) ?? [], node) is [var unfit, ..]
            ? $"{unfit}, which runs with it, would have no room there" : null;
}
