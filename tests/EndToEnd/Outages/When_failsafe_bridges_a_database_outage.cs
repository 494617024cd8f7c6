using System.Globalization;
using System.Text.RegularExpressions;
using Quorate.Tests.EndToEnd.Labs;
using Xunit.Abstractions;

namespace Quorate.Tests.EndToEnd.Outages;

/// <summary>The database is frozen, then killed. Only the node that is cut off during the outage stops its services.</summary>
[Collection(OutageCollection.Name)]
[Trait("Rule", "S15")]
[Trait("Run", "long")]
[Trait("Story", "three/leader-loss")]
public sealed class When_failsafe_bridges_a_database_outage(ITestOutputHelper output)
{
    private static readonly TimeSpan Outage = TimeSpan.FromMilliseconds(2 * Lab.TtlMilliseconds);

    /// <summary>For placement and the start action, which <c>quorate timing</c> does not count.</summary>
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan StepTimeout = LabStory.StepTimeout;
    private static readonly string[] Nodes = ["n1", "n2", "n3"];

    [Fact]
    public async Task Services_keep_running_beyond_their_lease()
    {
        await using Lab lab = await Lab.UpAsync(Observer.OwnEngines, options: "--network");
        using Observer observer = new(lab);
        await lab.WaitForServiceAsync("web", "n1", StepTimeout);
        await WaitForLogsAsync(lab, "Failsafe is available with these quorum replicas: quorum1.* quorum2");
        IReadOnlyList<string> incarnations = await observer.LivesAsync();
        IReadOnlyList<string> started = observer.Doings();
        string[] onFirst = [.. (await lab.ClusterAsync())!.Services // the API has just responded
            .Where(service => service.Owner?.Value == "n1").Select(service => service.Name.Value.Split(':')[1])];
        TimeSpan takeover = await ReadTakeoverTimeAsync(lab);

        await lab.RunAsync("freeze", "postgres");
        await Observer.LastAsync(Outage);
        await lab.RunAsync("thaw", "postgres");
        await WaitForLogsAsync(lab, "Failsafe has ended");
        Assert.Equal(incarnations, await observer.LivesAsync());

        await lab.RunAsync("kill", "postgres");
        await Observer.LastAsync(Outage);
        Assert.Equal(started, observer.Doings());

        lab.BeginStory();
        await lab.RunAsync("cut", "n1");
        await lab.WaitAsync("n1 has stopped its services", () => Task.FromResult(Stops().Length >= onFirst.Length), StepTimeout);
        await lab.RunAsync("start", "postgres");
        long returned = Lab.Now();
        await lab.WaitForServiceAsync("web", "n2", takeover + StartTime);
        output.WriteLine($"takeover after {(lab.StartsOf("web")[0].Time - returned) / 1e9:0.0} s; printed: {takeover.TotalSeconds} s");

        await lab.AssertNeverTwoOwnersAsync();
        Assert.Equal(onFirst.Select(name => $"stop {name} on n1").Order(StringComparer.Ordinal), Stops().Order(StringComparer.Ordinal));
        Assert.Equal(incarnations.Skip(1), (await observer.LivesAsync()).Skip(1));
        Assert.DoesNotContain("dead", await observer.ProcessesAsync(), StringComparison.Ordinal);

        string[] Stops() => [.. observer.Doings().Skip(started.Count).Where(line => line.StartsWith("stop", StringComparison.Ordinal))];
    }

    private static Task WaitForLogsAsync(Lab lab, string pattern) => lab.WaitAsync(
        $"every node has logged '{pattern}'",
        () => Task.FromResult(Nodes.All(node => Regex.IsMatch(File.ReadAllText(lab.FileCalled($"log/{node}.log")), pattern))),
        StepTimeout);

    private static async Task<TimeSpan> ReadTakeoverTimeAsync(Lab lab)
    {
        ProcessRun timing = await lab.QuorateAsync("timing", lab.FileCalled("cluster.conf"), "--ttl", $"{Lab.TtlMilliseconds}");
        string line = timing.MustSucceed().Output.Split('\n')
            .Single(text => text.Contains("takeover by self-fencing", StringComparison.Ordinal));
        return TimeSpan.FromMilliseconds(int.Parse(line.Trim().Split(' ')[0], CultureInfo.InvariantCulture));
    }
}
