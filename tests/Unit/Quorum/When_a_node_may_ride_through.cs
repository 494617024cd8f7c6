using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Model.Resources;
using Quorate.Quorum.Core;

namespace Quorate.Tests.Unit.Quorum;

[Trait("Rule", "S7")]
public sealed class When_a_node_may_ride_through
{
    [Theory]
    [InlineData("ipmilan", "", "", "Keep 120000")]
    [InlineData("kdump ipmilan", "", "", "Keep 120000")]
    [InlineData("ipmilan", "", "ride_through='30'", "Keep 30000")]
    [InlineData("ipmilan", "", "ride_through='0'", "Stop ")]
    [InlineData("ipmilan", "on_lease_loss='stop'", "", "Stop ")]
    [InlineData("ipmilan", "on_lease_loss='keep'", "", "Keep ")]
    [InlineData("ipmilan brocade", "", "", "Stop ")]
    [InlineData("kdump", "", "", "Stop ")]
    [InlineData("sbd", "", "", "Stop ")]
    [InlineData("", "", "", "Stop ")]
    public void It_does_if_only_a_power_off_releases_it(string agents, string node, string daemon, string expected) =>
        Assert.Equal(expected, Order(RideThrough.WithDefault(Read(agents, node, daemon), 120)));

    [Fact]
    public void An_existing_cluster_keeps_its_behavior() => Assert.Equal("Stop ", Order(Read("ipmilan", "", "")));

    [Theory]
    [InlineData(true, OnLeaseLoss.Keep, 5_000, "Stop ")]
    [InlineData(false, OnLeaseLoss.Keep, 0, "Stop ")]
    [InlineData(null, OnLeaseLoss.Stop, 0, "Stop ")]
    [InlineData(null, OnLeaseLoss.Keep, 0, "Keep 9000")]
    public void A_watchdog_or_the_metadata_can_forbid_it(bool? cutsPower, OnLeaseLoss mode, int watchdog, string expected) =>
        Assert.Equal(expected, Order(Read("own", "", "ride_through='9'"), cutsPower, mode, watchdog));

    [Theory]
    [InlineData("<a><actions><action name='off'/><action name='reboot'/></actions></a>", true)]
    [InlineData("<a><actions><action name='off'/><action name='on' automatic='1'/></actions></a>", false)]
    [InlineData(null, null)]
    public void The_metadata_tells_whether_a_device_cuts_the_power(string? metadata, bool? expected)
    {
        FenceDevice device = Read("own", "", "").Nodes[0].FenceMethods[0].Devices[0];

        Assert.Equal(expected, RideThrough.CutsPower([new("1", [FenceClassifier.Classify(device, FenceMetadata.From((metadata, null)))])]));
    }

    private static string Order(ClusterConfiguration configuration, bool? cutsPower = true, OnLeaseLoss mode = default, int watchdog = 0)
    {
        LeaseLossOrder? order = LeaseLossPolicy.OrderFor(
            Cluster.Beat("n1", "a", 1) with { Promise = Cluster.Promise with { WatchdogMilliseconds = watchdog, OnLeaseLoss = mode } },
            configuration, Cluster.Quorate,
            new(configuration.Digest, configuration.Nodes.ToImmutableDictionary(node => node.Name, _ => cutsPower)));
        return $"{order?.OnLeaseLoss} {order?.KeepMilliseconds}";
    }

    private static ClusterConfiguration Read(string agents, string node, string daemon)
    {
        string[] names = agents.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return ClusterConfigurationReader.Read(
            $"""
            <cluster name="c" config_version="1"><fence_daemon {daemon}/><clusternodes><clusternode name="n1" nodeid="1" {node}>
            <fence>{string.Concat(names.Select(name => $"<method name='{name}'><device name='{name}'/></method>"))}</fence>
            </clusternode></clusternodes>
            <fencedevices>{string.Concat(names.Select(name => $"<fencedevice name='{name}' agent='fence_{name}'/>"))}</fencedevices>
            </cluster>
            """,
            ResourceTypeCatalog.BuiltIn).Configuration!;
    }
}
