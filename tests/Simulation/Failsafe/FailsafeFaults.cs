using Quorate.Contracts;
using Quorate.Model.Failsafe;
using Quorate.Quorum.Core;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Nodes;

namespace Quorate.Tests.Simulation.Failsafe;

/// <summary>Faults aimed at failsafe, mixed with the general ones.</summary>
internal sealed class FailsafeFaults(SimulatedCluster cluster, Faults faults, Operator @operator)
{
    private const int OutageMin = 3_000;
    private const int OutageMax = 14_000;

    private readonly World _world = cluster.World;

    // Frequent faults end most leases early, so some schedules have few.
    private readonly int _generalPerThousand = cluster.World.Chance.OneOf([0, 100, 300, 800]);
    private readonly int _aimedPerThousand = cluster.World.Chance.OneOf([150, 300, 600]);
    private readonly bool _hasMixedVersions = cluster.World.Chance.PerThousand(300);

    // A partition that has to outlast every wait is the only fault of its schedule.
    private readonly bool _hasSingleFault = cluster.TimeFences && cluster.World.Chance.PerThousand(200);
    private bool _isInjected;

    private Chance Chance => _world.Chance;

    /// <summary>Some schedules begin with a database outage, and a restart during it, that must cost no lease.</summary>
    /// <returns>How long other faults have to wait.</returns>
    public long PlanHarmlessOutage(long at)
    {
        if (!Chance.PerThousand(250))
        {
            return 0;
        }

        int duration = 3 * cluster.Ttl;
        int observed = duration + (2 * cluster.Ttl);
        _world.After(at, null, () =>
        {
            Incarnation?[] before = [.. cluster.Machines.Select(machine => machine.LeasedIncarnation)];
            BreakDatabase(duration);

            // The shortest lease is too short for a restart.
            Action restart =
                cluster.Ttl < 1_000 ? () => { } : Chance.OneOf<Action>([faults.KillExecutor, () => Restart(AnyReplica(), 100)]);
            _world.After(Chance.Between(1, duration), null, restart);
            _world.After(observed, null, () =>
            {
                if (before.Contains(null) || !before.SequenceEqual(cluster.Machines.Select(machine => machine.LeasedIncarnation)))
                {
                    _world.Violate("a database outage alone cost a node its lease");
                }
            });
        });
        return observed + 1;
    }

    /// <summary>In one schedule of four, the first faults meet commits that take most of a lease, or longer.</summary>
    public void PlanSlowCommits(long at, ulong seed)
    {
        if (seed % 4 == 0 && !_hasSingleFault)
        {
            _world.After(at, null, () => cluster.Store.FlushTime = cluster.Ttl * (seed % 8 == 0 ? 7 : 13) / 10);
            _world.After(at + OutageMax, null, () => cluster.Store.FlushTime = 0);
        }
    }

    public void Inject()
    {
        if (_hasSingleFault)
        {
            if (!_isInjected)
            {
                (_isInjected, cluster.Store.Slowness) = (true, 0);
                (_hasMixedVersions ? DowngradeDuringSplit : (Action)RestoreDuringSplit)();
            }

            return;
        }

        if (Chance.PerThousand(_generalPerThousand))
        {
            faults.Inject();
        }

        if (!Chance.PerThousand(_aimedPerThousand))
        {
            return;
        }

        int duration = Chance.Between(OutageMin, OutageMax);
        switch (Chance.Below(13))
        {
            case 0: BreakDatabase(duration / 2); break;
            case 1 or 2 or 3: Split(duration); break;
            case 4: faults.Cut(AnyReplica(), Host.Database, way: 0, duration); break;
            case 5 or 6: Restart(AnyReplica(), Chance.Between(20, 600)); break;
            case 7: ReinstallReplica(); break;
            case 8: cluster.Installations[AnyReplica()].DiskHangsUntil = _world.Now + duration; break;
            case 9: faults.Cut(Chance.OneOf(cluster.Machines).Host, AnyReplica(), Chance.Below(3), duration); break;
            case 10: faults.KillExecutor(); break;
            case 11: faults.GoBack(); break;
            default: @operator.Command(); break;
        }
    }

    /// <summary>The manual step of docs/backup.md, for a restored database that waits for replicas that no longer exist.</summary>
    public void ForgetLeasesOfGoneReplicas(long after)
    {
        if (_world.Now < after || cluster.Arbiter.IsTrusted)
        {
            return;
        }

        HashSet<string> existing = [.. cluster.Installations.Values.Select(installation => installation.Id)];
        NodeName[] named = [.. cluster.Installations.Values.SelectMany(installation => installation.Leases)
            .Where(lease => ReplicaSet.Of(lease.Replicas.Ids.Except(existing)).IsMajorityOf(lease.Replicas)).Select(lease => lease.Node)];
        if (named.Length == 0)
        {
            return;
        }

        cluster.Machines.Where(machine => machine.IsOn && named.Contains(machine.Name)).ToList()
            .ForEach(machine => machine.SwitchOff("by the operator"));
        foreach (Host host in cluster.QuorumHosts)
        {
            Restart(host, 50);
            cluster.Installations[host].Leases = [];
        }
    }

    private Host AnyReplica() => Chance.OneOf(cluster.QuorumHosts);

    private void BreakDatabase(int duration)
    {
        switch (Chance.Below(3))
        {
            case 0:
                _world.Tell($"Database: frozen for {duration} ms");
                cluster.Store.FrozenUntil = _world.Now + duration;
                break;
            case 1:
                _world.Tell($"Database: renewals hang for {duration} ms");
                cluster.Store.RenewalsHangUntil = _world.Now + duration;
                break;
            default:
                _world.Tell($"Database: dead for {duration} ms");
                cluster.Network.TakeDown(Host.Database, true);
                cluster.Store.EndEverySession();
                _world.After(duration, null, () => cluster.Network.TakeDown(Host.Database, false));
                break;
        }
    }

    /// <summary>One replica alone reaches the database, and one node receives responses only from the others.</summary>
    private void Split(int duration)
    {
        (Host alone, NodeMachine machine) = (AnyReplica(), Chance.OneOf(cluster.Machines));
        _world.Tell($"{alone} alone reaches the database, and not {machine.Name}, for up to {duration} ms");
        faults.Cut(machine.Host, alone, Chance.Below(2), Chance.OneOf([duration, 2 * cluster.Ttl]));
        faults.Cut(machine.Host, Host.Broker, way: 0, duration);
        faults.Hang(machine, Chance.OneOf([0, duration]));
        foreach (Host other in cluster.QuorumHosts.Where(host => host != alone))
        {
            int cut = Chance.Between(duration / 2, duration);
            faults.Cut(other, Host.Database, way: 0, cut);
            if (Chance.PerThousand(300))
            {
                _world.After(cut, null, () => Restart(other, 50));
            }
        }

        if (Chance.PerThousand(400))
        {
            Downgrade(alone, duration);
        }
    }

    /// <summary>Only the first replica sees the database lose data. It receives heartbeats, but its responses are lost.</summary>
    private void RestoreDuringSplit()
    {
        var backup = cluster.Store.Keep();
        ArbiterState before = cluster.Arbiter;
        _world.After(cluster.Ttl / 2, null, () =>
        {
            if (!cluster.Remembers(before) || !cluster.FailsafeJudge.AreSetsRemembered())
            {
                return;
            }

            _world.Tell($"Database: restored, and only {Host.Q1} reaches it");
            cluster.Store.Restore(backup);
            SplitOffFirstReplica(way: 1);
            _world.After(OutageMax / 2, null, @operator.HurryToAccept);
        });
    }

    private void DowngradeDuringSplit()
    {
        SplitOffFirstReplica(way: 0);
        Downgrade(Host.Q1, OutageMax);
    }

    private void SplitOffFirstReplica(int way)
    {
        cluster.QuorumHosts.Skip(1).ToList().ForEach(host => faults.Cut(host, Host.Database, way: 0, 2 * OutageMax));
        foreach (NodeMachine machine in cluster.Machines)
        {
            faults.Cut(machine.Host, Host.Q1, way, 2 * OutageMax);
            faults.Cut(machine.Host, Host.Broker, way: 0, 2 * OutageMax);
        }
    }

    private void ReinstallReplica()
    {
        Host host = AnyReplica();
        if (_hasMixedVersions)
        {
            Downgrade(host, Chance.Between(OutageMin, OutageMax));
        }
        else if (!cluster.Store.WasRestored && cluster.Installations.All(pair => pair.Value.Id == $"{pair.Key}"))
        {
            // Once only: after the loss of most state directories, accepting a restored database takes manual steps.
            _world.Tell($"{host}: replaced by a replica with a new ID");
            cluster.Installations[host] = new ReplicaInstallation($"{host}b");
            Restart(host, Chance.Between(20, 600));
        }
    }

    private void Downgrade(Host host, int duration)
    {
        if (_hasMixedVersions && !cluster.Store.WasRestored)
        {
            Install(isOld: true);
            _world.After(duration, null, () => Install(isOld: false));
        }

        void Install(bool isOld)
        {
            _world.Tell($"{host}: runs the {(isOld ? "old" : "new")} version");
            cluster.Installations[host].IsOldVersion = isOld;
            Restart(host, 50);
        }
    }

    private void Restart(Host host, int downtime)
    {
        _world.Tell($"{host}: killed for {downtime} ms");
        _world.Kill(cluster.QuorumReplicas.Single(replica => replica.Life.Host == host).Life);
        _world.After(downtime, null, () => cluster.StartQuorum(cluster.QuorumHosts.IndexOf(host)));
    }
}
