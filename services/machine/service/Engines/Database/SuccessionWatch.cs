using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Etcd;

namespace Quorate.Machine.Service.Engines.Database;

/// <summary>Carries out this server's part of a <see cref="Succession"/> in etcd.</summary>
internal sealed class SuccessionWatch(LocalMachine machine)
{
    /// <summary>Not needed for safety. They spare a last primary that is only slower to start a new copy.</summary>
    private static readonly TimeSpan AbsentWait = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StartingWait = TimeSpan.FromMinutes(1);

    private Moment? _leaderless;
    private bool _isCurrent;

    private EtcdCluster Store => EtcdCluster.OfPatroni(machine);

    /// <summary>True if another server has succeeded this one. etcd is not asked again while the database keeps working.</summary>
    public async Task<bool> IsSupersededAsync(DatabaseProbe local)
    {
        _isCurrent &= local.Works;
        _leaderless = local.Works ? null : _leaderless;
        if (_isCurrent || await Store.TryReadAsync() is not { } keys)
        {
            return false;
        }

        bool isMarked = keys.RevisionOf(Succession.SupersededKey(machine.Node)) != 0;
        _isCurrent = local.Works && !isMarked;
        if (isMarked && local.IsLeader && keys.Leader == machine.Node)
        {
            await ForgetAsync();
            return false;
        }

        return isMarked;
    }

    /// <summary>Records that this server no longer has superseded data.</summary>
    public Task ForgetAsync() => Store.Client.TryCommitAsync([], Store.Client.Delete(Succession.SupersededKey(machine.Node)));

    /// <summary>Takes the leader key if this server is the successor. Returns what it waits for; null if there is no succession.</summary>
    public async Task<Diagnosis?> CheckAsync(bool mayChange)
    {
        if (await Store.TryReadAsync() is not { Leader: null } keys
            || Succession.Decide(keys, await ProbeAsync(PrimaryComplaints.HasResigned(keys) ? keys.SyncLeader : null))
                is not { } succession)
        {
            _leaderless = null;
            return null;
        }

        _leaderless ??= machine.Mark();
        if (mayChange && succession.Successor == machine.Node
            && (PrimaryComplaints.HasResigned(keys)
                || _leaderless?.Elapsed >= (keys.Members.Contains(succession.Absent) ? StartingWait : AbsentWait)))
        {
            if (await Store.TryChangeAsync(succession.Claim(keys, machine.Node)))
            {
                machine.Host.Log(
                    LogEvent.Repair, $"becoming the primary instead of {succession.Absent}: this server has every acknowledged commit");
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

    /// <param name="resigned">Is not asked, because that would only time out.</param>
    private async Task<Dictionary<string, DatabaseProbe>> ProbeAsync(string? resigned) => (await Task.WhenAll(
        machine.Cluster.JoinedServers().Select(async server =>
            (server, server == resigned ? new(PostgresState.Down) : await DatabaseInspector.ReadAsync(server, machine))))).ToDictionary();
}
