using Quorate.Contracts;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Scheduler.Core;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Placing;

namespace Quorate.Tests.Simulation.Sites;

/// <summary>Checks that Quorate makes no incident worse: each stop and each power-off needs a cause outside Quorate.</summary>
internal sealed class AvailabilityJudge(Site site)
{
    /// <summary>For so long after its end, a disturbance still explains a reaction.</summary>
    private const int Aftermath = 15_000;

    /// <summary>A fault that is younger may still be unknown to the other machines.</summary>
    private const int Detection = 4_000;

    private const long Never = long.MinValue / 2;

    private readonly World _world = site.World;
    private readonly Dictionary<SiteMachine, History> _of = site.Machines.ToDictionary(machine => machine, _ => new History());
    private readonly HashSet<ServiceName> _restarted = [];
    private long _withoutMajorityAt = Never;
    private long _distrustedAt = Never;

    /// <summary>From the success of <c>maintenance on</c> until <c>maintenance off</c>, the boots of the nodes that confirmed it.</summary>
    public HashSet<Life> InMaintenance { get; } = [];

    public bool ExcusesNothing { get; set; }

    /// <summary>A device has yet to carry out a power-off.</summary>
    public bool IsPowerOffPending => _of.Values.Any(history => history.PendingOffs > 0);

    /// <summary>An operator or a failed stop asks for this boot of the machine to be fenced.</summary>
    public void AllowFence(SiteMachine machine, bool isForced)
    {
        _of[machine].Condemned = machine.Postgres.Machine;
        _of[machine].Forced = isForced ? machine.Postgres.Machine : _of[machine].Forced;
        _of[machine].ForcedIncarnation = isForced ? machine.Lease?.Incarnation : _of[machine].ForcedIncarnation;
    }

    /// <summary>An operator has asked for one stop of the service.</summary>
    public void AllowStop(ServiceName service) => _restarted.Add(service);

    /// <summary>True if its device has refused every attempt to switch the machine on.</summary>
    public bool NeedsOperator(SiteMachine machine) => _of[machine].FailedOns >= FenceProcedure.OnAttemptsMax;

    public void Observe()
    {
        long now = _world.Now;
        foreach ((SiteMachine machine, History history) in _of)
        {
            (history.PresentAt, history.AbsentAt) = IsPresent(machine) ? (now, history.AbsentAt) : (history.PresentAt, now);
            history.AbsentAt = machine.IsStopping || machine.IsSilent ? now : history.AbsentAt;
            (history.FitAt, history.UnfitAt) = machine.IsFit ? (now, history.UnfitAt) : (history.FitAt, now);
            history.EvacuatedAt = IsEvacuated(machine) ? now : history.EvacuatedAt;
        }

        _withoutMajorityAt = site.Pair is null && _of.Values.Count(each => IsRecent(each.AbsentAt)) > 1 ? now : _withoutMajorityAt;
        _distrustedAt = site.Cluster is { Store.WasRestored: true, Arbiter.IsTrusted: false } ? now : _distrustedAt;
    }

    public void CheckStop(SiteMachine machine, ServiceName service)
    {
        Observe();
        Require(!ExcusesNothing, $"{machine.Name} stops {service} instead of riding through");
        bool keeps = (site.Pair is not null && machine.Lease is not { State: LeaseState.Lost })
            || InMaintenance.Contains(machine.Postgres.Machine);
        bool mayLoseLease = IsRecent(_of[machine].AbsentAt) || IsRecent(_withoutMajorityAt)
            // A node that could not be fenced learns of its loss only when it reaches a database again.
            || (machine.Lease is { State: LeaseState.Lost } && _of[machine] is { AbsentAt: not Never, DeviceFailedAt: not Never });
        bool isRequested = _restarted.Remove(service) || site.Cluster.Store.Peek<ServiceRow>(ServiceRow.KeyOf(service))
            is { Record.Journey: { Intent: Intent.Restart, RequestIds.IsEmpty: false } };
        Require(
            isRequested || IsRecent(_of[machine].EvacuatedAt) || IsRecent(_distrustedAt) || (mayLoseLease && !keeps),
            $"{machine.Name} stops {service} needlessly{(InMaintenance.Count > 0 ? " in maintenance" : "")}");
    }

    /// <summary>Judges a command by what was true when it was sent.</summary>
    public void CheckCommand(SiteMachine sender, SiteMachine target, FenceAction action, bool takesEffect)
    {
        History history = _of[target];
        history.FailedOns += action == FenceAction.On && !takesEffect ? 1 : 0;
        history.DeviceFailedAt = takesEffect ? history.DeviceFailedAt : _world.Now;
        if (action != FenceAction.Off || !takesEffect)
        {
            return;
        }

        Observe();
        history.FailedOns = 0;
        history.PendingOffs++;

        // The operator names an incarnation. The replicas learn of a reboot only when the node joins with another.
        bool isForced = history.Forced == target.Postgres.Machine
            || (history.ForcedIncarnation is { } named && named == target.Lease?.Incarnation);
        if (target is { IsUp: true, IsStopping: false } && !isForced)
        {
            string? objection = FindObjection(sender, target);
            Require(objection is null, $"{sender.Name} switches {target.Name} off {objection}");
        }
    }

    public void CheckPowerOff(SiteMachine target)
    {
        _of[target].PendingOffs--;
        Require(!site.Servers.All(server => server.Power == Power.Fenced), "fencing has switched all servers off");
    }

    private static bool IsPresent(SiteMachine machine) => machine is { IsUp: true, HasLink: true };

    private bool IsEvacuated(SiteMachine machine) => machine.IsStopping || machine.Has(Disturbance.FailingHeuristics)
        || site.Cluster.Arbiter.Drained.Contains(machine.Name);

    private string? FindObjection(SiteMachine sender, SiteMachine target)
    {
        bool wasSilent = IsRecent(_of[target].AbsentAt) || IsRecent(site.Pair is null ? _withoutMajorityAt : _of[sender].AbsentAt)
            || IsRecent(_distrustedAt) || (target.Lease is { State: LeaseState.Lost } && _of[target].AbsentAt != Never);
        return ExcusesNothing ? "instead of riding through"
            : IsNeededByDatabase(target) ? "although the database cannot work without it"
            : _of[target].Condemned == target.Postgres.Machine ? null
            : InMaintenance.Contains(target.Postgres.Machine) ? "in maintenance"
            : !wasSilent ? "without a cause"
            : ShouldLoseRace(sender, target) ? "although it is the unfit one"
            : null;
    }

    private bool IsNeededByDatabase(SiteMachine target)
    {
        bool Remains(SiteMachine other) =>
            other.Power != Power.Fenced && _of[other].PendingOffs == 0 && _world.Now - _of[other].PresentAt < Detection;
        return site.Pair is not null ? !site.Servers.Any(other => other != target && site.Database.IsCurrent(other.Postgres))
            : IsPresent(target) && !site.Machines.Where(other => other != target).All(Remains);
    }

    /// <summary>The fit server must win, unless it cannot fence.</summary>
    private bool ShouldLoseRace(SiteMachine sender, SiteMachine target) => target.Pair is { Loop.Current.IsArmed: true }
        && _of[sender].FitAt <= Math.Min(_of[sender].PresentAt, _of[target].PresentAt) && !(sender.HasLink && target.HasLink)
        && !sender.IsFit && !IsRecent(_of[target].UnfitAt) && !IsRecent(_of[sender].DeviceFailedAt);

    private bool IsRecent(long instant) => _world.Now - instant <= Aftermath;

    private void Require(bool isTrue, string violation)
    {
        // A miswired device causes stops and power-offs that Quorate cannot prevent. Miswiring judges those schedules.
        if (!isTrue && site.Wiring.Victim is null)
        {
            _world.Violate($"{site.Layout}: {violation}");
        }
    }

    /// <summary>Each instant is the last at which the machine was in that state.</summary>
    private sealed class History
    {
        public long PresentAt { get; set; }

        public long AbsentAt { get; set; } = Never;

        public long FitAt { get; set; }

        public long UnfitAt { get; set; } = Never;

        public long EvacuatedAt { get; set; } = Never;

        public long DeviceFailedAt { get; set; } = Never;

        public Life? Condemned { get; set; }

        public Life? Forced { get; set; }

        public Incarnation? ForcedIncarnation { get; set; }

        public int PendingOffs { get; set; }

        public int FailedOns { get; set; }
    }
}
