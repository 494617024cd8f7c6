using Quorate.Contracts;
using Quorate.Model.Clones;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Placement.Rules;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Clones;

/// <summary>The decisions that concern the members of one clone together.</summary>
internal static class ClonePlanner
{
    private static readonly TimeSpan CatchUpTimeMax = TimeSpan.FromSeconds(30);

    /// <summary>True for a member of a clone that is not meant to run at present.</summary>
    public static bool IsDormant(ServiceContext context) => context.Definition.InClone switch
    {
        { Node: { } node } member => (!context.Membership.IsOnline(node) || context.Membership.IsDrained(node)
                || NodeRequirements.Objection(context.State, context.Definition.Where, node) is not null)
            && Instances(context.State, member).Any(other => other.State == ServiceState.Started && context.State.MayRun(other)),
        { } role => Instances(context.State, role).All(instance => instance.IsSwitchedOff),
        null => false,
    };

    /// <summary>Why a member does not restart for a new configuration yet. Instances restart one at a time, the primary's last.</summary>
    public static string? ReasonToWait(ServiceContext context, CloneMember member)
    {
        PlacementState state = context.State;
        NodeName? primary = state.Find(CloneMember.RoleOf(member.Name))?.Owner;
        List<ServiceRecord> managed = [.. Instances(state, member).Where(state.IsManaged)];
        ServiceRecord? first = managed.Find(other => other.Name != context.Record.Name
                && (IsRestarting(state, other)
                    || (!MustRestart(state, other) && (IsCatchingUp(state, other) || IsUnchecked(state, other)))))
            ?? managed.Where(other => other.State == ServiceState.Started && state.MayRun(other) && MustRestart(state, other))
                .OrderBy(other => other.Owner == primary).ThenBy(other => other.Checks?.Result != CheckResult.Failed).FirstOrDefault();
        return first is null || first.Name == context.Record.Name ? null : $"the configuration changed; {first.Name} restarts first";
    }

    /// <summary>For a primary: the nodes whose instances have started as planned since its promotion. It may fail back to them.</summary>
    public static IEnumerable<NodeName> Returned(ServiceContext context) =>
        context is not { Definition: { InClone: { IsRole: true } role, Domain: not null }, Record.State: ServiceState.Started } ? []
        : Instances(context.State, role)
            .Where(other => other is { State: ServiceState.Started, Restarts: 0 } && other.Since > context.Record.Since)
            .Select(other => other.Owner).OfType<NodeName>();

    /// <summary>True if a change stops or starts some of a service's resources.</summary>
    public static bool Interrupts(ServiceChange? change) =>
        change is { Kind: ServiceChangeKind.Replace }
        || (change is { Kind: ServiceChangeKind.Adjust } && !change.Down.Concat(change.Up).All(RequestCheck.IsLabel));

    /// <summary>True for a restarted replica, until its agent would promote it again or <see cref="CatchUpTimeMax"/> has passed.</summary>
    public static bool IsCatchingUp(PlacementState state, ServiceRecord instance) =>
        state.Situation is { Attributes: not null, Configuration: var configuration }
        && instance is { State: ServiceState.Started, Owner: { } node, LastOwner: not null }
        && (state.Situation.Now - instance.Since).Duration() < CatchUpTimeMax
        && configuration.FindService(instance.Name)?.InClone is { } member
        && configuration.FindService(CloneMember.RoleOf(member.Name)) is { } role && state.Find(role.Name) is { Owner: not null } primary
        && !(Promotion.ScoreOf(state, role, node) >= (primary.ElectedWith ?? 0) / 2);

    /// <summary>True until an instance, and its followers on that node, have passed a check.</summary>
    private static bool IsUnchecked(PlacementState state, ServiceRecord instance) =>
        instance is { Owner: { } node } && state.MayRun(instance)
        && state.Configuration.FollowersOf(instance.Name).Select(follower => state.Find(follower.Name)).Append(instance)
            .Any(record => record is { IsFrozen: false } and ({ AwaitsCheck: true } or { State: ServiceState.Starting })
                && (record.Owner ?? record.LastOwner) == node);

    private static bool MustRestart(PlacementState state, ServiceRecord record) =>
        Interrupts(state.Situation.Changes.GetValueOrDefault(record.Name));

    /// <summary>An instance that cannot start counts too, so that a wrong edit takes down only the first.</summary>
    private static bool IsRestarting(PlacementState state, ServiceRecord record) =>
        (record.Journey is not null
            || (record is { State: ServiceState.Stopped, IsDormant: false, LastOwner: not null } && !record.IsSwitchedOff))
        && state.Configuration.FindService(record.Name)?.InClone?.Node is { } node && state.Membership.CanStartOn(node);

    private static IEnumerable<ServiceRecord> Instances(PlacementState state, CloneMember member) => state.Configuration
        .InstancesOf(member.Name).Select(instance => state.Find(instance.Name)).OfType<ServiceRecord>();
}
