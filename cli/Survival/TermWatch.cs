using Quorate.Cli.Fence;
using Quorate.Cli.Repair;
using Quorate.Cli.Setup;
using Quorate.Quorum.Core.Pair;

namespace Quorate.Cli.Survival;

/// <summary>In quorate-repair: carries out a <see cref="ForcedStart"/>, and brings the other machines into its term.</summary>
internal sealed class TermWatch(string node, CancellationToken cancellation)
{
    private readonly Dictionary<string, Task> _invitations = [];
    private bool _needsAllVotes;

    public static ServerProblem[] Problems(TermStanding own) =>
        own is { Machine.Phase: FounderPhase.Alone, Cluster.IsPair: false, Obstacle: null }
            ? [new(PairProblem.OneCopy, ServerProblem.Warning, $"The cluster's data has one copy, on {own.Machine.Node}",
                "Bring the other servers back; they rejoin by themselves")]
            : [];

    public async Task CheckAsync()
    {
        TermStanding own = TermStanding.Read();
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
            case FounderPhase.None when own.Cluster.Witness is not null && PairStatus.Read() is { IsAlone: true }:
                // After a departure, this server too could start without hearing anyone.
                TermStanding.Confirm();
                Enter(FounderPhase.Alone);
                break;
            case FounderPhase.Founding when start is not null:
                await new Founder(own.Cluster, start, cancellation).FoundAsync();
                Enter(FounderPhase.Resuming);
                break;
            case FounderPhase.Resuming when start is not null:
                // The other survivors' replicas may have to report on failsafe.
                Invite(own, start.Absent);
                await new Founder(own.Cluster, start, cancellation).ResumeAsync();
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

    private static void Enter(FounderPhase phase) => MachineStore.Save(MachineStore.State() with { Phase = phase });

    /// <summary>True once another machine votes in etcd and, among three servers, commits need a standby again.</summary>
    private async Task<bool> TryEndSolitudeAsync(TermStanding own) =>
        (await Task.WhenAll(own.Others.Select(new EtcdCluster(node, cancellation).IsVoterAsync))).Contains(true)
        && (own.Cluster.IsPair || await new PatroniCluster(own.Cluster, node, cancellation).TryRequireStandbyAsync());

    private bool HasFollowed(string machine) => _invitations.GetValueOrDefault(machine) is { IsCompletedSuccessfully: true };

    /// <summary>Does not wait, because a machine that ran services needs long to stop them. It logs its own failures.</summary>
    private void Invite(TermStanding own, IEnumerable<string>? except = null)
    {
        foreach (string other in own.Others.Except(except ?? []))
        {
            if (_invitations.GetValueOrDefault(other) is null or { IsFaulted: true })
            {
                _invitations[other] = new ServerPeers(cancellation).SendAsync(other, SetupRequest.Follow, own.Cluster);
            }
        }
    }

    /// <summary>With one machine in this term, the rest is no majority in an earlier one.</summary>
    private async Task ReleaseAsync(TermStanding own)
    {
        if (own.Machine.Phase != FounderPhase.Founding)
        {
            await EtcdCluster.WriteBootstrapAsync($"{node}={EtcdCluster.PeerUrl(node)}", "existing", cancellation);
            await EngineUnit.Etcd.StartAsync(cancellation);
        }

        TermStanding.Confirm();
    }

    /// <summary>A server's node can join and restart before the server has rejoined. That must not dissolve quorum.</summary>
    private async Task ReviewVotesAsync(ClusterRecord cluster)
    {
        if (!(await DatabaseProbe.ReadAsync(cluster, node, cancellation)).IsLeader)
        {
            return;
        }

        QuorumRecords records = new(cluster, cancellation);
        string[] excused = await records.ReadExcusedAsync();
        _needsAllVotes = excused.Length == 0;
        foreach (string machine in excused)
        {
            if (cluster.Find(machine) is null || machine == cluster.Witness
                || (await records.ReadGrantAsync(machine) is not null && await HasRejoinedAsync(cluster, machine)))
            {
                await records.RequireVotesAsync(machine);
            }
        }
    }

    private async Task<bool> HasRejoinedAsync(ClusterRecord cluster, string machine) => machine == node || !cluster.IsServer(machine)
        || (HasFollowed(machine) && (await DatabaseProbe.ReadAsync(cluster, machine, cancellation)).Works);
}
