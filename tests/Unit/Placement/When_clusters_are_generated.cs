using System.Globalization;

namespace Quorate.Tests.Unit.Placement;

public sealed class When_clusters_are_generated
{
    /// <summary><c>QUORATE_CLUSTERS=FIRST+COUNT</c> selects other seeds.</summary>
    [Fact]
    public void No_service_is_stranded_and_every_reason_is_true()
    {
        int[] range = [.. (Environment.GetEnvironmentVariable("QUORATE_CLUSTERS") ?? "0+200").Split('+')
            .Select(number => int.Parse(number, CultureInfo.InvariantCulture))];

        string[] faults = [.. Enumerable.Range(range[0], range[1]).AsParallel().AsOrdered().Select(FirstFault).OfType<string>()];

        Assert.True(faults.Length == 0, $"{faults.Length} of {range[1]} clusters fail:\n{string.Join('\n', faults.Take(5))}");
    }

    /// <summary>These seeds have combinations that the sample lacks, such as constraints that made services move forever.</summary>
    [Fact]
    public void Rare_combinations_hold_too() => Assert.All(
        [
            259, 375, 449, 544, 1589, 1686, 1946, 2135, 2908, 3212, 4218, 4792, 6923, 7019, 9024, 11697, 13003, 15437, 16877,
            20139, 20739, 31988, 33959, 35297, 37140, 39217, 49650, 78283, 87231,
            17527, 21206, 33888, 42737, 44644, 58297, 62545, 93928, 32913, 52258, 60749, 21477, 55928, 61688,
        ],
        seed => Assert.Null(FirstFault(seed)));

    /// <summary>The search ranks nodes as the first choice does, and an exclusive service displaces only one other.</summary>
    [Theory]
    [InlineData(571, 0, "1 1 1 1 -1")] // a host keeps its first choice
    [InlineData(4363, 4, "0 -1 2 3 3 0 0 2 -1 0")] // dependents that restart anyway make room in a drain
    [InlineData(4493, 3, "1 1 2 -1 -1 0 -1")] // and for a ban
    [InlineData(7182, 0, "0 1 2 2 0 -1 -1 -1 1")] // the first choice runs the same services
    [InlineData(7329, 2, "3 -1 -1 1 1 -1")] // or one more
    [InlineData(281, 0, "-1 2 1 -1 2")]
    [InlineData(2738, 1, "-1 -1 1 3 3 2")]
    [InlineData(2905, 0, "1 -1 -1 2 -1 -1")]
    public void Looking_ahead_changes_no_node_without_a_gain(int seed, int step, string places) =>
        Assert.Equal(places, string.Join(' ', new PlacementTrial(seed).Play().ElementAt(step).Places));

    [Fact]
    public void The_oracles_object_to_a_service_that_is_down_for_no_reason()
    {
        PlacementTrial trial = new(seed: 1);
        int[] started = trial.Play().First().Places;
        int[] down = [.. started.Select(_ => PlacementOracle.Down)];
        GeneratedService service = trial.Cluster.Services.First(each => started[each.Index] != PlacementOracle.Down);

        PlacementOracle oracle = new(trial.Cluster, started, down, requested: null);

        Assert.NotNull(oracle.Stranded());
        Assert.NotNull(oracle.Lost());
        Assert.NotNull(new ReasonOracle(trial.Cluster, down, service).Judge("all online nodes are drained or shutting down"));
    }

    private static string? FirstFault(int seed)
    {
        PlacementTrial trial = new(seed);
        return trial.Play().Where(step => step.Faults.Length > 0)
            .Select(step => $"seed {seed}, {step.Event}: [{string.Join(' ', step.Places)}] {string.Join("; ", step.Faults)}\n"
                + $"{trial.Cluster.Text(version: 1)}\n{string.Join('\n', trial.Played.Log)}")
            .FirstOrDefault();
    }
}
