using System.Text.RegularExpressions;
using Quorate.Model.Configuration;

namespace Quorate.Model.Fencing;

/// <summary>Finds two nodes whose power devices switch the same machine, as after a line was copied.</summary>
internal static partial class SharedOutlets
{
    /// <summary>Without one of these, an agent can choose the machine by the node's name.</summary>
    private static readonly string[] Selectors = ["plug", "port", "domain", "uuid"];

    public static bool AreSame(FenceDevice one, FenceDevice other) => OutletOf(one) is { } outlet && outlet == OutletOf(other);

    /// <summary>Only first methods count, because guests of one host may share the host's device as a fallback.</summary>
    public static IEnumerable<(ClusterNode Node, string Device, string Defect)> Find(IEnumerable<ClusterNode> nodes) =>
        from node in nodes
        from device in node.FenceMethods.Take(1).SelectMany(method => method.Devices)
        group (Node: node, Device: device.Name) by OutletOf(device) into users
        where users.Key is not null
        from use in users.DistinctBy(use => use.Node.Name).Skip(1)
        select (use.Node, use.Device,
            $"it has the same address and port as a device of {users.First().Node.Name}, so a fence can switch off the wrong machine; "
            + "correct one of them");

    private static string? OutletOf(FenceDevice device) =>
        FenceClassifier.MayCutPower(device.Agent) && (Selectors.Any(device.Options.ContainsKey) || ManagementBoard().IsMatch(device.Agent))
            ? $"{device.Agent}\n{string.Join('\n', device.Options.Remove("delay"))}" : null;

    [GeneratedRegex("^fence_(amt|drac|idrac|ilo|imm|ipmilan|redfish)", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex ManagementBoard();
}
