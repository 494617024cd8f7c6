using System.Xml.Linq;
using Quorate.Cli.Import.Cib;

namespace Quorate.Cli.Import.Conversion;

/// <summary>Adds up the location constraints of each primitive as Pacemaker does.</summary>
internal sealed class Locations(CibDocument cib, Constraints constraints, ImportReport report)
{
    private readonly Dictionary<(Primitive, bool), NodeStandings> _known = [];

    private readonly ILookup<Primitive, LocationConstraint> _constraints = constraints.Locations
        .SelectMany(location => location.Subject.Members, (location, member) => (location, member))
        .ToLookup(pair => pair.member, pair => pair.location);

    /// <summary>For the primitives with a ban that cannot be converted, the reason.</summary>
    public Dictionary<Primitive, string> Obstacles { get; } = [];

    public NodeStandings Of(Primitive primitive, bool isPromoted = false) =>
        _known.TryGetValue((primitive, isPromoted), out NodeStandings? known) ? known
            : _known[(primitive, isPromoted)] = Sum(primitive, isPromoted);

    /// <summary>Reports the constraints that manual moves have left behind, and those that do not apply.</summary>
    public void ReportLeftovers()
    {
        foreach (LocationConstraint location in constraints.Locations)
        {
            if (location.Subject.Members.All(member => member.IsFenceDevice))
            {
                report.Note(Usage.Mark(location.Element).Id(), "fence devices are not placed on nodes");
            }
            else if (location.Id.StartsWith("cli-", StringComparison.Ordinal))
            {
                report.Differs(location.Id, "a manual move has left this constraint behind, and it is now part of the configuration; "
                    + $"to drop it, run crm_resource -U -r {location.Subject.Id} and import again");
            }
            else if (location.Id.StartsWith("drbd-fence-by-", StringComparison.Ordinal))
            {
                report.Differs(location.Id, "DRBD's handler has set this ban for an outdated disk, and nothing would ever lift it; "
                    + "import again after the resynchronization has removed it");
            }
            else if (location.Element.Text("resource-discovery") is "never" or "exclusive")
            {
                report.Note(location.Id, "resource-discovery does not limit the search for running copies, which asks all nodes");
            }
        }
    }

    private NodeStandings Sum(Primitive primitive, bool isPromoted)
    {
        Tally tally = new(cib) { IsExclusive = _constraints[primitive].Any(IsExclusive) };
        bool isOptIn = cib.Properties.Flag("symmetric-cluster") == false || tally.IsExclusive;
        foreach (LocationConstraint location in _constraints[primitive])
        {
            XElement[] rules =
                [.. location.Element.Elements("rule").Select(rule => cib.Resolve(rule) ?? rule).DefaultIfEmpty(location.Element)];
            foreach (XElement rule in rules.Where(rule => IsForPrimary(location, rule) == isPromoted))
            {
                Add(tally, primitive, location, rule);
            }
        }

        foreach (CibNode node in cib.ClusterNodes.Where(node => !isPromoted && tally.Scores[node] is < 0 and > -CibText.Infinity))
        {
            if (primitive.Stickiness > 0 || primitive.Top.Members.Count > 1)
            {
                report.Differs(
                    primitive.Top.Id, $"its negative score bans it from {node.Name}, which no stickiness or other score outweighs");
            }
        }

        // A negative sum bans a node. For a primary, the agent's score may outweigh a finite one.
        return new(
            cib.Nodes.ToDictionary(node => node, node => new Standing(
                tally.Scores[node] < (isPromoted ? 1 - CibText.Infinity : 0) ? Condition.False
                    : tally.Unbanned[node].And(isOptIn && !isPromoted ? tally.Named[node] : Condition.True),
                tally.Scores[node])),
            tally.Wishes);
    }

    private static bool IsExclusive(LocationConstraint location) => location.Element.Text("resource-discovery") == "exclusive";

    private static bool IsForPrimary(LocationConstraint location, XElement rule) => location.Subject.First.Top.IsPromotable
        && (rule.Name == "rule" && rule.Text("role") is { } role ? CibText.RoleOf(role) : location.Subject.Role) == Role.Promoted;

    private void Add(Tally tally, Primitive primitive, LocationConstraint location, XElement rule)
    {
        RuleEvaluation rules = new(cib) { Resource = location.Subject.First, Match = location.Match };
        string? attribute = rule.Text("score-attribute") is { } name ? rules.NameOf(name) : null;
        int given = CibText.Score(rule.Text("score")) ?? 0;
        Dictionary<CibNode, Condition> matches =
            cib.Nodes.ToDictionary(node => node, node => rule.Name == "rule" ? rules.Evaluate(rule, node)
            : Condition.Of(node.Name.Equals(rule.Text("node"), StringComparison.OrdinalIgnoreCase)));
        if (rule.Text("node") is { } unknown && matches.Values.All(match => match.IsFalse))
        {
            report.Note(location.Id, $"there is no node {unknown}, so it has no effect");
        }

        // A group's scores count once, with its first member. The others only learn which nodes are named.
        bool counts = primitive == location.Subject.First;
        foreach ((CibNode node, Condition match) in matches.Where(pair => !pair.Value.IsFalse))
        {
            int score =
                attribute is null ? given : cib.IsFixed(attribute) ? CibText.Score(rules.ValueOf(node, attribute)) ?? -CibText.Infinity : 0;
            tally.Add(node, match, counts ? score : 0, isNamed: score >= 0 && (!tally.IsExclusive || IsExclusive(location)));
        }

        if (counts && attribute is not null && !cib.IsFixed(attribute))
        {
            tally.Wishes.Add(
                new(location.Id, 1, matches.ToDictionary(pair => pair.Key, pair => pair.Value.And(Condition.Of(attribute, "gt", "0"))))
                {
                    Ranking = attribute,
                });
        }
        else if (counts && given is not (0 or -CibText.Infinity) && matches.Values.Any(match => !match.IsTrue && !match.IsFalse))
        {
            tally.Wishes.Add(new(
                location.Id, Math.Abs(given), matches.ToDictionary(pair => pair.Key, pair => given > 0 ? pair.Value : pair.Value.Not())));
        }

        Report(rules, primitive, location, isBan: given < 0);
    }

    private void Report(RuleEvaluation rules, Primitive primitive, LocationConstraint location, bool isBan)
    {
        if (rules.Problem is { } problem && isBan)
        {
            Obstacles.TryAdd(primitive, $"the ban {location.Id} cannot be converted: {problem}");
        }
        else if (rules.Problem is { } other)
        {
            report.Differs(location.Id, $"a part of its rule is taken as false: {other}");
        }

        if (rules.UsesDate)
        {
            report.Differs(
                location.Id, "rules cannot depend on the time: a range of dates keeps its present result, and a recurring one never holds");
        }

        if (rules.FixedAttributes.Count > 0)
        {
            report.Differs(location.Id, $"the present values of {string.Join(", ", rules.FixedAttributes)} decide the failover domain; "
                + "changing them later moves nothing");
        }
    }

    private sealed class Tally(CibDocument cib)
    {
        /// <summary>True if only the constraints with exclusive discovery name nodes.</summary>
        public bool IsExclusive { get; init; }

        public Dictionary<CibNode, int> Scores { get; } = cib.Nodes.ToDictionary(node => node, _ => 0);

        public Dictionary<CibNode, Condition> Named { get; } = cib.Nodes.ToDictionary(node => node, _ => Condition.False);

        public Dictionary<CibNode, Condition> Unbanned { get; } = cib.Nodes.ToDictionary(node => node, _ => Condition.True);

        public List<Wish> Wishes { get; } = [];

        public void Add(CibNode node, Condition match, int score, bool isNamed)
        {
            Named[node] = isNamed ? Named[node].Or(match) : Named[node];
            Scores[node] = match.IsTrue ? CibText.Add(Scores[node], score) : Scores[node];
            Unbanned[node] = score == -CibText.Infinity ? Unbanned[node].And(match.Not()) : Unbanned[node];
        }
    }
}
