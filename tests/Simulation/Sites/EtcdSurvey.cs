using System.Collections.Immutable;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Service.Fencing;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Sites;

/// <summary>What a quorum replica learns from etcd before it fences. Without a site, no node is a server.</summary>
internal sealed class EtcdSurvey(Site? site, Life replica) : IServerSurvey
{
    private const int Timeout = 1_000;

    public IReadOnlyList<string> Servers { get; } = [.. site?.Servers.Select(server => server.Name.Value) ?? []];

    public async Task<ServerFacts?> ReadAsync(string target, CancellationToken cancellation)
    {
        if (site is null || site.World.Breaks(Mutation.LastDatabaseFenced))
        {
            return null;
        }

        (PatroniKeys keys, ImmutableArray<SiteMachine> voters) = site.MachineOf(replica.Host).Pair?.Member is { } member
            ? await member.CallAsync(replica, Timeout, () => member.Serving, group =>
                (group.Store.Keys, group.Voters.Select(voter => site.MachineOf(voter.EtcdHost)).ToImmutableArray()))
            : await site.Trio!.CallEtcdAsync(replica, Timeout, etcd => (etcd.Keys, site.Machines)); // It is no pair.
        ImmutableArray<string> silent =
        [
            .. voters.Where(voter => !voter.IsUp || !site.Cluster.Network.Connects(replica.Host, voter.Postgres.Host))
                .Select(voter => voter.Name.Value).Except([target]),
        ];
        await site.World.Delay(silent.IsEmpty ? 1 : Timeout, replica);
        return new(keys, [.. voters.Select(voter => voter.Name.Value)], silent);
    }
}
