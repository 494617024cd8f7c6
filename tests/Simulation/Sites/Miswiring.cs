using Quorate.Contracts;
using Quorate.Quorum.Core.Fencing;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Nodes;

namespace Quorate.Tests.Simulation.Sites;

/// <summary>
/// A power device that switches a spare outlet or another machine, and the judge of what follows. Services may then run twice, but only
/// until the first contact, which must raise the alert. No alert may name a device that works.
/// </summary>
internal sealed class Miswiring(Site site)
{
    /// <summary>Two heartbeats and a stop.</summary>
    private const int StopWithin = 2_500;

    private readonly World _world = site.World;
    private SiteMachine? _outlet;
    private bool _isSpareOff;
    private Incarnation? _survivor;
    private Life? _survivingBoot;
    private Life? _overlappingBoot;
    private long _apartAt;

    /// <summary>The server whose device is miswired; null if all devices work.</summary>
    public SiteMachine? Victim { get; private set; }

    public bool IsAlerted { get; private set; }

    /// <summary>The boot that ran a service beside its new owner has been in contact since.</summary>
    public bool IsAlertDue { get; private set; }

    /// <summary>From now on the device must not be used, and no service may run twice.</summary>
    public bool IsDistrusted { get; set; }

    /// <param name="victim">Its device is connected to the outlet instead.</param>
    /// <param name="outlet">Null for a spare one.</param>
    public void Connect(SiteMachine victim, SiteMachine? outlet)
    {
        _world.Tell($"step: the device of {victim.Name} switches {(outlet is null ? "a spare outlet" : $"the machine {outlet.Name}")}");
        (Victim, _outlet) = (victim, outlet);
        site.Pair?.Judge.BeforeCheck = Observe;
    }

    /// <summary>True for the incarnation that the device has falsely reported as off.</summary>
    public bool Excuses(NodeMachine machine) => !IsDistrusted && machine == Victim?.Node && machine.Incarnation == _survivor;

    public FenceOutcome Act(FenceAction action)
    {
        switch (action)
        {
            case FenceAction.Status when _outlet is null ? _isSpareOff : _outlet.Power != Power.On:
                (_survivor, _survivingBoot) = (Victim?.Node?.Incarnation, Victim?.Node?.Life);
                return FenceOutcome.IsOff;
            case FenceAction.Status:
                return FenceOutcome.IsOn;
            case FenceAction.Off:
                Require(!IsDistrusted, "a refuted device is used again");
                _outlet?.SwitchOff(Power.Failed);
                site.Judge.CheckPowerOff(Victim!); // Only its device is miswired.
                break;
            default:
                _outlet?.SwitchOn();
                break;
        }

        _isSpareOff = action == FenceAction.Off;
        return FenceOutcome.Done;
    }

    public void NoteAlert(NodeName? node, string text)
    {
        IsAlerted = true;
        Require(node == Victim?.Name && text.Contains($"power-{node}", StringComparison.Ordinal), $"a working device is refuted: {text}");
    }

    public void Observe()
    {
        if (Victim is not { Node: { } node } victim)
        {
            return;
        }

        bool overlaps = node.Running.Keys.Any(service => site.Cluster.Machines.Count(each => each.Running.ContainsKey(service)) > 1);
        if (overlaps && _overlappingBoot != node.Life)
        {
            _world.Tell($"{victim.Name} has survived its fence, and a service runs twice");
            (_overlappingBoot, _apartAt) = (node.Life, _world.Now);
        }

        // A server of a pair that has survived may fence in turn, and continue without what its peer has committed since.
        if (victim.Pair is { Loop.Current.State.Takeover: not null } && !IsDistrusted && node.Life == _survivingBoot)
        {
            site.Pair?.ContinueWith(victim.Postgres);
        }

        _apartAt = victim.HasLink && site.Database.Primary is not null ? _apartAt : _world.Now;
        bool isOverdue = _world.Now - _apartAt > StopWithin;
        IsAlertDue |= isOverdue && _overlappingBoot is { IsDead: false };
        Require(!(overlaps && isOverdue), $"a service still runs twice {StopWithin} ms after {victim.Name} was connected again");
    }

    private void Require(bool isTrue, string violation)
    {
        if (!isTrue)
        {
            _world.Violate($"{site.Layout}: {violation}");
        }
    }
}
