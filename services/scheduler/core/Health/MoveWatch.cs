using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Clones;
using Quorate.Scheduler.Core.Diagnostics;

namespace Quorate.Scheduler.Core.Health;

/// <summary>Follows the status after a drain or a drill's move, until every service that it has disturbed works, or one fails.</summary>
/// <param name="Before">The status before the command.</param>
/// <param name="Drained">The node that must become empty, if any.</param>
internal sealed record MoveWatch(ClusterView Before, NodeName? Drained = null)
{
    /// <summary>Nothing seems to happen while the planner decides, or while agents give their replicas a score.</summary>
    private static readonly TimeSpan IdleTimeMax = TimeSpan.FromSeconds(8);

    /// <summary>For a service that had failed before the command.</summary>
    private static readonly TimeSpan RecoveryTimeMax = TimeSpan.FromSeconds(30);

    /// <summary>False to wait for the recovery of a service that fails.</summary>
    public bool StopsAtFailure { get; init; } = true;

    /// <summary>The services whose failure can be an effect of the command; null for all.</summary>
    private HashSet<ServiceName>? Related { get; init; }

    /// <summary>The services for which someone has given a later command. That command reports whether they start.</summary>
    public ImmutableHashSet<ServiceName> Superseded { get; init; } = [];

    /// <summary>The services that do not work yet, or are still on the drained node.</summary>
    public ImmutableArray<ServiceView> Open { get; private init; } = [];

    public bool HasFailed { get; private init; }

    public bool IsDone => HasFailed || Open.IsEmpty;

    private TimeSpan ActiveAt { get; init; }

    /// <summary>A started service whose record has no check result counts as working.</summary>
    public static bool Works(ServiceView service) => service is
    {
        State: ServiceState.Started, Health: ServiceHealth.Ok or ServiceHealth.Degraded, CheckResult: null or CheckResult.Passed,
    };

    public static string Describe(IEnumerable<ServiceView> services) => PlainText.Line(string.Join("; ", services.Select(service =>
        service is { Health: ServiceHealth.Ok, CheckResult: CheckResult.Pending }
            ? $"{service.Name} (no check has passed on {service.Owner} yet)"
            : service is { CheckResult: CheckResult.Failed, State: ServiceState.Starting or ServiceState.Stopping }
                ? $"{service.Name} (it has failed, and is tried again on {service.Owner}; see quorate why {ShellWord.Of(service.Name)})"
            : $"{service.Name} ({service.State.ToString().ToLowerInvariant()}: {service.HealthReason ?? service.Reason})")));

    /// <summary>Ignores the failures of services that have nothing to do with the moved ones, or with those of the drained node.</summary>
    public MoveWatch About(ClusterConfiguration configuration, params IEnumerable<ServiceName> moved) => this with
    {
        Related = ServiceUsers.With(configuration, moved.Concat(Before.Services.Where(Stays).Select(service => service.Name))
            .Concat(moved.SelectMany(service => CloneCommand.Members(configuration, service, CommandKind.Relocate)))),
    };

    /// <param name="cluster">The current status.</param>
    /// <param name="elapsed">The time since the command.</param>
    public MoveWatch After(ClusterView cluster, TimeSpan elapsed)
    {
        (ServiceView Old, ServiceView Now)[] open =
        [
            .. cluster.Services.LeftJoin(Before.Services, now => now.Name, old => old.Name, (now, old) => (Old: old ?? now, Now: now))
                .Where(pair => Stays(pair.Now) || (IsDisturbed(pair.Old, pair.Now) && IsUnsettled(pair.Old, pair.Now))),
        ];
        bool isActive = cluster.Freshness is Freshness.Stale or Freshness.Unknown
            || open.Any(pair => pair.Now.Owner is not null && !pair.Now.Flags.Contains("no-successor") && !WaitsForPrimary(pair.Now));
        return this with
        {
            Open = [.. open.Select(pair => pair.Now)],
            ActiveAt = isActive ? elapsed : ActiveAt,
            HasFailed = (open.Length > 0 && !isActive && elapsed - ActiveAt >= IdleTimeMax)
                || (StopsAtFailure && open.Any(pair => !Stays(pair.Now) && (IsNewFailure(pair.Old, pair.Now)
                    || (pair.Now.CheckResult == CheckResult.Failed && elapsed >= RecoveryTimeMax)))),
        };

        bool WaitsForPrimary(ServiceView service) => Stays(service) && service.State == ServiceState.Started
            && open.Any(pair => Stays(pair.Now) && pair.Now.Flags.Contains("no-successor"));
    }

    private static bool IsNewFailure(ServiceView old, ServiceView now) => now.State is ServiceState.Failed or ServiceState.Recoverable
        || (now.CheckResult == CheckResult.Failed && old is { State: ServiceState.Started or ServiceState.Starting }
            && old.CheckResult != CheckResult.Failed)
        || HasLostPart(old, now);

    private static bool HasLostPart(ServiceView old, ServiceView now) => now.Flags.Contains("partial") && !old.Flags.Contains("partial");

    private bool Stays(ServiceView service) => Drained is { } node && service.Owner == node;

    /// <summary>A repeated drain also answers for the services that the first one has left down.</summary>
    private bool IsDisturbed(ServiceView old, ServiceView now) => Stays(old)
        || (old is { State: ServiceState.Started or ServiceState.Starting, CheckResult: not CheckResult.Failed } && now.Epoch != old.Epoch
            && (now.CheckResult != CheckResult.Failed || now.IsDisplaced || Related?.Contains(now.Name) != false))
        || (old.IsDisplaced && Before.Nodes.Any(node => node.Name == Drained && node.IsDrained));

    private bool IsUnsettled(ServiceView old, ServiceView now) =>
        now.Health != ServiceHealth.Off && (Superseded.Contains(now.Name) ? IsNewFailure(old, now) : !Works(now) || HasLostPart(old, now));
}
