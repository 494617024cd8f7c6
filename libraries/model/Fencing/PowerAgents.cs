namespace Quorate.Model.Fencing;

/// <summary>What the metadata of the standard power agents does not tell.</summary>
/// <remarks>Source: get_power_status of each agent in fence-agents 4.12. The names are prefixes.</remarks>
internal static class PowerAgents
{
    private static readonly string[] Hypervisors =
    [
        "fence_aliyun", "fence_aws", "fence_azure_arm", "fence_lpar", "fence_pve", "fence_rhevm", "fence_skalar", "fence_vbox",
        "fence_virsh", "fence_virt", "fence_vmware", "fence_xvm",
    ];

    private static readonly string[] Outlets =
    [
        "fence_apc", "fence_cdu", "fence_cyberpower", "fence_eaton", "fence_emerson", "fence_eps", "fence_ipdu", "fence_lindypdu",
        "fence_netio", "fence_raritan", "fence_tripplite", "fence_wti",
    ];

    private static readonly string[] Clouds =
    [
        "fence_aliyun", "fence_aws", "fence_azure_arm", "fence_gce", "fence_ibm_powervs", "fence_ibm_vpc", "fence_openstack",
    ];

    private static readonly string[] WithoutSleep = [.. Outlets, "fence_docker", "fence_dummy"];

    /// <summary>True if the agent switches one power supply of a machine.</summary>
    public static bool IsOutlet(string? agent) => Outlets.Any(name => agent?.StartsWith(name, StringComparison.Ordinal) == true);

    /// <summary>True for an agent that finds no status, and so fails every action, while its instance stops or starts.</summary>
    public static bool FailsInTransition(FenceDevice device) => Clouds.Any(name => FenceClassifier.IsAgent(device, name));

    /// <summary>True for an agent that is built on fencing.py. Its <c>off</c> says when the machine was off already.</summary>
    public static bool IsStandard(FenceDevice device) => device.Metadata.Defaults.ContainsKey("power_timeout");

    /// <param name="device">A power device with its metadata.</param>
    public static PowerKind KindOf(FenceDevice device) =>
        Hypervisors.Any(name => FenceClassifier.IsAgent(device, name)) ? PowerKind.Hypervisor
        : IsStandard(device) && !device.RequestsPowerOn && !WithoutSleep.Any(name => FenceClassifier.IsAgent(device, name))
            ? PowerKind.Board
        : PowerKind.Plain;
}
