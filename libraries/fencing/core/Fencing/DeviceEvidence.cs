using Quorate.Contracts;

namespace Quorate.Quorum.Core.Fencing;

/// <summary>What has been seen of one power device and one node.</summary>
/// <param name="Device">The device's name.</param>
/// <param name="Settings">A digest of its agent and options when it was last used.</param>
internal sealed record DeviceEvidence(string Device, string Settings)
{
    /// <summary>The report that waits for the node's next sign of life.</summary>
    public OffReport? Open { get; init; }

    /// <summary>In a pair, two processes can report the same fence.</summary>
    public Incarnation? LastFenced { get; init; }

    /// <summary>The last power-off that a new boot followed.</summary>
    public DateTimeOffset? SwitchedAt { get; init; }

    /// <summary>The last of these that was a drill.</summary>
    public DateTimeOffset? DrilledAt { get; init; }

    /// <summary>A power-off that the machine survived. Only a drill that a new boot follows clears it.</summary>
    public DateTimeOffset? RefutedAt { get; init; }

    /// <summary>A check reported the running machine as off. A check that reports it as on clears this, and so does an edit.</summary>
    public bool MisreportsStatus { get; init; }

    public DeviceEvidence With(OffReport report) => report.Occasion switch
    {
        OffOccasion.Acknowledgement => this with { Open = report },
        OffOccasion.Fence or OffOccasion.Drill when report.Incarnation != LastFenced =>
            this with { Open = report, LastFenced = report.Incarnation },
        OffOccasion.DiscardedFence when RefutedAt is null => this with { Open = Open ?? report },
        OffOccasion.Check when !MisreportsStatus => this with { Open = Open ?? report },
        _ => this,
    };

    public DeviceEvidence With(BootVerdict verdict) => ((Open, verdict) switch
    {
        ({ Occasion: OffOccasion.Check }, BootVerdict.SameBoot) => this with { MisreportsStatus = true },
        ({ } report, BootVerdict.SameBoot) => this with { RefutedAt = report.At },
        ({ Occasion: OffOccasion.Fence } report, BootVerdict.NewBoot) => this with { SwitchedAt = report.At },
        ({ Occasion: OffOccasion.Drill } report, BootVerdict.NewBoot) =>
            this with { SwitchedAt = report.At, DrilledAt = report.At, RefutedAt = null, MisreportsStatus = false },
        _ => this,
    }) with { Open = null };
}
