using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Repair;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Repair;

public sealed class When_an_engine_fails
{
    /// <summary>The pause between two checks, and the timeout of one probe.</summary>
    private const int OneCheck = 8_200;

    [Fact]
    public void A_stalled_etcd_is_reported_before_the_cause_is_known()
    {
        RepairCluster cluster = Form();
        EngineWatch watch = cluster.Servers[0].Watches[EngineUnit.Etcd];

        cluster.Servers.ToList().ForEach(server => server.IsEtcdStalled = true);

        Assert.True(cluster.World.RunUntil(() => watch.Problem is not null, OneCheck));
        Assert.True(cluster.World.RunUntil(
            () => watch.Problem?.Text.EndsWith("does not respond", StringComparison.Ordinal) == true, 20_000));
    }

    [Fact]
    public void No_member_is_restarted_as_a_stall_of_all_members_ends()
    {
        for (int stall = 30_000; stall <= 120_000; stall += 3_000)
        {
            RepairCluster cluster = Form();

            cluster.Servers.ToList().ForEach(server => server.IsEtcdStalled = true);
            cluster.World.RunUntil(cluster.World.Now + stall);
            cluster.Servers.ToList().ForEach(server => server.IsEtcdStalled = false);
            cluster.World.RunUntil(cluster.World.Now + 30_000);

            Assert.Empty(cluster.World.Violations);
        }
    }

    [Theory]
    [InlineData(2, 70_000)]
    [InlineData(3, 170_000)]
    public void Members_that_stay_stalled_are_restarted(int count, int withinMilliseconds)
    {
        RepairCluster cluster = Form();
        cluster.Disturbed.UnionWith(cluster.Servers);

        cluster.Servers.Take(count).ToList().ForEach(server => server.IsEtcdStalled = true);

        Assert.True(cluster.World.RunUntil(() => cluster.Servers[0].WasEtcdStopped, withinMilliseconds + 15_000)); // the slowest stop
    }

    [Fact]
    public void The_first_report_names_a_unit_that_was_stopped_by_hand()
    {
        RepairCluster cluster = Form();
        RepairedServer server = cluster.Servers[0];
        EngineWatch watch = server.Watches[EngineUnit.Database];

        server.StopDatabase();

        Assert.True(cluster.World.RunUntil(() => watch.Problem is not null, OneCheck));
        Assert.EndsWith("is stopped", watch.Problem?.Text, StringComparison.Ordinal);
    }

    private static RepairCluster Form()
    {
        RepairCluster cluster = new(new World(1, Mutation.None, hasSlowEvaluators: false, transcript: null));
        Assert.True(cluster.World.RunUntil(
            () => cluster.IsRedundant
                && cluster.Servers.SelectMany(server => server.Watches.Values).All(watch => watch is { HasResult: true, Problem: null }),
            60_000));
        return cluster;
    }
}
