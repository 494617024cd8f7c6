using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Clones;
using Quorate.Scheduler.Core.Placement.Constraints;

namespace Quorate.Scheduler.Core.Placement.State;

/// <summary>The input for the plan of one configured service.</summary>
/// <param name="Scores">One for each configured node, in the configured order.</param>
internal sealed record ServiceContext(
    PlacementState State, ServiceRecord Record, ServiceDefinition Definition, PlacementEvent Cause, ImmutableArray<NodeScore> Scores)
{
    /// <summary>Scores the nodes against the present state of the pass.</summary>
    public ServiceContext(PlacementState state, ServiceRecord record, ServiceDefinition definition, PlacementEvent cause)
        : this(state, record, definition, cause, NodeChoice.ScoreAll(state, record, definition))
    {
    }

    /// <summary>The nodes that were chosen for services with constraints between them.</summary>
    public GroupPlacement Groups { get; init; } = new();

    /// <summary>The service and its followers, which need room on one node; null without followers or capacities.</summary>
    public List<(ServiceDefinition Definition, ServiceRecord Record)>? WithFollowers { get; } =
        State.Capacity is not null && State.Configuration.FollowersOf(Record.Name).Any()
            ? [(Definition, Record), .. Followers.OfAny(State, Definition)] : null;

    public ClusterConfiguration Configuration => State.Configuration;

    public MembershipView Membership => State.Membership;

    public DateTimeOffset Now => State.Situation.Now;

    /// <summary>The change that the active configuration requires; null if there is none.</summary>
    public ServiceChange? Change => State.Situation.Changes.GetValueOrDefault(Record.Name);

    /// <inheritdoc cref="MembershipView.OfOwner"/>
    public OwnerStanding? Standing => Membership.OfOwner(Record);

    /// <summary>True during the pause after a failure, which grows with each failure (rule S13).</summary>
    public bool IsBackingOff => Record.RetryAt is { } retry && !OperationTimeouts.IsRetryDue(retry, Now) && !HasNewDependency(retry);

    /// <summary>True if neither the nodes nor the service's definition have changed since its last plan.</summary>
    public bool IsRepeated => Cause is PlacementEvent.Sweep or PlacementEvent.ServicesNeedPlacement
        || (Cause is PlacementEvent.ConfigurationChanged && Change is null && Record.PlacedBy == Rules);

    /// <inheritdoc cref="AffectedServices.HasNewRules"/>
    public bool HasNewRules => AffectedServices.HasNewRules(State.Situation, Record);

    /// <summary>The digest of the service's active placement rules.</summary>
    public string? Rules => Configuration.PlacementRulesOf(Record.Name);

    /// <summary>The nodes that were not considered when the service was placed, in name order. Under new rules, these are all.</summary>
    public ImmutableArray<NodeName> Newcomers => HasNewRules ? AvailableNodes
        : Definition.InClone is null ? JoinedNodes : [.. JoinedNodes.Union(ClonePlanner.Returned(this)).Order()];

    /// <summary>The nodes that became available since the service was placed, in name order.</summary>
    public ImmutableArray<NodeName> JoinedNodes => Cause switch
    {
        // When the owner becomes unhealthy, every healthy node is a new candidate.
        PlacementEvent.NodeChanged change when Record.Owner is { } owner && change.Down.Contains(owner) && Membership.IsEvacuating(owner) =>
            AvailableNodes,
        PlacementEvent.NodeChanged change => [.. Record.Newcomers.Union(change.Up).Order()],
        PlacementEvent.QuorumFormed => AvailableNodes,
        // A row that was stored before 0.3.0 does not name the rules that placed it.
        PlacementEvent.ConfigurationChanged when Record.PlacedBy is null => AvailableNodes,
        _ => Record.Newcomers,
    };

    private ImmutableArray<NodeName> AvailableNodes => [.. Scores.Select(score => score.Node).Where(Membership.IsAvailable).Order()];

    /// <summary>True if a dependency or host has started since the last failure, which its absence may have caused.</summary>
    private bool HasNewDependency(DateTimeOffset retry)
    {
        DateTimeOffset failed = retry - OperationTimeouts.Default.BackOff(Math.Max(1, Record.StartFailures));
        return Definition.Needs.Concat(Definition.Hosts.SelectMany(host => host.Hosts))
            .Any(needed => State.Find(needed) is { State: ServiceState.Started, Since: var since } && since > failed);
    }
}
