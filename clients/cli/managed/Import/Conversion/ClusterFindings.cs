using System.Xml.Linq;
using Quorate.Cli.Import.Cib;
using Quorate.Scheduler.Core.Diagnostics;

namespace Quorate.Cli.Import.Conversion;

/// <summary>Reports the cluster options, node settings and sections that have no equivalent.</summary>
internal static class ClusterFindings
{
    /// <summary>Converted elsewhere, written by Pacemaker itself, or reported below for the values that matter.</summary>
    private static readonly HashSet<string> Known =
    [
        "dc-version", "cluster-infrastructure", "cluster-name", "last-lrm-refresh", "expected-quorum-votes", "have-watchdog",
        "symmetric-cluster", "stop-all-resources", "default-resource-stickiness", "is-managed-default", "default-action-timeout",
        "fencing-enabled", "fencing-action", "no-quorum-policy", "maintenance-mode", "start-failure-is-fatal", "placement-strategy",
        "startup-fencing", "node-health-strategy", "shutdown-lock", "enable-acl", "priority-fencing-delay", "fencing-watchdog-timeout",
        "stop-orphan-resources", "stop-removed-resources", "enable-startup-probes",
    ];

    /// <summary>These tune Pacemaker's own daemons.</summary>
    private static readonly HashSet<string> Tuning =
    [
        "batch-limit", "cluster-delay", "cluster-ipc-limit", "cluster-recheck-interval", "concurrent-fencing", "crmd-transition-delay",
        "transition-delay", "crmd-integration-timeout", "crmd-finalization-timeout", "join-integration-timeout",
        "join-finalization-timeout",
        "dc-deadtime", "election-timeout", "fence-reaction", "fencing-reaction",
        "migration-limit", "node-action-limit", "node-health-base", "node-health-green", "node-health-red", "node-health-yellow",
        "node-pending-timeout", "pe-error-series-max", "pe-input-series-max", "pe-warn-series-max", "remove-after-stop",
        "shutdown-lock-limit", "stop-orphan-actions", "cancel-removed-actions", "fence-remote-without-quorum",
    ];

    private static readonly string[] Sections =
        ["crm_config", "nodes", "resources", "constraints", "rsc_defaults", "op_defaults", "fencing-topology", "tags"];

    public static void Report(CibDocument cib, FenceMethods fencing, ImportReport report)
    {
        foreach (NamedValue option in cib.Properties.Pairs)
        {
            string name = option.Name.Replace('_', '-').Replace("stonith", "fencing", StringComparison.Ordinal);
            if (EffectOf(name, option.Value, cib, fencing) is { } effect)
            {
                report.Differs(option.Id, $"{option.Name}={option.Value} is ignored: {effect}");
            }
            else if (Tuning.Contains(name))
            {
                report.Note(option.Id, $"{option.Name} tunes Pacemaker itself, and is not used");
            }
            else if (!Known.Contains(name))
            {
                report.Differs(option.Id, $"the cluster option {option.Name} is left out; an agent that reads it finds it unset");
            }
        }

        foreach (XElement set in cib.Section("crm_config").Concat(cib.Section("nodes").Elements())
            .Where(set => set.Element("rule") is not null))
        {
            report.Differs(set.Id(), "its rule is evaluated once, for the present time");
        }

        foreach (CibNode node in cib.Nodes)
        {
            ReportNode(node, report);
        }

        foreach (XElement element in cib.Configuration.Elements().Where(section => !Sections.Contains(section.Name.LocalName)).Elements())
        {
            report.Differs(Usage.Mark(element).Id(), element.Parent?.Name.LocalName switch
            {
                "alerts" => "the alert is left out; configure Quorate's alerts instead (see monitoring.md)",
                "acls" => "access rules are left out; give the users tokens instead (see security.md)",
                var section => $"<{section}> is unknown, and is left out",
            });
        }
    }

    private static string? EffectOf(
        string name, string value, CibDocument cib, FenceMethods fencing) => (name, CibText.Boolean(value)) switch
    {
        ("fencing-enabled", false) when !cib.IsFencingEnabled => $"Quorate never takes over without fencing; {fencing.WithoutDevices}",
        ("no-quorum-policy", _) when value != "stop" && cib.ClusterNodes.Length > 2 => "nodes without quorum stop their services",
        ("maintenance-mode", true) => "Quorate starts, checks and recovers the services",
        ("start-failure-is-fatal", false) => "after a failed start the next node is tried at once",
        ("placement-strategy", _) when value is not ("default" or "balanced") =>
            "of equal nodes with enough capacity, a service takes the one that stays emptiest",
        ("migration-limit", _) when CibText.Score(value) > 0 => "the guests of a node can migrate at the same time",
        ("batch-limit" or "node-action-limit", _) when CibText.Score(value) > 0 =>
            "each node has its own limits; set Quorate__ConcurrentStarts and Quorate__ConcurrentStops (see settings.md)",
        ("load-threshold", _) => "operations are not throttled by a node's load",
        ("fencing-timeout", _) => "set Quorate__FenceTimeoutSeconds instead (see settings.md)",
        ("fencing-max-attempts", _) => "fencing is repeated until it succeeds",
        ("shutdown-escalation", _) => "a node that shuts down has Quorate's time limit (see maintenance.md)",
        ("enable-acl", true) => "access is controlled by tokens (see security.md)",
        ("startup-fencing", false) => "a node that has been a member is fenced if it is missing when the cluster starts",
        ("node-health-strategy", _) when value != "none" =>
            "#health attributes move nothing; use Quorate's health checks (see recovery.md)",
        ("shutdown-lock", true) => "services leave a node that shuts down, unless you run quorate lock",
        ("priority-fencing-delay", _) when CibText.Duration(value) > TimeSpan.Zero => "fence delays do not depend on where services run",
        ("fencing-watchdog-timeout", _) when CibText.Duration(value) != TimeSpan.Zero =>
            "Quorate uses the watchdog itself once sbd is stopped, and waits for its own timeout (see lease.md)",
        ("stop-orphan-resources" or "stop-removed-resources", false) => "a service that you remove is stopped",
        ("enable-startup-probes", false) => "a starting node checks all resources",
        _ => null,
    };

    private static void ReportNode(CibNode node, ImportReport report)
    {
        if (node.IsRemote)
        {
            report.Differs(node.Name, "remote and guest nodes are not supported; nothing runs on this one");
            return;
        }

        foreach (NamedValue state in node.Transient.Then(node.Permanent).Pairs.Where(IsState)
            .Where(pair => CibText.Boolean(pair.Value) == true))
        {
            report.Differs(state.Id, state.Name == "standby"
                ? $"{node.Name} is in standby, and will take services; run quorate drain {node.Name} once it has joined"
                : $"{node.Name} is in maintenance, and its services will be managed");
        }

        foreach (NamedValue pair in node.Permanent.Pairs.Where(pair => !IsState(pair)))
        {
            report.Differs(node.Name, $"its permanent attribute {pair.Name} is not copied; unless its agent sets it again, run: "
                + $"quorate attributes set {ShellWord.Quote(node.Name)} {ShellWord.Quote(pair.Name)} {ShellWord.Quote(pair.Value)}");
        }

        static bool IsState(NamedValue pair) => pair.Name is "standby" or "maintenance";
    }
}
