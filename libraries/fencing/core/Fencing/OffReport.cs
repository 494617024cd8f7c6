using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Quorum.Core.Fencing;

/// <summary>The occasion on which a device reported a machine as off. The numbers are stored.</summary>
internal enum OffOccasion
{
    Fence = 0,

    /// <summary>A periodic check of an online node.</summary>
    Check = 1,

    /// <summary>A fence by a server of a pair whose peer continued too. A later boot says nothing for such a device.</summary>
    DiscardedFence = 2,

    /// <summary>The fence of a healthy node, which has no other reason to boot.</summary>
    Drill = 3,

    /// <summary>An operator said so, while the node could still ride through. The device's name is empty.</summary>
    Acknowledgement = 4,
}

/// <summary>What the next sign of life shows about an <see cref="OffReport"/>.</summary>
internal enum BootVerdict
{
    SameBoot,
    NewBoot,

    /// <summary>The node has not reported its boot.</summary>
    Unknown,
}

/// <summary>A power device's report that a machine is off, which the node's next heartbeats confirm or refute.</summary>
/// <param name="Occasion">Why the device was asked.</param>
/// <param name="Incarnation">The node's incarnation at that time.</param>
/// <param name="Boot">The boot of that incarnation; null if it reported none.</param>
/// <param name="At">For display.</param>
/// <param name="Era">With <paramref name="Sequence"/>, the position of the database, read after the report.</param>
/// <param name="Sequence">See <paramref name="Era"/>.</param>
internal sealed record OffReport(OffOccasion Occasion, Incarnation Incarnation, string? Boot, DateTimeOffset At, int Era, long Sequence)
{
    /// <summary>A node that receives nothing counts as alive once new heartbeats have kept arriving for this long.</summary>
    public static readonly TimeSpan DeafTime = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Null if the heartbeat may have been sent before the report, because messages can be late. One that names a later position of the
    /// database was sent afterwards.
    /// </summary>
    /// <param name="heartbeat">The node's newest.</param>
    /// <param name="heardFor">For how long heartbeats have arrived since the report, by both the sender's and the receiver's clock.</param>
    public BootVerdict? Judge(NodeHeartbeat heartbeat, TimeSpan heardFor) =>
        heardFor < DeafTime && !(heartbeat.HighestArbiter is { } seen && (seen.Era, seen.Sequence).CompareTo((Era, Sequence)) > 0) ? null
        : Boot is not null && heartbeat.Boot is not null ? heartbeat.Boot == Boot ? BootVerdict.SameBoot : BootVerdict.NewBoot
        : heartbeat.Incarnation == Incarnation ? BootVerdict.SameBoot
        : BootVerdict.Unknown;
}
