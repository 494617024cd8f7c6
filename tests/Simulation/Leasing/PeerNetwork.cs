using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Core.Witnesses;
using Quorate.Quorum.Service.Peers;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Leasing;

/// <summary>HTTP from one quorum replica to all of them, itself included.</summary>
internal sealed class PeerNetwork(World world, Network network, Life life, int count, Func<int, (Life, SilenceWitness)?> replicaAt) : IPeers
{
    private const int LagMax = 900;
    private const int KeptAliveEvery = 300;

    /// <summary>Returns the process of the witness, which is the last replica; null in a layout without one.</summary>
    public Func<(Life Life, Func<Briefing, PeerReport> Respond)?>? Witness { get; init; }

    public int Count => count;

    public bool HasWitness => Witness is not null;

    public Task<PeerReport?> AskAsync(int peer, Briefing? briefing, TimeSpan timeout, CancellationToken cancellation)
    {
        TaskCompletionSource<PeerReport?> response = new();
        World.Event timer = world.After((long)timeout.TotalMilliseconds, life, () => response.TrySetResult(null));
        (Life, Func<PeerReport>)? asked = briefing is not null
            ? Witness?.Invoke() is { } voter ? (voter.Life, () => voter.Respond(briefing)) : null
            : replicaAt(peer) is var (server, witness) ? (server, witness.Report) : null;
        if (asked is var (other, respond))
        {
            Post(life, other, () =>
            {
                PeerReport report = world.Breaks(Mutation.OneVote) ? WithOwnVote(respond()) : respond();
                Post(other, life, () =>
                {
                    timer.Cancel();
                    response.TrySetResult(other == life && IsOwnPeer ? report with { Replica = "itself" } : report);
                });
            });
        }

        return response.Task;
    }

    private PeerReport WithOwnVote(PeerReport report) => report with
    {
        Ballot = Enumerable.Range(0, count).Select(replicaAt).FirstOrDefault(replica => replica?.Item1 == life)?.Item2.Ballot is { } own
            ? own with { Voter = own.Voter == $"{Host.Q1}" ? $"{Host.Q2}" : $"{Host.Q1}", CanFence = false, IsFencing = false } : null,
    };

    private bool IsOwnPeer => world.Breaks(Mutation.SilenceOfOneReplica) || world.Breaks(Mutation.ReleaseByOneReplica);

    private void Post(Life from, Life to, Action arrive)
    {
        if (from == to || world.Breaks(Mutation.SilenceDuringPartition))
        {
            world.After(1, to, arrive);
        }
        else
        {
            network.Post(from.Host, to, LagMax, arrive);
        }
    }

    /// <summary>The mutation that gives the replica its peers' reports while it is paused.</summary>
    public void KeepAlive()
    {
        (Life Life, SilenceWitness Witness)[] all = [.. Enumerable.Range(0, count).Select(replicaAt).OfType<(Life, SilenceWitness)>()];
        SilenceWitness? own = all.FirstOrDefault(replica => replica.Life == life).Witness;
        foreach ((int peer, (Life other, SilenceWitness witness)) in all.Index())
        {
            if (life.IsPaused && other != life)
            {
                own?.Take(peer, witness.Report(), own.Now);
            }
        }

        world.After(KeptAliveEvery, null, KeepAlive);
    }
}
