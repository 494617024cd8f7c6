using Quorate.Contracts;

namespace Quorate.Executor.Core.Guarding;

/// <summary>
/// <code>
/// Recovering ──▶ Serving ◀──▶ Ending
///     │           │   ▼         │
///     │           │ HandingOver │
///     │           ▼   ▼         │
///     └────────▶ Leaving ◀──────┘
///                   ▼
///                  Left
/// </code>
/// </summary>
internal enum GuardPhase
{
    /// <summary>Stopping what the previous guard left.</summary>
    Recovering,

    /// <summary>An incarnation accepts requests.</summary>
    Serving,

    /// <summary>Still serving, while the services move to other nodes before a shutdown.</summary>
    HandingOver,

    /// <summary>Stopping all services; a new incarnation follows.</summary>
    Ending,

    /// <summary>Stopping all services; the guard then exits.</summary>
    Leaving,

    Left,
}

/// <summary>The phase and lease of a guard, and their transitions (rules S7 and S9). Instants are CLOCK_BOOTTIME milliseconds.</summary>
/// <param name="Incarnation">The current or last one; null before the first.</param>
/// <param name="OnLeaseLoss">What happens when the lease expires.</param>
internal sealed record GuardState(Incarnation? Incarnation, OnLeaseLoss OnLeaseLoss)
{
    public GuardPhase Phase { get; private init; }

    /// <summary>0 before the incarnation's first lease.</summary>
    public long LeaseDeadline { get; private init; }

    /// <summary>When the services stop unless the lease is renewed; null if they do not.</summary>
    public long? StopsAt => LeaseDeadline == 0 ? null
        : OnLeaseLoss == OnLeaseLoss.Stop ? LeaseDeadline
        : OnLeaseLoss == OnLeaseLoss.Keep && (RideThrough ?? KeepMilliseconds) is > 0 and var keep ? LeaseDeadline + keep : null;

    /// <summary>The limit of the mode keep that is stored with the lease. No lease changes it.</summary>
    public long? RideThrough { get; init; }

    /// <summary><see cref="StopsAt"/> if the other nodes rely on it, so that the stop deadline counts even if the guard hangs.</summary>
    public long? PromisedStop => OnLeaseLoss == OnLeaseLoss.Stop || RideThrough is not null ? StopsAt : null;

    private long KeepMilliseconds { get; init; }

    public bool IsServing => Phase is GuardPhase.Serving or GuardPhase.HandingOver;

    public bool IsLeaving => Phase is GuardPhase.Leaving or GuardPhase.Left;

    public bool HasLease(long now) => LeaseDeadline > now;

    public bool HasExpired(long now) => LeaseDeadline > 0 && LeaseDeadline <= now;

    /// <summary>Why a request for an incarnation is refused; null if it is not.</summary>
    public string? Refuse(Incarnation incarnation) =>
        !IsServing ? "this incarnation is over: everything is being stopped"
        : incarnation != Incarnation ? $"incarnation {incarnation} is not the current one"
        : null;

    /// <summary>A change to or from stopping, and a new limit, need a lease that has not expired.</summary>
    public string? RefusePolicy(GuardRequest.SetOnLeaseLoss set, long now) => Refuse(set.Incarnation)
        ?? (HasExpired(now) && (set.OnLeaseLoss == OnLeaseLoss.Stop || OnLeaseLoss == OnLeaseLoss.Stop || set.RideThroughMilliseconds > 0)
            ? "the lease has run out" : null);

    /// <summary>Null if the lease is ignored. A lease only grows, and an expired one returns only if services were kept running.</summary>
    public GuardState? Renew(GuardRequest.Lease lease, long now) =>
        (IsServing || Phase == GuardPhase.Leaving) && lease.Incarnation == Incarnation && lease.DeadlineMilliseconds > LeaseDeadline
        && !(HasExpired(now) && OnLeaseLoss == OnLeaseLoss.Stop)
            ? this with { LeaseDeadline = lease.DeadlineMilliseconds, KeepMilliseconds = lease.KeepMilliseconds ?? KeepMilliseconds }
            : null;

    /// <summary>A shutdown was requested. Services are handed over only once, and only if the scheduler can move them.</summary>
    public GuardState Shutdown(bool runsServices, long now) =>
        Phase == GuardPhase.Serving && runsServices && HasLease(now) && OnLeaseLoss != OnLeaseLoss.Maintenance
            ? this with { Phase = GuardPhase.HandingOver }
            : End(isLeaving: true);

    /// <summary>The incarnation must end.</summary>
    public GuardState End(bool isLeaving) => this with
    {
        Phase = Phase switch
        {
            GuardPhase.Left => Phase,
            _ when isLeaving => GuardPhase.Leaving,
            GuardPhase.HandingOver => GuardPhase.Leaving,
            GuardPhase.Serving => GuardPhase.Ending,
            _ => Phase,
        },
    };

    /// <summary>The instant from which the stop deadline counts; 0 for now, as after a lease that was held beyond its end.</summary>
    public long StopCountsFrom(long now) => PromisedStop is { } promised && promised <= now ? promised
        : OnLeaseLoss != OnLeaseLoss.Stop && LeaseDeadline < now ? 0 : LeaseDeadline;

    /// <summary>Stopping is over: the next incarnation begins, unless the guard is leaving.</summary>
    public GuardState Finish(Incarnation next) => IsLeaving
        ? Exit()
        : this with { Phase = GuardPhase.Serving, Incarnation = next, LeaseDeadline = 0 };

    public GuardState Exit() => this with { Phase = GuardPhase.Left, LeaseDeadline = 0 };
}
