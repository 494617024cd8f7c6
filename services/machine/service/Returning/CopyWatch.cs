using Npgsql;
using Quorate.Machine.Core;
using Quorate.Machine.Core.Pair;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Core.Returning;
using Quorate.Machine.Service.Engines.Etcd;
using Quorate.Machine.Service.Pair;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Machine.Service.Returning;

/// <summary>After a boot, lets Patroni promote this server's database only when a <see cref="CopyComparison"/> has chosen it.</summary>
internal sealed class CopyWatch(LocalMachine machine)
{
    public const string PositionQuery = """
        SELECT era::int, sequence::bigint, NOT pg_is_in_recovery(),
            EXISTS (SELECT FROM pg_stat_activity WHERE wait_event IN ('RecoveryRetrieveRetryInterval', 'RecoveryWalStream'))
        FROM quorum_state
        """;

    /// <summary>A starved server may have the newer copy, but one that hangs must not keep the cluster down.</summary>
    private const int SlowSurveysMax = 6;

    private static readonly TimeSpan StuckTimeMax = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan WaitingPause = TimeSpan.FromSeconds(3);

    private readonly RepairClock _clock = new(machine.Host.Time, machine.Host.ReadKernel, EngineUnit.Database);
    private readonly Lock _noting = new();
    private readonly HashSet<string> _heard = [];
    private CommitPosition _acknowledged;
    private CommitPosition? _target;
    private int _slowSurveys;
    private (CommitPosition Position, TimeSpan Since)? _stuck;

    private string[] Peers => machine.Layout.PeersOf(EngineUnit.Database);

    /// <summary>An operator has chosen this database with <c>--start-alone</c>.</summary>
    private bool IsChosen => machine.State.Phase is FounderPhase.Founding or FounderPhase.Resuming
        || machine.Store.Read<PairState>(PairMachine.StateFile) is { OwesEra: true, Phase: PairPhase.Member };

    /// <summary>Remembers what the machines have acknowledged, in case they fail before the comparison.</summary>
    public (CommitPosition Acknowledged, string[] Unheard) Note(Belonging found)
    {
        using Lock.Scope held = _noting.EnterScope();
        _acknowledged = found.Fellows.Append(found.Own).Select(each => each.Acknowledged).Append(_acknowledged).Max();
        _heard.UnionWith(found.Fellows.Select(each => each.Node));
        return (_acknowledged, [.. Peers.Except(_heard)]);
    }

    public async Task CheckAsync()
    {
        if (!machine.Cluster.RunsDatabase(machine.Node) || Peers is [])
        {
            Accept();
        }
        else if (await ReadAsync(machine.Node) is { } own && await EtcdCluster.OfPatroni(machine).TryReadAsync() is { } keys)
        {
            if (own.IsPrimary || (IsChosen && keys.Leader == machine.Node))
            {
                new Resumptions(machine).KeepOnly([]);
                Accept();
                return;
            }

            await (CopyComparison.IsDue(keys, machine.Node) ? CompareAsync(own, keys) : FollowAsync(own.Position, keys.Leader));
        }
    }

    private void Accept() => machine.Host.Delete(BootFiles.Behind, BootFiles.Obsolete, BootFiles.Uncompared);

    private async Task CompareAsync(Copy own, PatroniKeys keys)
    {
        (_target, _stuck) = (null, null);
        if (!own.IsReplayed)
        {
            return;
        }

        Survey survey = await Survey.TakeAsync(machine);
        Belonging found = survey.Belonging;
        (CommitPosition acknowledged, string[] unheard) = Note(found);
        if (survey.HasSlowMachine && unheard is not [] && ++_slowSurveys < SlowSurveysMax)
        {
            return;
        }

        Dictionary<string, CommitPosition?> copies = new() { [machine.Node] = own.Position };
        foreach (string peer in own.Position < acknowledged ? Peers : [])
        {
            copies[peer] = found.Fellows.FirstOrDefault(each => each.Node == peer) is not { } facts ? null
                : facts.LacksDatabase ? default(CommitPosition)
                : await ReadAsync(peer) is { IsReplayed: true } copy ? copy.Position : null;
        }

        // The other servers may have chosen a primary during the survey, and acknowledged its commits.
        if (found.Decide() is null && await EtcdCluster.OfPatroni(machine).TryReadAsync() is { } now && now.Leader == keys.Leader
            && now.RevisionOf(PatroniKeys.SyncKey) == keys.RevisionOf(PatroniKeys.SyncKey))
        {
            await ApplyAsync(new(machine.Node, now, acknowledged, copies), unheard);
        }
    }

    private async Task ApplyAsync(CopyComparison comparison, string[] unheard)
    {
        if (comparison.Newest == machine.Node && comparison.Keys.Leader == machine.Node)
        {
            try
            {
                new Resumptions(machine).Add(unheard, comparison.Copies[machine.Node].GetValueOrDefault());
            }
            finally
            {
                // A full disk must not keep the cluster down.
                Accept();
            }
        }
        else if (comparison.IsBehind)
        {
            if (comparison.Newest != machine.Node && machine.Store.Read<Diagnosis>(BootFiles.Behind) != comparison.Problem)
            {
                machine.Host.Log(LogEvent.Problem, $"{machine.Node} {comparison.Problem.Problem}. {comparison.Problem.Advice}");
                machine.Host.Write(new(BootFiles.Behind, MachineJson.Write(comparison.Problem)));
            }

            if (comparison.Newest is { } newest
                && await EtcdCluster.OfPatroni(machine).TryChangeAsync(KeyChange.Claim(comparison.Keys, newest)) && newest != machine.Node)
            {
                machine.Host.Write(new(BootFiles.Obsolete, ""));
            }

            await machine.DelayAsync(WaitingPause);
        }
    }

    /// <summary>A standby is current once it has replayed what the primary had earlier.</summary>
    /// <remarks>
    /// The crash recovery of a primary's image writes a record where the real history has others. Patroni sees no need for a rewind,
    /// and the standby stops at that point although it seems to stream.
    /// </remarks>
    private async Task FollowAsync(CommitPosition own, string? leader)
    {
        if (leader is null || await ReadAsync(leader) is not { IsPrimary: true } primary)
        {
            (_target, _stuck) = (null, null);
        }
        else if (own >= (_target ??= primary.Position) && own <= primary.Position)
        {
            Accept();
        }
        else if (_stuck?.Position != own)
        {
            _stuck = (own, _clock.Read());
        }
        else if (_clock.Read() - _stuck?.Since > StuckTimeMax)
        {
            machine.Host.Write(new(BootFiles.Obsolete, ""));
            _stuck = null;
        }
    }

    /// <summary>Null if that PostgreSQL does not respond.</summary>
    private async Task<Copy?> ReadAsync(string server)
    {
        string connection =
            server == machine.Node ? DatabaseAccess.LocalConnection : DatabaseAccess.SuperuserConnection(machine.Cluster, server);
        try
        {
            return await machine.QueryAsync($"{connection};Database=quorate", PositionQuery)
                is [[int era, long sequence, bool isPrimary, bool isReplayed]]
                ? new(new(era, sequence), isPrimary, isReplayed) : Copy.Empty;
        }
        catch (Exception failure) when (Failure.IsExpected(failure))
        {
            return failure is PostgresException { SqlState: PostgresErrorCodes.InvalidCatalogName or PostgresErrorCodes.UndefinedTable }
                ? Copy.Empty : null;
        }
    }

    /// <param name="IsReplayed">A standby that has applied all WAL on its disk.</param>
    private sealed record Copy(CommitPosition Position, bool IsPrimary, bool IsReplayed)
    {
        public static Copy Empty { get; } = new(default, false, true);
    }
}
