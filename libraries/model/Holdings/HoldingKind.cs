namespace Quorate.Model.Holdings;

/// <summary>What a resource can hold. Holdings of different kinds never overlap.</summary>
public enum HoldingKind
{
    /// <summary>A disk, partition, volume group, logical volume or DRBD resource.</summary>
    Device,

    Address,

    Guest,

    MountPoint,

    /// <summary>A directory as exported to one client.</summary>
    Export,

    /// <summary>A systemd unit or a script.</summary>
    Program,

    /// <summary>A daemon's configuration file.</summary>
    Configuration,

    /// <summary>What any other agent manages, identified by the agent and its parameters.</summary>
    Instance,

    /// <summary>The resource's <c>type:name</c>, under which an agent may keep state.</summary>
    Name,
}
