using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Scheduler.Core.Placement.Clones;
using Quorate.Scheduler.Core.Placement.Constraints;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Planners;

/// <summary>Stops the hard dependents of a service ahead of its <see cref="DeferredStop"/>, and then lets that stop continue.</summary>
internal sealed class StopOrderPlanner(PlacementState state)
{
    private readonly HardDependencies _graph = GraphOf(state, state.NodeOf);

    /// <summary>Also has the followers that this plan starts, so it is used only when all services are planned.</summary>
    private readonly HardDependencies _plannedGraph = GraphOf(state, follower => state.NodeOf(follower) ?? state.PlannedNodeOf(follower));

    private MembershipView Membership => state.Membership;

    /// <summary>For each service, the first by name of its hard dependencies that wait to stop.</summary>
    private Dictionary<ServiceName, ServiceRecord> StoppingDependencies => field ??= FindStoppingDependencies();

    /// <summary>Adds the deferred stops, and the dependents that have to stop for them, to the services that an event concerns.</summary>
    public IEnumerable<ServiceRecord> Widen(IReadOnlyList<ServiceRecord> affected, PlacementEvent cause)
    {
        // For named services only their scope is loaded, so the dependents of other services may be missing.
        List<ServiceRecord> waiting = [.. (cause is PlacementEvent.ServicesNeedPlacement ? affected : state.Situation.Services)
            .Where(record => record.Pending is { AwaitedDependents: not null } && !state.IsParked(record.Name))];
        return waiting.Count == 0
            ? affected
            : affected.Concat(waiting).Concat(waiting.SelectMany(Dependents).Where(CanStop)).DistinctBy(record => record.Name);
    }

    /// <summary>The next step of a deferred stop; null for any other service.</summary>
    public ServicePlan? Continue(ServiceRecord record, ServiceContext? context)
    {
        // A dependent whose record was not loaded may be running.
        if (record.Pending is not { AwaitedDependents: not null } || !Membership.IsQuorate
            || _graph.Dependents(record.Name).Any(dependent => state.Find(dependent) is null))
        {
            return null;
        }

        // Once the owner is lost this is a recovery, which waits for no dependent.
        List<ServiceRecord> dependents = IsOwnerOnline(record) ? [.. Dependents(record).Where(state.MayRun)] : [];
        ImmutableArray<ServiceName> awaited = [.. dependents.Where(other => Obstacle(other) is null)
            .Concat(IsOwnerOnline(record) ? CloneOrder.AwaitedBy(state, record) : []).Select(other => other.Name).Distinct()];
        return new ServicePlan
        {
            Service = record.Name,
            Action = awaited.IsEmpty ? PlacementAction.ContinueStop : PlacementAction.AwaitDependents,
            Scores = context?.Scores ?? [],
            Newcomers = context?.Newcomers,
            Reason = awaited.IsEmpty ? record.Reason : $"waiting for {string.Join(", ", awaited)} to stop first",
            AwaitedDependents = awaited,
            UnstoppedDependents = [.. dependents.Where(other => !awaited.Contains(other.Name))
                .Select(other => $"its dependent {other.Name} was not stopped first: {Obstacle(other)}")],
        };
    }

    /// <summary>The plan for a service that stops or starts in step with a hard dependency; null if the usual rules apply.</summary>
    public ServicePlan? Plan(ServiceContext context)
    {
        ServiceRecord record = context.Record;
        if (!Membership.IsQuorate
            || (!state.Constraints.ApplyTo(record.Name) && context.Definition is { Hosts.IsEmpty: true, InClone: null }))
        {
            return null;
        }

        if (!CanStop(record))
        {
            return ResumeInMaintenance(context);
        }

        if (StoppingDependencies.GetValueOrDefault(record.Name) is { } stopping)
        {
            return PrimaryPlanner.AheadOf(context, stopping)
                ?? context.Stop($"its dependency {stopping.Name} is about to stop") with { StoppedFor = new(stopping.Name, record.Owner) };
        }

        // Nothing moves under a lock, and the node's guard would stop the service without regard to its dependents.
        return Membership is { IsLocked: true, IsMaintenance: false } && record.Owner is { } owner && Membership.IsHandingOver(owner)
            && (Dependents(record).Any(state.MayRun) || context.Definition.InClone is not null)
            ? context.Stop($"{owner} is shutting down while the cluster is locked")
            : null;
    }

    /// <summary>Adds to a plan that stops a service how long it may wait for its dependents.</summary>
    public ServicePlan WithTimeout(ServicePlan plan) =>
        plan.Action is PlacementAction.Stop or PlacementAction.Relocate or PlacementAction.Replace
            ? plan with
            {
                DependentsTimeout = new[]
                {
                    _plannedGraph.TimeToStopDependents(plan.Service), CloneOrder.TimeToAwaitRole(state, plan.Service, _plannedGraph),
                }.Max(),
            }
            : plan;

    /// <summary>The node that a stopped dependent prefers: its last, unless a node has joined since that it might fail back to.</summary>
    public static NodeName? ResumesOn(ServiceRecord record, MembershipView membership) =>
        record is { StoppedFor.Node: { } node, Owner: null, Journey: null }
            && !membership.Nodes.Any(member => member.State == NodeState.Online && member.Since > record.Since)
            ? node
            : null;

    private static HardDependencies GraphOf(PlacementState state, Func<ServiceRecord, NodeName?> nodeOfFollower) =>
        new(state.Configuration, state.Situation.Changes)
        {
            // A service whose record was not loaded may run anywhere.
            RunsOnHost = (service, host) => state.Find(service) is not { } follower || state.Find(host) is not { } followed
                || (nodeOfFollower(follower) is { } node && node == state.NodeOf(followed)),
        };

    /// <summary>In maintenance an operator's command stopped the dependent, so starting it again is part of that command.</summary>
    private ServicePlan? ResumeInMaintenance(ServiceContext context)
    {
        if (Membership is not { IsMaintenance: true, IsLocked: false } || state.Configuration.ResourceManager.IsDisabled
            || context.Record is not { StoppedFor: { } stop, State: ServiceState.Stopped, Journey: null, Pending: null, IsFrozen: false }
            || StartPlanner.PlanToStayDown(context) is not null || DependencyRules.Awaited(context) is not null)
        {
            return null;
        }

        ServiceRecord starting = context.Record with { Journey = new(Intent.Start) { Target = stop.Node } };
        return StartPlanner.Plan(context with { Record = starting }, PlacementAction.Start);
    }

    /// <summary>Why it is useless to wait for a dependent that may run; null if it is stopping or can be stopped.</summary>
    private string? Obstacle(ServiceRecord dependent) => dependent switch
    {
        { IsFrozen: true } => "it is frozen",
        _ when state.IsParked(dependent.Name) => "it is parked",
        { Owner: null } or { Pending.AwaitsFencing: true } or { Pending: { Action: Contracts.V1.NodeAction.Stop, Refusals: > 0 } } =>
            $"its stop on {dependent.Owner ?? (dependent.Hold ?? dependent.Receiver)?.Node} is not verified",
        _ when !IsOwnerOnline(dependent) => $"its owner {dependent.Owner} is lost",
        _ => null,
    };

    private bool CanStop(ServiceRecord record) => record.IsSteady && IsManaged(record.Name) && IsOwnerOnline(record);

    private bool IsOwnerOnline(ServiceRecord record) => Membership.OfOwner(record) == OwnerStanding.Online;

    /// <summary>A frozen or parked service keeps running, so its own dependents do too.</summary>
    private bool IsManaged(ServiceName service) => state.Find(service) is { IsFrozen: false } && !state.IsParked(service);

    private IEnumerable<ServiceRecord> Dependents(ServiceRecord record) =>
        _graph.Dependents(record.Name, IsManaged).Select(state.Find).OfType<ServiceRecord>();

    private Dictionary<ServiceName, ServiceRecord> FindStoppingDependencies()
    {
        Dictionary<ServiceName, ServiceRecord> found = [];
        foreach (ServiceRecord stopping in state.Situation.Services
            .Where(other => other.Pending is { AwaitedDependents: not null } && IsOwnerOnline(other) && !state.IsParked(other.Name))
            .OrderBy(other => other.Name))
        {
            // The dependents of a service that an earlier one has reached are already there.
            foreach (ServiceName dependent in _graph.Dependents(stopping.Name, name => IsManaged(name) && !found.ContainsKey(name)))
            {
                found.TryAdd(dependent, stopping);
            }
        }

        return found;
    }
}
