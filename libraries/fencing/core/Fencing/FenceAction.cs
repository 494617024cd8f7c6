namespace Quorate.Quorum.Core.Fencing;

/// <summary>What a fence agent is told to do.</summary>
public enum FenceAction
{
    Off,

    Status,

    On,

    /// <summary>Replaces <see cref="Off"/> for an agent that can only reset.</summary>
    Reboot,

    /// <summary><c>status</c> before <c>off</c>, to confirm that the node's SCSI key is registered.</summary>
    CheckKey,

    /// <summary>Checks that the device is reachable.</summary>
    Monitor,
}
