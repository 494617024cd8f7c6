using Quorate.Cli.Import.Cib;

namespace Quorate.Cli.Import.Conversion;

/// <summary>Reports the meta attributes and agents of a service that have no equivalent.</summary>
internal static class MetaFindings
{
    /// <summary>Converted elsewhere, or without an effect on what is converted.</summary>
    private static readonly HashSet<string> Known =
    [
        "target-role", "resource-stickiness", "migration-threshold", "failure-timeout", "priority", "is-managed", "maintenance",
        "promotable",
        "notify", "interleave", "globally-unique", "clone-max", "clone-node-max", "clone-min", "master-max", "master-node-max",
        "promoted-max",
        "promoted-node-max", "description", "ordered", "collocated", "allow-migrate", "critical", "multiple-active", "requires",
    ];

    public static bool IsUnmanaged(Primitive member) => member.Meta.Flag("is-managed") == false || member.Meta.Flag("maintenance") == true;

    public static void Report(ImportedService service, CibDocument cib, ImportReport report)
    {
        foreach (Primitive member in service.Members)
        {
            foreach (NamedValue option in member.Meta.Pairs)
            {
                if ((option.Name != "allow-migrate" || service.Guest is null) && EffectOf(option, member, cib) is { } effect)
                {
                    report.Differs(option.Id, $"{option.Name}={option.Value} is ignored: {effect}");
                }
                else if (!Known.Contains(option.Name))
                {
                    report.Note(option.Id, $"the meta attribute {option.Name} is not used, and not passed to the agent");
                }
            }

            ReportResource(service, member, cib, report);
        }

        if (service.Members.Count > 1)
        {
            report.Note(
                service.Id, "it runs whole or not at all; Pacemaker keeps the earlier members running if a later one starts nowhere");
        }

        if (service.Primary is not null)
        {
            report.Differs(service.Id, "a healthy primary moves if its score is negative or deleted, but not if another is higher");
        }
    }

    private static string? EffectOf(
        NamedValue option, Primitive member, CibDocument cib) => (option.Name, CibText.Boolean(option.Value)) switch
    {
        ("allow-migrate", true) => "the resource moves by a stop and a start; only a guest that is a service of its own migrates",
        ("ordered", true) when member.Top.IsClone && member.Top.Meta.Find("ordered") == option => "the instances start at the same time",
        ("ordered" or "collocated", false) when member.Top.Kind == "group" => "the members run on one node, in their order",
        ("clone-min", _) when CibText.Score(option.Value) > 1 => "a follower needs only the instance on its own node",
        ("interleave", false) => "a follower waits only for the instance on its own node",
        ("critical", false) => "its failures can move the whole service",
        ("multiple-active", _) when option.Value != "block" =>
            "a service that is found on several nodes is blocked until you stop the copies",
        ("requires", _) when option.Value == "nothing" || (option.Value == "quorum" && cib.IsFencingEnabled) =>
            "a service needs quorum, and is taken over only after fencing",
        ("container", _) => "the resource is placed and recovered on its own",
        ("remote-node", _) => "the guest runs, but Quorate manages nothing inside it",
        _ => null,
    };

    private static void ReportResource(ImportedService service, Primitive member, CibDocument cib, ImportReport report)
    {
        if (IsUnmanaged(member))
        {
            report.Differs(member.Id, $"Pacemaker does not manage it, so {service.Id} does not start by itself; if it is adopted while it "
                + "runs, it is managed until you run quorate freeze");
        }

        if (GuestElement.IsGuest(member) && cib.UsesUtilization)
        {
            report.Note(member.Id, "its utilization is no longer updated from libvirt; uses=\"libvirt\" does that for the amounts cpu "
                + "and memory, so rename hv_memory on the nodes too (see placement.md)");
        }

        if (member.Meta["priority"] is { } priority && member.Meta.Score("priority") is null)
        {
            report.Note(member.Id, $"priority={priority} is no number, and counts as 0");
        }

        if (member.Type.StartsWith("SAPHana", StringComparison.Ordinal) || member.Agent == "mssql:ag")
        {
            report.Differs(member.Id, $"{member.Agent} is not tested with Quorate, and may use Pacemaker's tools in ways that fail");
        }

        if (member is { Agent: "linbit:drbd" })
        {
            report.Differs(member.Id, "if drbd.conf names Pacemaker's fence-peer handlers, replace them with Quorate's (see clones.md)");
        }
    }
}
