using System.Collections.Immutable;
using Quorate.Contracts;

namespace Quorate.Scheduler.Core;

/// <summary>A service could not run in one incarnation of a node, for the first time at <paramref name="At"/>.</summary>
internal sealed record NodeFailure(NodeName Node, Incarnation Incarnation, DateTimeOffset At);

/// <summary>Remembers where a service has failed, so that the rules which move a running service do not move it in a circle.</summary>
internal static class NodeFailures
{
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(10);

    /// <summary>The service has failed on its owner.</summary>
    /// <param name="draft">The decision.</param>
    /// <param name="isNeeded">True to remember that even if no rule moves this service.</param>
    public static void Note(Draft draft, bool isNeeded = false)
    {
        ImmutableList<NodeFailure> known = draft.Next.FailedOn ?? [];
        if ((isNeeded || draft.Situation.Definition is not (null or { Hosts.IsEmpty: true, MoveWhere: null })
                || draft is { Next.Journey.Intent: Intent.Failback, Situation.Configuration.HasCompetition: true })
            && draft.Next is { Owner: { } node, OwnerIncarnation: { } incarnation }
            && !(draft.Next.StartFailures > 0 && known is [.., var last] && (last.Node, last.Incarnation) == (node, incarnation)))
        {
            DateTimeOffset now = draft.Situation.Now;
            draft.Next = draft.Next with
            {
                FailedOn = known.RemoveAll(old => old.Node == node || now - old.At > Lifetime).Add(new(node, incarnation, now)),
            };
        }
    }

    public static ImmutableList<NodeFailure>? Without(ServiceRecord record, NodeName node) =>
        record.FailedOn?.RemoveAll(failure => failure.Node == node) is { IsEmpty: false } rest ? rest : null;

    /// <summary>True if it has failed in the node's present incarnation, at most <see cref="Lifetime"/> before a time.</summary>
    public static bool Has(ServiceRecord record, NodeName node, MembershipView membership, DateTimeOffset time) =>
        record.FailedOn?.Exists(failure =>
            failure.Node == node && failure.Incarnation == membership.OnlineIncarnation(node) && time - failure.At <= Lifetime) == true;
}
