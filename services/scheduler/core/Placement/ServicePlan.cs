using System.Collections.Immutable;
using Quorate.Contracts;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>The planner's word on one service.</summary>
public sealed record ServicePlan
{
    public required ServiceName Service { get; init; }

    public required PlacementAction Action { get; init; }

    /// <summary>Where it shall run: the target of a start, takeover or relocation, the owner of one that stays; null otherwise.</summary>
    public NodeName? Node { get; init; }

    /// <summary>Every configured node, in the configured order.</summary>
    public required ImmutableArray<NodeScore> Scores { get; init; }

    /// <summary>Why, in plain words.</summary>
    public required string Reason { get; init; }

    /// <summary>True if <see cref="Reason"/> becomes the service's reason although nothing else changes.</summary>
    internal bool IsReasonShown { get; init; }

    /// <summary>True if the service is ready to start, and no node can take it.</summary>
    internal bool HasNoNode { get; init; }

    /// <summary>True for a start on another node than the first choice, which would have left another service down.</summary>
    internal bool IsDiverted { get; init; }

    /// <summary>The node that the service gets when others have left or arrived.</summary>
    internal NodeName? AwaitedNode { get; init; }

    /// <summary>The dependency without which the service cannot start.</summary>
    internal ServiceName? AwaitedService { get; init; }

    /// <summary>True if <see cref="ServiceRecord.StoppedFor"/> is no longer why the service is down.</summary>
    internal bool EndsDependencyStop { get; init; }

    /// <summary>True sets <see cref="DependencyStop.HasReleasedRoom"/>.</summary>
    internal bool ReleasesRoom { get; init; }

    /// <summary>The plan that takes its place until <see cref="MovePacing"/> gives it a turn; null if it never waits.</summary>
    internal ServicePlan? Deferral { get; init; }

    internal bool GivesNode =>
        Action is PlacementAction.Start or PlacementAction.TakeOver or PlacementAction.Relocate or PlacementAction.Migrate;

    /// <summary>True if a running service is to leave its node.</summary>
    internal bool Interrupts => Action is PlacementAction.Stop or PlacementAction.Relocate or PlacementAction.Migrate;

    /// <summary>The next <see cref="ServiceRecord.IsDormant"/>; null keeps it.</summary>
    internal bool? IsDormant { get; init; }

    /// <summary>For a promotion: the next <see cref="ServiceRecord.ElectedWith"/>.</summary>
    internal int? ElectedWith { get; init; }

    /// <summary>True for a promotion that needs no search, because all instances were checked for the demotion just before.</summary>
    internal bool AreInstancesChecked { get; init; }

    /// <summary>True if a running service was judged by its rules, so that the next three values replace those of its record.</summary>
    internal bool IsJudged { get; init; }

    internal string? NoSuccessor { get; init; }

    internal string? NoReplica { get; init; }

    internal DateTimeOffset? OutrankedSince { get; init; }

    /// <summary>The step of a rename, which is applied in place of <see cref="Action"/>; null for none.</summary>
    internal RenameStep? Rename { get; init; }

    /// <summary>The nodes that are still to be looked at once it is at rest; null when nothing changes about that.</summary>
    public ImmutableArray<NodeName>? Newcomers { get; init; }

    /// <summary>The next <see cref="ServiceRecord.PlacedBy"/>; null if this plan did not weigh the nodes under the active rules.</summary>
    internal string? PlacedBy { get; init; }

    /// <summary>True for a move because it may not stay: a migration that fails is then retried.</summary>
    public bool MustLeave { get; init; }

    /// <summary>For a stop: how long its hard dependents may take. Null derives that from the configuration.</summary>
    public TimeSpan? DependentsTimeout { get; init; }

    /// <summary>For <see cref="PlacementAction.AwaitDependents"/>: the dependents that are still running.</summary>
    public ImmutableArray<ServiceName> AwaitedDependents { get; init; } = [];

    /// <summary>For <see cref="PlacementAction.ContinueStop"/>: one sentence for each dependent that cannot be stopped first.</summary>
    public ImmutableArray<string> UnstoppedDependents { get; init; } = [];

    /// <summary>Set for the stop of a dependent ahead of its dependency.</summary>
    public DependencyStop? StoppedFor { get; init; }

    /// <summary>
    /// True for a start where it is held and may run by an older configuration with what others are to get: it is stopped there first, and proven so.
    /// </summary>
    public bool StopsFirst { get; init; }

    /// <summary>True for the start of a service that has gained or changed a resource since it last ran.</summary>
    public bool IsChangedSinceLastRun { get; init; }

    /// <summary>For <see cref="PlacementAction.GiveUp"/>: what the waiting commands are told.</summary>
    public ResultCode Result { get; init; } = ResultCode.Fail;

    /// <summary>The record with what this plan leaves for later plans; the same instance if that is nothing new.</summary>
    internal ServiceRecord NoteIn(ServiceRecord record)
    {
        if (Newcomers is { } newcomers && record.Owner is not null && !newcomers.SequenceEqual(record.Newcomers))
        {
            record = record with { Newcomers = newcomers };
        }

        if (IsJudged && (NoSuccessor, NoReplica, OutrankedSince) != (record.NoSuccessor, record.NoReplica, record.OutrankedSince))
        {
            record = record with { NoSuccessor = NoSuccessor, NoReplica = NoReplica, OutrankedSince = OutrankedSince };
        }

        if (ReleasesRoom && record.StoppedFor is { HasReleasedRoom: false } stop)
        {
            record = record with { StoppedFor = stop with { HasReleasedRoom = true } };
        }

        record = EndsDependencyStop && record.StoppedFor is not null ? record with { StoppedFor = null } : record;
        record = IsDormant is { } isDormant && isDormant != record.IsDormant ? record with { IsDormant = isDormant } : record;
        return PlacedBy is null || PlacedBy == record.PlacedBy ? record : record with { PlacedBy = PlacedBy };
    }
}
