namespace Quorate.Contracts.V1;

/// <summary>What a node's boots have shown about one of its power devices.</summary>
public sealed record FenceDeviceHistory
{
    /// <summary><c>fencedevice/@name</c>.</summary>
    public required string Device { get; init; }

    /// <summary>The last power-off with the present options that a new boot followed; null if there was none.</summary>
    public DateTimeOffset? SwitchedAt { get; init; }

    /// <summary>The last of these that was a drill. After any other, the node may have booted for another reason.</summary>
    public DateTimeOffset? DrilledAt { get; init; }

    /// <summary>When it confirmed a power-off that the machine survived. It is not used until a drill passes, which clears this.</summary>
    public DateTimeOffset? RefutedAt { get; init; }

    /// <summary>True while its status says that the running machine is off. It is not used meanwhile.</summary>
    public bool MisreportsStatus { get; init; }
}
