using Quorate.Machine.Core.Layout;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Sites;

namespace Quorate.Tests.Simulation.Upkeep;

/// <summary>A schedule of whole machines in which one is rolled back, replaced, restored, hung or starved.</summary>
internal sealed class SiteUpkeep(SiteSchedule schedule)
{
    /// <summary>Exists once the restore has ended, so that the next start of the machine counts as a boot.</summary>
    public const string RestoredFile = "/restored";

    private const int WatchdogTime = 30_000;
    private const int StepMax = 120_000;

    private readonly Site _site = schedule.Site;
    private readonly World _world = schedule.Site.World;

    private Chance Chance => _world.Chance;

    public void Play()
    {
        Action<SiteMachine> play =
            Chance.OneOf<Action<SiteMachine>>([RollBack, RollBack, RollBack, RollBack, Reinstall, Restore, Hang, Starve]);
        schedule.Settle(StepMax, "the cluster does not form");
        Wait(2_000, 4_000);
        play(Chance.OneOf(play == RollBack || play == Reinstall ? _site.Machines : _site.Servers));
    }

    private void Wait(int shortest, int longest) => _world.RunUntil(static () => false, Chance.Between(shortest, longest));

    private void Recover(string after)
    {
        _site.DevicesHealAt = _world.Now;
        schedule.Settle(3 * StepMax, after);
    }

    private void Require(Func<bool> isReached, string violation)
    {
        if (!_world.RunUntil(isReached, StepMax))
        {
            _world.Violate($"{_site.Layout}: {violation}");
        }
    }

    /// <summary>Half of the images are taken in the middle of other faults.</summary>
    private void RollBack(SiteMachine victim)
    {
        Action putBack = DiskImage.Take(_site, victim);
        if (Chance.PerThousand(500))
        {
            int faultTime = _site.Plan.Steps.Sum(step => step.PauseMilliseconds) + 10_000;
            World.Event later = _world.After(Chance.Below(faultTime), null, () => putBack = DiskImage.Take(_site, victim));
            schedule.Play();
            later.Cancel();
        }

        Wait(2_000, 5_000);
        schedule.Settle(StepMax, "before a rollback"); // a short cut can cause a fence after its end
        SiteMachine[] down = Chance.PerThousand(250) ? [victim] : [.. _site.Plan.ShutdownOrder.Select(index => _site.Machines[index])];
        bool isOrderly = Chance.PerThousand(500);
        foreach (SiteMachine machine in down.Where(each => each == victim || each.Node is not null || Chance.PerThousand(500)).ToArray())
        {
            machine.Set(Disturbance.Broken, begins: true);
            (isOrderly ? machine.ShutDown : (Action)(() => machine.SwitchOff(Power.ShutDown)))();
            Require(() => machine.Power != Power.On, "the shutdown does not end");
            Wait(0, isOrderly ? 5_000 : 0);
        }

        putBack();
        new RollbackJudge(_site, victim).Begin();
        foreach (SiteMachine machine in down.Where(each => each.Has(Disturbance.Broken)).OrderBy(_ => Chance.Below(100)).ToArray())
        {
            machine.Set(Disturbance.Broken, begins: false);
            machine.SwitchOn();
            Wait(0, Chance.OneOf([500, 20_000]));
        }

        Recover("after a rollback");
    }

    private void Lose(SiteMachine victim)
    {
        _site.DevicesHealAt = _world.Now;
        victim.Set(Disturbance.Broken, begins: true);
        victim.SwitchOff(Power.ShutDown);
        Require(
            () =>
            {
                (_site.Plan.HasDevices ? null : (Action)new SiteOperator(_site).Acknowledge)?.Invoke();
                return victim.Lease is not { HasEnded: false } && _site.Database.Primary is not null;
            },
            "the lost machine is not fenced");
        Wait(6_000, 10_000);
        victim.Set(Disturbance.Broken, begins: false);
    }

    private void Reinstall(SiteMachine victim)
    {
        Action putBack = DiskImage.Take(_site, victim);
        Lose(victim);
        new SiteOperator(_site).Replace(victim);
        Recover("after a replacement");
        if (Chance.PerThousand(300))
        {
            Wait(2_000, 4_000);
            Lose(victim);
            victim.SwitchOff(Power.ShutDown);
            putBack();
            victim.SwitchOn();
            Require(() => victim.Service!.Exclusion is not null, "the replaced machine does not stay out");
            new SiteOperator(_site).Replace(victim);
            Recover("after the return of an old disk");
        }
    }

    /// <summary>The other machines run, and the restore did not reach them. Or they are off, and boot afterwards.</summary>
    private void Restore(SiteMachine victim)
    {
        SiteMachine[] others = [.. _site.Machines.Remove(victim)];
        bool areOff = Chance.PerThousand(400);
        (areOff ? () => Array.ForEach(others, other => other.SwitchOff(Power.ShutDown)) : (Action)(() => Lose(victim)))();
        _world.Tell($"step: a backup is restored on {victim.Name}");
        DiskImage.Erase(_site, victim, RestoredRecord.Of(victim.Service!.Record, victim.Name.Value, "restored", SimulatedCluster.Epoch));
        victim.Set(Disturbance.CableCut, begins: true);
        victim.SwitchOn();
        Wait(7_000, 10_000);
        victim.Service.Files[RestoredFile] = "";
        victim.Set(Disturbance.CableCut, begins: false);
        (!areOff && Chance.PerThousand(300) ? victim.Reset : (Action?)null)?.Invoke();
        Array.ForEach(others, other => other.SwitchOn());
        Require(
            () => _site.Machines.All(machine => machine.Service!.Exclusion is null == (areOff == (machine == victim))),
            "the wrong machines stay out after a restore");
        if (!areOff)
        {
            new SiteOperator(_site).Replace(victim);
            Recover("after a restore");
        }
    }

    /// <summary>systemd restarts a daemon, and quorate-repair an engine.</summary>
    private void Hang(SiteMachine victim)
    {
        (SimulatedCluster cluster, int index) = (_site.Cluster, _site.Machines.IndexOf(victim));
        (Life? Process, Action? Restart)[] processes =
        [
            (cluster.QuorumReplicas.ElementAt(index).Life, () => cluster.StartQuorum(index)),
            (cluster.Schedulers.ElementAt(index).Life, () => cluster.StartScheduler(index)),
            (victim.Service!.Repair, victim.Service.StartRepair), (victim.Patroni?.Life, null), (null, null),
            .. victim.Pair is { } pair ? [(pair.Process, pair.StartProcess)] : Array.Empty<(Life?, Action?)>(),
        ];
        (Life? process, Action? restart) = Chance.OneOf(processes);
        _world.Tell($"step: {process?.ToString() ?? $"the broker of {victim.Name}"} hangs");
        victim.IsSilent = process is not null && process == victim.Pair?.Process;
        victim.Service.Broker.Hangs = process is null;
        process?.Pause(true);
        _world.After(
            WatchdogTime, victim.Postgres.Machine, () => (restart is null ? null : (() => _world.Kill(process!)) + restart)?.Invoke());
        Require(() => process?.IsDead ?? !victim.Service.Broker.Hangs, "what hangs is not restarted");
        victim.IsSilent = false;
        Recover("after a hang");
    }

    /// <summary>One server stands still most of the time, or all boot slowly. Some of their brokers are really damaged.</summary>
    private void Starve(SiteMachine victim)
    {
        bool isBoot = Chance.PerThousand(500);
        _world.Tell($"step: {(isBoot ? "every machine" : victim.Name.Value)} is starved");
        foreach (SiteMachine machine in isBoot ? _site.Machines : [])
        {
            (machine.Service!.IsStarved, machine.Service.Broker.IsDamaged) = (true, Chance.PerThousand(400));
            machine.SwitchOff(Power.Failed);
            machine.SwitchOn();
        }

        (victim.Service!.IsStarved, victim.IsSilent) = (true, !isBoot);
        int pauseMax = isBoot ? 0 : Chance.OneOf([300, 1_000, _site.Plan.HasDevices ? 5_000 : 1_000]);
        for (long end = _world.Now + Chance.Between(20_000, 60_000); _world.Now < end && _world.Violations.Count == 0; Wait(100, 300))
        {
            Life[] lives = [victim.Postgres.Machine, victim.Service.Kernel];
            Array.ForEach(lives, _world.Pause);
            Wait(0, pauseMax);
            Array.ForEach(lives, _world.Resume);
        }

        _site.Machines.ToList().ForEach(machine => machine.IsSilent = machine.Service!.IsStarved = false);
        Recover("after starvation");
    }
}
