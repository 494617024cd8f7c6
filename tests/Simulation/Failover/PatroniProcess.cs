using System.Collections.Immutable;
using Quorate.Quorum.Core.Peers;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Failover;

/// <summary>Patroni's loop in synchronous mode, as release 3.1 has it. The process can stall between any two steps.</summary>
internal sealed class PatroniProcess(IDatabaseServers cluster, PostgresServer server)
{
    private const int Ttl = 20_000;
    private const int LoopWait = 1_000;
    private const int RetryTimeout = 5_000;
    private const int RequestTimeout = 1_600;
    private const int MemberTimeout = 2_000;
    private const int StallMax = 4_000;

    private readonly World _world = cluster.World;
    private readonly Dictionary<PostgresServer, int> _namedAt = [];
    private TaskCompletionSource _woken = new();
    private bool _wasLeader;

    public Life Life { get; } = cluster.World.NewProcess($"patroni {server.Name}", server.Host, server.Machine);

    /// <summary>Per thousand steps that are preceded by a stall.</summary>
    public int Stalls { get; set; }

    public static string SyncValue(string leader, IEnumerable<string> standbys) =>
        $$"""{"leader":"{{leader}}","sync_standby":"{{string.Join(',', standbys)}}"}""";

    public void Start()
    {
        cluster.WatchLeader(Life, () => _woken.TrySetResult());
        _world.Begin(Life, RunAsync);
    }

    /// <summary>A clean stop ends replication, and gives up the leader key if etcd responds.</summary>
    public void Stop()
    {
        _world.Kill(Life);
        Follow(null);
        _ = cluster.CallEtcdAsync(server.Machine, RequestTimeout, Resign);
    }

    private bool Resign(Etcd etcd)
    {
        if (etcd.Keys.Leader == server.Name)
        {
            etcd.Delete(PatroniKeys.LeaderKey);
        }

        return true;
    }

    private async Task RunAsync()
    {
        for (long reachedAt = _world.Now; ;)
        {
            TaskCompletionSource woken = _woken = new();
            try
            {
                await CycleAsync();
                reachedAt = _world.Now;
            }
            catch (IOException) when (_world.Now - reachedAt >= RetryTimeout && !MayStayPrimary(_world.Now - reachedAt))
            {
                Follow(null);
            }
            catch (IOException)
            {
                continue;
            }

            _world.After(LoopWait, Life, () => woken.TrySetResult());
            await woken.Task;
        }
    }

    /// <summary>The rule that quorate-patroni adds.</summary>
    private bool MayStayPrimary(long withoutEtcd) =>
        server is { IsPrimary: true, CommitsAlone: false } && (withoutEtcd < Ttl || server.Streaming.Any());

    private async Task CycleAsync()
    {
        PatroniKeys keys = await CallAsync(etcd =>
        {
            etcd.Renew(server.Name, Ttl);
            etcd.TryPut(PatroniKeys.MemberPrefix + server.Name, $$"""{"conn_url":"postgres://{{server.Address}}/db"}""", 0, server.Name);
            if (_wasLeader && etcd.Keys.Leader != server.Name && _world.Breaks(Mutation.LeaderKeyOverwritten))
            {
                etcd.Put(PatroniKeys.LeaderKey, server.Name, server.Name);
            }

            if (etcd.Keys.Leader == server.Name)
            {
                etcd.Attach(PatroniKeys.LeaderKey, server.Name);
            }

            return etcd.Keys;
        });
        // A member whose PostgreSQL cannot start takes no part in an election, and gives up the key.
        bool isFit = server.HasData && !server.IsDamaged;
        if (!isFit && keys.Leader == server.Name)
        {
            await CallAsync(Resign);
        }
        else if (isFit && keys.Leader is null && await IsHealthiestAsync(keys)
            && await CallAsync(etcd => etcd.TryPut(PatroniKeys.LeaderKey, server.Name, 0, server.Name)))
        {
            _world.Tell($"{Life}: {(server.IsPrimary ? "retakes" : "takes")} the leader key");
            (_wasLeader, keys) = (true, await CallAsync(etcd => etcd.Keys));
            await LeadAsync(keys);
        }
        else if (_wasLeader = keys.Leader == server.Name)
        {
            await LeadAsync(keys);
        }
        else
        {
            // Without a leader, a standby that stays with the former one is the harder case.
            Follow(cluster.Servers.FirstOrDefault(other => other.Name == keys.Leader) ?? server.Upstream);
        }
    }

    /// <summary>The sync key is not read again after the other members were asked.</summary>
    private async Task<bool> IsHealthiestAsync(PatroniKeys keys)
    {
        PostgresServer[] named = [.. cluster.Servers.Where(other => keys.Synchronous.Append(keys.SyncLeader).Contains(other.Name))];
        if (server.IsPrimary || !named.Contains(server))
        {
            return named.Contains(server);
        }

        PostgresServer[] responding = [.. named.Where(other => other == server || cluster.RespondsTo(other, server))];
        bool isHealthiest =
            !responding.Any(other => other.IsPrimary || (other.Log.Count > server.Log.Count && other.Name != keys.SyncLeader));
        await _world.Delay(responding.Length < named.Length ? MemberTimeout : 1, Life);
        return isHealthiest;
    }

    private async Task LeadAsync(PatroniKeys keys)
    {
        if (server.IsPrimary)
        {
            await ChooseStandbysAsync(keys);
        }
        else if (!server.IsUncompared() && await WriteSyncAsync([], keys))
        {
            _namedAt.Clear();
            server.Promoting?.Invoke();
            cluster.Promote(server);
            server.CommitsAlone = !keys.IsStrict;
        }
    }

    /// <summary>A standby leaves the sync key before PostgreSQL stops waiting for it, and enters the key after it has caught up.</summary>
    private async Task ChooseStandbysAsync(PatroniKeys keys)
    {
        ImmutableArray<PostgresServer> picked = [.. server.Streaming];
        string[] kept = [.. picked.Select(standby => standby.Name).Intersect(keys.Synchronous)];
        if (kept.Length < keys.Synchronous.Length && !await WriteSyncAsync(kept, keys))
        {
            return;
        }

        foreach (PostgresServer added in picked.Except(server.SynchronousNames))
        {
            _namedAt[added] = server.Log.Count;
        }

        // Without a change of the standbys, Patroni 3.0.2 leaves the setting as it is.
        bool isChanged = !picked.Select(standby => standby.Name).SequenceEqual(keys.Synchronous);
        server.CommitsAlone = picked.IsEmpty && (isChanged ? !keys.IsStrict : server.CommitsAlone);
        server.SynchronousNames = picked;
        string[] allowed = [.. kept.Union(
            picked.Where(standby => server.FlushedBy(standby) >= _namedAt.GetValueOrDefault(standby)).Select(standby => standby.Name))];
        if (allowed.Length > kept.Length && await CallAsync(etcd => etcd.Keys) is var fresh && fresh.SyncLeader == server.Name)
        {
            await WriteSyncAsync(allowed, fresh);
        }
    }

    private Task<bool> WriteSyncAsync(string[] standbys, PatroniKeys read) => CallAsync(etcd =>
    {
        bool isWritten = etcd.TryPut(PatroniKeys.SyncKey, SyncValue(server.Name, standbys), read.RevisionOf(PatroniKeys.SyncKey));
        _world.Tell($"{Life}: {(isWritten ? "sets" : "cannot set")} the synchronous standbys to [{string.Join(',', standbys)}]");
        return isWritten;
    });

    private void Follow(PostgresServer? primary)
    {
        if (server.IsPrimary)
        {
            _world.Tell($"{server.Name} is demoted");
        }

        server.Follow(server.IsUnconfirmed() ? null : primary);
    }

    private async Task<T> CallAsync<T>(Func<Etcd, T> request)
    {
        await _world.Delay(_world.Chance.PerThousand(Stalls) ? _world.Chance.Between(1, StallMax) : 0, Life);
        return await cluster.CallEtcdAsync(Life, RequestTimeout, request);
    }
}
