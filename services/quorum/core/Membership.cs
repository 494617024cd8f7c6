using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Quorum.Core;

/// <summary>
/// From lease rows to the membership everyone acts on. Votes are presence and count whoever heartbeats; permission is another matter
/// (rule S1): after quorum formed, an incarnation that held a lease before counts as lost until it is admitted anew or fenced.
/// </summary>
/// <remarks>Source: rgmanager.md 4.2; cman's votes, expected_votes and two_node (DESIGN 4).</remarks>
public static class Membership
{
    /// <summary>The next generation, or null when nothing changed.</summary>
    public static MembershipTransition? Evaluate(MembershipSituation situation)
    {
        ImmutableArray<LeaseRow> rows = [.. situation.Rows.Select(row => ReportedProblems.ApplicableTo(situation.Configuration, row))];
        situation = situation with { Rows = rows };
        VoteCount votes = Count(situation.Configuration, situation.Rows, situation.Arbiter);
        bool isQuorate = IsQuorateNow(situation, votes);
        ArbiterState arbiter = situation.Arbiter with
        {
            Generation = Math.Max(situation.Arbiter.Generation, situation.HighestGenerationSeen) + 1,
            IsQuorate = isQuorate,
        };
        bool hasFormed = isQuorate && !situation.Arbiter.IsQuorate;
        // A lock was for the cluster as it was: one that forms anew has services to start (rgmanager.md 3.9).
        arbiter = hasFormed ? arbiter with { FormedAt = arbiter.Generation, IsLocked = false } : arbiter;
        MembershipChanged next = new()
        {
            Generation = arbiter.Generation,
            IsQuorate = isQuorate,
            Votes = votes.Votes,
            TieBreakerVotes = votes.TieBreakerVotes,
            VotesNeeded = votes.Needed,
            IsMaintenance = arbiter.IsMaintenance,
            IsLocked = arbiter.IsLocked,
            ConfigurationVersion = situation.Configuration.Version,
            ConfigurationDigest = situation.Configuration.PublicDigest,
            FenceWarnings = situation.FenceWarnings.IsEmpty ? null : situation.FenceWarnings,
            Nodes = MembersOf(situation, arbiter),
        };
        // A replica of 0.5.0 reports the digest of the text. If that counted as a change, the two would take turns to undo each other's.
        MembershipChanged? previous = situation.Previous is { } stored && stored.ConfigurationDigest == situation.Configuration.Digest
            ? stored with { ConfigurationDigest = next.ConfigurationDigest } : situation.Previous;
        ImmutableArray<string> changes = ChangesBetween(previous, next);
        return changes.IsEmpty
            ? null
            : new MembershipTransition(arbiter, next, hasFormed, situation.Arbiter.IsQuorate && !isQuorate, string.Join("; ", changes));
    }

    /// <summary>The votes of the present nodes and the tie-breaker. Those of absent, excused nodes are not needed.</summary>
    internal static VoteCount Count(ClusterConfiguration configuration, ImmutableArray<LeaseRow> rows, ArbiterState arbiter)
    {
        LeaseRow[] present = [.. rows.Where(row => row.State == LeaseState.Live)];
        return VoteCount.Of(configuration, present.Select(row => (row.Node, row.Problems)))
            .Excusing(configuration, arbiter.Excused.Except(present.Select(row => row.Node)));
    }

    private static bool IsQuorateNow(MembershipSituation situation, VoteCount votes)
    {
        if (!situation.Arbiter.IsTrusted || !votes.IsQuorate)
        {
            return false;
        }

        // Forming waits a little for latecomers, so that services start on the right nodes at once; staying quorate does not.
        return situation.Arbiter.IsQuorate
            || situation.EnoughVotesFor >= situation.Timing.FormationSettle
            || situation.Configuration.Nodes.All(node => situation.Rows.Any(
                row => row.Node == node.Name && row.State == LeaseState.Live && !ReportedProblems.IsPending(row)));
    }

    private static ImmutableArray<MemberNode> MembersOf(MembershipSituation situation, ArbiterState arbiter)
    {
        Dictionary<NodeName, LeaseRow> rows = situation.Rows.ToDictionary(row => row.Node);
        Dictionary<NodeName, MemberNode> previous = situation.Previous?.Nodes.ToDictionary(node => node.Name) ?? [];
        IEnumerable<MemberNode> configured = situation.Configuration.Nodes
            .Select(node => MemberOf(node, rows.GetValueOrDefault(node.Name), arbiter));
        // A node taken out of the configuration stays named, whatever its state: that it has ended must be said, since a node that
        // is not named proves nothing (S5), and services it owned would wait for ever.
        IEnumerable<MemberNode> removed = situation.Rows
            .Where(row => situation.Configuration.FindNode(row.Node) is null)
            .Select(row => MemberOf(new ClusterNode(row.Node, 0, 0), row, arbiter));
        bool awaitsNodes = situation.Configuration.Nodes.Any(node => !rows.ContainsKey(node.Name));
        IEnumerable<MemberNode> members = configured.Concat(removed).OrderBy(node => node.Name);
        return [.. members.Select(AwaitFence).Select(DateIt).Select(KeepAdopting).Select(AddFencing)];

        MemberNode AwaitFence(MemberNode member) => MemberFencing.AwaitFence(
            member, previous.GetValueOrDefault(member.Name), rows.GetValueOrDefault(member.Name), situation.Fencing);

        MemberNode AddFencing(MemberNode member) => MemberFencing.AddTo(
            member, previous.GetValueOrDefault(member.Name), rows.GetValueOrDefault(member.Name), situation with { Arbiter = arbiter });

        // A machine that has not joined may still run services, however long that takes and whichever node restarts meanwhile.
        MemberNode KeepAdopting(MemberNode member) =>
            awaitsNodes && previous.GetValueOrDefault(member.Name) is { IsAdopting: true } ? member with { IsAdopting = true } : member;

        MemberNode DateIt(MemberNode member)
        {
            CompletedFence? late = situation.LateFence?.Node == member.Name ? situation.LateFence : null;
            LeaseState? lease = late is { IsVoted: true } ? LeaseState.Lost : rows.GetValueOrDefault(member.Name)?.State;
            return NodeStability.Date(member, previous.GetValueOrDefault(member.Name), lease, late?.At ?? situation.Now);
        }
    }

    private static MemberNode MemberOf(ClusterNode node, LeaseRow? row, ArbiterState arbiter)
    {
        bool mustComeAnew = row?.MustComeAnew(arbiter) == true;
        bool isHandingOver = row is { State: LeaseState.Live, IsHandingOver: true };
        Restraints.DrainRequest? drain =
            arbiter.Drained.Contains(node.Name) ? arbiter.DrainRequests.FirstOrDefault(request => request.Node == node.Name) : null;
        return new MemberNode
        {
            Name = node.Name,
            Id = node.Id,
            Votes = node.Votes,
            Incarnation = row?.Incarnation,
            Since = default,
            OnLeaseLoss = row?.ConfirmedOnLeaseLoss ?? OnLeaseLoss.Stop,
            IsDrained = isHandingOver || arbiter.Drained.Contains(node.Name),
            DrainRequestId = drain?.RequestId,
            AllowsRestart = drain?.AllowsRestart ?? false,
            IsExcused = arbiter.Excused.Contains(node.Name),
            IsHandingOver = isHandingOver,
            CanSearch = row is { CanSearch: true },
            IsAdopting = row is { IsAdopting: true },
            Problems = row is { State: LeaseState.Live } ? row.Problems : null,
            State = mustComeAnew ? NodeState.Lost : StateOf(row),
            Reason = mustComeAnew ? "held a lease when quorum dissolved; must stop its services and rejoin" : row?.Reason ?? "never joined",
        };
    }

    private static NodeState StateOf(LeaseRow? row) => row?.State switch
    {
        null => NodeState.Absent,
        LeaseState.Live => NodeState.Online,
        LeaseState.Lost => NodeState.Lost,
        LeaseState.Fenced => NodeState.Fenced,
        _ => NodeState.Left,
    };

    private static ImmutableArray<string> ChangesBetween(MembershipChanged? previous, MembershipChanged next)
    {
        if (previous is null)
        {
            return ["first generation"];
        }

        ImmutableArray<string>.Builder changes = ImmutableArray.CreateBuilder<string>();
        if (previous.IsQuorate != next.IsQuorate)
        {
            changes.Add(next.IsQuorate ? $"quorum formed with {next.Votes} of {next.VotesNeeded} votes" : $"quorum dissolved, {next.Votes} of {next.VotesNeeded} votes");
        }

        if (previous.IsMaintenance != next.IsMaintenance)
        {
            changes.Add(next.IsMaintenance ? "maintenance begins" : "maintenance ends");
        }

        if (!(previous.FenceWarnings ?? []).SequenceEqual(next.FenceWarnings ?? []))
        {
            changes.Add($"fence device warnings: {next.FenceWarnings?.Count ?? 0}");
        }

        if (previous.IsLocked != next.IsLocked)
        {
            changes.Add(next.IsLocked ? "locked by an operator" : "unlocked");
        }

        if (previous.ConfigurationDigest != next.ConfigurationDigest)
        {
            changes.Add($"using configuration version {next.ConfigurationVersion}");
        }

        if (previous.Votes != next.Votes || previous.VotesNeeded != next.VotesNeeded || previous.TieBreakerVotes != next.TieBreakerVotes)
        {
            changes.Add($"votes {next.Votes} of {next.VotesNeeded}");
        }

        Dictionary<NodeName, MemberNode> before = previous.Nodes.ToDictionary(node => node.Name);
        changes.AddRange(next.Nodes
            .Where(node => !IsSame(before.GetValueOrDefault(node.Name), node))
            .Select(node => $"{node.Name} {node.State.ToString().ToLowerInvariant()}{(node.IsHandingOver ? ", handing over" : node.IsDrained ? ", drained" : "")} ({node.Reason})"
                + (node.IsFlapping ? ", flapping" : "")
                + string.Concat((node.Problems ?? []).Select(problem => $", {problem.Reason}"))));
        changes.AddRange(before.Keys.Except(next.Nodes.Select(node => node.Name)).Order().Select(name => $"{name} removed"));
        return changes.ToImmutable();
    }

    /// <summary>Record equality compares lists by reference. A loss that expires is no change unless the flapping ends with it.</summary>
    private static bool IsSame(MemberNode? before, MemberNode node) =>
        before is not null && before with { Problems = node.Problems, Losses = node.Losses, FenceDevices = node.FenceDevices } == node
        && (before.FenceDevices ?? []).SequenceEqual(node.FenceDevices ?? [])
        && (before.Problems ?? []).SequenceEqual(node.Problems ?? []);
}
