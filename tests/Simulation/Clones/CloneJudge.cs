using Quorate.Contracts;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;
using Quorate.Quorum.Core;
using Quorate.Tests.Simulation.Leasing;
using Quorate.Tests.Simulation.Nodes;
using Quorate.Tests.Simulation.Placing;

namespace Quorate.Tests.Simulation.Clones;

/// <summary>Checks scores and followers against what runs on the machines. <see cref="Judge"/> detects two primaries.</summary>
internal sealed class CloneJudge(SimulatedCluster cluster)
{
    private readonly HashSet<(Incarnation, ServiceName)> _hasRun = [];
    private readonly HashSet<(NodeMachine, ServiceName)> _crashed = [];
    private readonly HashSet<ServiceName> _unordered = [];

    private IEnumerable<(ServiceName Name, HostRequirement Needs)> Followers =>
        from ServiceDefinition service in cluster.Configuration.Services
        where service.InClone is null
        from requirement in service.Hosts
        select (service.Name, requirement);

    /// <summary>A follower starts beside its host, unless the cluster has yet to notice the host's end, or the follower is soft.</summary>
    public void Begins(NodeMachine machine, ServiceName service, Incarnation incarnation)
    {
        _hasRun.Add((incarnation, service));
        _crashed.Remove((machine, service));
        _unordered.Remove(service);
        foreach ((_, HostRequirement needs) in Followers.Where(follower => follower.Name == service))
        {
            if (!needs.Hosts.Any(host => machine.Running.ContainsKey(host) || (!StopsFirst(needs) && _hasRun.Contains((incarnation, host)))
                || ((_crashed.Contains((machine, host)) || _unordered.Contains(host)) && IsJournaled(machine, host))))
            {
                cluster.World.Violate($"{service} starts on {machine.Name}, where {needs.Target} does not run");
            }
        }
    }

    public void Crashes(NodeMachine machine, ServiceName service) => _crashed.Add((machine, service));

    /// <summary>Until its next start, no order applies to a service that was frozen or whose stop has failed.</summary>
    public void OnCommitting(object? before, object after)
    {
        foreach (ServiceRow row in ((object?[])[before, after]).OfType<ServiceRow>())
        {
            if (row.Record is { IsFrozen: true } or { Hold: not null } or { Pending: { AwaitsFencing: true } or { Refusals: > 0 } })
            {
                _unordered.Add(row.Record.Name);
            }
        }
    }

    /// <summary>A hard follower has stopped by now.</summary>
    public void IsAskedToEnd(NodeMachine machine, ServiceName host)
    {
        foreach ((ServiceName follower, HostRequirement needs) in Followers)
        {
            if (StopsFirst(needs) && needs.Hosts.Contains(host) && KeepsOrder(machine)
                && machine.Running.ContainsKey(host) && machine.Running.ContainsKey(follower)
                && !_unordered.Contains(follower) && !_unordered.Contains(host))
            {
                cluster.World.Violate($"{host} ends on {machine.Name} before its follower {follower}");
            }
        }
    }

    public void IsAskedToPromote(NodeMachine machine)
    {
        if (machine.CloneAgent.Score is null or < 0)
        {
            cluster.World.Violate($"the instance on {machine.Name} is promoted without a score");
        }
    }

    /// <summary>The follower that runs on a wrong node; null if there is none.</summary>
    public string? Unsettled() => (
        from follower in Followers
        from machine in cluster.AllMachines
        where machine.Running.ContainsKey(follower.Name)
            && (!follower.Needs.Hosts.Any(machine.Running.ContainsKey)
                || (follower.Needs.Except is { } role && machine.Running.ContainsKey(role)))
        select $"{follower.Name} runs on {machine.Name} without {follower.Needs.Target}").FirstOrDefault();

    private bool StopsFirst(HostRequirement needs) =>
        needs.StopsFirst || (cluster.World.Breaks(Mutation.FollowerStopsLast) && needs.Target.Type == CloneMember.RoleType);

    /// <summary>The scheduler awaits no follower on a lost node, and a guard that ends an incarnation only while it has time.</summary>
    private bool KeepsOrder(NodeMachine machine) => machine.Guard is { Life.IsDead: false, IsServing: true }
        && cluster.Store.Peek<NodeLeases>(NodeLeases.KeyOf(machine.Name))?.Find(machine.Incarnation)?.State == LeaseState.Live;

    private static bool IsJournaled(NodeMachine machine, ServiceName host) =>
        machine.Journal.GetValueOrDefault(host) is { IsStopProven: false };
}
