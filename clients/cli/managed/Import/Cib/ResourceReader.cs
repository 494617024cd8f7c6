using System.Collections.Immutable;
using System.Xml.Linq;

namespace Quorate.Cli.Import.Cib;

/// <summary>Reads the <c>resources</c> section.</summary>
internal sealed class ResourceReader(CibDocument cib, ImportReport report)
{
    private const string Meta = "meta_attributes";
    private const string Instance = "instance_attributes";

    private readonly HashSet<string> _ids = new(StringComparer.Ordinal);

    public ImmutableArray<CibResource> Read() => [.. cib.Section("resources").Where(element => element.Name != "template").Select(Read)];

    private CibResource Read(XElement top)
    {
        RuleEvaluation rules = new(cib);
        CibResource resource = new(top, Settings(top.Elements(Meta), rules).Then(Defaults("rsc_defaults", rules)));
        resource.Members.AddRange(top.DescendantsAndSelf("primitive").Select(primitive => Read(primitive, resource)));
        return resource;
    }

    private Primitive Read(XElement element, CibResource top)
    {
        XElement? template = cib.Find("template", element.Text("template"));
        XElement agent = template ?? element;
        XElement[] own = template is null ? [element] : [element, template];
        XElement[] sources = [.. own, .. element.Ancestors().TakeWhile(parent => parent.Name != "resources")];
        RuleEvaluation rules = new(cib) { Agent = agent };
        Options meta = new([
            .. sources.SelectMany(source => Settings(source.Elements(Meta), rules).Pairs), .. Defaults("rsc_defaults", rules).Pairs,
            .. Legacy("default-resource-stickiness", "resource-stickiness"), .. Legacy("is-managed-default", "is-managed"),
        ]);
        (Options parameters, string? defect) = Parameters(sources, agent);
        return new()
        {
            Element = element,
            Top = top,
            Class = agent.Text("class")?.ToLowerInvariant() ?? "",
            Provider = agent.Text("provider") is { } provider && agent.Text("class") == "ocf" ? provider : "",
            Type = agent.Text("type") ?? "",
            Meta = meta,
            Parameters = parameters,
            Operations = Operations(own, agent, top.IsPromotable),
            Utilization = new(own.SelectMany(source => Settings(source.Elements("utilization"), rules).Pairs)),
            Defect = !_ids.Add(element.Id()) ? "another resource has the same id"
                : template is null && element.Text("template") is { } missing ? $"its template {missing} does not exist"
                : sources.Elements(Instance).DescendantsAndSelf().Any(part => cib.Resolve(part) is null)
                ? "an id-ref in its parameters is broken"
                : defect,
        };
    }

    /// <summary>The parameters must be the same on all nodes and at all times.</summary>
    private (Options Parameters, string? Defect) Parameters(XElement[] sources, XElement agent)
    {
        RuleEvaluation rules = new(cib) { Agent = agent };
        bool isOpen = false;
        Options[] all = [.. cib.ClusterNodes.Select(node => new Options(sources.SelectMany(source =>
            Options.Of(cib, source.Elements(Instance), rule =>
            {
                Condition condition = rules.Evaluate(rule, node);
                isOpen |= !condition.IsTrue && !condition.IsFalse;
                return condition.IsTrue;
            }).Pairs)))];
        bool differs = all.Any(other => !ValuesOf(other).SetEquals(ValuesOf(all[0])));
        return (all[0], differs || isOpen || rules.UsesDate || rules.Problem is not null
            ? "rules give it other parameters on some nodes or at some times, and a resource has one set of parameters"
            : null);

        static HashSet<(string, string)> ValuesOf(Options options) => [.. options.Pairs.Select(pair => (pair.Name, pair.Value))];
    }

    private ImmutableArray<Operation> Operations(XElement[] own, XElement agent, bool isPromotable)
    {
        string[] always = isPromotable ? ["start", "stop", "promote", "demote"] : ["start", "stop"];
        IEnumerable<XElement>[] sources =
        [
            .. own.Select(source => source.Elements("operations").Select(cib.Resolve).OfType<XElement>().Elements("op")),
            always.Select(name => new XElement("op", new XAttribute("name", name), new XAttribute("id", own[0].Id()))),
        ];

        // An operation hides those of the same name and role in the template.
        return sources.Aggregate(ImmutableArray<Operation>.Empty, (earlier, source) => earlier.AddRange(source.Select(op => Read(op, agent))
            .Where(next => !earlier.Any(known => (known.Name, known.Role) == (next.Name, next.Role)))));
    }

    private Operation Read(XElement op, XElement agent)
    {
        (string name, TimeSpan? interval) = (op.Text("name") ?? "", CibText.Duration(op.Text("interval") ?? "0"));
        if (interval is null)
        {
            report.Differs(op.Id(), "its interval cannot be read, so the operation is not repeated");
        }

        RuleEvaluation rules = new(cib) { Agent = agent, Operation = (name, interval ?? default) };
        Options meta = new([
            .. op.Attributes().Where(given => given.Name.LocalName is not ("id" or "name" or "interval" or "role" or "description"))
                .Select(given => new NamedValue(op.Id(), given.Name.LocalName, Usage.Mark(given).Value)),
            .. Settings(op.Elements(Meta), rules).Pairs, .. Defaults("op_defaults", rules).Pairs,
            .. Legacy("default-action-timeout", "timeout"),
        ]);
        return new(op.Id(), name, interval ?? default, CibText.RoleOf(op.Text("role")), meta, Settings(op.Elements(Instance), rules));
    }

    private Options Defaults(string section, RuleEvaluation rules) => Settings(cib.Section(section), rules);

    private IEnumerable<NamedValue> Legacy(string property, string name) =>
        cib.Properties.Find(property, property.Replace('-', '_')) is { } pair ? [pair with { Name = name }] : [];

    private Options Settings(IEnumerable<XElement> sets, RuleEvaluation context) => Options.Of(cib, sets, rule =>
    {
        RuleEvaluation rules = new(cib) { Agent = context.Agent, Operation = context.Operation };
        bool holds = rules.Evaluate(rule, null).IsTrue;
        if (rules.UsesDate || rules.UsesNode || rules.Problem is not null)
        {
            report.Differs(rule.Parent?.Id() ?? rule.Id(),
                $"settings cannot depend on the time or the node; these {(holds ? "always" : "never")} apply");
        }

        return holds;
    });
}
