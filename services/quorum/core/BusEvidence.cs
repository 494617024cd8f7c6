using Quorate.Contracts.V1;

namespace Quorate.Quorum.Core;

/// <summary>
/// The latest period in which nodes received responses over the bus. It tells a replica without a bus, such as that of a witness, that
/// the broker works and a silent node is alone with its fault (rule S3).
/// </summary>
/// <param name="From">The first response of the period, on the replica's clock.</param>
/// <param name="Until">The latest response.</param>
internal sealed record BusEvidence(TimeSpan From, TimeSpan Until)
{
    /// <summary>Adds the latest response that a heartbeat reports. The result is null as long as none has reported any.</summary>
    public static BusEvidence? Note(BusEvidence? known, NodeHeartbeat heartbeat, TimeSpan now, TimeSpan busGrace)
    {
        long age = heartbeat.Sequence - heartbeat.NewestBusAnswer;
        if (heartbeat.NewestBusAnswer == 0 || age > GapMax(busGrace).TotalMilliseconds)
        {
            return known;
        }

        TimeSpan received = now - TimeSpan.FromMilliseconds(age);
        return known is null || received - known.Until > GapMax(busGrace) ? new(received, received)
            : received > known.Until ? known with { Until = received }
            : known;
    }

    /// <summary>The length of the period; null if it has ended.</summary>
    public TimeSpan? WorkedFor(TimeSpan now, TimeSpan busGrace) => now - Until > GapMax(busGrace) ? null : Until - From;

    /// <summary>A node tests the bus every 5 s, or with each heartbeat if that is later. This allows for two lost tests.</summary>
    private static TimeSpan GapMax(TimeSpan busGrace) => busGrace / 3;
}
