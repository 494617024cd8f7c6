namespace Quorate.Tests.Integration.Import;

/// <summary>Generates a CIB from the features whose placement the import converts exactly.</summary>
internal sealed class RandomCib(int seed)
{
    private readonly Random _random = new(seed);
    private readonly List<string> _resources = [];
    private readonly List<string> _constraints = [];
    private readonly Dictionary<string, string> _attributes = [];
    private string[] _nodes = [];
    private bool _isOptIn;
    private bool _isOldSyntax;
    private int _ids;

    private string Promoted => _isOldSyntax ? "Master" : "Promoted";

    public string Create()
    {
        _nodes = [.. Enumerable.Range(1, _random.Next(2, 5)).Select(number => $"n{number}")];
        (_isOptIn, _isOldSyntax) = (Chance(20), Chance(30));
        foreach (string node in _nodes)
        {
            _attributes[node] = Chance(85) ? Pair("pingd", Pick("0", "500", "1000", "1000")) : "";
        }

        _resources.Add(
            $"<template id='dummy' class='ocf' provider='pacemaker' type='Dummy'>{Meta(("resource-stickiness", "0"))}</template>");
        for (int count = _random.Next(1, 5); count > 0; count--)
        {
            Pick<Action>(AddService, AddService, AddClone, AddPromotable, AddPreference)();
        }

        bool hasCapacity = Chance(50);
        for (int priority = hasCapacity ? _random.Next(2, 6) : 0; priority > 0; priority--)
        {
            AddGuest(priority);
        }

        IEnumerable<string> nodes = _nodes.Select((node, index) => $"<node id='{index + 1}' uname='{node}'>"
            + $"<instance_attributes id='{Id()}'>{Pair("site", Pick("east", "west"))}"
            + $"{Pair("rack", $"{index * 100}")}</instance_attributes>{Memory(32)}</node>");
        IEnumerable<string> states = _nodes.Select((node, index) => $"<node_state id='{index + 1}' uname='{node}'><transient_attributes>"
            + $"<instance_attributes id='{Id()}'>{_attributes[node]}</instance_attributes></transient_attributes></node_state>");
        return $"""
            <cib><configuration>
            <crm_config><cluster_property_set id='options'>{Pair("symmetric-cluster", $"{!_isOptIn}")}
            {Pair("placement-strategy", hasCapacity ? "balanced" : "default")}</cluster_property_set></crm_config>
            <nodes>{string.Concat(nodes)}</nodes><resources>{string.Concat(_resources)}</resources>
            <constraints>{string.Concat(_constraints)}</constraints>
            <rsc_defaults>{Meta(("resource-stickiness", Pick("0", "0", "1", "5000", "INFINITY")))}</rsc_defaults>
            </configuration><status>{string.Concat(states)}</status></cib>
            """;
    }

    private void AddService()
    {
        // Pacemaker 2.1.5 overlooks the scores of what depends on a dependent group, so the middle part is never one.
        string[] parts = [.. Enumerable.Range(0, Pick(1, 1, 2, 3)).Select(index => Plain(canStop: true, canBeGroup: index != 1))];
        if (parts.Length > 1 && Chance(50))
        {
            string members = string.Concat(parts.Select(part => $"<resource_ref id='{part}'/>"));
            _constraints.Add(
                $"<rsc_colocation id='{Id()}' score='INFINITY'><resource_set id='{Id()}'>{members}</resource_set></rsc_colocation>");
            _constraints.Add($"<rsc_order id='{Id()}'><resource_set id='{Id()}'>{members}</resource_set></rsc_order>");
        }
        else
        {
            foreach ((string part, int index) in parts.Select((part, index) => (part, index)).Skip(1))
            {
                Follow(part, parts[_random.Next(index)], "");
            }
        }

        Locate(parts[0], canBan: true);
        Array.ForEach(parts[1..], part => Locate(part, canBan: false));
    }

    /// <summary>A node has room for one guest, so that only the priorities decide which of them run.</summary>
    private void AddGuest(int priority)
    {
        string id = Id();
        _resources.Add($"<primitive id='{id}' class='ocf' provider='heartbeat' type='VirtualDomain'>{Memory(_random.Next(17, 36))}"
            + $"{Meta(("priority", $"{priority}"))}{Meta(("allow-migrate", "true"))}"
            + $"<instance_attributes id='{Id()}'>{Pair("config", $"/{id}.xml")}</instance_attributes></primitive>");
        Admit(id);
    }

    private string Memory(int amount) => $"<utilization id='{Id()}'>{Pair("memory", $"{amount}")}</utilization>";

    private void AddClone()
    {
        string clone = Id();
        _resources.Add($"<clone id='{clone}'>{Meta(("interleave", "true"))}{Primitive(Id(), canStop: false)}</clone>");
        Locate(clone, canBan: true);
        for (int count = _random.Next(3); count > 0; count--)
        {
            string follower = Plain(canStop: true);
            Follow(follower, clone, "");
            Locate(follower, canBan: true);
        }
    }

    private void AddPromotable()
    {
        (string clone, string instance, string kind) = (Id(), Id(), _isOldSyntax ? "master" : "clone");
        _resources.Add($"<{kind} id='{clone}'>{Meta(("promotable", "true"))}<primitive id='{instance}' class='ocf' provider='pacemaker' ");
        _resources.Add($"type='Stateful'/></{kind}>");
        Array.ForEach(_nodes, node => _attributes[node] += node == _nodes[0] || Chance(80) ? Pair($"master-{instance}", "1000") : "");
        Admit(clone);
        if (Chance(30))
        {
            Rule(clone, $"role='{Promoted}' score='-INFINITY'", Expression("#uname", "eq", Pick(_nodes)));
        }

        if (Chance(70))
        {
            string follower = Plain(canStop: false);
            Follow(follower, clone, Promoted);
            Locate(follower, canBan: false);
        }
        else if (Chance(50))
        {
            // Pacemaker would promote a preferred node even without a score, which the import lists as a difference.
            string[] scored = [.. _nodes.Where(node => _attributes[node].Contains($"'master-{instance}'", StringComparison.Ordinal))];
            Rule(clone, $"role='{Promoted}' score='100'", Expression("#uname", "eq", Pick(scored)));
        }
    }

    /// <summary>The preference outweighs the dependent's stickiness.</summary>
    private void AddPreference()
    {
        (string target, string dependent) = (Plain(canStop: false), Id());
        _resources.Add($"<primitive id='{dependent}' template='dummy'/>");
        _constraints.Add($"<rsc_colocation id='{Id()}' rsc='{dependent}' with-rsc='{target}' score='{Pick(5000, -5000)}'/>");
        Locate(target, canBan: false);
        Admit(dependent);
    }

    private string Plain(bool canStop, bool canBeGroup = true)
    {
        string id = Id();
        _resources.Add(!canBeGroup || Chance(50) ? Primitive(id, canStop)
            : $"<group id='{id}'>{string.Concat(Enumerable.Range(0, _random.Next(1, 4)).Select(_ => Primitive(Id(), canStop)))}</group>");
        return id;
    }

    private string Primitive(string id, bool canStop) => $"<primitive id='{id}' "
        + Pick("template='dummy'>", $"class='systemd' type='{id}'>", "class='ocf' provider='pacemaker' type='Dummy'>")
        + $"{(canStop && Chance(6) ? Meta(("target-role", "Stopped")) : "")}</primitive>";

    private void Follow(string dependent, string target, string role)
    {
        string with = role.Length > 0 ? $" with-rsc-role='{role}'" : "", action = role.Length > 0 ? "promote" : "start";
        _constraints.Add($"<rsc_colocation id='{Id()}' rsc='{dependent}' with-rsc='{target}' score='INFINITY'{with}/>");
        _constraints.Add(
            Chance(70) ? $"<rsc_order id='{Id()}' first='{target}' then='{dependent}' first-action='{action}' then-action='start'/>" : "");
    }

    private void Admit(string resource) => Array.ForEach(_isOptIn ? _nodes : [], node => Score(resource, node, "0"));

    /// <summary>Finite scores differ by at least 100 and less than 5000, so that stickiness outweighs all differences or none.</summary>
    private void Locate(string resource, bool canBan)
    {
        foreach (string node in _nodes.Where(_ => _isOptIn ? !canBan || Chance(85) : Chance(40)))
        {
            Score(resource, node, canBan && Chance(15) ? "-INFINITY" : Pick("0", "100", "200", "300"));
        }

        string uname = Expression("#uname", Pick("eq", "ne"), Pick(_nodes)), site = Expression("site", "eq", "east");
        Pick<Action>(
            () => { },
            () => { },
            () => Rule(resource, "score='100'", site),
            () => Rule(resource, "score-attribute='rack'", Expression("rack", "defined", null)),
            () => Rule(resource, $"score='200' boolean-op='{Pick("and", "or")}'", uname + Expression("rack", "gte", "100")))();
        if (canBan && Chance(35))
        {
            string low = Expression("pingd", Pick("lt", "lte"), Pick("1", "500"));
            Rule(resource, $"score='-INFINITY' boolean-op='{Pick("and", "or", "or")}'",
                low + Pick(
                    Expression("pingd", "not_defined", null), Expression("site", "ne", "east"), Expression("#uname", "eq", Pick(_nodes))));
        }
    }

    private void Score(string resource, string node, string score) =>
        _constraints.Add($"<rsc_location id='{Id()}' rsc='{resource}' node='{node}' score='{score}'/>");

    private void Rule(string resource, string attributes, string expressions) =>
        _constraints.Add($"<rsc_location id='{Id()}' rsc='{resource}'><rule id='{Id()}' {attributes}>{expressions}</rule></rsc_location>");

    private string Expression(string attribute, string operation, string? value) =>
        $"<expression id='{Id()}' attribute='{attribute}' operation='{operation}'{(value is null ? "" : $" value='{value}'")}/>";

    private string Meta((string Name, string Value) pair) =>
        $"<meta_attributes id='{Id()}'>{Pair(pair.Name, pair.Value)}</meta_attributes>";

    private string Pair(string name, string value) => $"<nvpair id='{Id()}' name='{name}' value='{value}'/>";

    private string Id() => $"r{++_ids}";

    private bool Chance(int percent) => _random.Next(100) < percent;

    private T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];
}
