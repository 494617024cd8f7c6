using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Failsafe;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Failsafe;
using Quorate.Tests.Simulation.Arbiter;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Failsafe;

/// <summary>The I/O around one replica process's <see cref="FailsafeLedger"/>.</summary>
internal sealed class ReplicaFailsafe
{
    private const int WriteMax = 30;

    private static readonly TimeSpan LongAgo = TimeSpan.FromHours(-1);

    private readonly SimulatedCluster _cluster;
    private readonly QuorumReplica _replica;
    private readonly World _world;
    private readonly ReplicaInstallation _installation;
    private ImmutableSortedDictionary<NodeName, ReplicaSet> _missing = ImmutableSortedDictionary<NodeName, ReplicaSet>.Empty;
    private FailsafeLedger _ledger;
    private bool _isSaving;

    public ReplicaFailsafe(SimulatedCluster cluster, QuorumReplica replica)
    {
        (_cluster, _replica, _world, _installation) = (cluster, replica, cluster.World, cluster.Installations[replica.Life.Host]);
        IsOldVersion = !_world.HasFailsafe || _installation.IsOldVersion;
        _ledger = new FailsafeLedger(_installation.Id, _world.Breaks(Mutation.LeasesNotSaved) ? [] : _installation.Leases);
        _ledger = _world.Breaks(Mutation.RestartSkipsWait) ? WithoutExtensions(_ledger) : _ledger;
    }

    public bool IsOldVersion { get; }

    /// <summary>A heartbeat over HTTP gets one response: the database's, or an extension when that is late.</summary>
    public void Hear(NodeHeartbeat heartbeat, Action<HeartbeatAnswer> respond)
    {
        if (IsOldVersion)
        {
            _replica.Hear(heartbeat, respond);
            return;
        }

        _ledger = _ledger.WithHeartbeat(heartbeat);
        bool isAnswered = false;
        _replica.Hear(heartbeat, answer => Respond(() => answer with { FailsafeReplica = _ledger.Replica }));

        // A dead database fails at once; a hung one is given a heartbeat interval.
        bool isRefused = !_cluster.Network.Connects(_replica.Life.Host, Host.Database);
        long delay = isRefused ? 1 : (long)_replica.Timing.HeartbeatInterval.TotalMilliseconds;
        _world.After(delay, _replica.Life, () => Respond(() => Extend(heartbeat)));

        void Respond(Func<HeartbeatAnswer?> find)
        {
            if (!isAnswered && find() is { } answer)
            {
                isAnswered = true;
                respond(answer);
            }
        }
    }

    public async Task<Reading> ObserveAsync(Reading reading, int era)
    {
        if (IsOldVersion)
        {
            return reading;
        }

        _ledger = _ledger.WithReading(reading);
        Save();
        ImmutableArray<FailsafeReport> reports = FailsafeLedger.NeedsReports(reading) ? await ReportAsync(reading, era) : [];
        Reading annotated = _ledger.Annotate(reading, reports, era);
        _missing = annotated.MissingReports;
        return _world.Breaks(Mutation.ReportsIgnored) ? annotated with { MissingReports = reading.MissingReports }
            : _world.Breaks(Mutation.ExtendedNodeIsSilent) ? annotated with { ExtendedAt = reading.ExtendedAt }
            : annotated;
    }

    public ArbiterAcceptanceDecision AwaitReports(ArbiterAcceptanceDecision decision) =>
        _world.Breaks(Mutation.AcceptanceWithoutReports) ? decision : ArbiterAcceptance.AwaitReports(decision, _missing);

    /// <summary>The check constraint of the lease table.</summary>
    public void CheckConstraint(LeaseRow seen, LeaseRow next)
    {
        if (IsOldVersion && next.State == LeaseState.Fenced && !seen.FailsafeReplicas.IsEmpty
            && !_world.Breaks(Mutation.OldVersionFencesByTime))
        {
            _world.Tell($"{_replica.Life}: an old version may not fence {seen.Incarnation} by time");
            throw new StoreGoneException("check constraint violated");
        }
    }

    private HeartbeatAnswer? Extend(NodeHeartbeat heartbeat)
    {
        FailsafeLedger asked = _world.Breaks(Mutation.NeverExtends) ? _ledger with { Leases = [] }
            : _world.Breaks(Mutation.ClosedLeaseExtended) ? _ledger with { Leases = [.. _ledger.Leases.Select(Reopened)] }
            : _ledger;
        (FailsafeLedger next, HeartbeatAnswer? answer) = asked.Extend(heartbeat, _replica.Monotonic);
        _ledger = next with { Leases = _ledger.Leases };
        if (answer is not null)
        {
            _cluster.FailsafeJudge.CheckExtension(_ledger.Replica, answer);
        }

        return answer;

        static KnownLease Reopened(KnownLease lease) => lease with { IsOpen = true };
    }

    private async Task<ImmutableArray<FailsafeReport>> ReportAsync(Reading reading, int era)
    {
        using Transaction work = _cluster.Store.Begin(_replica.Life);
        ImmutableArray<FailsafeReport> stored = (await work.ReadAsync<StoredReports>(StoredReports.Key))?.All ?? [];
        FailsafeLedger asked = _world.Breaks(Mutation.ReportTooEarly) ? WithoutExtensions(_ledger)
            : _world.Breaks(Mutation.CloseNotDurable) ? _ledger with { SavedVersion = _ledger.Version }
            : _ledger;
        if (asked.FindDueReports(reading, stored, era) is not [_, ..] due)
        {
            return stored;
        }

        work.Write(StoredReports.Key, new StoredReports([.. (await work.LockAsync<StoredReports>(StoredReports.Key))?.All ?? [], .. due]));
        await work.CommitAsync();
        _world.Tell($"{_replica.Life}: reports {string.Join(", ", due.Select(report => report.Subject))}");
        return [.. stored, .. due];
    }

    private void Save()
    {
        if (_isSaving || _ledger.SavedVersion == _ledger.Version)
        {
            return;
        }

        _isSaving = true;
        FailsafeLedger saving = _ledger;
        _world.After(Math.Max(_installation.DiskHangsUntil - _world.Now, _world.Chance.Between(1, WriteMax)), _replica.Life, () =>
        {
            (_installation.Leases, _ledger, _isSaving) = (saving.Leases, _ledger with { SavedVersion = saving.Version }, false);
            Save();
        });
    }

    private FailsafeLedger WithoutExtensions(FailsafeLedger ledger) =>
        ledger with { ExtendedAt = _cluster.Configuration.Nodes.ToImmutableDictionary(node => node.Name, _ => LongAgo) };
}
