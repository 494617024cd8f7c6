using System.Xml.Linq;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;

namespace Quorate.Model.Editing;

/// <summary>Adds, changes and removes fence devices in the text of a <c>cluster.conf</c>.</summary>
internal static class FenceEdits
{
    /// <summary>Defines a device. Each of <paramref name="nodes"/>, <c>NODE</c> or <c>NODE=PLUG</c>, gets it in the named method.</summary>
    /// <remarks>Without a method, it gets a new one, unless it is a further power supply of the node.</remarks>
    public static EditResult Add(
        string text, string name, string agent, string? method, IReadOnlyList<string> nodes, IReadOnlyList<Assignment> options) =>
        EditResult.Of(text, root => Find(root, name) is not null
            ? $"fence device {name} already exists; change it with `quorate device set`"
            : Apply(root.Section("fencedevices").Append("fencedevice", name), [new("agent", agent), .. options])
                ?? nodes.Select(node => Attach(root, name, agent, method, node.Split('=', 2))).FirstOrDefault(no => no is not null));

    public static EditResult Set(string text, string name, IReadOnlyList<Assignment> options) =>
        EditResult.Of(text, root => Find(root, name) is { } device ? Apply(device, options) : Unknown(name));

    /// <summary>A method goes as a whole: with one of two power supplies left, it would report a running node as fenced.</summary>
    public static EditResult Remove(string text, string name) => EditResult.Of(text, root =>
    {
        XElement? device = Find(root, name);
        device?.Remove();
        Nodes(root).Elements("fence").Elements("method").Where(method => method.Elements().Any(use => use.Text("name") == name)).Remove();
        Nodes(root).Elements("unfence").Elements().Where(use => use.Text("name") == name).Remove();
        Nodes(root).Elements().Where(part => part is { Name.LocalName: "fence" or "unfence", HasElements: false }).Remove();
        return device is null ? Unknown(name) : null;
    });

    private static string Unknown(string name) => $"fence device {name} does not exist; `quorate device list` shows them";

    private static string? Apply(XElement device, IReadOnlyList<Assignment> options) =>
        options.Any(option => option.Name == "name") ? "a device cannot be renamed" : Assignment.Apply(device, options);

    private static IEnumerable<XElement> Nodes(XElement root) => root.Elements("clusternodes").Elements("clusternode");

    private static XElement? Find(XElement root, string name) =>
        root.Elements("fencedevices").Elements("fencedevice").FirstOrDefault(device => device.Text("name") == name);

    /// <summary>In a method of its own, each of two outlets would confirm a fence while the machine runs on the other.</summary>
    private static XElement? FindOtherSupply(XElement root, XElement fence, string name, string? plug)
    {
        XElement? added = Find(root, name);
        return !PowerAgents.IsOutlet(added?.Text("agent")) ? null : fence.Elements("method").FirstOrDefault(method =>
            method.Elements("device").Select(use => (Use: use, Device: Find(root, use.Text("name") ?? "")))
                .Where(known => PowerAgents.IsOutlet(known.Device?.Text("agent"))).ToArray() is [_, ..] outlets
            && outlets.All(known => AddressOf(known.Device) != AddressOf(added)
                || (PlugOf(known.Use) ?? PlugOf(known.Device)) != (plug ?? PlugOf(added))));

        static string? AddressOf(XElement? device) => (string?)(device?.Attribute("ip") ?? device?.Attribute("ipaddr"));
        static string? PlugOf(XElement? element) => (string?)(element?.Attribute("plug") ?? element?.Attribute("port"));
    }

    private static string? Attach(XElement root, string name, string agent, string? method, string[] nodeAndPlug)
    {
        if (Nodes(root).FirstOrDefault(known => known.Text("name") == nodeAndPlug[0]) is not { } node)
        {
            return $"there is no node {nodeAndPlug[0]}";
        }

        XElement fence = node.Section("fence");
        XElement use = ((method is null ? FindOtherSupply(root, fence, name, nodeAndPlug.ElementAtOrDefault(1)) : null)
            ?? fence.Elements("method").FirstOrDefault(known => known.Text("name") == (method ?? name))
            ?? fence.Append("method", method ?? name)).Append("device", name);
        use.SetAttributeValue("plug", nodeAndPlug.ElementAtOrDefault(1));
        if (agent is "fence_scsi" or "fence_mpath")
        {
            node.Section("unfence").Add(new XElement("device", use.Attributes(), new XAttribute("action", "on")));
        }

        return null;
    }
}
