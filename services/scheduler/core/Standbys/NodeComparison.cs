using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Rules;

namespace Quorate.Scheduler.Core.Standbys;

/// <summary>Compares what each service depends on between its eligible nodes.</summary>
internal static class NodeComparison
{
    public const string Missing = "missing";

    private const string Membership = "membership";

    /// <summary>The write bits are not compared, because they vary with the umask.</summary>
    private const int ReadAndExecute = 0b101_101_101;

    private static readonly string[] Kinds = ["package", "user", "group", Membership, "file"];

    /// <param name="configuration">The one that the nodes were asked about.</param>
    /// <param name="responses">Of the online nodes; null for one that did not respond.</param>
    /// <param name="only">Null for all services.</param>
    public static ComparisonView Of(
        ClusterConfiguration configuration, IReadOnlyDictionary<NodeName, NodeInspection?> responses, ServiceName? only = null)
    {
        Dictionary<ServiceName, NodeName[]> eligible = configuration.Services
            .Where(service => service.InClone is null && service.Name == (only ?? service.Name))
            .ToDictionary(service => service.Name, service => EligibleNodes(configuration, service));
        bool IsCompared(NodeName node) => responses.GetValueOrDefault(node)?.Dependencies is not null;
        var compared = (
            from response in responses
            from found in response.Value?.Dependencies ?? []
            from service in found.Services
            where eligible.ContainsKey(service)
            group (Node: response.Key, Found: found) by (Service: service, found.Kind, found.Name)).ToList();
        IEnumerable<DifferenceView> differences =
            from same in compared
            let found = same.DistinctBy(one => one.Node).ToDictionary()
            // A missing user is reported once, not also for its groups.
            let nodes = Variants([.. eligible[same.Key.Service].Where(same.Key.Kind == Membership ? found.ContainsKey : IsCompared)], found)
            where nodes is not null
            group (same.Key.Service, Nodes: nodes) by (same.Key.Kind, same.Key.Name, Text: Describe(nodes)) into shared
            orderby Array.IndexOf(Kinds, shared.Key.Kind), shared.Key.Name
            select new DifferenceView
            {
                Services = [.. shared.Select(one => one.Service).Order()], Kind = shared.Key.Kind, Name = shared.Key.Name,
                Nodes = shared.First().Nodes, Text = PlainText.Line($"{shared.Key.Kind} {shared.Key.Name}: {shared.Key.Text}"),
            };
        return new()
        {
            Differences = [.. differences],
            Compared = compared.DistinctBy(same => (same.Key.Kind, same.Key.Name)).Count(),
            Unchecked = eligible.Values.Where(nodes => nodes.Length > 1).SelectMany(nodes => nodes).Distinct()
                .Where(node => !IsCompared(node)).ToDictionary(node => node.Value, node =>
                    !responses.TryGetValue(node, out NodeInspection? response) ? "it is not online"
                    : response is null ? "it did not respond"
                    : response.DependenciesIncomplete ?? response.Incomplete ?? "it runs a release before 0.6.0"),
        };
    }

    public static NodeName[] EligibleNodes(ClusterConfiguration configuration, ServiceDefinition service) =>
        [.. configuration.Nodes.Select(node => node.Name).Where(node => PermittedNodes.Contains(configuration, service, node))];

    /// <summary>Null if all nodes agree. Digests are never shown, because they would let a reader test guesses of a password.</summary>
    private static Dictionary<string, string>? Variants(NodeName[] nodes, Dictionary<NodeName, DependencyDigest> found)
    {
        DependencyDigest[] read = [.. nodes.Select(found.GetValueOrDefault).OfType<DependencyDigest>().Where(one => one.Problem is null)];

        // A file that names every node is equal as it is. One that names only its own node is equal without that name.
        bool isLiteral = read.DistinctBy(one => one.Value).Count() <= read.DistinctBy(one => one.Likeness ?? one.Value).Count();
        string ValueOf(DependencyDigest one) => isLiteral ? one.Value : one.Likeness ?? one.Value;
        List<string> values = [.. read.CountBy(ValueOf).OrderByDescending(same => same.Value).Select(same => same.Key)];
        bool areModesEqual = read.DistinctBy(one => one.Mode & ReadAndExecute).Count() <= 1;
        bool areOwnersEqual = read.DistinctBy(one => one.Owner).Count() <= 1;
        if (read.Length == nodes.Length && values.Count <= 1 && areModesEqual && areOwnersEqual)
        {
            return null;
        }

        return nodes.ToDictionary(node => node.Value, node => found.GetValueOrDefault(node) switch
        {
            null => Missing,
            { Problem: { } problem } => problem,
            { Kind: "file" } file => (values.Count == 1 ? "present" : $"variant {values.IndexOf(ValueOf(file)) + 1}")
                + (areModesEqual || file.Mode is not { } mode ? "" : $" with mode {Convert.ToString(mode, 8)}")
                + (areOwnersEqual || file.Owner is null ? "" : $" owned by {file.Owner}"),
            { Kind: Membership } groups => $"in {groups.Value}",
            var other => other.Kind == "package" ? other.Value : $"id {other.Value}",
        });
    }

    private static string Describe(Dictionary<string, string> nodes) => string.Join("; ", nodes
        .GroupBy(node => node.Value, node => node.Key)
        .OrderByDescending(same => same.Count()).Select(same => $"{same.Key} on {string.Join(", ", same)}"));
}
