using System.Collections.Concurrent;
using System.Collections.Immutable;
using Quorate.Hosting.Fencing;
using Quorate.Model.Fencing;
using Quorate.Tests.Integration.Quorum;

namespace Quorate.Tests.Integration.Fencing;

[Trait("Rule", "S6")]
[Trait("Level", "2")]
public sealed class When_Debians_fence_agents_are_classified
{
    /// <summary>From the agents' manual pages. Every other agent controls power and reports its status.</summary>
    private static readonly Dictionary<string, (bool StaysOff, FenceProof Proof)> Exceptions = new()
    {
        ["fence_brocade"] = (true, FenceProof.Status),
        ["fence_cisco_mds"] = (true, FenceProof.Status),
        ["fence_compute"] = (true, FenceProof.Status),
        ["fence_ifmib"] = (true, FenceProof.Status),
        ["fence_sanbox2"] = (true, FenceProof.Status),
        ["fence_mpath"] = (true, FenceProof.KeyRemoval),
        ["fence_scsi"] = (true, FenceProof.KeyRemoval),
        ["fence_kdump"] = (true, FenceProof.ExitStatus),
        ["fence_rcd_serial"] = (true, FenceProof.ExitStatus),
        ["fence_ovh"] = (false, FenceProof.ExitStatus),
        ["fence_heuristics_ping"] = (false, FenceProof.None),
        ["fence_sbd"] = (false, FenceProof.None),
    };

    [DebianFenceAgentsFact]
    public async Task The_metadata_of_every_agent_gives_its_kind_timeouts_and_secrets()
    {
        using FenceSandbox sandbox = new();
        FenceMetadataSource source = new(new FenceAgentRunner([sandbox.Root]));
        IEnumerable<string> agents = new DirectoryInfo("/usr/sbin").GetFiles("fence_*").Select(file => file.Name)
            .Except(["fence_ack_manual", "fence_virtd"])
            .Except(["fence_legacy", "fence_watchdog"]); // Internal to Pacemaker, which the benchmark installs.
        ConcurrentDictionary<string, FenceDevice> found = new();

        await Parallel.ForEachAsync(agents, async (agent, token) =>
        {
            sandbox.Isolate(agent);
            FenceDevice renamed = new("device", "fence_renamed", false, ImmutableSortedDictionary<string, string>.Empty);
            found[agent] = FenceClassifier.Classify(renamed, FenceMetadata.From(await source.ReadAsync(agent, token)));
        });

        Assert.Empty(Exceptions.Keys.Except(found.Keys));
        Assert.All(found, pair => Assert.Equal(
            (pair.Key, true, Exceptions.GetValueOrDefault(pair.Key, (false, FenceProof.Status))),
            (pair.Key, pair.Value.Metadata.IsDeclared, (pair.Value.StaysOff, pair.Value.Proof))));
        Assert.All(found, pair => Assert.Equal(pair.Value.Metadata.NeedsUnfencing, FenceClassifier.IsFabricAgent(pair.Key)));
        Assert.Equal(["fence_kdump", "fence_rcd_serial"], found.Keys.Where(agent => !FenceClassifier.CanBeMonitored(found[agent])).Order());
        Assert.Equal(60, FenceTimeouts.Of(found["fence_kdump"], "off", TimeSpan.Zero).TotalSeconds);
        Assert.Equal(150 + 5 + 3, FenceTimeouts.Of(found["fence_azure_arm"], "off", TimeSpan.Zero).TotalSeconds);
        Assert.All(found.Values, device => Assert.All(
            device.Metadata.Defaults.Keys, option => Assert.DoesNotContain("Zq7x", Mask(device, option), StringComparison.Ordinal)));
        string[] secrets = [.. found.Values.SelectMany(
            device => device.Metadata.Defaults.Keys.Where(option => Mask(device, option) == "****"))];
        Assert.Superset(new HashSet<string> { "hexadecimal_kg", "password", "apikey", "community", "token" }, secrets.ToHashSet());
        Assert.Empty(secrets.Intersect(["ip", "username", "ping_count", "password_script", "identity_file"]));
    }

    private static string Mask(FenceDevice device, string option) =>
        FenceOutput.Mask("Zq7x", device with { Options = device.Options.Add(option, "Zq7x") }, new("n1"));
}
