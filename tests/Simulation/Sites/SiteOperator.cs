using Quorate.Contracts;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Core.Pair;
using Quorate.Machine.Core.Returning;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Maintenance;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Leasing;
using Quorate.Tests.Simulation.Upkeep;

namespace Quorate.Tests.Simulation.Sites;

/// <summary>The operator's procedures that take several steps. The world runs while they wait, and all that they state is true.</summary>
internal sealed class SiteOperator(Site site)
{
    private const int CommandMax = 5_000;
    private const int ProcedureMax = 60_000;

    private readonly World _world = site.World;
    private readonly SimulatedCluster _cluster = site.Cluster;

    public void BeginMaintenance()
    {
        if (SwitchMaintenance(isOn: true) && _world.RunUntil(IsMaintenanceConfirmed, CommandMax))
        {
            _world.Tell($"operator: maintenance is on");
            site.Judge.InMaintenance.UnionWith(site.Servers
                .Where(server => server.Lease is { State: LeaseState.Live }).Select(server => server.Postgres.Machine));
        }
    }

    public void EndMaintenance()
    {
        // A database that lost commits may not know of the maintenance. The refusal of arbiter accept then names this command.
        bool isForgotten = !_cluster.Arbiter.IsTrusted
            && site.Servers.Any(server => server.Lease is { State: LeaseState.Live, OnLeaseLoss: OnLeaseLoss.Maintenance });
        if ((_cluster.Arbiter.IsMaintenance || isForgotten) && SwitchMaintenance(isOn: false))
        {
            _world.Tell($"operator: maintenance is off");
            site.Judge.InMaintenance.Clear();
        }
    }

    public void RestartAllBut(SiteMachine late)
    {
        foreach (SiteMachine machine in site.Plan.ShutdownOrder.Select(index => site.Machines[index]))
        {
            machine.ShutDown();
            _world.RunUntil(() => !machine.IsStopping, ProcedureMax);
            _world.RunUntil(_world.Now + _world.Chance.Between(0, CommandMax));
        }

        SiteMachine[] others = [.. site.Machines.Where(machine => machine != late && machine.Power == Power.ShutDown)];
        Array.ForEach(others, machine => machine.SwitchOn());
        _world.RunUntil(() => others.All(machine => machine.IsUp), CommandMax);
    }

    /// <summary><c>fence ack</c>, in a pair with <c>--start-alone</c> if the server asks for that.</summary>
    public void Acknowledge()
    {
        if (site.Servers.FirstOrDefault(server => server is { IsUp: true, IsStopping: false, Pair.Loop.Current.AwaitsPeer: true })
            is { Pair: { Loop: { } loop, Peer.Whole: { Power: not Power.On } peer } survivor })
        {
            // The operator keeps the machine off until the command has ended.
            peer.Set(Disturbance.Broken, begins: true);
            peer.LeaveToOperator();
            survivor.Confirmation = loop.Current.IsArmed ? PeerConfirmation.PoweredOff : PeerConfirmation.StartAlone;
            _world.Tell($"operator: confirms {survivor.Confirmation} on {survivor.Name}");
            if (survivor.Confirmation == PeerConfirmation.StartAlone)
            {
                site.Pair?.Judge.AcceptLoss(survivor.Database);
            }

            if (!_world.RunUntil(() => site.Database.Primary is not null || !survivor.IsRunning, ProcedureMax))
            {
                _world.Violate($"{survivor.Name} does not continue after fence ack");
            }

            survivor.Confirmation = PeerConfirmation.None;
            _world.RunUntil(() => peer.Lease is not { State: LeaseState.Live }, CommandMax);
            peer.Set(Disturbance.Broken, begins: false);
        }

        site.Commands.Acknowledge();
    }

    /// <summary><c>join --replace</c> on a new installation.</summary>
    public void Replace(SiteMachine machine)
    {
        _world.Tell($"operator: replaces {machine.Name}");
        SiteMachine sponsor = site.Servers.First(server => server != machine);
        ClusterRecord record = sponsor.Service!.Record.Replace(machine.Name.Value, $"{machine.Name} {_world.Now}", sponsor.Name.Value);
        DiskImage.Erase(site, machine, record);
        site.Machines.ToList().ForEach(each => each.Service!.Record = record);
        machine.SwitchOn();
    }

    /// <summary>Undoes the operator's own work, and does what the manual leaves to an operator.</summary>
    public void Restore()
    {
        EndMaintenance();
        site.Servers.Where(server => site.Commits.IsLossAccepted && server.Lease is not { HasEnded: false }
            && server.Service?.Exclusion?.Kind == Exclusion.Diverged).ToList().ForEach(Replace);
        site.Commands.WantAllStarted();
        site.Commands.AcceptArbiter();
        site.Machines.Where(machine => machine.Power == Power.ShutDown || site.Judge.NeedsOperator(machine)).ToList()
            .ForEach(machine => machine.SwitchOn());
        // Nothing is fenced while the database is not trusted, and a guard that was rolled back cannot vouch for its later lives.
        if (!site.Plan.HasDevices || (site.Plan.HasUpkeep && !_cluster.Arbiter.IsTrusted))
        {
            site.Commands.Acknowledge();
        }
    }

    private bool IsMaintenanceConfirmed() => MaintenanceProgress.Find(
        new("maintenance", IsOn: true, _cluster.Arbiter.MaintenanceChange, SimulatedCluster.Epoch), _cluster.Configuration,
        [.. site.Servers.Select(server => server.Lease).OfType<LeaseRow>()], _cluster.Arbiter, SimulatedCluster.Epoch)
        is { Result: ResultCode.Success };

    private bool SwitchMaintenance(bool isOn)
    {
        using Session session = new(_cluster.Store, new Life("operator", Host.Operator), beginsTransaction: false);
        Task switched = new LeaseTable(_world, session, []).SwitchMaintenanceAsync(isOn);
        return _world.RunUntil(() => switched.IsCompleted, CommandMax) && switched.IsCompletedSuccessfully;
    }
}
