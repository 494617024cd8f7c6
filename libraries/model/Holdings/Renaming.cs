using System.Text;
using Quorate.Model.Resources;

namespace Quorate.Model.Holdings;

/// <summary>Recognizes two resource trees that differ only in names and in the spelling of what they hold.</summary>
public static class Renaming
{
    /// <summary>True if the trees have the same resources with the same values. Actions and recovery settings are not compared.</summary>
    public static bool IsPure(ResourceNode before, ResourceNode after) => SignatureOf(before) == SignatureOf(after);

    /// <summary>Why a tree cannot keep running through a pure rename; null if it can.</summary>
    public static string? Obstacle(ResourceNode before, ResourceNode after) => ResourceOrder.Start(before).Zip(ResourceOrder.Start(after))
        .Where(pair => !IsFoundWithoutName(pair.First)
            && (pair.First.Name != pair.Second.Name || !ServiceParametersOf(pair.First).SequenceEqual(ServiceParametersOf(pair.Second))))
        .Select(pair => $"the agent of {pair.First.Label} depends on a name that changes")
        .FirstOrDefault();

    /// <summary>A text that is equal for two trees exactly if they are <see cref="IsPure"/>.</summary>
    internal static string SignatureOf(ResourceNode root)
    {
        StringBuilder signature = new();
        Append(signature, root, root);
        return signature.ToString();
    }

    /// <summary>True if the name selects what runs: a database, a NetBIOS name, a container, or a guest without <c>xmlfile</c>.</summary>
    internal static bool IsNameSignificant(ResourceNode node) => node.Type.Name switch
    {
        "oracledb" or "orainstance" or "oradg" or "oralistener" or "samba" or "smb" or "container" => true,
        "vm" => node.Attributes.GetValueOrDefault("xmlfile", "").Length == 0,
        _ => false,
    };

    /// <summary>XML cannot contain the control characters that delimit the parts.</summary>
    private static void Append(StringBuilder signature, ResourceNode node, ResourceNode root)
    {
        signature.Append('\u0001').Append(node.Type.Name);
        foreach ((string name, string value) in node.Attributes)
        {
            bool isIgnored = name switch
            {
                "name" => !IsNameSignificant(node),
                "service_name" or "svcname" => value == root.Name,
                _ => ReferenceEquals(node, root) && name is "domain" or "depend" or "autostart" or "recovery" or "on_stop_failure",
            };
            if (!isIgnored)
            {
                signature.Append('\0').Append(name).Append('=').Append(IsFoundWithoutName(node) ? Canonical(name, value) : value);
            }
        }

        foreach (ResourceNode child in node.Children)
        {
            Append(signature, child, root);
        }

        signature.Append('\u0002');
    }

    private static string Canonical(string attribute, string value) => attribute switch
    {
        "device" => DeviceKey.Of(value) ?? value,
        "mountpoint" or "file" or "xmlfile" or "source" => Spelling.OfPath(value),
        "address" or "ip" or "ipv6addr" when Spelling.OfAddress(value) is { } address =>
            string.Join('/', value.Split('/', '%').Skip(1).Prepend(address)),
        "unit" => Spelling.OfUnit(value),
        _ => value,
    };

    /// <summary>
    /// True for agents that find their resource by what it holds. Others may keep pid files under the resource's name. A script gets the
    /// names too but rarely uses them; the node checks that before a rename.
    /// </summary>
    private static bool IsFoundWithoutName(ResourceNode node) => AgentCall.For(node) is
        { Class: AgentClass.Group or AgentClass.Lsb or AgentClass.Systemd }
        or { Provider: "quorate", Type: "drbd" or "bind-mount" }
        or
        {
            Provider: "heartbeat",
            Type: "Filesystem" or "IPaddr2" or "IPaddr" or "IPv6addr" or "LVM-activate" or "LVM" or "exportfs" or "VirtualDomain",
        };

    private static IEnumerable<KeyValuePair<string, string>> ServiceParametersOf(ResourceNode node) =>
        node.ServiceParameters?.AsEnumerable() ?? [];
}
