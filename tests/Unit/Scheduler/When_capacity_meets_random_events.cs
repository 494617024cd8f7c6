using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;
using Quorate.Tests.Unit.Clones;

namespace Quorate.Tests.Unit.Scheduler;

[Trait("Level", "2")]
public sealed class When_capacity_meets_random_events
{
    private static readonly string[] Nodes = ["a", "b", "c"];

    [Fact]
    public void No_node_is_ever_overcommitted_and_the_services_come_to_rest() => Assert.All(Enumerable.Range(1, 400), seed =>
    {
        Random random = new(seed);
        var sizes = Enumerable.Range(0, random.Next(3, 10)).ToDictionary(
            number => new ServiceName($"{Pick(random, "vm", "service")}:s{number}"),
            _ => (Memory: random.Next(1, 25), Cpu: random.Next(6)));
        ClonedCluster settling = When_room_is_short.With(Configuration(random, sizes));
        Cluster cluster = settling.Cluster;
        settling.OnOperation = _ => Check();
        for (int step = 0; step < 150; step++)
        {
            Disturb(cluster, random, step);
            Check();
        }

        settling.Settle().Cluster.Now += TimeSpan.FromHours(1);
        settling.Settle();

        void Check() => Assert.All(Nodes.Select(Cluster.N), node =>
        {
            Incarnation? life = cluster.Membership.OnlineIncarnation(node);
            var there = cluster.Records.Values.Where(record => life is not null
                    && (record.OwnerIncarnation == life || record.Hold?.Incarnation == life || record.Receiver?.Incarnation == life))
                .Select(record => sizes[record.Name]).ToList();
            Assert.True(there.Sum(size => size.Memory) <= 32 && there.Sum(size => size.Cpu) <= 8, $"{node} is overcommitted");
        });
    });

    private static string Configuration(Random random, Dictionary<ServiceName, (int Memory, int Cpu)> sizes) =>
        "<failoverdomains><failoverdomain name='home'><failoverdomainnode name='a'/></failoverdomain></failoverdomains>"
        + string.Concat(sizes.Select(each => $"<{each.Key.Type} name='{each.Key.Name}' priority='{random.Next(4)}' "
            + $"uses='memory={each.Value.Memory} cpu={each.Value.Cpu}' {Pick(random, "", "", "domain='home'")}/>"))
        + "<dependencies>" + string.Concat(sizes.Keys.Zip(sizes.Keys.Skip(1)).Where(_ => random.Next(4) == 0).Select(pair =>
            $"<dependency name='{pair.Second}'><target name='{pair.First}' "
            + Pick(random, "require='always'", "colocate='always'", "colocate='never'", "colocate='follow'", "colocate='prefer'")
            + "/></dependency>")) + "</dependencies>";

    private static void Disturb(Cluster cluster, Random random, int step)
    {
        (ServiceRecord record, string node) = (Pick(random, [.. cluster.Records.Values]), Pick(random, Nodes));
        PlacementEvent named = new PlacementEvent.ServicesNeedPlacement([record.Name]);
        cluster.Now += TimeSpan.FromSeconds(1);
        switch (random.Next(24))
        {
            case 0:
                bool isUp = cluster.Membership.IsOnline(new(node));
                cluster.Node(node, isUp ? NodeState.Fenced : NodeState.Online, life: step + 2);
                Evaluate(cluster, named, isUp ? Cluster.Down(node) : Cluster.Up(node));
                break;
            case 1:
                cluster.Drained.SymmetricExceptWith([node]);
                break;
            case < 5:
                CommandKind kind = Pick(
                    random, CommandKind.Relocate, CommandKind.Migrate, CommandKind.Restart, CommandKind.Disable, CommandKind.Enable);
                cluster.Command(record.Name.Value, kind, kind is CommandKind.Restart or CommandKind.Disable ? null : node, $"r{step}");
                break;
            case < 11:
                Evaluate(cluster, random.Next(2) == 0 ? [named] : [named, new PlacementEvent.Sweep()]);
                break;
            case var _ when record.Pending is { AwaitedDependents: null } order:
                bool fails = random.Next(12) == 0;
                cluster.Ends(
                    record.Name.Value, fails ? OperationOutcome.Failed : OperationOutcome.Succeeded,
                    order.Action == NodeAction.Receive ? null : order.Action is NodeAction.Stop or NodeAction.Migrate == fails);
                break;
        }
    }

    /// <summary>As the scheduler does: all causes are planned before any plan is applied.</summary>
    private static void Evaluate(Cluster cluster, params PlacementEvent[] causes)
    {
        Dictionary<ServiceName, ServicePlan> plans = [];
        foreach (ServicePlan plan in causes.SelectMany(cause => Planner.Plan(cluster.Placement with { Earlier = plans }, cause).Services))
        {
            plans.TryAdd(plan.Service, plan);
        }

        foreach ((ServiceName name, ServicePlan plan) in plans)
        {
            cluster.Keep(name.Value, Lifecycle.Apply(cluster.Situation(name.Value), plan));
        }
    }

    private static T Pick<T>(Random random, params T[] choices) => choices[random.Next(choices.Length)];
}
