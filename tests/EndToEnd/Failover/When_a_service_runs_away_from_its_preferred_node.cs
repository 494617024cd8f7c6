using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Failover;

/// <summary>The domain of web prefers n1.</summary>
[Collection(FencedLabCollection.Name)]
[Trait("Level", "2")]
public sealed class When_a_service_runs_away_from_its_preferred_node(FencedLab shared)
{
    private static readonly TimeSpan Step = LabStory.StepTimeout;

    [Fact]
    public async Task Edits_leave_it_there_and_it_fails_back_only_after_the_delay()
    {
        await shared.BeginStoryAsync();
        Lab lab = shared.Lab;
        await RunAsync(lab, "relocate", "web", "--node", "n2");
        lab.BeginStory();

        string file = lab.FileCalled("commented.conf");
        await File.WriteAllTextAsync(file, (await File.ReadAllTextAsync(lab.FileCalled("cluster.conf")))
            .Replace("config_version=\"1\">", "config_version=\"2\"><!-- a comment -->", StringComparison.Ordinal));
        await RunAsync(lab, "config", "apply", file, "--auto-version");
        string preview = await RunAsync(lab, "domain", "set", "in-order", "failback_delay=1h", "--dry-run");
        await RunAsync(lab, "domain", "set", "in-order", "failback_delay=1h");
        await lab.RunAsync("stop", "n1");
        await lab.RunAsync("start", "n1");
        await lab.WaitForNodeAsync("n1", NodeState.Online, Step);
        await lab.WaitAsync(
            "why shows the remaining time",
            async () => (await RunAsync(lab, "why", "web")).Contains("n1: it must stay stable for another 3", StringComparison.Ordinal),
            Step);
        string simulated = await RunAsync(lab, "simulate", "--json");

        Assert.Contains("failback_delay was 0 s, now 3600 s", preview, StringComparison.Ordinal);
        Assert.Contains("its failback is delayed", simulated, StringComparison.Ordinal);
        Assert.Empty(lab.StartsOf("web"));

        await RunAsync(lab, "domain", "set", "in-order", "failback_delay=10s");
        await lab.WaitForServiceAsync("web", "n1", Step);

        NodeView returned = (await lab.ClusterAsync())!.Nodes[0];
        TransitionView moved = (await lab.HistoryAsync("web"))!.Last(transition => transition.To == ServiceState.Stopping);
        Assert.True(moved.At - returned.Since >= TimeSpan.FromSeconds(9.999), $"n1 joined at {returned.Since:O}, web left at {moved.At:O}");
        Assert.Equal("n1", Assert.Single(lab.StartsOf("web")).Node);
        await RunAsync(lab, "domain", "set", "in-order", "failback_delay=0s");
    }

    private static async Task<string> RunAsync(Lab lab, params string[] arguments)
    {
        ProcessRun run = await lab.QuorateAsync(arguments);
        run.MustSucceed();
        return run.Output;
    }
}
