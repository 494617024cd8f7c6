using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Quorate.Contracts;
using Quorate.Model.Domains;
using Quorate.Model.Fencing;
using Quorate.Model.Holdings;
using Quorate.Model.Resources;

namespace Quorate.Model.Configuration;

/// <summary>One version of <c>cluster.conf</c>, read and resolved: everything a decision may ask of it.</summary>
/// <remarks>Source: rgmanager.md chapter 1.</remarks>
public sealed record ClusterConfiguration
{
    /// <summary><c>cluster/@name</c>.</summary>
    public required string ClusterName { get; init; }

    /// <summary><c>cluster/@config_version</c>, from 1; 0 where it is missing or unreadable.</summary>
    public required int Version { get; init; }

    /// <summary>SHA-256 of the text's UTF-8 bytes, 64 lower-case hexadecimal digits.</summary>
    public required string Digest { get; init; }

    /// <summary>The digest that readers see. It is <see cref="Digest"/> unless that would let them test guesses of a secret.</summary>
    [AllowNull]
    public string PublicDigest { get => field ?? Digest; init; }

    /// <summary>In document order, names unique.</summary>
    public required ImmutableArray<ClusterNode> Nodes { get; init; }

    public required QuorumSettings Quorum { get; init; }

    /// <summary><c>fence_daemon</c>: how long fencing waits.</summary>
    public FencingSettings Fencing { get; init; } = FencingSettings.Default;

    /// <summary><c>rm</c>'s own attributes.</summary>
    public required ResourceManagerSettings ResourceManager { get; init; }

    /// <summary>By name; names are compared without case, as the original did.</summary>
    public required ImmutableSortedDictionary<string, FailoverDomain> FailoverDomains { get; init; }

    /// <summary>The roots of the resource trees (<c>service</c>, <c>vm</c>, any type), in document order, placeholders last.</summary>
    public required ImmutableArray<ServiceDefinition> Services { get; init; }

    /// <summary>Every resource once: the shared ones in document order, then the inline ones in the order the trees were built.</summary>
    public ImmutableArray<ResourceDefinition> Resources { get; init; } = [];

    /// <summary>The names that are too long or contain control characters.</summary>
    public ImmutableArray<UnusableName> UnusableNames { get; init; } = [];

    /// <summary>The configuration without the services of unknown type, which have no resources to list or compare.</summary>
    public ClusterConfiguration WithoutPlaceholders() => this with { Services = Services.RemoveAll(service => service.IsPlaceholder) };

    /// <summary>Finds a service by its full name; null when the configuration has none such.</summary>
    public ServiceDefinition? FindService(ServiceName name) => ServicesByName.GetValueOrDefault(name);

    /// <summary>Finds a node by name; null when the configuration has none such.</summary>
    public ClusterNode? FindNode(NodeName name) => NodesByName.GetValueOrDefault(name);

    /// <summary>Where a service stands among <see cref="Services"/>, from 0; int.MaxValue for one that is not configured.</summary>
    public int PositionOf(ServiceName name) => Lookup.Positions.GetValueOrDefault(name, int.MaxValue);

    /// <summary>The services that may have to start, stop or move because this one came to rest elsewhere, by name.</summary>
    public ImmutableArray<ServiceName> TiedTo(ServiceName name) => Lookup.Ties.GetValueOrDefault(name, []);

    /// <summary>The services that name this one in a dependency of any kind, in document order.</summary>
    public IEnumerable<ServiceDefinition> DependentsOf(ServiceName name) => Lookup.Dependents[name];

    /// <summary>The services whose node depends on where this one runs, by a <see cref="ServiceDefinition.Hosts"/> entry.</summary>
    public IEnumerable<ServiceDefinition> FollowersOf(ServiceName name) => Lookup.Followers[name];

    /// <summary>The instances of a clone, in the order of their nodes.</summary>
    public IEnumerable<ServiceDefinition> InstancesOf(string clone) => Lookup.Instances[clone];

    /// <summary>True if there is a clone, a rule on node attributes, or an agent that has the tools to set them.</summary>
    public bool UsesAttributes => Lookup.UsesAttributes;

    /// <summary>True if a service uses capacity.</summary>
    internal bool UsesCapacity => Lookup.UsesCapacity;

    /// <summary>True if the node of one service can keep another from running.</summary>
    internal bool HasCompetition => Lookup.HasCompetition;

    /// <summary>The length of a service's longest chain of preferences; null if that chain reaches a cycle.</summary>
    public int? PreferenceDepthOf(ServiceName name) => Lookup.Depths.TryGetValue(name, out int depth) ? depth : null;

    /// <summary>A digest that changes only when a service's placement rules change in meaning; null if it is not configured.</summary>
    public string? PlacementRulesOf(ServiceName name) => (Lookup.Rules ??= PlacementRules.Of(this)).GetValueOrDefault(name)?.Value;

    /// <summary>The services by name.</summary>
    public FrozenDictionary<ServiceName, ServiceDefinition> ServicesByName => Lookup.Services;

    /// <summary>What the services hold.</summary>
    public HoldingIndex Holdings => Lookup.Holdings;

    /// <summary>The nodes by name.</summary>
    public FrozenDictionary<NodeName, ClusterNode> NodesByName => Lookup.Nodes;

    private Lookups? _lookups;

    /// <summary>Computed on first use, and again for a copy (<c>with</c>) that has other nodes, domains or services.</summary>
    private Lookups Lookup => _lookups is { } known && known.IsFor(this) ? known : _lookups = new Lookups(this);

    private sealed class Lookups(ClusterConfiguration configuration)
    {
        private readonly ImmutableArray<ServiceDefinition> _services = configuration.Services;
        private readonly ImmutableArray<ClusterNode> _nodes = configuration.Nodes;
        private readonly ImmutableSortedDictionary<string, FailoverDomain> _domains = configuration.FailoverDomains;

        public FrozenDictionary<ServiceName, Lazy<string>>? Rules { get; set; }

        public FrozenDictionary<ServiceName, ServiceDefinition> Services { get; } =
            configuration.Services.ToFrozenDictionary(service => service.Name);

        public FrozenDictionary<NodeName, ClusterNode> Nodes { get; } = configuration.Nodes.ToFrozenDictionary(node => node.Name);

        public FrozenDictionary<ServiceName, int> Positions { get; } =
            configuration.Services.Select((service, index) => (service.Name, index)).ToFrozenDictionary(pair => pair.Name, pair => pair.index);

        /// <summary>Both ends of every dependency, and the service that declares a preference.</summary>
        public FrozenDictionary<ServiceName, ImmutableArray<ServiceName>> Ties { get; } = configuration.Services
            .SelectMany(service => service.Dependencies.Select(dependency => (service.Name, dependency)))
            .SelectMany(pair => pair.dependency is { Colocate: Colocation.None, Require: not Requirement.Never }
                ? [(On: pair.dependency.Target, Tied: pair.Name)]
                : new[] { (On: pair.dependency.Target, Tied: pair.Name), (On: pair.Name, Tied: pair.dependency.Target) })
            .Concat(configuration.Services.SelectMany(
                service => service.Preferences, (service, preference) => (On: preference.Target, Tied: service.Name)))
            .Concat(configuration.Services.SelectMany(HostsOf, (service, host) => (On: host, Tied: service.Name)))
            .GroupBy(tie => tie.On)
            .ToFrozenDictionary(ties => ties.Key, ties => ties.Select(tie => tie.Tied).Distinct().Order().ToImmutableArray());

        public ILookup<ServiceName, ServiceDefinition> Dependents => field ??= (
            from service in _services
            from target in service.Dependencies.Select(dependency => dependency.Target).Distinct()
            select (target, service)).ToLookup(pair => pair.target, pair => pair.service);

        public ILookup<ServiceName, ServiceDefinition> Followers => field ??= _services
            .SelectMany(HostsOf, (service, host) => (host, service)).ToLookup(pair => pair.host, pair => pair.service);

        public ILookup<string?, ServiceDefinition> Instances =>
            field ??= _services.Where(service => service.InClone is { IsRole: false }).ToLookup(service => service.InClone?.Name);

        public bool UsesAttributes { get; } =
            configuration.Services.Any(service => service is not { InClone: null, Where: null, PreferWhere: null, MoveWhere: null }
                || HasTools(service.Tree));

        public bool UsesCapacity { get; } = configuration.Services.Any(service => service.Uses is not null);

        public bool HasCompetition { get; } = configuration.Services.Any(service =>
            service is not { Uses: null, Exclusive: 0, Hosts.IsEmpty: true }
            || service.Dependencies.Any(dependency => dependency is not { Colocate: Colocation.None, Require: not Requirement.Never }));

        public FrozenDictionary<ServiceName, int> Depths => field ??= PreferenceDepths.Of(_services);

        public HoldingIndex Holdings => field ??= new(_services);

        public bool IsFor(ClusterConfiguration other) =>
            _services == other.Services && _nodes == other.Nodes && _domains == other.FailoverDomains;

        private static bool HasTools(ResourceNode node) => AgentCall.HasTools(node) || node.Children.Any(HasTools);

        private static IEnumerable<ServiceName> HostsOf(ServiceDefinition service) =>
            service.Hosts.SelectMany(host => host.Except is { } role ? host.Hosts.Add(role) : host.Hosts).Distinct();
    }
}
