using System.Text.RegularExpressions;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Dashboard.Adding;

/// <summary>The parameters that a form asks for. OCF agents describe their own; the rule files of the built-in types do not.</summary>
internal static class AgentParameters
{
    /// <summary>By <c>TYPE.ATTRIBUTE</c>, or by <c>ATTRIBUTE</c> for all built-in types.</summary>
    internal static readonly IReadOnlyDictionary<string, string> Descriptions = new Dictionary<string, string>
    {
        ["name"] = "Identifies the resource among those of its type.",
        ["service.name"] = "The name in commands and status output.",
        ["vm.name"] = "The guest's name in libvirt.",
        ["domain"] = "The failover domain: the nodes that may run the service, and their order.",
        ["autostart"] = "With 0, the service is disabled until an operator enables it.",
        ["exclusive"] = "From 1, the service runs alone on its node. A lower number displaces a higher one.",
        ["recovery"] = "After a failed check: restart, restart-disable, relocate or disable.",
        ["depend"] = "A service that must be started first.",
        ["depend_mode"] = "hard also stops this service while the other one is down. soft only orders the starts.",
        ["max_restarts"] = "Restarts allowed within restart_expire_time. By default 3 in 10 minutes; 0 means no limit.",
        ["restart_expire_time"] = "The period in which restarts are counted, such as 10m.",
        ["on_stop_failure"] = "After a failed stop, hold blocks starts elsewhere, and fence fences the node.",
        ["priority"] = "Lower numbers are placed and started first. Unset, it counts as 1.",
        ["service.nfslock"] = "With 1, NFS locks move with the service.",
        ["xmlfile"] = "The guest's libvirt definition. Without it or path, the guest defined in libvirt is started.",
        ["vm.path"] = "Directories that are searched for NAME.xml, separated by colons.",
        ["snapshot"] = "A directory in which a stop saves the guest, instead of shutting it down.",
        ["migrate"] = "live, or pause to suspend the guest during a migration.",
        ["migration_uri"] = "The target of a migration. %s is the node.",
        ["migration_mapping"] = "Other host names for migrations, as node:host,node:host.",
        ["migrate_options"] = "More arguments for virsh migrate.",
        ["tunnelled"] = "With 1, a migration uses libvirt's own connection.",
        ["no_kill"] = "With 1, a stop fails instead of destroying a guest that does not shut down.",
        ["status_program"] = "A shell command that succeeds when the guest is ready.",
        ["hypervisor_uri"] = "The libvirt connection, such as qemu:///system.",
        ["address"] = "The IPv4 or IPv6 address, with an optional prefix length, such as 192.0.2.10/24.",
        ["monitor_link"] = "With 0, a check passes although the interface has no link.",
        ["prefer_interface"] = "The interface that gets the address, if the node has it.",
        ["sleeptime"] = "Seconds to wait after the address is removed.",
        ["family"] = "inet or inet6. It is taken from the address.",
        ["mountpoint"] = "The directory on which it is mounted.",
        ["fs.device"] = "The block device: a path, LABEL=label or UUID=uuid.",
        ["clusterfs.device"] = "The block device: a path, LABEL=label or UUID=uuid.",
        ["fstype"] = "The file system's type. Without it, the type is detected.",
        ["netfs.fstype"] = "nfs (the default), nfs4 or cifs.",
        ["options"] = "Mount options, separated by commas.",
        ["nfsclient.options"] = "Export options, such as rw,no_root_squash.",
        ["force_unmount"] = "With 1, a stop kills the processes that use the mount point.",
        ["force_fsck"] = "With 1, fsck runs before every mount.",
        ["quick_status"] = "With 1, checks read only the mount table.",
        ["self_fence"] = "With 1, a failed stop fences the node, and the service is recovered elsewhere.",
        ["nfsrestart"] = "With 1, force_unmount also restarts the NFS server's threads.",
        ["fs.fsid"] = "The file system id of the NFS exports inside it.",
        ["host"] = "The file server's name or address.",
        ["export"] = "The exported path or share on the file server.",
        ["no_unmount"] = "With 1, a stop leaves the file system mounted.",
        ["source"] = "The directory that appears at the mount point.",
        ["vg_name"] = "The volume group.",
        ["lv_name"] = "One logical volume. Without it, the whole group is activated.",
        ["directory"] = "The directory of the Compose project, on every node.",
        ["image"] = "The container's image, with its tag.",
        ["resource"] = "The resource's name in DRBD's configuration.",
        ["target"] = "The clients that may mount the export: a host, network or wildcard.",
        ["file"] = "The script's absolute path, the same on every node.",
        ["unit"] = "The systemd unit, such as nginx.service.",
        ["reserved"] = "With 1, the default here, the nodes disable the unit, and only the owner can start it.",
        ["agent"] = "The OCF agent, as PROVIDER:TYPE.",
        ["config_file"] = "The server's configuration file.",
        ["startup_wait"] = "Seconds that the server may take to start.",
        ["shutdown_wait"] = "Seconds after which a stop kills the server.",
        ["user"] = "The account that owns the Oracle installation.",
        ["home"] = "The directory ORACLE_HOME.",
        ["instance"] = "The Db2 instance.",
        ["SID"] = "The SAP system id.",
        ["DBTYPE"] = "The database vendor's code, such as ORA or DB6.",
        ["InstanceName"] = "The SAP instance, as SID_INSTANCE_HOST.",
        ["sybase_home"] = "The Sybase installation directory.",
        ["sybase_ase"] = "The server's directory below sybase_home.",
        ["sybase_ocs"] = "The Open Client directory below sybase_home.",
        ["sybase_user"] = "The account that runs the server.",
        ["server_name"] = "The server's name in the interfaces file.",
        ["interfaces_file"] = "The path of the interfaces file.",
        ["login_file"] = "A file whose first line is: normal USER/PASSWORD",
        ["start_timeout"] = "Seconds for a start. 0 means the action's timeout.",
        ["shutdown_timeout"] = "Seconds for a stop. 0 means the action's timeout.",
        ["deep_probe_timeout"] = "Seconds for a deep check. 0 means the action's timeout.",
    };

    /// <summary>The required parameters first, and none that has no effect.</summary>
    public static IReadOnlyList<AgentParameterView> Of(AgentView agent) =>
    [
        .. (agent.Name.Contains(':', StringComparison.Ordinal) ? OfOcf(agent)
            : agent.Name.StartsWith("fence_", StringComparison.Ordinal) ? OfFence(agent) : OfBuiltIn(agent))
            .DistinctBy(parameter => parameter.Name)
            .OrderBy(parameter => !IsNeeded(parameter)),
    ];

    /// <summary>True if the operator must enter a value.</summary>
    public static bool IsNeeded(AgentParameterView parameter) => parameter.IsRequired && string.IsNullOrEmpty(parameter.Default);

    /// <summary>The paragraphs of an agent's description, without Markdown.</summary>
    public static IEnumerable<string> NotesOf(AgentView agent) =>
        Regex.Replace(agent.Description, @"\[([^\]]+)\]\([^)]+\)|`", "$1").Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The element's own attribute <c>name</c> also serves as an agent's parameter of that name.</summary>
    private static IEnumerable<AgentParameterView> OfOcf(AgentView agent) => agent.Parameters
        .Where(parameter => parameter.Name is not ("" or "agent"))
        .Prepend(new()
        {
            Name = "name",
            IsRequired = true,
            Description = agent.Parameters.FirstOrDefault(own => own.Name == "name")?.Description ?? "Identifies the resource.",
        });

    /// <summary>The cluster sets the action, and each node has its own plug.</summary>
    private static IEnumerable<AgentParameterView> OfFence(AgentView agent) =>
    [
        new() { Name = "name", IsRequired = true, Description = "Identifies the device." },
        new() { Name = "nodes", IsRequired = true, Description = "The nodes that it fences, as NODE or NODE=PLUG, separated by commas." },
        .. agent.Parameters.Where(option => option.Name is not ("action" or "plug" or "port" or "nodename" or "help" or "version")),
    ];

    private static IEnumerable<AgentParameterView> OfBuiltIn(AgentView type) =>
        from parameter in type.Parameters
        where !parameter.Description.StartsWith("No effect", StringComparison.Ordinal)
        let text = Descriptions.GetValueOrDefault($"{type.Name}.{parameter.Name}") ?? Descriptions.GetValueOrDefault(parameter.Name)
        select parameter with { Description = text ?? parameter.Description };
}
