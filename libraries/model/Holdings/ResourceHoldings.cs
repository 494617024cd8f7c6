using System.Collections.Immutable;
using Quorate.Model.Resources;

namespace Quorate.Model.Holdings;

/// <summary>Derives what resources hold from their agents' parameters, so that a built-in type and its OCF agent agree.</summary>
public static class ResourceHoldings
{
    private const string GuestDirectory = "/etc/libvirt/qemu";

    private static readonly string[] NetworkFileSystems = ["nfs", "nfs4", "cifs", "smb3", "smbfs", "glusterfs", "ceph", "lustre"];
    private static readonly string[] ClusterFileSystems = ["gfs", "gfs2", "ocfs2"];

    /// <summary>What all resources of a tree hold, in start order.</summary>
    public static ImmutableArray<Holding> OfTree(ResourceNode root) => [.. ResourceOrder.Start(root).SelectMany(node => Of(node))];

    /// <summary>What one resource holds, without its children. Empty for a resource that only groups others.</summary>
    public static ImmutableArray<Holding> Of(ResourceNode node)
    {
        if (AgentCall.For(node) is not { Class: not AgentClass.Group } call)
        {
            return [];
        }

        ImmutableArray<Holding> held = [.. Of(node, call).Where(holding => holding.Key.Length > 0)];
        bool isForSharing = held.Any(holding => holding.SharedAs is not null || holding.Kind == HoldingKind.Export);
        return isForSharing ? held : held.Add(Holding.Named(node.Label));
    }

    private static IEnumerable<Holding> Of(ResourceNode node, AgentCall call)
    {
        return (call.Class, call.Provider, call.Type) switch
        {
            (AgentClass.Lsb, _, var file) => [new(HoldingKind.Program, Spelling.OfScript(file), file, node.Label)],
            (AgentClass.Systemd, _, var unit) => [new(HoldingKind.Program, Spelling.OfUnit(unit), unit, node.Label)],
            (_, "heartbeat", "Filesystem") => OfMount(node, Value("device"), Value("directory"), Value("fstype"), Value("options")),
            (_, "quorate", "bind-mount") => [OfPath(HoldingKind.MountPoint, Value("mountpoint"), node)],
            (_, "heartbeat", "IPaddr2" or "IPaddr") => [OfAddress(node, Value("ip")) with { SharedAs = Value("nic") == "lo" ? "" : null }],
            (_, "heartbeat", "IPv6addr") => [OfAddress(node, Value("ipv6addr"))],
            (_, "heartbeat", "LVM-activate") =>
                [OfVolume(node, Value("vgname"), Value("lvname")) with { SharedAs = Value("activation_mode") == "shared" ? "" : null }],
            (_, "heartbeat", "LVM") => [OfVolume(node, Value("volgrpname"), "")],
            (_, "quorate", "drbd") => [OfDrbd(node, Value("resource"))],
            (_, "linbit", "drbd") => [OfDrbd(node, Value("drbd_resource"))],
            (_, "heartbeat", "exportfs") => OfExport(node, Value("directory"), Value("clientspec")),
            (_, "heartbeat", "VirtualDomain") => OfGuest(node, Value("config")),
            (_, "quorate", "container") or (_, "heartbeat", "docker" or "podman") when Value("name") is [_, ..] name =>
                [new(HoldingKind.Instance, $"container/{name}", name, node.Label) { IsCertain = call.Provider == "quorate" }],
            (_, "quorate", "compose") => [OfProject(node, Value("project"), Value("directory"))],
            _ when ConfigurationParameterOf(call) is { } parameter && Value(parameter).Length > 0 =>
                [OfPath(HoldingKind.Configuration, Value(parameter), node) with { IsCertain = !HasDefaultConfiguration(node) }],
            _ => OfInstance(node, call),
        };

        string Value(string parameter) => call.Parameters.GetValueOrDefault(parameter, "");
    }

    private static Holding OfPath(HoldingKind kind, string path, ResourceNode node) => new(kind, Spelling.OfPath(path), path, node.Label);

    private static IEnumerable<Holding> OfMount(ResourceNode node, string source, string directory, string type, string options)
    {
        string[] flags = options.Split(',', StringSplitOptions.TrimEntries);
        bool isNetwork = node.Type.Name == "netfs" || NetworkFileSystems.Contains(type);
        bool isShared = isNetwork || node.Type.Name == "clusterfs" || ClusterFileSystems.Contains(type);
        string? device = isNetwork || flags.Contains("bind") || flags.Contains("rbind") ? null : DeviceKey.Of(source);
        if (device is not null)
        {
            yield return new(HoldingKind.Device, device, source, node.Label) { SharedAs = isShared || flags.Contains("ro") ? "" : null };
        }

        yield return OfPath(HoldingKind.MountPoint, directory, node) with { SharedAs = isShared ? device ?? source.TrimEnd('/') : null };
    }

    private static Holding OfAddress(ResourceNode node, string address) => Spelling.OfAddress(address) is { } key
        ? new(HoldingKind.Address, key, address, node.Label)
        : new(HoldingKind.Address, address.ToUpperInvariant(), address, node.Label) { IsCertain = false };

    private static Holding OfVolume(ResourceNode node, string group, string volume) =>
        new(HoldingKind.Device, DeviceKey.OfVolume(group, volume), $"{group}/{volume}".TrimEnd('/'), node.Label);

    /// <summary>Compose names a project after its directory, and replaces the containers of another one with that name.</summary>
    private static Holding OfProject(ResourceNode node, string project, string directory)
    {
        string name = project.Length > 0 ? project : Spelling.OfPath(directory).Split('/')[^1];
        return new(HoldingKind.Instance, $"compose/{name.ToUpperInvariant()}", $"the Compose project {name}", node.Label);
    }

    private static Holding OfDrbd(ResourceNode node, string resource) =>
        new(HoldingKind.Device, DeviceKey.OfDrbd(resource), $"/dev/drbd/by-res/{resource}", node.Label);

    private static IEnumerable<Holding> OfExport(ResourceNode node, string directory, string clients) =>
        from client in clients.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        let key = $"{client.ToUpperInvariant()}:{Spelling.OfPath(directory)}"
        select new Holding(HoldingKind.Export, key, $"{client}:{directory}", node.Label);

    /// <summary>A guest is identified by its definition. With <c>xmlfile</c>, the resource's name is probably the guest's too.</summary>
    private static IEnumerable<Holding> OfGuest(ResourceNode node, string definition)
    {
        if (node.Type.AcceptsAnyAttribute)
        {
            return [OfPath(HoldingKind.Guest, definition, node)];
        }

        Holding byName = new(HoldingKind.Guest, $"{GuestDirectory}/{node.Name}.xml", node.Name, node.Label);
        string[] directories = node.Attributes.GetValueOrDefault("path", "").Split(':', StringSplitOptions.RemoveEmptyEntries);
        return definition.Length > 0 ? [OfPath(HoldingKind.Guest, definition, node), byName with { IsCertain = false }]
            : [.. directories.Select(directory => byName with { Key = Spelling.OfPath($"{directory}/{node.Name}.xml") }), byName];
    }

    private static string? ConfigurationParameterOf(AgentCall call) => (call.Provider, call.Type) switch
    {
        ("heartbeat", "apache" or "nginx") => "configfile",
        ("heartbeat", "mysql" or "slapd" or "pgsql") => "config",
        ("heartbeat", "named") => "named_config",
        ("quorate", "samba" or "tomcat") => "config_file",
        _ => null,
    };

    /// <summary>Several instances of a daemon may run from the distribution's file, each on its own addresses.</summary>
    private static bool HasDefaultConfiguration(ResourceNode node) => node.Type.Parameters.Any(
        parameter => parameter.Name == "config_file" && parameter.Default == node.Attributes.GetValueOrDefault(parameter.Name));

    /// <summary>
    /// The agent with each unique parameter of its type. The metadata of an <c>ocf</c> resource's agent is on the nodes, so all its
    /// parameters together count, and each path among them, but only as a suggestion.
    /// </summary>
    private static IEnumerable<Holding> OfInstance(ResourceNode node, AgentCall call)
    {
        string agent = $"{call.Provider}:{call.Type}";
        Holding[] unique =
        [
            .. from parameter in node.Type.Parameters
               where parameter.Name == "name" ? Renaming.IsNameSignificant(node) : parameter.IsUnique
               let value = node.Attributes.GetValueOrDefault(parameter.Name, "")
               where value.Length > 0
               select new Holding(HoldingKind.Instance, $"{agent}/{parameter.Name}={value}", $"{agent} ({value})", node.Label),
        ];
        string[] parameters =
        [
            .. call.Parameters.Where(pair => pair.Key is not ("name" or "service_name"))
                .Select(pair => $"{pair.Key}={(pair.Value.StartsWith('/') ? Spelling.OfPath(pair.Value) : pair.Value)}"),
        ];
        return unique.Length > 0 ? unique
            : parameters.Where(parameter => parameter.Contains("=/", StringComparison.Ordinal)).Append(string.Join(' ', parameters))
                .Distinct().Select(key => new Holding(HoldingKind.Instance, $"{agent}/{key}", agent, node.Label) { IsCertain = false });
    }
}
