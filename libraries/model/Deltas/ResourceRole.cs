namespace Quorate.Model.Deltas;

/// <summary>What a resource offers to the other resources of its service.</summary>
public enum ResourceRole
{
    /// <summary>Nothing: it only groups its children.</summary>
    Group,

    /// <summary>A block device.</summary>
    Volume,

    /// <summary>A mounted file system.</summary>
    Mount,

    /// <summary>An NFS export, which only other machines use.</summary>
    Export,

    /// <summary>An IP address.</summary>
    Address,

    /// <summary>A daemon, a guest, or anything else whose needs are unknown.</summary>
    Program,
}
