using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Agents;

/// <summary>Translates the migration attributes of a <c>vm</c> into the parameters of VirtualDomain and its replacement.</summary>
internal static class GuestMigration
{
    private const string Prefix = "OCF_RESKEY_";

    /// <summary>Adds the destination to a <c>migrate_to</c>. The invocation of any other resource type is returned unchanged.</summary>
    public static AgentInvocation WithDestination(AgentInvocation run, ResourceNode guest, NodeName target)
    {
        if (guest.Type.Name != "vm")
        {
            return run;
        }

        string Attribute(string name) => guest.Attributes.GetValueOrDefault(name, "");
        string host = HostOf(target, Attribute("migration_mapping"));
        string uri = Attribute("migration_uri")
            .Replace("%s", host, StringComparison.Ordinal)
            .Replace("%n", host, StringComparison.Ordinal)
            .Replace("xenmigr:", "xen+ssh:", StringComparison.Ordinal);
        string tunnel = BooleanText.Parse(Attribute("tunnelled")) == true ? "--tunnelled --p2p" : "";

        // These schemes name the memory stream; all others name the destination's libvirtd.
        bool isStream = uri.Split(':')[0] is "tcp" or "rdma" or "unix";
        ImmutableSortedDictionary<string, string> variables = run.Environment
            .SetItem($"{Prefix}CRM_meta_migrate_target", host)
            .SetItem($"{Prefix}migrateuri", isStream ? uri : "")
            .SetItem($"{Prefix}remoteuri", isStream || uri == "auto" ? "" : uri)
            .SetItem($"{Prefix}migration_transport", Attribute("hypervisor_uri").Contains('+') ? "" : "ssh")
            .SetItem($"{Prefix}migrate_options", $"{tunnel} {Attribute("migrate_options")}".Trim()
                .Replace("%n", host, StringComparison.Ordinal));
        return run with { Environment = variables };
    }

    /// <summary>Looks a node up in <c>node:host,node:host</c>. A node that is not listed is reached by its own name.</summary>
    private static string HostOf(NodeName node, string mapping) => mapping.Split(',')
        .Select(pair => pair.Split(':', 2, StringSplitOptions.TrimEntries))
        .FirstOrDefault(pair => pair is [var name, not ""] && name == node.Value)?[1] ?? node.Value;
}
