using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Domains;
using Quorate.Model.Fencing;
using Quorate.Model.Resources;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation;

/// <summary>A small cluster.conf: three nodes, one to three services, domains, recovery policies, fence devices.</summary>
internal static class RandomConfiguration
{
    private const int ServicesMax = 3;

    private static readonly ImmutableArray<string> Nodes = ["n1", "n2", "n3"];

    private static readonly ConcurrentDictionary<(ServiceName, int), ResourceNode> Trees = [];

    public static ClusterConfiguration Of(Chance chance, bool hasDevices) => new()
    {
        ClusterName = "simulated",
        Version = 1,
        Digest = new string('0', 64),
        Nodes = [.. Nodes.Select((name, index) => new ClusterNode(new NodeName(name), index + 1, 1) { FenceMethods = hasDevices ? MethodsOf(name, chance) : [] })],
        Quorum = new QuorumSettings(Nodes.Length, false, null),
        Fencing = new FencingSettings(TimeSpan.Zero, TimeSpan.FromSeconds(2)),
        ResourceManager = new ResourceManagerSettings(false, TimeSpan.FromSeconds(2)),
        FailoverDomains = ImmutableSortedDictionary.Create<string, FailoverDomain>(StringComparer.OrdinalIgnoreCase)
            .Add("d1", new FailoverDomain("d1", IsOrdered: true, IsRestricted: false, IsNoFailback: false, Members(("n1", 1), ("n2", 2))))
            .Add("d2", new FailoverDomain("d2", IsOrdered: false, IsRestricted: true, IsNoFailback: false, Members(("n2", null), ("n3", null))))
            .Add("d3", new FailoverDomain("d3", IsOrdered: true, IsRestricted: false, IsNoFailback: true, Members(("n3", 1), ("n1", 2)))),
        Services = [.. Enumerable.Range(1, chance.Between(1, ServicesMax))
            .Select(number => ServiceOf(chance.PerThousand(300) ? $"vm:g{number}" : $"s{number}", chance))],
    };

    /// <summary>For scenarios: web, or the guest, prefers n1 and then n2. files runs only on n2 or n3.</summary>
    public static ClusterConfiguration Fixed(bool hasDevices, bool hasGuest)
    {
        Chance none = new(seed: null);
        ServiceDefinition first = ServiceOf(hasGuest ? "vm:guest" : "web", none) with { Domain = "d1" };
        return Of(none, hasDevices) with { Services = [first, ServiceOf("files", none) with { Domain = "d2" }] };
    }

    /// <summary>For whole machines: a service starts on each node, never fails back, and has its node fenced if a stop fails.</summary>
    /// <param name="nodes">Two or three.</param>
    /// <param name="hasDevices">Each node has a power device.</param>
    /// <param name="firstDelay">The delay of the first node's device.</param>
    public static ClusterConfiguration Installed(int nodes, bool hasDevices, TimeSpan firstDelay)
    {
        Chance none = new(seed: null);
        ClusterConfiguration plain = Of(none, hasDevices: false);
        FenceMethod PowerOf(ClusterNode node) =>
            new("power", [DeviceOf($"power-{node.Name}") with { CutsPower = true, Delay = node.Id == 1 ? firstDelay : TimeSpan.Zero }]);
        return plain with
        {
            Nodes = [.. plain.Nodes[..nodes].Select(node => node with { FenceMethods = hasDevices ? [PowerOf(node)] : [] })],
            Quorum = new QuorumSettings(nodes == 2 ? 1 : nodes, IsTwoNode: nodes == 2, null),
            Fencing = FencingSettings.Default,
            FailoverDomains = plain.FailoverDomains.Clear().AddRange(Nodes[..nodes].Select(node => KeyValuePair.Create(
                node, new FailoverDomain(node, IsOrdered: true, IsRestricted: false, IsNoFailback: true,
                    Members([.. Nodes[..nodes].Select(member => (member, (int?)(member == node ? 1 : 2)))]))))),
            Services =
            [
                .. Nodes[..nodes].Select((node, index) =>
                    ServiceOf($"s{index + 1}", none) with { Domain = node, OnStopFailure = StopFailurePolicy.Fence }),
            ],
        };
    }

    /// <summary>Another version, in which every service but a guest or a clone has a different resource.</summary>
    public static ClusterConfiguration AsVersion(ClusterConfiguration configuration, int version) => configuration with
    {
        Version = version,
        Digest = version.ToString("x64", CultureInfo.InvariantCulture),
        Services =
        [
            .. configuration.Services.Select(each => each.InClone is null ? each with { Tree = TreeOf(each.Name, version) } : each),
        ],
    };

    /// <summary>True for a virtual machine. It can migrate, and is the same resource in every configuration version.</summary>
    public static bool IsGuest(ServiceName service) => service.Type == "vm";

    private static ImmutableArray<FailoverDomainMember> Members(params (string Node, int? Priority)[] members) =>
        [.. members.Select(member => new FailoverDomainMember(new NodeName(member.Node), member.Priority))];

    private static ImmutableArray<FenceMethod> MethodsOf(string node, Chance chance)
    {
        FenceMethod power = new("power", [DeviceOf($"power-{node}")]);
        return chance.PerThousand(500) ? [power] : [power, new FenceMethod("switch", [DeviceOf($"a-{node}"), DeviceOf($"b-{node}")])];
    }

    private static FenceDevice DeviceOf(string name) => new(name, "fence_simulated", StaysOff: false, ImmutableSortedDictionary<string, string>.Empty);

    public static ServiceDefinition ServiceOf(string name, Chance chance) => new()
    {
        Name = ServiceName.Parse(name),
        Domain = chance.OneOf<string?>([null, "d1", "d2", "d3"]),
        IsAutostart = true,
        Exclusive = 0,
        Recovery = chance.OneOf([RecoveryPolicy.Restart, RecoveryPolicy.Relocate]),
        MaxRestarts = chance.Below(2),
        RestartExpireTime = TimeSpan.Zero,
        OnStopFailure = chance.OneOf([StopFailurePolicy.Hold, StopFailurePolicy.Hold, StopFailurePolicy.Fence]),
        Tree = TreeOf(ServiceName.Parse(name), version: 1),
        Line = 1,
    };

    private static ResourceNode TreeOf(ServiceName service, int version) => Trees.GetOrAdd((service, version), _ =>
    {
        const string Actions = """<action name="status" depth="*" interval="2" timeout="2"/><action name="stop" timeout="2"/>""";
        string element = IsGuest(service)
            ? $"""<vm name="{service.Name}" xmlfile="/{service.Name}.xml">{Actions}</vm>"""
            : $"""<service name="{service.Name}"><ocf name="{service.Name}-v{version}" agent="test:Thing">{Actions}</ocf></service>""";
        ConfigurationResult read = ClusterConfigurationReader.Read(
            $"""<cluster name="simulated" config_version="1"><rm>{element}</rm></cluster>""", ResourceTypeCatalog.BuiltIn);
        return read.Configuration!.Services.Single().Tree; // The text is well-formed.
    });
}
