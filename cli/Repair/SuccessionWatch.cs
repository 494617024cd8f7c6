using System.Diagnostics;
using System.Text.Json.Nodes;
using Quorate.Cli.Setup;
using Quorate.Quorum.Core.Pair;
using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Service.Peers;

namespace Quorate.Cli.Repair;

/// <summary>Carries out this server's part of a <see cref="Succession"/> in etcd.</summary>
internal sealed class SuccessionWatch(string node, CancellationToken cancellation)
{
    private static readonly PatroniKeyJson Json = new("quorate");

    /// <summary>Not needed for safety. They spare a last primary that is only slower to start a new copy.</summary>
    private static readonly TimeSpan AbsentWait = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StartingWait = TimeSpan.FromMinutes(1);

    private Stopwatch? _leaderless;
    private bool _isCurrent;

    /// <summary>True if another server has succeeded this one. etcd is not asked again while the database keeps working.</summary>
    public async Task<bool> IsSupersededAsync(DatabaseProbe local)
    {
        _isCurrent &= local.Works;
        _leaderless = local.Works ? null : _leaderless;
        if (_isCurrent || await ReadAsync() is not { } keys)
        {
            return false;
        }

        bool isMarked = keys.RevisionOf(Succession.SupersededKey(node)) != 0;
        _isCurrent = local.Works && !isMarked;
        if (isMarked && local.IsLeader && keys.Leader == node)
        {
            await ForgetAsync();
            return false;
        }

        return isMarked;
    }

    /// <summary>Records that this server no longer has superseded data.</summary>
    public Task ForgetAsync() => TryCommitAsync(Json.Transaction([], Json.Delete(Succession.SupersededKey(node))));

    /// <summary>Takes the leader key if this server is the successor. Returns what it waits for; null if there is no succession.</summary>
    public async Task<Diagnosis?> CheckAsync(bool mayChange)
    {
        if (await ReadAsync() is not { Leader: null } keys || Succession.Decide(keys, await ProbeAsync()) is not { } succession)
        {
            _leaderless = null;
            return null;
        }

        _leaderless ??= Stopwatch.StartNew();
        if (mayChange && succession.Successor == node
            && _leaderless.Elapsed >= (keys.Members.Contains(succession.Absent) ? StartingWait : AbsentWait))
        {
            KeyChange claim = succession.Claim(keys, node);
            if (await TryCommitAsync(Json.Transaction(claim.Unchanged, claim.Values.Select(entry => Json.Put(entry.Key, entry.Value)))))
            {
                RepairLog.Write(
                    RepairLog.Warning, $"becoming the primary instead of {succession.Absent}: this server has every acknowledged commit");
            }
        }

        return succession.Successor is { } successor
            ? new($"waits for {successor}, which has every acknowledged commit, to become the primary")
            {
                Advice = $"If this lasts, run on {successor}: systemctl status quorate-repair",
            }
            : new($"waits for the last primary, {succession.Absent}, because {succession.Obstacle}")
            {
                Advice = $"Start {succession.Absent} and its quorate-postgresql",
            };
    }

    private async Task<Dictionary<string, DatabaseProbe>> ProbeAsync()
    {
        ClusterRecord cluster = MachineStore.Cluster();
        return (await Task.WhenAll(cluster.JoinedServers().Select(async server =>
            (server, await DatabaseProbe.ReadAsync(cluster, server, cancellation))))).ToDictionary();
    }

    private async Task<PatroniKeys?> ReadAsync() =>
        await EngineApi.ProbeAsync(Url("range"), Json.Range(isLocal: false), cancellation) is { } range ? Json.Parse(range) : null;

    private async Task<bool> TryCommitAsync(JsonObject transaction) =>
        (bool?)(await EngineApi.SendAsync(HttpMethod.Post, Url("txn"), transaction, cancellation))["succeeded"] == true;

    private string Url(string method) => $"https://{EtcdCluster.AddressForPatroni(MachineStore.Cluster(), node)}/v3/kv/{method}";
}
