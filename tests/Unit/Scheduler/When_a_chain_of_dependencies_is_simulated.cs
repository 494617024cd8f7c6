using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Core.Placement.Forecasts;

namespace Quorate.Tests.Unit.Scheduler;

public sealed class When_a_chain_of_dependencies_is_simulated
{
    /// <summary>The real cluster plans each link with all services in view.</summary>
    [Fact]
    public void Every_service_gets_the_node_that_full_plans_give_it()
    {
        for (int seed = 0; seed < 300; seed++)
        {
            Cluster expected = RandomCluster(seed);
            Cluster foretold = RandomCluster(seed);

            OfflinePlan offline = OfflinePlanner.Plan(expected.Configuration, [], []);
            foretold.Settle(new PlacementEvent.QuorumFormed());
            PlanInFull(expected);

            string owners = Describe(seed, expected.Records.Values.Select(record => (record.Name, record.Owner)));
            Assert.Equal(owners, Describe(seed, offline.Services.Select(plan => (plan.Service, plan.Node))));
            Assert.Equal(owners, Describe(seed, foretold.Records.Values.Select(record => (record.Name, record.Owner))));
        }
    }

    [Fact]
    public void A_long_one_starts_whole_and_stops_on_a_small_stack()
    {
        const int Length = 4000;
        string services = string.Concat(Enumerable.Range(1, Length - 1).Select(link => $"<service name='s{link}' depend='s{link - 1}'/>"));
        ClusterConfiguration configuration = ClusterConfigurationReader.Read(
            $"<cluster><clusternodes><clusternode name='a'/></clusternodes><rm><service name='s0'/>{services}</rm></cluster>",
            ResourceTypeCatalog.BuiltIn).Configuration!; // it is well-formed
        PlacementSituation situation = new Cluster("a").Placement with
        {
            Configuration = configuration,
            Services = [.. configuration.Services.Select(service => ServiceRecord.New(service.Name, Cluster.Start))],
        };
        (OfflinePlan? offline, ForecastOutcome? outcome, Decision? stop) = (null, null, null);

        Thread thread = new(
            () =>
            {
                offline = OfflinePlanner.Plan(configuration, [], []);
                outcome = Forecast.Of(new() { Situation = situation, Causes = [new PlacementEvent.QuorumFormed()], ChangeOf = _ => null });
                ServiceSituation first = new Cluster("a").Service("s0").Running("s0", "a").Situation("s0");
                stop = Lifecycle.Decide(
                    first with { Configuration = configuration }, new ServiceEvent.CommandReceived(CommandKind.Disable, "r", null));
            },
            maxStackSize: 256 * 1024);
        thread.Start();
        thread.Join();

        Assert.Equal(Length, offline?.Services.Count(plan => plan.Action == PlacementAction.Start));
        Assert.Equal((true, Length), (outcome?.IsSettled, outcome?.Services.Count(service => service.Action == ForecastAction.Start)));
        Assert.NotNull(stop?.Next.Pending?.AwaitedDependents);
    }

    private static string Describe(int seed, IEnumerable<(ServiceName Name, NodeName? Node)> owners) =>
        $"seed {seed}: {string.Join(' ', owners.OrderBy(owner => owner.Name).Select(owner => $"{owner.Name.Name}={owner.Node}"))}";

    /// <summary>Each service needs an earlier one. Some prefer a node, and some must or must not share that of the other.</summary>
    private static Cluster RandomCluster(int seed)
    {
        Random random = new(seed);
        Cluster cluster = new Cluster("a", "b", "c").Domain("first", "c(1) a(2)", ordered: true).Service("s0");
        for (int link = 1; link < 10; link++)
        {
            Colocation colocation = random.Next(6) switch { 0 => Colocation.Always, 1 => Colocation.Never, _ => Colocation.None };
            cluster.Service($"s{link}", random.Next(4) == 0 ? "first" : null)
                .Ties($"s{link}", $"s{random.Next(Math.Max(0, link - 3), link)}", Requirement.Always, colocation);
        }

        return cluster;
    }

    private static void PlanInFull(Cluster cluster)
    {
        PlacementEvent cause = new PlacementEvent.QuorumFormed();
        while (cluster.Plan(cause).Services.Where(plan => plan.Action == PlacementAction.Start).ToList() is [_, ..] starts)
        {
            starts.ForEach(start => cluster.Running(start.Service.Value, start.Node.GetValueOrDefault().Value));
            ImmutableArray<ServiceName> ready = [.. cluster.Configuration.Services
                .Where(service => cluster.Records[service.Name].Owner is null
                    && service.Needs.All(needed => cluster.Records[needed].Owner is not null))
                .Select(service => service.Name)];
            cause = new PlacementEvent.ServicesNeedPlacement(ready);
        }
    }
}
