using Quorate.Contracts;

namespace Quorate.Scheduler.Core;

/// <summary>
/// Lets a command wait for work that the cluster has begun by itself, such as the rollout of an edit, which the operator cannot foresee.
/// A conflict with another command is still refused.
/// </summary>
internal static class CommandPostponement
{
    /// <summary>Below the time after which an accepted command counts as lost.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(5);

    /// <summary>A service that is not placed this soon after it was added waits for something else.</summary>
    private static readonly TimeSpan FirstPlacementMax = TimeSpan.FromSeconds(10);

    /// <summary>True while commands may be waiting. The transition that ends this must send them again.</summary>
    public static bool IsBusy(ServiceRecord service) => service switch
    {
        { Journey: null } => service.State == ServiceState.Uninitialized,
        { State: ServiceState.Failed } or { State: ServiceState.Recovering, RetryAt: not null } => false,
        { Journey: var journey } => journey is { RequestIds.IsEmpty: true, IsOperators: false, Intent: not Intent.Disable },
    };

    /// <summary>True if the command would be refused only because of that work, which is making progress.</summary>
    public static bool Applies(ServiceSituation situation, CommandKind kind, NodeName? node, DateTimeOffset acceptedAt) =>
        situation is { Service: var service, Membership: { IsQuorate: true, IsLocked: false, IsMaintenance: false } membership }
        && !situation.Configuration.ResourceManager.IsDisabled && IsBusy(service) && Conflicts(service, kind, node)
        && situation.Now - acceptedAt < WaitMax && (service.Journey is not null || situation.Now - service.Since < FirstPlacementMax)
        && ((service.Pending?.Node ?? service.Owner ?? service.Hold?.Node) is not { } worker || membership.IsOnline(worker));

    private static bool Conflicts(ServiceRecord service, CommandKind kind, NodeName? node) => kind switch
    {
        CommandKind.Enable => !service.IsIdle || service.Journey is { Intent: not (Intent.Start or Intent.Recover) },
        // The service is leaving its node already, and a later move could take it back.
        CommandKind.Relocate when node is null => service.Journey?.Intent is not (Intent.Recover or Intent.Failback or Intent.Migrate),
        CommandKind.Ban => service.Journey is { } journey && (service.Owner == node || journey.Target == node),
        _ => kind is CommandKind.Restart or CommandKind.RestartResource or CommandKind.Relocate or CommandKind.Migrate
            or CommandKind.Freeze or CommandKind.Convalesce,
    };
}
