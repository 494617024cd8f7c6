using System.Collections.Immutable;
using System.Globalization;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Rules;

/// <summary>Postpones the move of a healthy service to a better node until that node has been stable for <c>failback_delay</c>.</summary>
/// <remarks>There is no timer: the service keeps its newcomers, so each sweep asks again, and the membership dates every node.</remarks>
internal static class FailbackDelay
{
    /// <summary>A node's date that is further ahead comes from a wrong clock, which must not prevent the failback (rule S2).</summary>
    private static readonly TimeSpan ClockSkewMax = TimeSpan.FromMinutes(5);

    /// <summary>The delay for a flapping node if the domain sets none.</summary>
    private static readonly TimeSpan FlappingDelay = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan RejoinedWithin = TimeSpan.FromMinutes(1);

    /// <summary>The flapping node that has lost the service and has just rejoined. It gets the service back only by a failback.</summary>
    public static NodeName? FlappingOwner(ServiceContext context) =>
        context.Standing is null or OwnerStanding.Ended && (context.Record.Owner ?? context.Record.LastOwner) is { } owner
        && context.Membership.Member(owner) is { IsFlapping: true, State: NodeState.Online } member
        && context.Now - member.Since < RejoinedWithin ? owner : null;

    /// <summary>The context with an objection to each better node that is not stable yet; null if there is no such node.</summary>
    public static ServiceContext? WithoutUnstableNodes(ServiceContext context, Score present)
    {
        TimeSpan? delay = FailoverDomainScore.DomainOf(context.Definition, context.Configuration)?.FailbackDelay;
        ImmutableArray<NodeScore> scores = [.. context.Scores.Select(score =>
            score.Score > present && Remaining(context, score.Node, delay) is { } left
                ? score with { Objection = Describe(left) } : score)];
        return scores.SequenceEqual(context.Scores) ? null : context with { Scores = scores };
    }

    /// <summary>
    /// The node to move to now; null to wait. A stable newcomer must ask for the move, and no unstable node may be better than the
    /// target, or the service would be interrupted twice.
    /// </summary>
    /// <param name="stable">The result of <see cref="WithoutUnstableNodes"/>.</param>
    /// <param name="present">The owner's score.</param>
    public static NodeName? Target(ServiceContext stable, Score present)
    {
        ImmutableArray<NodeName> newcomers = stable.Newcomers;
        bool isAsked = stable.Scores.Any(score => score.Score > present && score.Objection is null && newcomers.Contains(score.Node));
        return isAsked && stable.BestNode(above: present) is { } node && stable.Scores.All(score => score.Score <= stable.ScoreOf(node))
            ? node
            : null;
    }

    private static TimeSpan? Remaining(ServiceContext context, NodeName node, TimeSpan? configured)
    {
        MemberNode member = context.Membership.Nodes.First(known => known.Name == node);
        TimeSpan delay = configured ?? (member.IsFlapping ? FlappingDelay : TimeSpan.Zero);
        TimeSpan stableFor = context.Now - (member.RecoveredAt ?? member.Since);
        return delay > TimeSpan.Zero && stableFor < delay && stableFor >= -ClockSkewMax ? delay - stableFor : null;
    }

    private static string Describe(TimeSpan left) =>
        string.Create(CultureInfo.InvariantCulture, $"it must stay stable for another {Math.Ceiling(left.TotalSeconds):0} s");
}
