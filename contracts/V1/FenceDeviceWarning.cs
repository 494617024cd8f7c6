namespace Quorate.Contracts.V1;

/// <summary>A finding of the periodic check of a fence device, in <see cref="MembershipChanged"/>.</summary>
public sealed record FenceDeviceWarning
{
    /// <summary>The node that the device fences.</summary>
    public required NodeName Node { get; init; }

    /// <summary><c>fencedevice/@name</c>.</summary>
    public required string Device { get; init; }

    /// <summary>The quorum replica that ran the check.</summary>
    public required string Replica { get; init; }

    /// <summary>The problem, its effect and the remedy. Contains no secrets.</summary>
    public required string Text { get; init; }

    /// <summary>Set if the warning says why the fencing of this incarnation waits. <see cref="Device"/> is then empty.</summary>
    public Incarnation? WaitingIncarnation { get; init; }
}
