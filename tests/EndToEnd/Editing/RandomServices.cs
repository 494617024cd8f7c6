namespace Quorate.Tests.EndToEnd.Editing;

/// <summary>Services that a seed edits at random. Each resource holds one thing, a script, which no other resource holds.</summary>
internal sealed class RandomServices
{
    public const int Things = 7;

    private static readonly string[] Spellings = ["/", "//", "/./", "/below/../"];

    private readonly List<Service> _services = [];
    private readonly string _directory;
    private readonly Random _random;
    private int _names;

    public RandomServices(string directory, Random random)
    {
        (_directory, _random) = (directory, random);
        for (int thing = 0; thing < Things - 1; thing += 2)
        {
            _services.Add(new Service(NewName(), [new(NewName(), thing, 0), new(NewName(), thing + 1, 0)]));
        }
    }

    public IEnumerable<(string Service, string Resource, int Thing)> Resources =>
        _services.SelectMany(service => service.Resources.Select(resource => (service.Name, resource.Name, resource.Thing)));

    public string Text => $"""
        <cluster name="lab" config_version="1">
          <clusternodes>
            <clusternode name="n1" nodeid="1"/><clusternode name="n2" nodeid="2"/><clusternode name="n3" nodeid="3"/>
          </clusternodes>
          <rm>
            <!-- {_names} -->
            {string.Join("\n    ", _services.Select(ElementOf))}
          </rm>
        </cluster>
        """;

    /// <summary>Makes one edit and returns its description.</summary>
    public string Edit()
    {
        string? edit = null;
        while (edit is null)
        {
            edit = TryEdit(_services[_random.Next(_services.Count)], _services[_random.Next(_services.Count)]);
        }

        _services.RemoveAll(service => service.Resources.Count == 0);
        return edit;
    }

    private string? TryEdit(Service one, Service other)
    {
        (int index, int otherIndex) = (_random.Next(one.Resources.Count), _random.Next(other.Resources.Count));
        Resource resource = one.Resources[index];
        int[] free = [.. Enumerable.Range(0, Things).Except(Resources.Select(used => used.Thing))];
        switch (_random.Next(11))
        {
            case 0:
                _services[_services.IndexOf(one)] = one with { Name = NewName() };
                return $"rename {one.Name}";
            case 1:
                _services[_services.IndexOf(one)] = new(NewName(), [.. one.Resources.Select(old => old with { Name = NewName() })]);
                return $"rename {one.Name} and its resources";
            case 2:
                one.Resources[index] = resource with { Name = NewName() };
                return $"rename thing {resource.Thing}";
            case 3:
                one.Resources[index] = resource with { Spelling = (resource.Spelling + 1) % Spellings.Length };
                return $"respell thing {resource.Thing}";
            case 4 when one != other:
                one.Resources.RemoveAt(index);
                other.Resources.Insert(otherIndex, new(NewName(), resource.Thing, _random.Next(Spellings.Length)));
                return $"move thing {resource.Thing} to {other.Name}";
            case 5 when one != other:
                one.Resources[index] = resource with { Thing = other.Resources[otherIndex].Thing };
                other.Resources[otherIndex] = other.Resources[otherIndex] with { Thing = resource.Thing };
                return $"swap things {resource.Thing} and {one.Resources[index].Thing}";
            case 6 when _services.Count > 2:
                one.Resources.RemoveAt(index);
                return $"remove thing {resource.Thing}";
            case 7 when _services.Count > 2:
                one.Resources.Clear();
                return $"remove {one.Name}";
            case 8 when free.Length > 0:
                one.Resources.Insert(index, new(NewName(), free[0], 0));
                return $"add thing {free[0]} to {one.Name}";
            case 9 when free.Length > 0:
                _services.Add(new(NewName(), [new(NewName(), free[^1], _random.Next(Spellings.Length))]));
                return $"add a service with thing {free[^1]}";
            case 10:
                return $"change the comment to {++_names}";
            default:
                return null;
        }
    }

    private string ElementOf(Service service) => $"""<service name="{service.Name}">{string.Concat(service.Resources.Select(resource =>
        $"<script name=\"{resource.Name}\" file=\"{_directory}{Spellings[resource.Spelling]}thing{resource.Thing}\"/>"))}</service>""";

    private string NewName() => $"name{++_names}";

    private sealed record Service(string Name, List<Resource> Resources);

    private sealed record Resource(string Name, int Thing, int Spelling);
}
