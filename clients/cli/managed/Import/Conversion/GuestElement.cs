using System.Text.RegularExpressions;
using System.Xml.Linq;
using Quorate.Cli.Import.Cib;

namespace Quorate.Cli.Import.Conversion;

/// <summary>Converts the parameters of VirtualDomain into the attributes of a <c>vm</c>.</summary>
internal static partial class GuestElement
{
    private static readonly string[] Converted =
    [
        "config", "hypervisor", "snapshot", "monitor_scripts", "remoteuri", "migrateuri", "migrate_options", "migration_transport",
        "migration_user", "migration_network_suffix",
    ];

    /// <summary>A guest does not start without what these prepare.</summary>
    private static readonly string[] NeedTheAgent = ["backingfile", "stateless", "copyindirs", "start_resources", "seapath"];

    public static bool IsGuest(Primitive primitive) => primitive is { Class: "ocf", Agent: "heartbeat:VirtualDomain" };

    /// <summary>A <c>vm</c> always moves by migration, so a guest that may not migrate keeps its agent.</summary>
    public static bool CanMigrate(Primitive primitive) => IsGuest(primitive) && !primitive.Top.IsClone
        && primitive.Meta.Flag("allow-migrate") == true && primitive.Parameters["config"] is { Length: > 0 }
        && !primitive.Parameters.Pairs.Any(pair => NeedTheAgent.Contains(pair.Name) && IsSet(pair));

    public static void Fill(XElement vm, Primitive guest, CibDocument cib, ImportReport report)
    {
        string? Given(string name) => guest.Parameters[name] is { Length: > 0 } value ? value : null;
        void Set(string name, string? value) => vm.SetAttributeValue(name, string.IsNullOrWhiteSpace(value) ? null : value.Trim());

        Set("xmlfile", Given("config"));
        Set("hypervisor_uri", Given("hypervisor"));
        Set("snapshot", Given("snapshot"));
        Set("status_program", string.Join(" && ", Given("monitor_scripts")?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? []));
        Match uri = Hypervisor().Match(Given("hypervisor") ?? "qemu:///system");
        Set("migration_uri", Given("remoteuri") ?? (!uri.Success ? null : string.Concat(
            uri.Groups["scheme"].Value, Given("migration_transport")?.Insert(0, "+"), "://",
            Given("migration_user") is { } user ? $"{user}@" : "", "%s", uri.Groups["rest"].Value)));
        string? stream =
            Given("migrateuri") ?? (Given("migration_network_suffix") is null ? null : Given("migrateport")?.Insert(0, "tcp:%n:"));
        Set("migrate_options", $"{Given("migrate_options")} {stream?.Insert(0, "--migrateuri=")}");
        if (Given("migration_network_suffix") is { } suffix)
        {
            Set("migration_mapping", string.Join(',', cib.ClusterNodes.Select(node =>
                $"{node.Name}:{node.Name.Insert(node.Name.Split('.')[0].Length, suffix)}")));
        }

        foreach (NamedValue pair in guest.Parameters.Pairs.Where(pair => !Converted.Contains(pair.Name) && IsSet(pair)))
        {
            if (pair.Name != "migrateport" && !pair.Name.Contains("set_utilization_", StringComparison.Ordinal))
            {
                report.Differs(pair.Id, $"a <vm> has no equivalent of the parameter {pair.Name} (see resource-types.md)");
            }
        }
    }

    private static bool IsSet(NamedValue pair) => pair.Value.Length > 0 && CibText.Boolean(pair.Value) != false;

    [GeneratedRegex("^(?<scheme>[^:]+)://[^/:]*(?<rest>.*)$")]
    private static partial Regex Hypervisor();
}
