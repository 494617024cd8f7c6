using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Diagnostics;

/// <summary>The findings about settings of a node that start or stop a service outside cluster control.</summary>
internal static class StarterFindings
{
    public static IEnumerable<FindingView> Of(NodeEvidence node)
    {
        NodeName name = node.Node.Name;
        FindingView warning = new() { Severity = "warning", Check = "autostart", Node = name, Text = "" };
        foreach (ExternalStarter starter in node.Inspection?.Starters ?? [])
        {
            yield return warning with
            {
                Severity = starter.IsCertain ? warning.Severity : "note",
                Service = starter.Service,
                Text = $"{starter.Resource} of {starter.Service} {(starter.IsCertain ? "can" : "may")} start on {name} "
                    + $"outside the cluster's control: {starter.Reason}.",
                Remedy = starter.Remedy,
            };
        }

        foreach (ExternalStarter conflict in node.Inspection?.ShutdownConflicts ?? [])
        {
            yield return warning with
            {
                Check = "shutdown-order",
                Service = conflict.Service,
                Text = $"{conflict.Resource} of {conflict.Service} stops too early when {name} shuts down: {conflict.Reason}.",
                Remedy = conflict.Remedy,
            };
        }

        if (node.Inspection?.StartersIncomplete is { } reason)
        {
            yield return warning with
            {
                Text = $"Cannot check what else starts services on {name}: {reason.TrimEnd('.')}.",
                Remedy = "Correct that, then repeat.",
            };
        }
    }
}
