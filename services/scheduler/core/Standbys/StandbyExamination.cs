using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Diagnostics;
using Quorate.Scheduler.Core.Findings;

namespace Quorate.Scheduler.Core.Standbys;

/// <summary>Turns the nodes' comparisons and verifications into findings, and into the readiness of each service on each node.</summary>
internal sealed class StandbyExamination
{
    public const string Difference = "difference";
    public const string Verification = "verification";

    private const int DifferencesMax = 8;

    private readonly ClusterConfiguration _configuration;
    private readonly ClusterView _cluster;
    private readonly Dictionary<NodeName, NodeInspection?> _responses;
    private readonly ComparisonView _comparison;

    public StandbyExamination(ClusterConfiguration configuration, ClusterView cluster, IEnumerable<NodeEvidence> nodes)
    {
        (_configuration, _cluster) = (configuration, cluster);
        _responses = nodes.ToDictionary(node => node.Node.Name, node => node.Inspection);
        _comparison = NodeComparison.Of(configuration, _responses);
    }

    /// <summary>While nodes are patched one after another, they are expected to differ.</summary>
    private bool IsPatching => _cluster.Nodes.Any(node => node.IsDrained) || _cluster.IsMaintenance || _cluster.IsRolling;

    public IEnumerable<FindingView> Findings() =>
    [
        .. OfDifferences(
            [.. _responses.Values.SelectMany(one => one?.Problems ?? []).Where(one => one.IsCertain).Select(one => one.Service)]),
        .. _responses.SelectMany(node => OfNode(node.Key, node.Value)),
    ];

    public IEnumerable<StandbyView> Readiness(DateTimeOffset now)
    {
        Dictionary<ServiceName, NodeName?> owners = _cluster.Services.ToDictionary(service => service.Name, service => service.Owner);
        ILookup<ServiceName, DifferenceView> differences =
            _comparison.Differences.SelectMany(one => one.Services, (one, service) => (service, one))
                .ToLookup(pair => pair.service, pair => pair.one);
        var obstacles = _responses.SelectMany(node => ObstaclesOn(node.Value), (node, found) => (Node: node.Key, Found: found))
            .ToLookup(one => (one.Found.Service, one.Node), one => (one.Found.State, Reason: (string?)one.Found.Reason));
        return from service in _configuration.Services
               where service.InClone is null
               let owner = owners.GetValueOrDefault(service.Name)
               from node in NodeComparison.EligibleNodes(_configuration, service)
               let known = obstacles[(service.Name, node)]
               let state = node == owner ? ("owner", null) : known.Where(one => one.State == "failed")
                   .Concat(differences[service.Name].Where(one => DiffersOn(one, node, owner))
                       .Select(one => ("differs", (string?)one.Text)))
                   .Concat(WhyUnknown(node) is { } gap ? [("unknown", gap)] : []).Concat(known).FirstOrDefault(("ready", null))
               select new StandbyView { Service = service.Name, Node = node, State = state.Item1, Reason = state.Item2, CheckedAt = now };
    }

    /// <summary>The owner is the reference, because the service works there.</summary>
    private static bool DiffersOn(DifferenceView difference, NodeName node, NodeName? owner) =>
        difference.Nodes.TryGetValue(node.Value, out string? own)
        && (own != difference.Nodes.GetValueOrDefault(owner?.Value ?? "") || difference.Nodes.Values.All(other => other == own));

    private static IEnumerable<(ServiceName Service, string State, string Reason)> ObstaclesOn(NodeInspection? response) =>
    [
        .. (response?.Problems ?? [])
            .Select(one => (one.Service, one.IsCertain || one.IsLocalData ? "failed" : "unverifiable", one.Reason)),
        .. (response?.Verifications ?? []).Where(one => one.HasPassed != true)
            .Select(one => (one.Service, one.HasPassed is null ? "unverifiable" : "failed", one.Reason)),
    ];

    private string? WhyUnknown(NodeName node) => _comparison.Unchecked.GetValueOrDefault(node.Value)
        ?? _responses.GetValueOrDefault(node) switch
        {
            { Incomplete: { } reason } => reason,
            { Verifications: null } or null => "it was not verified",
            _ => null,
        };

    /// <summary>A node that lacks a service's software lacks all its files, and has a finding already.</summary>
    private IEnumerable<FindingView> OfDifferences(HashSet<ServiceName> uninstalled) =>
        from difference in _comparison.Differences
        where !uninstalled.IsSupersetOf(difference.Services) || !difference.Nodes.Values.Contains(NodeComparison.Missing)
        group difference by string.Join('\n', difference.Services) into same
        let services = same.First().Services
        select new FindingView
        {
            // Ids matter only for files that move with the service.
            Severity = IsPatching || (same.All(one => one.Kind is "user" or "group") && !services.Any(HasStorage))
                ? Severity.Note : Severity.Warning,
            Check = Difference, Subject = string.Join(", ", services.Take(2)), Service = services is [var only] ? only : null,
            Text = $"The nodes of {Doctor.Names([.. services])} differ, or cannot be compared."
                + string.Concat(same.Take(DifferencesMax).Select(one => $" {char.ToUpperInvariant(one.Text[0])}{one.Text[1..]}."))
                + (same.Count() > DifferencesMax ? $" There are {same.Count() - DifferencesMax} more." : ""),
            Remedy = $"Make them equal, or set compare_ignore on the resource. See: quorate diff {ShellWord.Of(services[0])}",
        };

    private IEnumerable<FindingView> OfNode(NodeName node, NodeInspection? response)
    {
        if (response?.DependenciesIncomplete is { } gap)
        {
            yield return new()
            {
                Severity = Severity.Warning, Check = Difference, Node = node, Text = $"Cannot compare {node} with the other nodes: {gap}.",
                Remedy = "Correct that, then repeat.",
            };
        }

        bool isDrained = _cluster.Nodes.Any(one => one.Name == node && one.IsDrained);
        foreach (var same in (response?.Verifications ?? [])
            .GroupBy(one => (one.HasPassed, Reason: one.HasPassed == true ? "" : one.Reason)))
        {
            HashSet<ServiceName> services = [.. same.Select(one => one.Service)];
            FindingView finding = new()
            {
                Severity = Severity.Ok, Check = Verification, Node = node, Service = services.Count == 1 ? services.First() : null,
                Subject = services.Min().Value, Text = $"The verification of {Doctor.Names(services)} passes on {node}.",
            };
            yield return same.Key.HasPassed switch
            {
                true => finding,
                null => finding with
                {
                    Severity = Severity.Note, Text = $"{Doctor.Names(services)} is not verifiable on {node}: {same.Key.Reason}.",
                },
                false => finding with
                {
                    Severity = isDrained ? Severity.Note : Severity.Warning,
                    Text = $"{Doctor.Names(services)} would not start on {node}: {same.Key.Reason}.",
                    Remedy = $"Run that command on {node} to see its messages. Until the repair, the node is chosen last.",
                },
            };
        }
    }

    private bool HasStorage(ServiceName name) => _configuration.FindService(name) is { } service
        && (service.Hosts.Length > 0 || service.Needs.Any()
            || ResourceOrder.Start(service.Tree).Any(node => ResourceUse.RoleOf(node) == ResourceRole.Mount));
}
