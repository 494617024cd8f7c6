using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Edits;

/// <summary>Draws one edit. Names and resources are few, so that one often returns while its previous use still runs.</summary>
/// <remarks>Guests are not edited: a removed guest keeps running by design.</remarks>
internal sealed class RandomEdit(Chance chance, Outline outline)
{
    private const int ServicesMax = 4;

    /// <summary>More could not be stopped within the stop deadline.</summary>
    private const int ResourcesMax = 3;

    private static readonly ImmutableArray<string> Names = [.. Enumerable.Range(1, ServicesMax + 1).Select(number => $"s{number}")];

    /// <summary>A rename keeps a service running if it has only addresses, and restarts it if it has a daemon.</summary>
    private static readonly ImmutableArray<string> Holdings =
    [
        .. Enumerable.Range(1, ServicesMax * ResourcesMax).Select(number => $"ip:10.0.0.{number}"), "ocf:d1", "ocf:d2",
    ];

    private readonly ImmutableArray<ServiceOutline> _services = outline.Services.RemoveAll(service => service.IsGuest);

    /// <summary>The services afterwards, and the edit in words. Each service keeps at least one resource.</summary>
    public (Outline Next, string Description) Draw()
    {
        ServiceOutline service = chance.OneOf(_services);
        string resource = chance.OneOf(service.Resources);
        ServiceOutline[] others = [.. _services.Where(other => other.Name != service.Name)];
        switch (chance.Below(12))
        {
            case < 3:
                ServiceName name = ServiceName.Parse(FreeName());
                return (outline.Rename(service.Name, name), $"rename {service.Name} to {name}");
            case < 7 when others.Length > 0:
                return Move(service, resource, chance.OneOf(others));
            case 7 when others.Length > 0:
                return (outline.Remove(service.Name), $"remove {service.Name}");
            case <= 8 when _services.Length < ServicesMax:
                ServiceOutline added = NewService();
                return (outline.Add(added), $"add {added.Name}");
            case 9:
                return (outline.Change(service.Name, old => old with { HasNfsLock = !old.HasNfsLock }), $"redefine {service.Name}");
            default:
                string next = resource.StartsWith("ip:", StringComparison.Ordinal) && chance.PerThousand(400)
                    ? WithOtherPrefix(resource)
                    : FreeResources(1)[0];
                return (outline.Change(service.Name, old => old with { Resources = old.Resources.Replace(resource, next) }),
                    $"change {resource} of {service.Name} to {next}");
        }
    }

    public ServiceOutline NewService() => new(RandomConfiguration.ServiceOf(FreeName(), chance), FreeResources(chance.Between(1, 2)));

    private static string WithOtherPrefix(string address) =>
        ServiceOutline.HoldingOf(address) is var plain && plain == address ? $"{plain}/24" : plain;

    /// <summary>Two services exchange resources if one would otherwise have too few or too many. Each then waits for the other.</summary>
    private (Outline, string) Move(ServiceOutline source, string resource, ServiceOutline target)
    {
        Outline moved = outline.Move(resource, target.Name);
        if (source.Resources.Length > 1 && target.Resources.Length < ResourcesMax)
        {
            return (moved, $"move {resource} from {source.Name} to {target.Name}");
        }

        string returned = chance.OneOf(target.Resources);
        return (moved.Move(returned, source.Name), $"exchange {resource} of {source.Name} and {returned} of {target.Name}");
    }

    private string FreeName() => chance.OneOf(Names.RemoveAll(name => _services.Any(service => service.Name.Name == name)));

    private ImmutableArray<string> FreeResources(int count)
    {
        List<string> free = [.. Holdings.Except(_services.SelectMany(service => service.Resources).Select(ServiceOutline.HoldingOf))];
        List<string> drawn = [];
        while (drawn.Count < count)
        {
            drawn.Add(chance.OneOf([.. free.Except(drawn)]));
        }

        return [.. drawn];
    }
}
