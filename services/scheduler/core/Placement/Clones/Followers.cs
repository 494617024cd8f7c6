using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Rules;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Clones;

/// <summary>Tells on which nodes the services that follow a primary can run.</summary>
internal static class Followers
{
    /// <summary>The services that run only on the role's node, directly or through each other, and are meant to run.</summary>
    public static List<(ServiceDefinition Definition, ServiceRecord Record)> Of(PlacementState state, ServiceDefinition role) =>
        role.InClone is { IsRole: true } ? OfAny(state, role) : [];

    /// <summary>The same for any service.</summary>
    public static List<(ServiceDefinition Definition, ServiceRecord Record)> OfAny(PlacementState state, ServiceDefinition service)
    {
        ClusterConfiguration configuration = state.Configuration;
        return
        [
            .. from name in ServiceGraph.Reach(service.Name, Direct)
               let own = state.Find(name)
               // Until a rename is complete, the old record has the follower's node, room and bans.
               let pair = (Definition: configuration.FindService(name), Record: own is null ? null : state.Renames.OldRecordOf(own) ?? own)
               where pair is { Definition: not null, Record: { IsSwitchedOff: false } and not { IsFrozen: true, Owner: null } }
               select (pair.Definition!, pair.Record!), // checked just above
        ];

        IEnumerable<ServiceName> Direct(ServiceName host) => configuration.FollowersOf(host)
            .Where(follower => follower.InClone is null && follower.Hosts.Any(requirement => requirement.Target == host))
            .Select(follower => follower.Name);
    }

    /// <summary>A service chooses the node for its followers, so it is as important as any of them.</summary>
    public static int PriorityOf(PlacementState state, ServiceName name) => state.Configuration.FindService(name) is not { } service ? 0
        : !state.Configuration.FollowersOf(name).Any() ? service.Priority
        : OfAny(state, service).Select(follower => follower.Definition.Priority).Append(service.Priority).Min();

    /// <summary>The followers that could not run if the role were on a node.</summary>
    public static SortedSet<ServiceName> BarredOn(PlacementState state, ServiceDefinition role, NodeName node)
    {
        var followers = Of(state, role);

        // Failures do not age while a follower is down. One that can run nowhere would otherwise move the primary again and again.
        DateTimeOffset time = followers.Where(follower => follower.Record.State != ServiceState.Started)
            .Max(follower => follower.Record.FailedOn?[^1].At) ?? state.Situation.Now;
        ServiceRecord? here = state.Find(role.Name) is { } record && record.Owner == node ? record : null;
        return
        [
            .. state.Capacity?.Unfit(followers, node) ?? [],
            .. from follower in followers
               where IsRuledOut(state, follower.Definition, node) || NodeBans.Find(follower.Record, node, state.Situation.Now) is not null
                   || (follower.Record is { IsFrozen: true } or { Hold: not null } && state.NodeOf(follower.Record) is { } held
                       && held != node)
                   || (NodeFailures.Has(follower.Record, node, state.Membership, time)
                       && (here is null || (follower.Record.State == ServiceState.Stopped && follower.Record.LastOwner == node
                           && follower.Record.Since >= here.Since)))
               select follower.Definition.Name,
        ];
    }

    /// <summary>True if its domain, its rule or another clone that it needs keeps a follower off a node.</summary>
    public static bool IsRuledOut(PlacementState state, ServiceDefinition follower, NodeName node) =>
        !FailoverDomainScore.Allows(state.Configuration, follower, node)
        || NodeRequirements.BreaksRule(state, follower, node)
        || follower.Hosts.Any(requirement => !requirement.Hosts.Contains(requirement.Target)
            && !requirement.Hosts.Any(host => state.Configuration.FindService(host)?.InClone?.Node == node
                && state.Find(host) is { IsSwitchedOff: false, IsDormant: false, StartFailures: 0, State: not ServiceState.Failed }));
}
