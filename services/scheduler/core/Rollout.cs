using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;
using Quorate.Scheduler.Core.Health;
using Quorate.Scheduler.Core.Placement;

namespace Quorate.Scheduler.Core;

/// <summary>Finds the services on which a configuration change has not taken effect.</summary>
/// <remarks>
/// A service that the change edited must work, unless it is not meant to. A service tied to an edited one must do so only if its state has
/// changed since. Any other service counts only while it runs by an older definition, so an unrelated failure does not fail the change.
/// </remarks>
/// <param name="situation">The cluster after its active configuration was evaluated.</param>
/// <param name="before">The configuration before the change; null if there was none.</param>
/// <param name="appliedAt">When the change was stored.</param>
public sealed class Rollout(PlacementSituation situation, ClusterConfiguration? before, DateTimeOffset appliedAt)
{
    private ClusterConfiguration Active => situation.Configuration;

    /// <summary>The services that are in progress, wait or have failed, by name.</summary>
    public IEnumerable<RolloutServiceView> Outstanding()
    {
        HashSet<ServiceName> edited = [.. Edited()];
        HashSet<ServiceName> tied = edited.Count == 0 ? [] : [.. new PlacementScope(Active).Tied(edited)];
        HashSet<ServiceName> users = ServiceUsers.With(Active, edited);
        IEnumerable<RolloutServiceView?> all =
            from record in situation.Services.OrderBy(service => service.Name)
            let isConcerned = edited.Contains(record.Name)
                || (tied.Contains(record.Name) && (users.Contains(record.Name) || record.Checks?.Result != CheckResult.Failed)
                    && (record.Since >= appliedAt || record.State == ServiceState.Started))
            select Behind(record) ?? (isConcerned ? StatusOf(record, edited.Contains(record.Name)) : null);
        return all.OfType<RolloutServiceView>();
    }

    private static RolloutServiceView Waiting(ServiceRecord record, string reason) =>
        new() { Name = record.Name, HasFailed = false, Reason = reason };

    private static RolloutServiceView Failed(ServiceRecord record, string reason) => Waiting(record, reason) with { HasFailed = true };

    private static string StateOf(ServiceRecord record) => $"{record.State.ToString().ToLowerInvariant()}: {record.Reason}";

    private IEnumerable<ServiceName> Edited() =>
        before is null || before.ResourceManager.IsDisabled != Active.ResourceManager.IsDisabled
            ? situation.Services.Select(record => record.Name)
            : ConfigurationDelta.Between(before, Active).Services.Select(service => service.Name).Concat(
                Active.Services.Where(service => before.PlacementRulesOf(service.Name) != Active.PlacementRulesOf(service.Name)
                    || before.FindService(service.Name)?.Dependencies.SequenceEqual(service.Dependencies) != true)
                    .Select(service => service.Name));

    /// <summary>The status of a service that runs by an older definition or older placement rules; otherwise null.</summary>
    private RolloutServiceView? Behind(ServiceRecord record)
    {
        ServiceChange? change = situation.Changes.GetValueOrDefault(record.Name);
        bool isBehind = change is not null || record.Journey is { Intent: Intent.Reconfigure }
            || (record.State == ServiceState.Started && AffectedServices.HasNewRules(situation, record));
        return record.Owner is null || !isBehind ? null
            : Waiting(record, Obstacle(record) ?? (change is { Kind: ServiceChangeKind.Defer } ? change.Reason : StateOf(record)));
    }

    private RolloutServiceView? StatusOf(ServiceRecord record, bool isEdited)
    {
        ServiceDefinition? definition = Active.FindService(record.Name);
        return record switch
        {
            { Checks: { } checks, IsSwitchedOff: false } when definition is not null && checks.HasFailedSince(appliedAt)
                && (!isEdited || checks.FailedWith == Active.Digest) =>
                Failed(record, $"it has failed since the change: {checks.Cause}"),
            { Journey: not null } or { IsIdle: false } => Waiting(record, Obstacle(record) ?? StateOf(record)),
            { IsRemoved: true } when definition is null => null,
            { State: ServiceState.Failed } => Failed(record, StateOf(record)),
            { Owner: not null } => Running(record, isEdited),
            { Hold: not null } when definition is null => Waiting(record, StateOf(record)),
            { State: ServiceState.Disabled } when record.Since >= appliedAt && record.RunsBy == Active.Digest
                && definition?.Recovery is RecoveryPolicy.Disable or RecoveryPolicy.RestartDisable => Failed(record, StateOf(record)),
            { State: ServiceState.Disabled, IsRemoved: false } or { AwaitsOperator: true } or { AwaitsTransition: true } => null,
            _ when definition is null || Active.ResourceManager.IsDisabled => null,
            _ when IncompleteServices.Describe(definition) is { } incomplete => Failed(record, incomplete),
            { StartFailures: > 0 } when Obstacle(record) is null => Failed(record, StateOf(record)),
            _ => Waiting(record, Obstacle(record) ?? PlanOf(record) ?? StateOf(record)),
        };
    }

    private RolloutServiceView? Running(ServiceRecord record, bool isEdited) => record switch
    {
        { Owner: { } owner } when situation.Membership.OnlineIncarnation(owner) != record.OwnerIncarnation =>
            Waiting(record, $"its owner {owner} is not online"),
        _ when !situation.Membership.IsQuorate || Active.ResourceManager.IsDisabled => Waiting(record, Obstacle(record) ?? StateOf(record)),
        { IsPartial: true } or { NotStarted: not null } when isEdited =>
            Failed(record, $"it runs without some of its resources: {record.NotStarted ?? record.Reason}"),
        { AwaitsCheck: true } when isEdited || record.Since >= appliedAt =>
            Waiting(record, $"it has not passed a check on {record.Owner} yet"),
        _ => null,
    };

    /// <summary>The planner's reason, because the record of a service that was never placed has none.</summary>
    private string? PlanOf(ServiceRecord record) => Plans[record.Name].FirstOrDefault()?.Reason;

    private ILookup<ServiceName, ServicePlan> Plans =>
        field ??= FaultIsolatingPlanner.Plan(situation, new PlacementEvent.Sweep()).Services.ToLookup(plan => plan.Service);

    private string? Obstacle(ServiceRecord record) => situation.Membership switch
    {
        _ when situation.Parked.Contains(record.Name) => "it is parked (quarantined) after an internal error",
        _ when record.IsFrozen => "it is frozen",
        { IsQuorate: false } => "the cluster is not quorate",
        { IsMaintenance: true } => "the cluster is in maintenance",
        { IsLocked: true } => "the cluster is locked",
        _ => null,
    };
}
