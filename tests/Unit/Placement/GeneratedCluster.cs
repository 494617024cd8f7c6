namespace Quorate.Tests.Unit.Placement;

internal enum TieKind
{
    Hard,
    Soft,
    Follow,
    Together,
    Apart,
    Never,
    Avoid,
    OnInstance,
}

/// <param name="Target">For <see cref="TieKind.OnInstance"/>, any instance of the clone.</param>
internal sealed record Tie(TieKind Kind, GeneratedService Target);

internal sealed class GeneratedNode
{
    public required string Name { get; init; }

    public required int[] Capacity { get; init; }

    public bool IsEast { get; init; }

    public bool IsUp { get; set; } = true;

    public bool IsDrained { get; set; }
}

internal sealed class GeneratedService
{
    public required int Index { get; init; }

    public required string Name { get; set; }

    public int Priority { get; init; }

    public int Exclusive { get; init; }

    public int[] Uses { get; init; } = [0, 0];

    /// <summary>The members of its ordered failover domain, or the node of an instance.</summary>
    public int[] Domain { get; init; } = [];

    public bool IsRestricted { get; init; }

    public bool NeedsEast { get; set; }

    public bool IsDisabled { get; set; }

    public HashSet<int> Bans { get; } = [];

    public List<Tie> Ties { get; } = [];

    public bool IsInstance { get; init; }

    public bool IsPrimary { get; init; }

    public bool IsInClone => IsInstance || IsPrimary;
}

/// <summary>Up to four nodes and seven services, of which one may be a clone. It uses no type of the product.</summary>
internal sealed class GeneratedCluster
{
    public static readonly string[] Amounts = ["memory", "cpu"];

    public GeneratedCluster(Random random)
    {
        (bool hasCapacity, bool hasExclusives, int priorities) = (random.Next(5) > 0, random.Next(3) == 0, random.Next(1, 5));
        Nodes = [.. Enumerable.Range(0, random.Next(2, 5)).Select(node => new GeneratedNode
        {
            Name = $"n{node}", Capacity = [random.Next(2, 9), random.Next(2, 5)], IsEast = random.Next(3) > 0,
        })];
        int count = random.Next(2, 8);
        if (random.Next(4) == 0)
        {
            AddClone(random.Next(priorities), hasCapacity ? random.Next(3) : 0, isPromotable: random.Next(2) == 0);
            count--;
        }

        while (count-- > 0)
        {
            int[] domain = [.. Enumerable.Range(0, Nodes.Length).OrderBy(_ => random.Next()).Take(random.Next(Nodes.Length + 1))];
            GeneratedService service = new()
            {
                Index = Services.Count,
                Name = $"service:s{Services.Count}",
                Priority = random.Next(priorities),
                Exclusive = hasExclusives && random.Next(4) == 0 ? random.Next(1, 3) : 0,
                Uses = hasCapacity && random.Next(6) > 0 ? [random.Next(1, 5), random.Next(3)] : [0, 0],
                Domain = domain,
                IsRestricted = domain.Length > 0 && random.Next(3) == 0,
                NeedsEast = random.Next(8) == 0,
            };
            service.Ties.AddRange(Services.Where(other => !other.IsInstance || other.Index == 0).OrderBy(_ => random.Next())
                .Take(random.GetItems([0, 0, 0, 1, 1, 1, 2], 1)[0]).Select(other => new Tie(KindOfTie(random, other), other)));
            Services.Add(service);
        }

        Written = [.. Services.Where(service => !service.IsInClone).OrderBy(_ => random.Next())];
    }

    public GeneratedNode[] Nodes { get; }

    /// <summary>Each service has ties only to earlier ones. The index of an instance is that of its node.</summary>
    public List<GeneratedService> Services { get; } = [];

    /// <summary>The services outside the clone, in the order of the configuration.</summary>
    public GeneratedService[] Written { get; }

    public string Text(int version) => $"<cluster name='c' config_version='{version}'><clusternodes>\n"
        + string.Concat(Nodes.Select((node, id) => $"<clusternode name='{node.Name}' nodeid='{id + 1}' capacity='{Of(node.Capacity)}'/>\n"))
        + $"</clusternodes><rm><failoverdomains>\n{string.Concat(Written.Select(DomainOf))}</failoverdomains>\n"
        + (Services[0].IsInstance
            ? $"<clone name='c' promotable='{(Services.Exists(service => service.IsPrimary) ? 1 : 0)}' {AttributesOf(Services[0])}>"
                + "<ocf name='pg' agent='heartbeat:pgsqlms'/></clone>\n"
            : "")
        + string.Concat(Written.Select(ElementOf))
        + $"<dependencies>\n{string.Concat(Written.Select(TiesOf))}</dependencies></rm></cluster>";

    private static TieKind KindOfTie(Random random, GeneratedService target) =>
        target.IsInstance ? TieKind.OnInstance
        : target.IsPrimary ? TieKind.Follow
        : random.Next(3) == 0 ? random.GetItems([TieKind.Hard, TieKind.Follow], 1)[0] : (TieKind)random.Next((int)TieKind.OnInstance);

    private static string Of(int[] amounts) => $"memory={amounts[0]} cpu={amounts[1]}";

    private static string AttributesOf(GeneratedService service) =>
        $"priority='{service.Priority}'" + (service.Uses[0] > 0 ? $" uses='{Of(service.Uses)}'" : "");

    private static string ElementOf(GeneratedService service) =>
        $"<service name='{service.Name.Split(':')[1]}' {AttributesOf(service)} exclusive='{service.Exclusive}'"
        + (service.Domain.Length > 0 ? $" domain='d{service.Index}'" : "") + (service.NeedsEast ? " where='site eq east'" : "")
        + $"><script name='r{service.Index}' file='/r{service.Index}'/></service>\n";

    private static string DomainOf(GeneratedService service) => service.Domain.Length == 0 ? ""
        : $"<failoverdomain name='d{service.Index}' ordered='1' restricted='{(service.IsRestricted ? 1 : 0)}'>"
            + string.Concat(service.Domain.Select((node, rank) => $"<failoverdomainnode name='n{node}' priority='{rank + 1}'/>"))
            + "</failoverdomain>\n";

    private static string TiesOf(GeneratedService service) => string.Concat(service.Ties.Select(tie =>
        $"<dependency name='{service.Name}'><target name='{tie.Target.Name.Split('@')[0]}' " + tie.Kind switch
        {
            TieKind.Hard or TieKind.OnInstance => "require='always'",
            TieKind.Soft => "require='start'",
            TieKind.Never => "require='never'",
            TieKind.Follow => "colocate='follow'",
            TieKind.Together => "colocate='always'",
            TieKind.Apart => "colocate='never'",
            _ => "colocate='avoid'",
        } + "/></dependency>\n"));

    private void AddClone(int priority, int memory, bool isPromotable)
    {
        Services.AddRange(Nodes.Select((node, index) => new GeneratedService
        {
            Index = index, Name = $"clone:c@{node.Name}", IsInstance = true, Priority = priority, Uses = [memory, 0],
            Domain = [index], IsRestricted = true,
        }));
        if (isPromotable)
        {
            Services.Add(new()
            {
                Index = Services.Count, Name = "primary:c", IsPrimary = true, Priority = priority,
                Ties = { new(TieKind.OnInstance, Services[0]) },
            });
        }
    }
}
