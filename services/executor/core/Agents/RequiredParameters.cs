using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Agents;

/// <summary>What OCF agents insist on, and rgmanager's types never asked for: the same on every node.</summary>
internal static class RequiredParameters
{
    private const string Prefix = "OCF_RESKEY_";
    private const string GuestDirectory = "/etc/libvirt/qemu";
    private const string FsidOption = "fsid=";
    private const int UuidBytes = 16;
    private const int HostNameMax = 64;

    /// <summary>Adds what is missing.</summary>
    /// <param name="node">The resource.</param>
    /// <param name="agent">What runs it.</param>
    /// <param name="variables">What the configuration gives.</param>
    public static void Add(ResourceNode node, AgentCall agent, ImmutableSortedDictionary<string, string>.Builder variables)
    {
        foreach ((string name, string value) in node.ServiceParameters ?? ImmutableSortedDictionary<string, string>.Empty)
        {
            variables[Prefix + name] = value;
        }

        if (agent is not { Class: AgentClass.Ocf, Provider: "heartbeat" })
        {
            return;
        }

        ReplacementAgent.AddTo(variables, node);
        switch (agent.Type)
        {
            case "Filesystem" when node.Type.Name == "fs" && node.Attributes.GetValueOrDefault("force_unmount", "").Length == 0:
                // Only Quorate's agent can spare other services, so any other still gets force_unmount=false.
                variables["OCF_QUORATE_KILL_HOLDERS"] = "1";
                break;
            case "exportfs":
                // The agent would copy the table of clients by itself, without mountd's lock; the rmtab service does it with.
                variables.TryAdd($"{Prefix}rmtab_backup", "none");
                if (node.Type.Name == "nfsclient" && FsidIn(node.Attributes.GetValueOrDefault("options", "")) is { } option)
                {
                    variables[$"{Prefix}fsid"] = option;
                }

                AddMissing(variables, "fsid", () => FsidIn(variables.GetValueOrDefault($"{Prefix}options", "")) ?? FsidOf(variables.GetValueOrDefault($"{Prefix}directory", "")));
                break;
            case "VirtualDomain":
                AddMissing(variables, "config", () => $"{node.Attributes.GetValueOrDefault("path", GuestDirectory).Split(':')[0].TrimEnd('/')}/{node.Name}.xml");
                if (node.Type.Agent?.ReplacedBy is not null && node.Attributes.GetValueOrDefault("hypervisor") is "qemu" or "xen")
                {
                    AddMissing(variables, "hypervisor", () => $"{node.Attributes["hypervisor"]}:///system");
                }

                break;
            case "nfsserver" when node.Type.Agent?.ReplacedBy is not null:
                // The default scope is the node's host name, and NFSv4.1 clients reclaim nothing from a server with another scope.
                string scope = node.Attributes.GetValueOrDefault("krbhost") is { Length: > 0 } host ? host : node.Name;
                AddMissing(variables, "nfs_server_scope", () => AsHostName(scope));
                break;
        }
    }

    /// <summary>The nfsserver agent passes the scope to hostname(1) through a shell. Other text is replaced by its digest.</summary>
    private static string AsHostName(string text) =>
        text.Length <= HostNameMax && text.Split('.', '-').All(part => part.Length > 0 && part.All(char.IsAsciiLetterOrDigit))
            ? text
            : FsidOf(text);

    private static void AddMissing(ImmutableSortedDictionary<string, string>.Builder variables, string parameter, Func<string> value)
    {
        if (string.IsNullOrEmpty(variables.GetValueOrDefault(Prefix + parameter)))
        {
            variables[Prefix + parameter] = value();
        }
    }

    /// <summary>The one among the options, which the agent would replace; null for none.</summary>
    private static string? FsidIn(string options) =>
        options.Split(',').Select(option => option.Trim()).FirstOrDefault(option => option.StartsWith(FsidOption, StringComparison.Ordinal))?[FsidOption.Length..];

    /// <summary>An id that follows from the exported directory, as a UUID: clients go on with the handles they have when another node exports it.</summary>
    private static string FsidOf(string directory) => new Guid(SHA256.HashData(Encoding.UTF8.GetBytes(directory)).AsSpan(0, UuidBytes)).ToString("D");
}
