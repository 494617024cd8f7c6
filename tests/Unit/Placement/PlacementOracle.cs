namespace Quorate.Tests.Unit.Placement;

/// <summary>Judges the outcome of one event by enumerating all placements. It has its own reading of the documented rules.</summary>
/// <param name="before">The node of each service before the event, or <see cref="Down"/>.</param>
/// <param name="after">The same when the cluster has come to rest.</param>
/// <param name="requested">The service whose node an operator has chosen.</param>
internal sealed class PlacementOracle(GeneratedCluster cluster, int[] before, int[] after, GeneratedService? requested)
{
    public const int Down = -1;

    private List<GeneratedService> Services => cluster.Services;

    public IEnumerable<GeneratedService> Waiting => Services.Where(service => after[service.Index] == Down && !service.IsDisabled);

    public string? Illegal() =>
        Services.Find(service => !IsLegal(service, after)) is { } broken ? $"illegal: {broken.Name} breaks a rule" : null;

    /// <summary>Finds a service that could start now, without disturbing one of the same or a higher priority.</summary>
    public string? Stranded() => new PlacementOracle(cluster, after, after, requested).FindRunnable("stranded");

    /// <summary>The stricter check: the services that the event has started or moved could have got any other nodes.</summary>
    public string? Avoidable() => FindRunnable("avoidable");

    private string? FindRunnable(string fault)
    {
        int[] placement = new int[after.Length];
        foreach (GeneratedService wanted in Waiting)
        {
            bool[] isKept = WithNeeds(service => PriorityOf(service) <= PriorityOf(wanted));
            bool[] isPinned = WithNeeds(service =>
                (HasStayed(service) || service == requested) && (service.IsInClone || PriorityOf(service) <= PriorityOf(wanted)));
            int[][] choices = [.. Services.Select(service =>
                isPinned[service.Index] && (HasStayed(service) || service == requested) ? [after[service.Index]]
                : Enumerable.Range(Down, cluster.Nodes.Length + 1)
                    .Where(node => node == Down ? service != wanted && !isKept[service.Index] : MayStart(service, node)
                        || (node == after[service.Index] && HasStayed(service))).ToArray())];
            if (Exists(choices, placement, 0))
            {
                return $"{fault}: {wanted.Name} runs in [{string.Join(' ', placement)}]";
            }
        }

        return null;
    }

    /// <summary>After an event that takes no node away, a service may be down only for a more important one that has got a node.</summary>
    public string? Lost() => Waiting
        .Where(lost => HadNode(lost)
            && !lost.Ties.Exists(tie => IsNeed(tie) && (after[tie.Target.Index] == Down || !HadNode(tie.Target))))
        .Where(lost => !Services.Exists(other => after[other.Index] != Down && (!HadNode(other) || other.Bans.Contains(before[other.Index]))
            && (PriorityOf(other) < PriorityOf(lost) || Displaces(other, lost))))
        .Select(lost => $"lost: {lost.Name} ran before").FirstOrDefault();

    public bool MayStart(GeneratedService service, int node) =>
        cluster.Nodes[node] is { IsUp: true, IsDrained: false } && !service.IsDisabled && !service.Bans.Contains(node)
        && (!service.IsRestricted || service.Domain.Contains(node)) && (!service.NeedsEast || cluster.Nodes[node].IsEast);

    private static bool IsNeed(Tie tie) => tie.Kind is TieKind.Hard or TieKind.Soft or TieKind.Follow;

    private static bool Displaces(GeneratedService exclusive, GeneratedService other) => exclusive.Exclusive > 0
        && (exclusive.Exclusive < other.Exclusive || other.Ties.Exists(tie => IsNeed(tie) && Displaces(exclusive, tie.Target)));

    private bool HadNode(GeneratedService service) => before[service.Index] != Down && !cluster.Nodes[before[service.Index]].IsDrained;

    private bool HasStayed(GeneratedService service) => after[service.Index] != Down && after[service.Index] == before[service.Index];

    /// <summary>An exclusive service displaces those with a higher number, so it is at least as important as they are.</summary>
    private int PriorityOf(GeneratedService service) => service.Exclusive == 0 ? service.Priority
        : Services.Where(other => other == service || other.Exclusive > service.Exclusive).Min(other => other.Priority);

    /// <summary>Marks the selected services that run, and the running services that they need.</summary>
    private bool[] WithNeeds(Func<GeneratedService, bool> isSelected)
    {
        bool[] marks = new bool[after.Length];
        for (int index = after.Length - 1; index >= 0; index--)
        {
            marks[index] = after[index] != Down && (marks[index] || isSelected(Services[index]));
            foreach (Tie tie in Services[index].Ties.Where(IsNeed))
            {
                marks[tie.Target.Index] |= marks[index];
            }
        }

        return marks;
    }

    private bool Exists(int[][] choices, int[] placement, int index) => index == placement.Length || choices[index].Any(node =>
    {
        placement[index] = node;
        return IsLegal(Services[index], placement) && MeetsSoftNeeds(Services[index], placement) && Exists(choices, placement, index + 1);
    });

    private bool MeetsSoftNeeds(GeneratedService service, int[] placement) =>
        placement[service.Index] == Down || (HasStayed(service) && placement[service.Index] == after[service.Index])
        || service.Ties.TrueForAll(tie => tie.Kind != TieKind.Soft || placement[tie.Target.Index] != Down);

    /// <summary>Checks a service against those before it.</summary>
    private bool IsLegal(GeneratedService service, int[] placement)
    {
        int node = placement[service.Index];
        if (node == Down)
        {
            return true;
        }

        (int memory, int cpu) = (service.Uses[0], service.Uses[1]);
        for (int index = 0; index < service.Index; index++)
        {
            if (placement[index] == node && Services[index] is var other)
            {
                (memory, cpu) = (memory + other.Uses[0], cpu + other.Uses[1]);
                if (!other.IsInClone && other.Exclusive + service.Exclusive > 0)
                {
                    return false;
                }
            }
        }

        return memory <= cluster.Nodes[node].Capacity[0] && cpu <= cluster.Nodes[node].Capacity[1]
            && (MayStart(service, node) || (node == before[service.Index] && cluster.Nodes[node].IsUp))
            && service.Ties.TrueForAll(tie => (tie.Kind, placement[tie.Target.Index]) switch
            {
                (TieKind.Hard, var there) => there != Down,
                (TieKind.Follow, var there) => there == node,
                (TieKind.Together, var there) => there == node || there == Down,
                (TieKind.Apart, var there) => there != node,
                (TieKind.Never, var there) => there == Down,
                (TieKind.OnInstance, _) => placement[node] == node,
                _ => true,
            });
    }
}
