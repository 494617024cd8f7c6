using System.Collections.Immutable;

namespace Quorate.Model.Fencing;

/// <summary>
/// Decides how a device is operated (rule S6). Switching a fabric device back on gives a running node its disks again, while leaving
/// a power device off only keeps a fenced node down. Any sign of a fabric device therefore outweighs every sign of a power device.
/// </summary>
public static class FenceClassifier
{
    internal const string SbdProvesNothing = "fence_sbd only reads back its own message, so it does not count as fencing. "
        + $"Add a power device, or set {TrustSbd}=\"1\" if the sbd daemon and its watchdog run on every node";

    private const string TrustSbd = "trust_sbd";

    /// <summary>Option names in old configurations, with the two spellings that current agents accept.</summary>
    private static readonly ImmutableArray<(string Old, string Current, string Alias)> RenamedOptions =
    [
        ("hostname", "ipaddr", "ip"), ("udpport", "ipport", "ipport"), ("blade", "port", "plug"), ("modulename", "port", "plug"),
        ("module_name", "port", "plug"), ("partition", "port", "plug"),
    ];

    /// <summary>True for the standard agents that use SCSI persistent reservations. For use where metadata is unavailable.</summary>
    public static bool IsReservationAgent(string agent) => agent is "fence_scsi" or "fence_mpath";

    /// <summary>True for the standard agents that cut access rather than power. For use where metadata is unavailable.</summary>
    public static bool IsFabricAgent(string agent) => IsReservationAgent(agent)
        || agent is "fence_brocade" or "fence_cisco_mds" or "fence_compute" or "fence_ifmib" or "fence_sanbox2";

    /// <summary>False for the standard agents that leave a node's power on. For use where metadata is unavailable.</summary>
    internal static bool MayCutPower(string agent) => !IsFabricAgent(agent) && agent != "fence_kdump";

    /// <summary>A message on the disk stops a node only if a daemon reads it, which the agent cannot tell.</summary>
    internal static bool IsUntrustedSbd(FenceDevice device) =>
        IsAgent(device, "fence_sbd") && device.Options.GetValueOrDefault(TrustSbd) != "1";

    /// <summary>Combines a configured device with its agent's metadata.</summary>
    /// <param name="device">The device as configured.</param>
    /// <param name="metadata">The metadata of its agent.</param>
    /// <param name="keepsServices">True if the node keeps its services running without a lease.</param>
    public static FenceDevice Classify(FenceDevice device, FenceMetadata metadata, bool keepsServices = false)
    {
        string defaultAction = metadata.Defaults.GetValueOrDefault("action", "").ToLowerInvariant();
        bool isFabric = metadata.NeedsUnfencing || metadata.UnfencesOnTarget || defaultAction is "off" or "disable"
            || IsFabricAgent(device.Agent) || UsesNetworkFencing(device);
        bool isPower = metadata.IsDeclared
            ? metadata.Actions.Contains("reboot") || defaultAction == "reboot"
            : device.RequestsPowerOn || (metadata.IsPlainScript && !keepsServices);
        bool staysOff = device.StaysOff || isFabric || !isPower || !metadata.Actions.Contains("on") || metadata.OnlyReboots;
        bool usesKeys = metadata.UnfencesOnTarget || IsReservationAgent(device.Agent) || (!isPower && device.Options.ContainsKey("key"));
        TimeSpan delay = FenceTimeouts.Parse(device.Options.GetValueOrDefault("delay"));
        FenceDevice described = device with { Metadata = metadata };
        PowerKind kind = isPower && !isFabric && metadata.Actions.Contains("status") ? PowerAgents.KindOf(described) : PowerKind.Plain;
        bool isAssumed = !staysOff && !metadata.IsDeclared && !device.RequestsPowerOn && kind == PowerKind.Plain;
        return described with
        {
            StaysOff = staysOff || isAssumed,
            IsPowerAssumed = isAssumed,
            PowerKind = kind,
            CutsPower = isPower && !isFabric && !usesKeys && !IsUntrustedSbd(described),
            Delay = delay,
            Options = WithCurrentNames(device.Options.RemoveRange([TrustSbd, "delay"]), metadata),
            Proof = IsAgent(described, "fence_heuristics") || IsUntrustedSbd(described) ? FenceProof.None
                : !metadata.Actions.Contains("status") || metadata.OnlyReboots || IsAgent(described, "fence_sbd") ? FenceProof.ExitStatus
                : usesKeys ? FenceProof.KeyRemoval
                : FenceProof.Status,
        };
    }

    /// <summary>
    /// False where a periodic check would mislead or do harm. fence_kdump inspects the local kernel, not the target's. fence_rcd_serial
    /// opens the port whose control line resets the node. With network fencing, fence_azure_arm may power machines on.
    /// </summary>
    public static bool CanBeMonitored(FenceDevice device) =>
        device.Metadata.Name is not ("fence_kdump" or "fence_rcd_serial") && !UsesNetworkFencing(device);

    internal static bool IsAgent(FenceDevice device, string prefix) =>
        device.Agent.StartsWith(prefix, StringComparison.Ordinal) || device.Metadata.Name.StartsWith(prefix, StringComparison.Ordinal);

    /// <summary>This option turns fence_azure_arm into a fabric agent without changing its metadata.</summary>
    private static bool UsesNetworkFencing(FenceDevice device) =>
        device.Options.ContainsKey("network_fencing") || device.Options.ContainsKey("network-fencing");

    private static ImmutableSortedDictionary<string, string> WithCurrentNames(
        ImmutableSortedDictionary<string, string> options, FenceMetadata metadata)
    {
        foreach ((string old, string current, string alias) in RenamedOptions)
        {
            if (options.TryGetValue(old, out string? value) && !options.ContainsKey(current) && !options.ContainsKey(alias)
                && !metadata.Defaults.ContainsKey(old) && metadata.Defaults.ContainsKey(current))
            {
                options = options.Remove(old).Add(current, value);
            }
        }

        return options;
    }
}
