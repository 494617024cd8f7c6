using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;

namespace Quorate.Tests.Unit.Scheduler;

/// <summary>Plays the nodes' part in a search for running copies.</summary>
internal static class Searches
{
    public static CopyFinding Nothing { get; } = new() { Service = new("service:any"), Epoch = 0 };

    public static CopyFinding Whole { get; } = Nothing with { Running = [new() { Resource = "ip:1" }], IsComplete = true };

    public static CopyFinding Part { get; } = Whole with { IsComplete = false };

    /// <summary>Nodes a, b and c, which all can search, with these children of <c>rm</c>.</summary>
    public static Cluster Of(string rm)
    {
        Cluster cluster = new Cluster("a", "b", "c").InForce(1, rm);
        cluster.Searching.UnionWith(["a", "b", "c"]);
        return cluster;
    }

    public static string[] Searched(this Decision decision) =>
        [.. decision.Effects.OfType<Effect.Search>().Select(search => search.Node.Value)];

    public static string[] Strays(this Decision decision) =>
        [.. decision.Effects.OfType<Effect.StopStray>().Select(stop => stop.Node.Value)];

    public static Decision Finds(this Cluster cluster, string name, string node, CopyFinding finding) => cluster.Decide(
        name, new ServiceEvent.CopySearched(new(node), Cluster.Life(node), finding with { Epoch = cluster[name].Epoch }));

    /// <summary>The nodes respond in the order a, b, c. Returns the last decision.</summary>
    public static Decision Find(this Cluster cluster, string name, params CopyFinding[] findings) =>
        findings.Zip("abc").Select(pair => cluster.Finds(name, $"{pair.Second}", pair.First)).ToList()[^1];

    public static Decision Reports(this Cluster cluster, string name, string node) =>
        cluster.Decide(name, new ServiceEvent.CopyReported(new(node), Cluster.Life(node)));
}
