namespace Quorate.Model.Fencing;

/// <summary>The evidence that a device has fenced a node.</summary>
public enum FenceProof
{
    /// <summary>After <c>off</c>, <c>status</c> reports off.</summary>
    Status,

    /// <summary>The agent cannot report an off state, so the fence action itself must succeed.</summary>
    ExitStatus,

    /// <summary>The node's SCSI key was registered, <c>off</c> succeeded, and the key is gone.</summary>
    KeyRemoval,

    /// <summary>The agent is only a condition for the devices after it. It must succeed, but fences nothing.</summary>
    None,
}
