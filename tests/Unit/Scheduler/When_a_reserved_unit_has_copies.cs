using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using static Quorate.Tests.Unit.Scheduler.Searches;

namespace Quorate.Tests.Unit.Scheduler;

/// <summary>Source: docs/daemons.md.</summary>
[Trait("Rule", "S9")]
public sealed class When_a_reserved_unit_has_copies
{
    private const string Unit = """<systemd name="u" unit="u" reserved="1"/>""";
    private const string Address = """<ip address="10.0.0.1"/>""";
    private const string Disk = """<fs name="d" device="/dev/d" mountpoint="/d"/>""";

    private static readonly CopyFinding Daemon = Nothing with { Running = [new() { Resource = "systemd:u" }] };
    private static readonly CopyFinding Complete = Daemon with { IsComplete = true };

    [Fact]
    public void One_complete_copy_is_adopted_once_the_others_have_stopped()
    {
        Cluster cluster = Placed(Unit);

        Decision found = cluster.Find("web", Complete, Complete, Complete);
        Decision waiting = cluster.Finds("web", "b", Nothing);
        Decision last = cluster.Finds("web", "c", Nothing);

        Assert.Equal(["b", "c"], Stopping(found));
        Assert.Null(found.Order() ?? waiting.Order());
        Assert.True(last.Order() is { Action: NodeAction.Start, Node.Value: "a", Adopts: true });
    }

    [Fact]
    public void Several_copies_without_the_address_all_stop() =>
        Assert.Equal(["a", "b"], Stopping(Placed(Address + Unit).Find("web", Daemon, Daemon, Nothing)));

    [Theory]
    [InlineData(Address, false)]
    [InlineData(Disk, true)]
    public void The_only_copy_stops_only_if_storage_would_be_mounted_over_its_data(string other, bool stops) =>
        Assert.Equal(stops ? ["b"] : [], Stopping(Placed(other + Unit).Find("web", Nothing, Daemon, Nothing)));

    [Fact]
    public void A_copy_that_survives_its_stop_blocks_the_start()
    {
        Cluster cluster = Placed(Unit);
        cluster.Find("web", Complete, Complete, Nothing);

        Decision last = cluster.Finds("web", "b", Complete);

        Assert.Null(last.Order());
        Assert.Contains("already runs outside cluster control", last.Next.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_unit_that_is_not_reserved_is_left_alone() =>
        Assert.Empty(Stopping(Placed("""<systemd name="u" unit="u"/>""").Find("web", Complete, Complete, Complete)));

    [Fact]
    public void A_copy_that_is_found_later_stops_only_beside_an_owner()
    {
        Cluster cluster = Of($"""<service name="web">{Unit}</service>""");
        Decision Survey() => cluster.Decide("web", new ServiceEvent.StraySurveyed(new("b"), Cluster.Life("b"), Daemon.Running));

        Assert.Empty(Stopping(Survey()));
        cluster.Running("web", "a");
        Assert.Equal(["b"], Stopping(Survey()));
    }

    private static Cluster Placed(string resources)
    {
        Cluster cluster = Of($"""<service name="web">{resources}</service>""");
        cluster.Place("web");
        return cluster;
    }

    private static string[] Stopping(Decision decision) =>
        [.. decision.Effects.OfType<Effect.Search>().Where(search => search.Service.StopsUnits).Select(search => search.Node.Value)];
}
