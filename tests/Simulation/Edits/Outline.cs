using System.Collections.Immutable;
using System.Globalization;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Tests.Simulation.Edits;

/// <summary>The services of a configuration, and the edits that are possible on them.</summary>
internal sealed record Outline(ImmutableArray<ServiceOutline> Services)
{
    public static Outline Of(ClusterConfiguration configuration) => new([.. configuration.Services.Select(ServiceOutline.Of)]);

    public Outline Add(ServiceOutline service) => new(Services.Add(service));

    public Outline Remove(ServiceName name) => new(Services.RemoveAll(service => service.Name == name));

    public Outline Change(ServiceName name, Func<ServiceOutline, ServiceOutline> change) =>
        new(Services.Replace(Find(name), change(Find(name))));

    public Outline Rename(ServiceName name, ServiceName newName) =>
        Change(name, service => service with { Settings = service.Settings with { Name = newName } });

    /// <summary>Takes a resource from the service that has it, and gives it to another.</summary>
    public Outline Move(string resource, ServiceName target) =>
        Change(Services.Single(service => service.Resources.Contains(resource)).Name,
                source => source with { Resources = source.Resources.Remove(resource) })
            .Change(target, service => service with { Resources = service.Resources.Add(resource) });

    /// <summary>A version with these services, as the shipped reader resolves them. Nodes, domains and settings stay.</summary>
    public ClusterConfiguration ToVersion(ClusterConfiguration basis, int version)
    {
        string elements = string.Concat(Services.Select(service => service.Element));
        ConfigurationResult result = ClusterConfigurationReader.Read(
            $"""<cluster name="simulated" config_version="1"><rm>{elements}</rm></cluster>""", ResourceTypeCatalog.BuiltIn);
        ClusterConfiguration read = result.Configuration ?? throw new InvalidOperationException($"cannot read {elements}");
        return basis with
        {
            Version = version,
            Digest = version.ToString("x64", CultureInfo.InvariantCulture),
            Resources = read.Resources,
            Services = [.. Services.Select(service => service.Settings with { Tree = read.ServicesByName[service.Name].Tree })],
        };
    }

    public override string ToString() => string.Join(", ", Services);

    private ServiceOutline Find(ServiceName name) => Services.Single(service => service.Name == name);
}
