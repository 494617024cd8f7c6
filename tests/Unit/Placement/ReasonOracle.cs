using System.Globalization;
using System.Text.RegularExpressions;
using static Quorate.Tests.Unit.Placement.PlacementOracle;

namespace Quorate.Tests.Unit.Placement;

/// <summary>Checks each statement in the reason of a service that is down. A statement that it does not know counts as false.</summary>
internal sealed class ReasonOracle(GeneratedCluster cluster, int[] places, GeneratedService service)
{
    private static readonly Regex Names = new(@"\b(?:(?:service|clone|primary):[\w@]+|x*s\d+|n\d|\d+|memory|cpu)\b", RegexOptions.Compiled);

    private IEnumerable<int> Permitted =>
        Enumerable.Range(0, cluster.Nodes.Length).Where(node => !service.IsRestricted || service.Domain.Contains(node));

    private IEnumerable<int> Usable => Permitted.Where(node => cluster.Nodes[node] is { IsUp: true, IsDrained: false });

    public string? Judge(string reason)
    {
        string[] statements = [.. reason.Replace("no node can take it: ", "").Replace("no instance can be promoted: ", "").Split("; ")
            .Where(statement => Names.Replace(statement, "_") is not
                ("stopped on _" or "banned from _" or "never evaluated" or "renamed from _"
                    or "its owner _ left, restarted or was fenced"))];
        int[] named = [.. statements.Where(statement => statement is ['n', _, ':', ..]).Select(NodeOf)];
        return statements.FirstOrDefault(statement => !IsTrue(statement)) is { } wrong ? $"false: {service.Name}: {wrong}"
            : statements.Length == 0 || (named.Length > 0 && !named.SequenceEqual(Usable)) ? $"vague: {service.Name}: {reason}"
            : null;
    }

    private static int NodeOf(string name) => name[1] - '0';

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private bool IsTrue(string statement)
    {
        string[] words = [.. Names.Matches(statement).Select(match => match.Value)];
        int node = words is [['n', _] first, ..] ? NodeOf(first) : Down;
        return Names.Replace(statement, "_") switch
        {
            "it needs _, which is not started" =>
                service.Ties.Exists(tie => tie.Target.Name.Split('@')[0] == words[0]) && !NodesOf(words[0]).Any(),
            "it starts again when _ runs" => cluster.Services.Exists(other => other.Name == words[0]) && !NodesOf(words[0]).Any(),
            "_ is not online" => !cluster.Nodes[node].IsUp,
            "_ is drained by an operator" => cluster.Nodes[node].IsDrained,
            "restricted domain unavailable: no node that may run it is online" => !Permitted.Any(each => cluster.Nodes[each].IsUp),
            "restricted domain unavailable: its online nodes are drained or shutting down"
                or "all online nodes are drained or shutting down" => !Usable.Any(),
            "no arrangement of the services that depend on each other leaves a node for it" => Usable.All(each => Changes(each).Any()),
            "_: it needs more _ (_) than is free (_ of _)" => Array.IndexOf(GeneratedCluster.Amounts, words[1]) is var amount
                && service.Uses[amount] > Free(node, amount, [])
                && words[2..].Select(Number).SequenceEqual(
                    [service.Uses[amount], Free(node, amount, []), cluster.Nodes[node].Capacity[amount]]),
            "_: runs an exclusive service" => On(node).Any(other => other.Exclusive > 0),
            "_: runs other services, and this one is exclusive" => service.Exclusive > 0 && On(node).Any(other => !other.IsInClone),
            "_: it is banned from _ (quorate unban _ --node _)" => service.Bans.Contains(node),
            "_: site is west, and the rule is \"site eq east\"" => service.NeedsEast && !cluster.Nodes[node].IsEast,
            "_: _ does not run there" => MissingHosts(node).Contains(words[1]),
            "_: _ is there, and the two must not share a node" => IsTied(words[1], TieKind.Apart) && NodesOf(words[1]).Contains(node),
            "_: _ is on _, and the two must share a node" =>
                IsTied(words[1], TieKind.Together) && NodesOf(words[1]).Contains(NodeOf(words[2])) && words[0] != words[2],
            "_: _ runs on _, and the two must not run at the same time" =>
                IsTied(words[1], TieKind.Never) && NodesOf(words[1]).Contains(NodeOf(words[2])),
            var other => other.StartsWith("to run it on _, ", StringComparison.Ordinal) && Usable.Contains(node)
                && Changes(node).ToHashSet().SetEquals(statement.Split(", ", 2)[1].Split(" and "))
                && Changes(node).Count() == Usable.Where(IsRepairable).Min(each => Changes(each).Count()),
        };
    }

    /// <summary>All that has to change for the service to start on a node.</summary>
    private IEnumerable<string> Changes(int node)
    {
        GeneratedService[] rivals = [.. Rivals(node)];
        IEnumerable<string?> changes =
        [
            service.Bans.Contains(node) ? "lift its ban" : null,
            service.NeedsEast && !cluster.Nodes[node].IsEast ? "meet its rule there" : null,
            .. MissingHosts(node).Select(host => $"run {host} there"),
            .. rivals.Select(rival => $"disable {rival.Name}"),
            .. GeneratedCluster.Amounts.Select((name, amount) =>
                service.Uses[amount] - Free(node, amount, rivals) is > 0 and var lack ? $"free or add {lack} {name}" : null),
        ];
        return changes.OfType<string>();
    }

    private bool IsRepairable(int node) => !MissingHosts(node).Any() && !Rivals(node).Intersect(Needs(service)).Any();

    private static IEnumerable<GeneratedService> Needs(GeneratedService dependent) => dependent.Ties
        .Where(tie => tie.Kind is TieKind.Hard or TieKind.Soft or TieKind.Follow).SelectMany(tie => Needs(tie.Target).Append(tie.Target));

    private IEnumerable<GeneratedService> Rivals(int node) => cluster.Services.Where(other => places[other.Index] is not Down and var there
        && (IsTied(other.Name, TieKind.Never) || IsTied(other.Name, there == node ? TieKind.Apart : TieKind.Together)
            || (there == node && !service.IsInClone && !other.IsInClone && service.Exclusive + other.Exclusive > 0)));

    private IEnumerable<string> MissingHosts(int node) => service.Ties.Where(tie => tie.Kind is TieKind.Follow or TieKind.OnInstance)
        .Select(tie => tie.Target.Name.Split('@')[0]).Where(host => !NodesOf(host).Contains(node));

    private IEnumerable<GeneratedService> On(int node) => cluster.Services.Where(other => places[other.Index] == node);

    private int Free(int node, int amount, GeneratedService[] without) =>
        cluster.Nodes[node].Capacity[amount] - On(node).Except(without).Sum(other => other.Uses[amount]);

    private IEnumerable<int> NodesOf(string name) => cluster.Services.Where(other => other.Name == name || other.Name.Split('@')[0] == name)
        .Select(other => places[other.Index]).Where(node => node != Down);

    private bool IsTied(string name, TieKind kind) => cluster.Services.Find(other => other.Name == name) is { } other
        && (service.Ties.Contains(new(kind, other)) || other.Ties.Contains(new(kind, service)));
}
