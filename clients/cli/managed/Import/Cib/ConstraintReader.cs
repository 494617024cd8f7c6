using System.Collections.Immutable;
using System.Xml.Linq;

namespace Quorate.Cli.Import.Cib;

/// <summary>Reads the <c>constraints</c> section into constraints on one or two resources.</summary>
internal sealed class ConstraintReader(CibDocument cib, ImmutableArray<CibResource> resources, ImportReport report)
{
    private readonly Constraints _read = new();

    private readonly ILookup<string, Primitive> _members = (
        from primitive in resources.SelectMany(resource => resource.Members).DistinctBy(primitive => primitive.Id)
        from element in primitive.Element.AncestorsAndSelf().TakeWhile(parent => parent.Name != "resources")
        select (Id: element.Id(), Primitive: primitive)).ToLookup(pair => pair.Id, pair => pair.Primitive, StringComparer.Ordinal);

    public Constraints Read()
    {
        foreach (XElement element in cib.Section("constraints"))
        {
            if (element.Element("lifetime") is { } lifetime)
            {
                Usage.Mark(lifetime);
                report.Differs(element.Id(), "its lifetime is ignored, so it always applies");
            }

            if (element.DescendantsAndSelf().Attributes("score").Any(score => CibText.Score(score.Value) is null))
            {
                report.Differs(element.Id(), "its score is ignored; write a whole number or INFINITY, and import again");
            }

            Action<XElement> read = element.Name.LocalName switch
            {
                "rsc_location" => ReadLocation,
                "rsc_colocation" => ReadColocation,
                "rsc_order" => ReadOrder,
                "rsc_ticket" => ticket => Obstruct(AllOf(Usage.Mark(ticket)), $"it needs a ticket ({ticket.Id()}), and Quorate has none"),
                _ => unknown => report.Differs(Usage.Mark(unknown).Id(), $"<{unknown.Name.LocalName}> is unknown, and is left out"),
            };
            read(element);
        }

        return _read;
    }

    private void ReadLocation(XElement element)
    {
        if (element.Text("rsc-pattern") is not { } text)
        {
            _read.Locations.AddRange(AllOf(element).Select(subject => new LocationConstraint(element, subject, null)));
            return;
        }

        if (CibText.Pattern(text.TrimStart('!')) is not { } pattern)
        {
            report.Differs(Usage.Mark(element).Id(), "its rsc-pattern cannot be read, so it is left out");
            return;
        }

        foreach (CibResource resource in resources)
        {
            if (pattern.Match(resource.Id) is var match && match.Success != text.StartsWith('!'))
            {
                _read.Locations.AddRange(Subjects(element, resource.Id, CibText.RoleOf(element.Text("role")))
                    .Select(subject => new LocationConstraint(element, subject, match.Success ? match : null)));
            }
        }

        if (_read.Locations.LastOrDefault()?.Element != element)
        {
            report.Note(Usage.Mark(element).Id(), "its rsc-pattern matches no resource, so it has no effect");
        }
    }

    private void ReadColocation(XElement element)
    {
        int score = CibText.Score(element.Text("score")) ?? 0;
        if (element.Text("node-attribute") is not (null or "#uname") and var attribute)
        {
            report.Differs(element.Id(), $"it applies to single nodes, not to all nodes with the same value of {attribute}");
        }

        if (CibText.Boolean(element.Text("influence")) == false)
        {
            report.Differs(element.Id(), "influence=false is ignored: a failure of the dependent resource can move the other");
        }

        Add(Subjects(element, element.Text("rsc"), CibText.RoleOf(element.Text("rsc-role"))),
            Subjects(element, element.Text("with-rsc"), CibText.RoleOf(element.Text("with-rsc-role"))), score);
        ResourceSet[] sets = SetsOf(element);
        foreach (ResourceSet set in sets.Where(set => set.IsSequential))
        {
            int own = CibText.Score(set.Element.Text("score")) ?? score;
            List<Subject> members = set.Element.Text("ordering") == "listed" ? [.. set.Members.AsEnumerable().Reverse()] : set.Members;
            for (int index = 1; index < members.Count; index++)
            {
                Add([members[index]], own > 0 ? [members[index - 1]] : members[..index], own);
            }
        }

        // Members depend on those before them, but a set depends on the set after it.
        foreach ((ResourceSet dependent, ResourceSet target) in sets.Zip(sets.Skip(1)))
        {
            Add(dependent.Head, target.Tail, score);
        }

        void Add(IEnumerable<Subject> dependents, IEnumerable<Subject> targets, int strength) => _read.Colocations.AddRange(
            from dependent in dependents from target in targets select new ColocationConstraint(element.Id(), dependent, target, strength));
    }

    private void ReadOrder(XElement element)
    {
        string action = element.Text("first-action") ?? "start";
        AddOrders(element, element, (Subjects(element, element.Text("first"), Role.Started), action),
            (Subjects(element, element.Text("then"), Role.Started), element.Text("then-action") ?? action));
        ResourceSet[] sets = SetsOf(element);
        foreach (ResourceSet set in sets.Where(set => set.IsSequential))
        {
            foreach ((Subject first, Subject then) in set.Members.Zip(set.Members.Skip(1)))
            {
                AddOrders(element, set.Element, ([first], set.Action), ([then], set.Action));
            }
        }

        foreach ((ResourceSet first, ResourceSet then) in sets.Zip(sets.Skip(1)))
        {
            AddOrders(element, element, (first.Tail, first.Action), (then.Head, then.Action));
        }

        if (element.DescendantsAndSelf().Select(part => CibText.Boolean(part.Text("require-all"))).ToList().Contains(false))
        {
            report.Differs(element.Id(), "require-all=false is ignored: the later resources need all of the earlier ones");
        }
    }

    private void AddOrders(
        XElement element, XElement set, (List<Subject> All, string Action) first, (List<Subject> All, string Action) then)
    {
        string? kind = (set.Text("kind") ?? element.Text("kind"))?.ToUpperInvariant();
        int? score = CibText.Score(element.Text("score"));
        bool isMandatory = kind is null ? score is null or > 0 : kind == "MANDATORY";
        bool isSymmetrical = CibText.Boolean(set.Text("symmetrical") ?? element.Text("symmetrical")) ?? true;
        bool isUp = first.Action is "start" or "promote";
        if (first.All.Count == 0 || then.All.Count == 0)
        {
            return;
        }

        if (!isMandatory && !isSymmetrical && kind != "SERIALIZE" && (first, then) is (([var started], "start"), ([var stopped], "stop")))
        {
            _read.Handovers.Add((element.Id(), started, stopped));
            return;
        }

        if (kind == "SERIALIZE" || isUp != then.Action is "start" or "promote")
        {
            report.Differs(element.Id(), kind == "SERIALIZE" ? "it is left out: these resources can start and stop at the same time"
                : $"it is left out: the {then.Action} of {then.All[0].Id} does not wait for the {first.Action} of {first.All[0].Id}");
            return;
        }

        if (!isUp && isMandatory && isSymmetrical)
        {
            report.Differs(element.Id(), $"{first.All[0].Id} also stays stopped while {then.All[0].Id} is");
        }

        _read.Orders.AddRange(
            from earlier in first.All.Select(subject => InRole(subject, first.Action))
            from later in then.All.Select(subject => InRole(subject, then.Action))
            select new OrderConstraint(
                element.Id(), isUp ? earlier : later, isUp ? later : earlier, isMandatory, isUp || isSymmetrical, !isUp || isSymmetrical));
    }

    private static Subject InRole(Subject subject, string action) =>
        subject with { Role = action is "promote" or "demote" && subject.First.Top.IsPromotable ? Role.Promoted : Role.Started };

    private void Obstruct(IEnumerable<Subject> subjects, string reason) =>
        _read.Obstacles.AddRange(subjects.Select(subject => (subject.First, reason)));

    private List<Subject> AllOf(XElement element) =>
    [
        .. Subjects(element, element.Text("rsc"), CibText.RoleOf(element.Text("role"))),
        .. SetsOf(element).SelectMany(set => set.Members),
    ];

    private ResourceSet[] SetsOf(XElement element) =>
    [
        .. from set in element.Elements("resource_set").Select(cib.Resolve).OfType<XElement>()
           let role = CibText.RoleOf(set.Text("role") ?? element.Text("role"))
           select new ResourceSet(set, [.. set.Elements("resource_ref").SelectMany(member => Subjects(element, member.Id(), role))]),
    ];

    /// <summary>The resource of that id, or those that a tag or a template stands for.</summary>
    private List<Subject> Subjects(XElement constraint, string? id, Role role)
    {
        if (id is null)
        {
            return [];
        }

        IEnumerable<string> named = cib.Find("tag", id) is { } tag ? tag.Elements("obj_ref").Select(CibText.Id) : [id];
        List<Subject> subjects =
        [
            .. from name in named.SelectMany(UsersOf)
               let members = _members[name].ToImmutableArray()
               where !members.IsEmpty
               select new Subject(name, members, members[0].Top.IsPromotable ? role : Role.Started),
        ];
        if (subjects.Count == 0)
        {
            report.Note(Usage.Mark(constraint).Id(), $"there is no resource {id}, so it has no effect");
        }

        return subjects;
    }

    private IEnumerable<string> UsersOf(string name) => cib.Find("template", name) is null ? [name] : resources
        .SelectMany(resource => resource.Members).Where(primitive => primitive.Element.Text("template") == name).Select(user => user.Id);

    private sealed record ResourceSet(XElement Element, List<Subject> Members)
    {
        public bool IsSequential => CibText.Boolean(Element.Text("sequential")) ?? true;

        public string Action => Element.Text("action") ?? "start";

        public List<Subject> Head => IsSequential ? [.. Members.Take(1)] : Members;

        public List<Subject> Tail => IsSequential ? [.. Members.TakeLast(1)] : Members;
    }
}
