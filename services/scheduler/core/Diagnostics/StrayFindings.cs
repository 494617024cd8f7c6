using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Diagnostics;

/// <summary>The findings of <see cref="Doctor"/> about copies of services that the cluster has not started.</summary>
internal static class StrayFindings
{
    public static IEnumerable<FindingView> Of(ClusterView cluster, IReadOnlyList<NodeEvidence> nodes)
    {
        Dictionary<ServiceName, NodeName?> owners = cluster.Services.ToDictionary(service => service.Name, service => service.Owner);
        var reports =
            from node in nodes
            from copy in node.Inspection?.Strays ?? []
            let owner = owners.GetValueOrDefault(copy.Service)
            where owner != node.Node.Name
            group (Node: node.Node.Name, copy.Resources) by (copy.Service, Owner: owner);
        foreach (var copies in reports)
        {
            (ServiceName service, NodeName? owner) = copies.Key;
            bool isEverywhere = copies.Count() == nodes.Count(node => node.Inspection?.Strays is not null && node.Node.Name != owner);
            foreach ((NodeName node, IReadOnlyList<FoundResource> resources) in copies)
            {
                string names = string.Join(", ", resources.Select(found => found.Resource));
                yield return isEverywhere && nodes.Count > 1 && resources.All(found => found.MayBeHook)
                    ? Finding("note", node, service, $"{names} of {service} reports that it runs on {node}, as it does on every node.",
                        "Unless it is a hook, stop it there.")
                    : owner is not null || copies.Count() > 1
                    ? Finding("critical", node, service, $"{service} also runs on {node}, where the cluster has not started it: {names}.",
                        $"Stop that copy on {node}.")
                    : Finding("warning", node, service, $"{service} runs on {node} outside the cluster's control: {names}.",
                        $"Stop it there, or run: quorate enable {ShellWord.Of(service)}");
            }
        }

        foreach (NodeEvidence node in nodes.Where(node => node.Inspection is { UncheckedServices: > 0 }))
        {
            string text = $"{node.Node.Name} cannot tell whether it runs a stray copy of {node.Inspection?.UncheckedServices} service(s).";
            yield return Finding("warning", node.Node.Name, null, text, "Run their status actions there: one fails or does not end.");
        }
    }

    private static FindingView Finding(string severity, NodeName node, ServiceName? service, string text, string remedy) =>
        new() { Severity = severity, Check = "stray", Node = node, Service = service, Text = text, Remedy = remedy };
}
