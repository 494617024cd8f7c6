using System.Collections.Immutable;

namespace Quorate.Model.Fencing;

/// <summary>A fence device as one node's method uses it.</summary>
/// <param name="Name"><c>fencedevice/@name</c>.</param>
/// <param name="Agent"><c>fencedevice/@agent</c>: the program, such as <c>fence_ipmilan</c>; never a path.</param>
/// <param name="StaysOff">True if fencing does not switch it on again: <c>action="off"</c>, or not a power device.</param>
/// <param name="Options">What the agent is told besides the action, by name: the device's own attributes, overridden by the method's.</param>
public sealed record FenceDevice(string Name, string Agent, bool StaysOff, ImmutableSortedDictionary<string, string> Options)
{
    /// <summary>True if the configuration explicitly says <c>action="reboot"</c> or <c>action="on"</c>.</summary>
    public bool RequestsPowerOn { get; init; }

    /// <summary>The agent's metadata; set by <see cref="FenceClassifier"/>.</summary>
    public FenceMetadata Metadata { get; init; } = FenceMetadata.Unreadable;

    /// <summary>The evidence that confirms a fence; set by <see cref="FenceClassifier"/>.</summary>
    public FenceProof Proof { get; init; }

    /// <summary>True if it switches the machine off or resets it; set by <see cref="FenceClassifier"/>.</summary>
    public bool CutsPower { get; init; }

    /// <summary>The wait before <c>off</c>; <see cref="FenceClassifier"/> moves the option <c>delay</c> here.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>Set by <see cref="FenceClassifier"/> for a power device that has a <c>status</c>.</summary>
    internal PowerKind PowerKind { get; init; }

    /// <summary>A script that is taken for a power device, but stays off in case it is a fabric device.</summary>
    internal bool IsPowerAssumed { get; init; }

    /// <summary>Why the device must not be used, as <see cref="SharedOutlets"/> has found; null if it may be.</summary>
    internal string? Conflict { get; init; }
}
