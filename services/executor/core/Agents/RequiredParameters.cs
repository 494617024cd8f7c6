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
            case "exportfs":
                // The agent would copy the table of clients by itself, without mountd's lock; the rmtab service does it with.
                variables.TryAdd($"{Prefix}rmtab_backup", "none");
                AddMissing(variables, "fsid", () => FsidIn(variables.GetValueOrDefault($"{Prefix}options", "")) ?? FsidOf(variables.GetValueOrDefault($"{Prefix}directory", "")));
                break;
            case "VirtualDomain":
                AddMissing(variables, "config", () => $"{node.Attributes.GetValueOrDefault("path", GuestDirectory).Split(':')[0].TrimEnd('/')}/{node.Name}.xml");
                break;
        }
    }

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
