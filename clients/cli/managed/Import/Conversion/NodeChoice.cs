using System.Xml.Linq;
using Quorate.Cli.Import.Cib;
using Quorate.Contracts;
using Quorate.Model.Clones;

namespace Quorate.Cli.Import.Conversion;

/// <summary>Converts scores and stickiness into failover domains, and the remaining rules into <c>where</c>.</summary>
internal sealed class NodeChoice(CibDocument cib, List<ImportedService> services, ImportReport report)
{
    public List<XElement> Domains { get; } = [];

    /// <summary>Limits a clone to <c>clone-max</c> nodes: those where it runs, then those with the highest scores.</summary>
    public void LimitInstances(ImportedService service)
    {
        NodeStandings standings = service.Main.Standings;
        service.IsStopped |= service.CloneOf?.Meta.Score("clone-node-max") == 0;
        if (service.CloneOf?.Meta.Score("clone-max") is not { } most || most >= standings.Possible.Count())
        {
            return;
        }

        service.IsStopped |= most <= 0;
        if (most > 0)
        {
            HashSet<string> running =
                [.. cib.Running().Where(place => place.Resource == service.Members[0].Id).Select(place => place.Node)];
            CibNode[] kept = [.. standings.Possible.OrderByDescending(node => running.Contains(node.Name))
                .ThenByDescending(node => standings.Nodes[node].Score).Take(most)];
            service.Main.Standings = standings.Map((node, standing) => kept.Contains(node) ? standing : new(Condition.False, 0));
            report.Differs(
                service.Id, $"clone-max={most} becomes a fixed set of nodes ({string.Join(", ", kept.Select(node => node.Name))}); "
                + "an instance does not move to another");
        }
    }

    /// <summary>Pacemaker promotes where the followers want to run, so the primary takes over their scores and rules.</summary>
    public void Attract(Placed primary)
    {
        if (primary.Standings.Nodes.Values.Any(standing => standing.Score > 0))
        {
            report.Differs(primary.Service.Id, "a location constraint alone promotes no instance; its agent must set a promotion score");
        }

        NodeStandings instances = primary.Service.Main.Standings;
        primary.Standings =
            primary.Standings.Map((node, own) => own with { Score = CibText.Add(own.Score, Math.Max(0, instances.Nodes[node].Score)) });
        foreach (Placed follower in services.Where(service => service.CloneOf is null).Select(service => service.Main)
            .Where(other => other.Needs(primary, link => link is { Follows: true, IsReplica: false })))
        {
            primary.Consider(follower);
            if (follower.Service.IsStopped)
            {
                continue;
            }

            primary.Stickiness = CibText.Add(primary.Stickiness, follower.Stickiness);
            primary.Standings =
                primary.Standings.With(follower.Standings.Map((_, own) => own.IsPossible ? new(own.Allowed, 0) : Standing.Free));
            if (follower.Standings.Possible.Any(node => !follower.Standings.Nodes[node].Allowed.IsTrue))
            {
                report.Differs(primary.Service.Id, $"it is promoted only on nodes that meet the rules of {follower.Service.Id}");
            }
        }
    }

    /// <summary>Adds the attributes that place a service, a clone or a primary to its element.</summary>
    public void Apply(Placed placed, XElement element)
    {
        string prefix = placed.IsPrimary ? "primary_" : "";
        CibNode[] eligible = [.. placed.IsPrimary ? placed.Service.Main.Standings.Possible : cib.ClusterNodes];
        CibNode[] allowed = [.. placed.Standings.Possible.Intersect(eligible)];
        if (allowed.Length == 0 && !placed.IsPrimary)
        {
            placed.Service.IsStopped = true;
            report.Differs(placed.Service.Id, "no node is allowed to run it, so it is disabled; if you enable it, it can run on any node");
            return;
        }

        element.SetAttributeValue(
            $"{prefix}domain", allowed.Length == 0 ? null : Domain(placed, allowed, allowed.Length < eligible.Length));
        element.SetAttributeValue($"{prefix}where", Rule(placed, allowed, node => placed.Standings.Nodes[node].Allowed));
        if (placed.IsPrimary && (allowed.Length == 0 || placed.Service.Members.Any(member => member.TargetRole == Role.Unpromoted)
            || placed.Service.CloneOf?.Meta.Score("promoted-max", "master-max") == 0))
        {
            element.SetAttributeValue("primary_where", $"defined promote-{placed.Service.Id}");
            report.Differs(placed.Service.Id, "Pacemaker promotes no instance; to allow a promotion, remove primary_where");
        }

        Prefer(placed, element, allowed);
    }

    private void Prefer(Placed placed, XElement element, CibNode[] allowed)
    {
        bool canPrefer = placed.Service.CloneOf is null && !HasLeader(placed);
        foreach ((int rank, Wish wish) in placed.Standings.Wishes.OrderByDescending(wish => wish.Strength).Index())
        {
            bool isUsable = rank == 0 && allowed.Any(node => !wish.Conditions[node].IsFalse);
            if (isUsable && (canPrefer || placed.IsPrimary) && Moves(placed, wish, allowed))
            {
                string? rule = Rule(placed, allowed, node => wish.Conditions[node]);
                element.SetAttributeValue(
                    placed.IsPrimary ? "primary_move_where" : "move_where", wish.Ranking is { } name ? $"highest {name}" : rule);
                report.Differs(wish.Id, "it becomes move_where, which outweighs the stickiness and the preferred nodes");
            }
            else if (isUsable && canPrefer)
            {
                element.SetAttributeValue("prefer_where", Rule(placed, allowed, node => wish.Conditions[node]));
                report.Differs(wish.Id, "it becomes prefer_where, which outweighs the preferred nodes, and never moves a running service; "
                    + "move_where does");
            }
            else
            {
                report.Differs(
                    wish.Id, "its score is left out: only a service that is placed on its own can prefer attributes, by one rule");
            }
        }
    }

    /// <summary>True if the rule outweighs all that keeps the service on a node. A step of ping's attribute is its multiplier.</summary>
    private bool Moves(Placed placed, Wish wish, CibNode[] allowed)
    {
        int strength = wish.Ranking is null ? wish.Strength : services.SelectMany(service => service.Members)
            .FirstOrDefault(member => member.Type is "ping" or "pingd" && (member.Parameters["name"] ?? "pingd") == wish.Ranking)
            ?.Parameters.Score("multiplier") ?? 1;
        int[] scores = [.. allowed.Select(node => placed.Standings.Nodes[node].Score)];
        return strength > CibText.Add(placed.Stickiness, scores.Max() - scores.Min());
    }

    private string? Rule(Placed placed, CibNode[] nodes, Func<CibNode, Condition> conditionOf)
    {
        bool isUniform = nodes.Select(conditionOf).DistinctBy(condition => (condition.IsFalse, condition.ToString())).Count() <= 1;
        Condition[] parts = isUniform ? [.. nodes.Take(1).Select(conditionOf)]
            : [.. nodes.Select(node => Condition.Of(NodeRule.NodeNameAttribute, "eq", node.Name).And(conditionOf(node)))];
        foreach (string name in parts.SelectMany(part => part.Attributes)
            .Where(name => name != NodeRule.NodeNameAttribute && IsUnset(name)))
        {
            report.Differs(placed.Service.Id, $"its rule tests {name}, which no imported resource is known to set; it is unset until "
                + "an agent or quorate attributes sets it, and the rule applies at once");
        }

        return parts is [] or [{ IsTrue: true }] ? null : string.Join(" or ", parts.Where(part => !part.IsFalse));
    }

    private bool IsUnset(string attribute) => !services.Where(service => !service.IsStopped)
        .SelectMany(service => service.Members)
        .Any(member => attribute == AttributeNames.Score + member.Id || attribute == member.Type switch
        {
            "ping" or "pingd" => member.Parameters["name"] ?? "pingd",
            "ethmonitor" => member.Parameters["name"] ?? $"ethmonitor-{member.Parameters["interface"]}",
            "attribute" => member.Parameters["name"] ?? $"opa-{member.Id}",
            "SAPInstance" when member.Parameters.Flag("IS_ERS") == true => $"runs_ers_{member.Parameters["InstanceName"]?.Split('_')[0]}",
            _ => member.Parameters["name"],
        });

    private static bool HasLeader(Placed placed) => placed.Links.Any(link => link is { Follows: true, Target.HasManyNodes: false });

    private string? Domain(Placed placed, CibNode[] allowed, bool isRestricted)
    {
        // A service returns from a node outside an unrestricted domain even with nofailback.
        CibNode[] members = allowed.Except(placed.LastResorts).ToArray() is { Length: > 0 } better ? better : allowed;
        int[] scores = placed.HasManyNodes || HasLeader(placed) ? []
            : [.. members.Select(node => placed.Standings.Nodes[node].Score).Distinct().OrderDescending()];
        bool isOrdered = scores.Length > 1;
        if (!isOrdered && !isRestricted && members.Length == allowed.Length)
        {
            return null;
        }

        string name = placed.IsPrimary ? $"{placed.Service.Id}:primary" : placed.Service.Id;
        Domains.Add(new(
            "failoverdomain", new XAttribute("name", name), Flag("ordered", isOrdered), Flag("restricted", isRestricted),
            Flag("nofailback", isOrdered && !FailsBack(placed, scores)),
            from node in members
            let priority = Math.Min(Array.IndexOf(scores, placed.Standings.Nodes[node].Score) + 1, 100)
            orderby priority
            select new XElement(
                "failoverdomainnode", new XAttribute("name", node.Name), isOrdered ? new XAttribute("priority", priority) : null)));
        return name;

        static XAttribute? Flag(string attribute, bool isSet) => isSet ? new(attribute, 1) : null;
    }

    /// <summary>A resource returns to a node whose score exceeds that of its present node plus its stickiness.</summary>
    private bool FailsBack(Placed placed, int[] scores)
    {
        bool[] moves =
        [
            .. from higher in scores from lower in scores where higher > lower select higher > CibText.Add(lower, placed.Stickiness),
        ];
        if (moves.Distinct().Count() > 1)
        {
            report.Differs(placed.Service.Id, "its stickiness outweighs some differences between its nodes and not others; it now "
                + (moves[0] ? "always returns to a better node" : "never returns to a better node"));
        }

        if (placed.IsPrimary)
        {
            report.Differs(placed.Service.Id, "the agent's promotion score outweighs the preferred nodes in an election"
                + (moves[0] ? ", but the primary returns to a preferred node whose score is as high as those of the other replicas" : ""));
        }

        return moves[0];
    }
}
