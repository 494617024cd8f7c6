using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core.Failsafe;
using Quorate.Quorum.Service;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Leasing;

namespace Quorate.Tests.Simulation.Failsafe;

/// <summary>Checks each step of the argument behind rule S15. A broken step leads to two owners only in rare schedules.</summary>
internal sealed class FailsafeJudge
{
    private readonly SimulatedCluster _cluster;
    private readonly HashSet<(Incarnation, long Sequence, string Replica)> _extensions = [];
    private readonly HashSet<FailsafeReport> _reports = [];
    private readonly Dictionary<FailsafeReport, long> _inEffectUntil = [];

    public FailsafeJudge(SimulatedCluster cluster)
    {
        _cluster = cluster;
        cluster.Store.Committing += OnCommitting;
    }

    /// <summary>A replica never extends a lease that it has reported.</summary>
    public void CheckExtension(string replica, HeartbeatAnswer extension)
    {
        _extensions.Add((extension.Incarnation, extension.Sequence, replica));
        FailsafeReport report = new(FailsafeReport.SubjectOf(extension.Node, extension.Incarnation), replica);
        _inEffectUntil[report] = _cluster.World.Now + extension.TtlMilliseconds + SimulatedCluster.StopDeadline;
        if (_reports.Contains(report))
        {
            _cluster.World.Violate($"{replica} extends the lease of {extension.Incarnation} after reporting it");
        }
    }

    /// <summary>A lease outlasts its stored grant only with a majority of the stored set, unless time never fences the node.</summary>
    public void CheckMajority(HeartbeatAnswer used)
    {
        if (!_cluster.Store.WasRestored
            && _cluster.Store.Peek<NodeLeases>(NodeLeases.KeyOf(used.Node))?.Find(used.Incarnation) is { FailsafeReplicas.Ids: var ids } row
            && row.GrantedSequence < used.Sequence
            && (row.IsSelfFencing || !IsKept(used.Node))
            && 2 * ids.Count(id => _extensions.Contains((used.Incarnation, used.Sequence, id))) <= ids.Length)
        {
            _cluster.World.Violate($"{used.Incarnation} uses an extension without a majority of [{row.FailsafeReplicas}]");
        }
    }

    /// <summary>The assumption under which a restore is safe: every replica knows failsafe, and remembers the sets in use.</summary>
    public bool AreSetsRemembered() => !_cluster.World.HasFailsafe || _cluster.Installations.Values.All(installation =>
        !installation.IsOldVersion && _cluster.AllMachines.All(machine =>
            machine.Failsafe.Of != machine.Incarnation || !machine.IsOn || installation.Leases.Any(lease =>
                lease.Incarnation == machine.Incarnation && lease.Replicas == machine.Failsafe.Promise?.Current)));

    private bool IsKept(NodeName node) => _cluster.Configuration.FindNode(node) is { KeepsOnLeaseLoss: true }
        || _cluster.Site?.MachineOf(_cluster.QuorumHosts[0]).Pair is not null;

    private void OnCommitting(Transaction transaction, string key, object? before, object after)
    {
        foreach (FailsafeReport report in ((after as StoredReports)?.All ?? []).Where(_reports.Add))
        {
            _cluster.World.Tell($"{transaction.Life}: reports {report.Subject}");
            CheckReport(report, _cluster.Installations[transaction.Life.Host]);
        }

        if (_cluster is { World.HasFailsafe: true, TimeFences: true }
            && before is StateRow { State.IsTrusted: false } old && after is StateRow next && next.State.Era > old.State.Era
            && _cluster.AllMachines.FirstOrDefault(machine => machine.LeasedIncarnation is not null) is { } holder)
        {
            _cluster.World.Violate($"a restored database is accepted while {holder.Incarnation} holds a lease");
        }
    }

    private void CheckReport(FailsafeReport report, ReplicaInstallation disk)
    {
        if (_inEffectUntil.GetValueOrDefault(report) > _cluster.World.Now)
        {
            _cluster.World.Violate($"{report.Replica} reports {report.Subject} while its last extension is in effect");
        }

        // A server also stores the reports of the witness, which saves no leases.
        if (disk.Id == report.Replica
            && disk.Leases.Any(lease => lease.IsOpen && FailsafeReport.SubjectOf(lease.Node, lease.Incarnation) == report.Subject))
        {
            _cluster.World.Violate($"{report.Replica} reports {report.Subject}, which a restart would reopen");
        }
    }
}
