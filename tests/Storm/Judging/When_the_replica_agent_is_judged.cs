using System.Collections.Immutable;
using Quorate.Cli.Demo.Witness;
using Quorate.Contracts.Views;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.Storm.Judging;

/// <summary>Calls the storm's promotable agent without a cluster, and gives its records to the judge.</summary>
public sealed class When_the_replica_agent_is_judged : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-replica-").FullName;

    public async Task InitializeAsync()
    {
        File.CreateSymbolicLink(Path.Combine(_directory, "crm_master"), "/bin/true");
        (await CallAsync("n1", "start")).MustSucceed();
        (await CallAsync("n2", "start")).MustSucceed();
        (await CallAsync("n1", "promote")).MustSucceed();
    }

    public async Task DisposeAsync()
    {
        (await CallAsync("n1", "stop")).MustSucceed();
        (await CallAsync("n2", "stop")).MustSucceed();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task A_promotion_after_a_demotion_is_in_order()
    {
        (await CallAsync("n1", "demote")).MustSucceed();
        (await CallAsync("n2", "promote")).MustSucceed();

        Assert.Equal((0, 8), ((await CallAsync("n1", "monitor")).ExitCode, (await CallAsync("n2", "monitor")).ExitCode));
        Assert.Empty(Overlaps());
    }

    [Fact]
    public async Task A_promotion_beside_a_primary_is_an_overlap()
    {
        await CallAsync("n2", "promote");

        Assert.Contains(Overlaps(), overlap => overlap.StartsWith("primary-db: a start on n2", StringComparison.Ordinal));
    }

    private ImmutableArray<string> Overlaps()
    {
        ImmutableArray<WitnessLine> lines = [.. WitnessLine.ReadAll(File.ReadAllText(Path.Combine(_directory, "witness")))];
        return Judge.Decide(new(lines, ImmutableSortedDictionary<string, ImmutableArray<TransitionView>>.Empty, [], [], null, 0, default))
            .Overlaps;
    }

    private Task<ProcessRun> CallAsync(string node, string action) => ProcessRun.RunAsync(
        Path.Combine(Lab.Root, "tests", "Storm", "agents", "storm", "Replica"), [action],
        new Dictionary<string, string?>
        {
            ["PATH"] = $"{_directory}:{Environment.GetEnvironmentVariable("PATH")}",
            ["OCF_RESKEY_name"] = "db",
            ["OCF_RESKEY_directory"] = _directory,
            ["OCF_RESKEY_CRM_meta_on_node"] = node,
        },
        TimeSpan.FromSeconds(30));
}
