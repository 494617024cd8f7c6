using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement;

namespace Quorate.Tests.Unit.Scheduler;

public sealed class When_only_a_placement_scope_is_loaded
{
    private static readonly string[] Nodes = ["a", "b", "c", "d", "e"];

    [Fact]
    public void The_plan_is_the_same_as_with_every_record()
    {
        int leftOut = 0;
        for (int seed = 0; seed < 1000; seed++)
        {
            PlacementSituation full = RandomCluster(new Random(seed)).Placement;
            PlacementEvent.ServicesNeedPlacement cause = new([ServiceName.Parse("s0")]);
            ImmutableSortedSet<ServiceName> scope = new PlacementScope(full.Configuration).Around(cause.Services);

            PlacementSituation partial = full with
            {
                Services = [.. full.Services.Where(record => scope.Contains(record.Name))],
                OtherLoad = [.. full.Services.Where(record => !scope.Contains(record.Name) && record.Owner is not null)
                    .Select(record => new NodeLoad(record.Owner.GetValueOrDefault(), record.OwnerIncarnation, 1))],
            };

            Assert.Equal($"seed {seed}: {Describe(full, cause)}", $"seed {seed}: {Describe(partial, cause)}");
            leftOut += partial.OtherLoad.Length;
        }
        Assert.True(leftOut > 1000, "the scopes left too few services out to prove anything");
    }

    private static string Describe(PlacementSituation situation, PlacementEvent cause) => string.Join('\n', Planner.Plan(situation, cause)
        .Services.Select(plan => $"{plan.Service} {plan.Action} {plan.Node} {plan.Reason} {string.Join(' ', plan.Scores)}"));

    private static Cluster RandomCluster(Random random)
    {
        Cluster cluster = new(Nodes);
        for (int index = 0; index < 9; index++)
        {
            string name = $"s{index}";
            cluster.Service(name, exclusive: Math.Max(0, random.Next(-24, 3))).At(name, ServiceState.Stopped);
            if (index > 0 && random.Next(5) > 0)
            {
                cluster.Running(name, Nodes[random.Next(Nodes.Length)]);
            }
            if (index > 0 && random.Next(3) == 0)
            {
                cluster.Ties($"s{random.Next(index)}", name, OneOf<Requirement>(), OneOf<Colocation>());
            }
        }
        return cluster.Node("a", NodeState.Online, life: random.Next(1, 3));

        T OneOf<T>() where T : struct, Enum => random.GetItems(Enum.GetValues<T>(), 1)[0];
    }
}
