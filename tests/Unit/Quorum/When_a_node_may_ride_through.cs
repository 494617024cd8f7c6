using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Model.Resources;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Tests.Unit.Quorum;

[Trait("Rule", "S7")]
public sealed class When_a_node_may_ride_through
{
    private static readonly LeaseRow Riding = Cluster.Leased("n1", "a", 1) with
    {
        IsSelfFencing = false, OnLeaseLoss = OnLeaseLoss.Keep, RideThrough = TimeSpan.FromSeconds(10),
    };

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

    [Theory]
    [InlineData(null, "Keep 120000")]
    [InlineData(0, "Stop ")]
    public void It_is_on_unless_the_installation_turns_it_off(int? setting, string expected) =>
        Assert.Equal(expected, Order(RideThrough.WithDefault(Read("ipmilan", "", ""), setting)));

    [Theory]
    [InlineData(true, false, OnLeaseLoss.Keep)]
    [InlineData(true, true, OnLeaseLoss.Stop)]
    [InlineData(false, false, OnLeaseLoss.Stop)]
    public void With_a_watchdog_it_waits_for_the_upgrade_of_the_guard_and_all_replicas(bool canEnforce, bool hasOlder, OnLeaseLoss expected)
    {
        ClusterConfiguration configuration = Read("ipmilan", "", "ride_through='9'");
        NodeHeartbeat beat = Cluster.Beat("n1", "a", 1) with { Promise = Cluster.Promise with { CanEnforceRideThrough = canEnforce } };

        LeaseLossOrder? order =
            LeaseLossPolicy.OrderFor(beat, configuration, Cluster.Quorate, Classified(configuration, true), hasOlder, ttl: null);

        Assert.Equal(expected, order?.OnLeaseLoss);
    }

    [Theory]
    [InlineData(200, 11_600, false)]
    [InlineData(200, 11_700, true)]
    [InlineData(0, 30_000, false)]
    public void Time_fences_after_the_ride_through_only_with_a_watchdog(int watchdog, int milliseconds, bool isFenced)
    {
        LeaseRow lost = Riding.As(LeaseState.Lost) with { Watchdog = TimeSpan.FromMilliseconds(watchdog) };

        (Watch watch, Reading reading) = Watch.Nothing.Watching(0, milliseconds, Cluster.Quorate, lost);

        Assert.Equal(isFenced, TimeFencing.FindDue(watch, reading, Read("ipmilan", "", ""), Cluster.Noon).Any());
    }

    [Fact]
    public void The_time_of_a_withdrawn_lease_does_not_count_for_the_lost_one()
    {
        ArbiterState formedAgain = Cluster.Quorate with { FormedAt = 5 };
        (Watch watch, _) = Watch.Nothing.Watching(0, 1_000, formedAgain, Riding);

        (watch, Reading reading) = watch.Watching(1_100, 12_000, formedAgain, Riding.As(LeaseState.Lost));

        Assert.Empty(TimeFencing.FindDue(watch, reading, Read("ipmilan", "", ""), Cluster.Noon));
    }

    [Theory]
    [InlineData(true, OnLeaseLoss.Keep, 5_000, "Stop ")]
    [InlineData(false, OnLeaseLoss.Keep, 0, "Stop ")]
    [InlineData(null, OnLeaseLoss.Stop, 0, "Stop ")]
    [InlineData(null, OnLeaseLoss.Keep, 0, "Keep 9000")]
    public void An_older_guard_or_the_metadata_can_forbid_it(bool? cutsPower, OnLeaseLoss mode, int watchdog, string expected) =>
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
            configuration, Cluster.Quorate, Classified(configuration, cutsPower), hasOlderReplica: false, ttl: null);
        return $"{order?.OnLeaseLoss} {order?.KeepMilliseconds}";
    }

    private static PowerFencing Classified(ClusterConfiguration configuration, bool? cutsPower) =>
        new(configuration.Digest, configuration.Nodes.ToImmutableDictionary(node => node.Name, _ => cutsPower));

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
