namespace Quorate.Contracts.V1;

/// <summary>What a node does by itself when its lease runs out, in milliseconds from the expiry. Stored when granted; loss and time fencing use the stored one (rule S4).</summary>
public sealed record NodePromise
{
    /// <summary>Within this time after expiry all services are proven stopped or destroyed. At least 500.</summary>
    public required long StopDeadlineMilliseconds { get; init; }

    /// <summary>The time a watchdog or reboot may take on top; 0 where stopping is proven in another way.</summary>
    public required long WatchdogMilliseconds { get; init; }

    /// <summary>True when a guard destroys what it cannot stop: only then does time count as fencing (rule S7).</summary>
    public required bool IsSelfFencing { get; init; }

    /// <summary>
    /// What the node does then. Anything but stop is said before its guard acts by it, and stop only once its guard does, so that the
    /// arbiter never counts on more than the guard keeps. Null means stop.
    /// </summary>
    public OnLeaseLoss? OnLeaseLoss { get; init; }

    /// <summary>True once the guard acts by <see cref="OnLeaseLoss"/> and has it on disk.</summary>
    public bool IsOnLeaseLossApplied { get; init; }

    /// <summary>True if a hardware watchdog can enforce the end of a ride-through.</summary>
    public bool CanEnforceRideThrough { get; init; }

    /// <summary>With <c>keep</c>, the enforced time from the expiry until the stop deadline begins to count. Null if none is.</summary>
    public long? RideThroughMilliseconds { get; init; }

    /// <summary>
    /// The lease time that the node asks for, 200 to 600000. None of its leases lasts longer from the sending of this heartbeat. Null
    /// keeps the stored time.
    /// </summary>
    public long? TtlMilliseconds { get; init; }

    /// <summary>How long the node's lease lasts from the sending of this heartbeat; 0 if it has none. At most 600000.</summary>
    public long LeaseLeftMilliseconds { get; init; }
}
