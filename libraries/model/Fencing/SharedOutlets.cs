using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Model.Fencing;

/// <summary>Finds two nodes whose power devices switch the same machine, as after a line was copied.</summary>
internal static partial class SharedOutlets
{
    /// <summary>Without one of these, an agent can choose the machine by the node's name.</summary>
    private static readonly string[] Selectors = ["plug", "port", "domain", "uuid"];

    public static bool AreSame(FenceDevice one, FenceDevice other) => OutletOf(one) is { } outlet && outlet == OutletOf(other);

    /// <summary>Sets <see cref="FenceDevice.Conflict"/>. Nothing tells which of the two nodes is right, so both get it.</summary>
    /// <remarks>Only first methods count, because guests of one host may share the host's device as a fallback.</remarks>
    public static ImmutableArray<ClusterNode> Mark(ImmutableArray<ClusterNode> nodes)
    {
        ILookup<string?, NodeName> users = nodes
            .SelectMany(node => node.FenceMethods.Take(1).SelectMany(method => method.Devices), (node, device) => (node.Name, device))
            .ToLookup(use => OutletOf(use.device), use => use.Name);
        return [.. nodes.Select(node => node.FenceMethods is not [var first, .. var rest] ? node : node with
        {
            FenceMethods = [first with { Devices = [.. first.Devices.Select(device => Marked(node.Name, device))] }, .. rest],
        })];

        FenceDevice Marked(NodeName node, FenceDevice device) =>
            OutletOf(device) is not { } outlet || users[outlet].Except([node]).ToArray() is not [var other, ..] ? device : device with
            {
                Conflict = $"it has the same address and port as a device of {other}, and is not used, because it could switch off "
                    + "the wrong machine; correct one of them",
            };
    }

    /// <summary>The options without those that only set times or logging, which cannot change what the device switches.</summary>
    public static IEnumerable<KeyValuePair<string, string>> WithoutTuning(FenceDevice device) => device.Options.Where(option =>
        option.Key is not ("delay" or "power_wait" or "retry_on" or "stonith_status_sleep" or "verbose" or "verbose_level" or "debug_file")
        && !option.Key.EndsWith("_timeout", StringComparison.Ordinal));

    /// <summary>A warning for each outlet that several nodes name, where <see cref="Mark"/> allows that.</summary>
    public static IEnumerable<string> InLaterMethods(ImmutableArray<ClusterNode> nodes) =>
        from node in nodes
        from device in node.FenceMethods.SelectMany(method => method.Devices)
        where device.Conflict is null
        group (Node: node.Name, Device: device.Name) by OutletOf(device) into uses
        let users = uses.Select(use => use.Node).Distinct().ToArray()
        where uses.Key is not null && users.Length > 1
        select $"{string.Join(" and ", users)} name the same BMC or outlet "
            + $"({string.Join(", ", uses.Select(use => use.Device).Distinct())}), "
            + "which switches one machine; that is correct only for guests of one host";

    /// <summary>
    /// The board of a standard IPMI or Redfish agent, whatever the login is. These agents ignore a plug unless it stands for the address.
    /// </summary>
    private static string? BoardOf(FenceDevice device)
    {
        string? Option(params string[] names) =>
            names.Select(name => device.Options.GetValueOrDefault(name)).OfType<string>().FirstOrDefault();

        return !SingleMachineBoard().IsMatch(device.Agent) || Option("port_as_ip", "ipmitool_path") is not null
            || Option("ip", "ipaddr", "hostname") is not { } address ? null
            : string.Join(
                '\n', address.ToUpperInvariant(), Option("ipport", "udpport") is { } port and not ("623" or "443") ? port : "",
                Option("target"), Option("systems_uri", "systems-uri"), Option("redfish_uri", "redfish-uri"));
    }

    private static string? OutletOf(FenceDevice device) => BoardOf(device) ?? OptionsOf(device);

    private static string? OptionsOf(FenceDevice device) =>
        FenceClassifier.MayCutPower(device.Agent) && (Selectors.Any(device.Options.ContainsKey) || ManagementBoard().IsMatch(device.Agent))
            ? $"{device.Agent}\n{string.Join('\n', WithoutTuning(device))}" : null;

    [GeneratedRegex("^fence_(amt|drac|idrac|ilo|imm|ipmilan|redfish)", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex ManagementBoard();

    [GeneratedRegex(
        "^fence_(idrac|ilo[345]|imm|ipmilan|ipmilanplus|redfish)$", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex SingleMachineBoard();
}
