using Quorate.Contracts;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>The decisions that concern the members of one clone together.</summary>
internal static class ClonePlanner
{
    private static readonly TimeSpan CatchUpTimeMax = TimeSpan.FromSeconds(30);

    /// <summary>True for a member of a clone that is not meant to run at present.</summary>
    public static bool IsDormant(Case @case) => @case.Definition.InClone switch
    {
        { Node: { } node } member => (!@case.Membership.IsOnline(node) || @case.Membership.IsDrained(node)
                || NodeRequirements.Objection(@case.Board, @case.Definition.Where, node) is not null)
            && Instances(@case.Board, member).Any(other => other.State == ServiceState.Started && @case.Board.MayRun(other)),
        { } role => Instances(@case.Board, role).All(instance => instance.IsSwitchedOff),
        null => false,
    };

    /// <summary>Why a member does not restart for a new configuration yet. Instances restart one at a time, the primary's last.</summary>
    public static string? ReasonToWait(Case @case, CloneMember member)
    {
        Board board = @case.Board;
        NodeName? primary = board.Find(CloneMember.RoleOf(member.Name))?.Owner;
        List<ServiceRecord> managed = [.. Instances(board, member).Where(other => !other.IsFrozen && !board.IsParked(other.Name))];
        ServiceRecord? first = managed.Find(other => other.Name != @case.Record.Name
                && (IsRestarting(board, other)
                    || (!MustRestart(board, other) && (IsCatchingUp(board, other) || IsUnchecked(board, other)))))
            ?? managed.Where(other => other.State == ServiceState.Started && board.MayRun(other) && MustRestart(board, other))
                .OrderBy(other => other.Owner == primary).ThenBy(other => other.Checks?.Result != CheckResult.Failed).FirstOrDefault();
        return first is null || first.Name == @case.Record.Name ? null : $"the configuration changed; {first.Name} restarts first";
    }

    /// <summary>For a primary: the nodes whose instances have started as planned since its promotion. It may fail back to them.</summary>
    public static IEnumerable<NodeName> Returned(Case @case) =>
        @case is not { Definition: { InClone: { IsRole: true } role, Domain: not null }, Record.State: ServiceState.Started } ? []
        : Instances(@case.Board, role)
            .Where(other => other is { State: ServiceState.Started, Restarts: 0 } && other.Since > @case.Record.Since)
            .Select(other => other.Owner).OfType<NodeName>();

    /// <summary>True if a change stops or starts some of a service's resources.</summary>
    public static bool Interrupts(ServiceChange? change) =>
        change is { Kind: ServiceChangeKind.Replace }
        || (change is { Kind: ServiceChangeKind.Adjust } && !change.Down.Concat(change.Up).All(RequestCheck.IsLabel));

    /// <summary>True for a restarted replica, until its agent would promote it again or <see cref="CatchUpTimeMax"/> has passed.</summary>
    public static bool IsCatchingUp(Board board, ServiceRecord instance) =>
        board.Situation is { Attributes: not null, Configuration: var configuration }
        && instance is { State: ServiceState.Started, Owner: { } node, LastOwner: not null }
        && (board.Situation.Now - instance.Since).Duration() < CatchUpTimeMax
        && configuration.FindService(instance.Name)?.InClone is { } member
        && configuration.FindService(CloneMember.RoleOf(member.Name)) is { } role && board.Find(role.Name) is { Owner: not null } primary
        && !(Promotion.ScoreOf(board, role, node) >= (primary.ElectedWith ?? 0) / 2);

    /// <summary>True until an instance, and its followers on that node, have passed a check.</summary>
    private static bool IsUnchecked(Board board, ServiceRecord instance) => instance is { Owner: { } node } && board.MayRun(instance)
        && board.Situation.Configuration.FollowersOf(instance.Name).Select(follower => board.Find(follower.Name)).Append(instance)
            .Any(record => record is { IsFrozen: false } and ({ AwaitsCheck: true } or { State: ServiceState.Starting })
                && (record.Owner ?? record.LastOwner) == node);

    private static bool MustRestart(Board board, ServiceRecord record) =>
        Interrupts(board.Situation.Changes.GetValueOrDefault(record.Name));

    /// <summary>An instance that cannot start counts too, so that a wrong edit takes down only the first.</summary>
    private static bool IsRestarting(Board board, ServiceRecord record) =>
        (record.Journey is not null
            || (record is { State: ServiceState.Stopped, IsDormant: false, LastOwner: not null } && !record.IsSwitchedOff))
        && board.Situation.Configuration.FindService(record.Name)?.InClone?.Node is { } node && board.Situation.Membership.CanStartOn(node);

    private static IEnumerable<ServiceRecord> Instances(Board board, CloneMember member) => board.Situation.Configuration
        .InstancesOf(member.Name).Select(instance => board.Find(instance.Name)).OfType<ServiceRecord>();
}
