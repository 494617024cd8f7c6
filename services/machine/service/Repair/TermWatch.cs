using Quorate.Machine.Core.Pair;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Database;
using Quorate.Machine.Service.Engines.Etcd;

namespace Quorate.Machine.Service.Repair;

/// <summary>In quorate-repair: carries out a <see cref="ForcedStart"/>, and brings the other machines into its term.</summary>
internal sealed class TermWatch(LocalMachine machine)
{
    /// <summary>A machine that has followed can return with an earlier image of its disk.</summary>
    private static readonly TimeSpan InvitationInterval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, (Task? Response, Moment Sent)> _invitations = [];
    private bool _needsAllVotes;

    public static ServerProblem[] Problems(TermStanding own) =>
        own is { Machine.Phase: FounderPhase.Alone, Cluster.IsPair: false, Obstacle: null }
            ? [new(PairProblem.OneCopy, ServerProblem.Warning, $"The cluster's data has one copy, on {own.Machine.Node}",
                "Bring the other servers back; they rejoin by themselves")]
            : [];

    public async Task CheckAsync()
    {
        TermStanding own = machine.Standing;
        if (own is not { IsOutdated: false, Machine.IsComplete: true })
        {
            return;
        }

        ForcedStart? start = own.Cluster.ForcedStart;
        switch (own.Machine.Phase)
        {
            case not FounderPhase.None when !ForcedStart.IsPossibleIn(own.Cluster):
                Enter(FounderPhase.None);
                break;
            case var _ when own.AwaitsOthers:
                Invite(own);
                await (own.Others.Any(HasFollowed) ? ReleaseAsync(own) : Task.CompletedTask);
                break;
            case FounderPhase.None when own.Cluster.Witness is not null && machine.Store.FindPair() is { IsAlone: true }:
                // After a departure, this server too could start without hearing anyone.
                machine.Host.Write(new(TermStanding.ConfirmedFile, ""));
                Enter(FounderPhase.Alone);
                break;
            case FounderPhase.Founding when start is not null:
                await new Founder(start, machine).FoundAsync();
                Enter(FounderPhase.Resuming);
                break;
            case FounderPhase.Resuming when start is not null:
                // The other survivors' replicas may have to report on failsafe.
                Invite(own, start.Absent);
                await new Founder(start, machine).ResumeAsync();
                Enter(FounderPhase.Alone);
                break;
            case FounderPhase.Alone when await TryEndSolitudeAsync(own):
                Enter(FounderPhase.None);
                break;
            case var _ when start is not null:
                Invite(own);
                await (_needsAllVotes ? Task.CompletedTask : ReviewVotesAsync(own.Cluster));
                break;
        }
    }

    private void Enter(FounderPhase phase) => machine.Store.Save(machine.State with { Phase = phase });

    /// <summary>True once another machine votes in etcd and, among three servers, commits need a standby again.</summary>
    private async Task<bool> TryEndSolitudeAsync(TermStanding own) =>
        (await Task.WhenAll(own.Others.Select(new EtcdCluster(machine.Node, machine).IsVoterAsync))).Contains(true)
        && (own.Cluster.IsPair || await new PatroniCluster(machine).TryRequireStandbyAsync());

    private bool HasFollowed(string other) => _invitations.GetValueOrDefault(other).Response is { IsCompletedSuccessfully: true };

    /// <summary>Does not wait, because a machine that ran services needs long to stop them. It logs its own failures.</summary>
    private void Invite(TermStanding own, IEnumerable<string>? except = null)
    {
        foreach (string other in own.Others.Except(except ?? []))
        {
            if (_invitations.GetValueOrDefault(other).Response is null or { IsFaulted: true }
                || (HasFollowed(other) && _invitations[other].Sent.Elapsed > InvitationInterval))
            {
                _invitations[other] = (machine.Peers.SendAsync(other, SetupRequest.Follow, own.Cluster), machine.Mark());
            }
        }
    }

    /// <summary>With one machine in this term, the rest is no majority in an earlier one.</summary>
    private async Task ReleaseAsync(TermStanding own)
    {
        if (own.Machine.Phase != FounderPhase.Founding)
        {
            await new EtcdEngine(machine).StartAsync(machine.Node);
        }

        machine.Host.Write(new(TermStanding.ConfirmedFile, ""));
    }

    /// <summary>A server's node can join and restart before the server has rejoined. That must not dissolve quorum.</summary>
    private async Task ReviewVotesAsync(ClusterRecord cluster)
    {
        if (!(await DatabaseInspector.ReadAsync(machine.Node, machine)).IsLeader)
        {
            return;
        }

        QuorumRecords records = new(machine);
        string[] excused = await records.ReadExcusedAsync();
        _needsAllVotes = excused.Length == 0;
        foreach (string other in excused)
        {
            if (cluster.Find(other) is null || other == cluster.Witness
                || (await records.ReadGrantAsync(other) is not null && await HasRejoinedAsync(cluster, other)))
            {
                await records.RequireVotesAsync(other);
            }
        }
    }

    private async Task<bool> HasRejoinedAsync(ClusterRecord cluster, string other) => other == machine.Node || !cluster.IsServer(other)
        || (HasFollowed(other) && (await DatabaseInspector.ReadAsync(other, machine)).Works);
}
