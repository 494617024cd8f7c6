using Quorate.Cli.Fence;
using Quorate.Quorum.Core.Pair;

namespace Quorate.Cli.Setup;

/// <summary>The steps that carry a changed layout to the servers, one server at a time.</summary>
internal sealed class LayoutChange(string node, SetupSteps steps, CancellationToken cancellation)
{
    private readonly ServerPeers _peers = new(cancellation);

    /// <summary>What a pair lacks to survive the loss of either server; null if nothing.</summary>
    public static string? Advice(ClusterRecord cluster, string configuration) =>
        !cluster.IsPair || cluster.Witness is not null ? null
        : NodeList.HasTieBreaker(configuration)
            ? "The <quorumd> of cluster.conf needs a witness. Run on a third machine: quorate join --witness TOKEN"
        : NodeList.HasPowerDevices(configuration) ? null
        : "Nothing fails over when a machine is lost, because there are neither power fence devices nor a witness.\n"
            + $"{PairProblem.AddTieBreaker}.";

    /// <summary>Changes the engines of these servers. Services keep running, and commands pause.</summary>
    public async Task AdaptAsync(IEnumerable<string> servers)
    {
        foreach (string server in servers)
        {
            // The server's hourly refresh may be making the same change.
            await steps.RunAsync($"adapt the engines on {server} to the new layout", () => Retry.UntilAsync(server, async () =>
            {
                await (server == node
                    ? new ServerLayout(node, cancellation).ApplyAsync() : _peers.SendAsync(server, SetupRequest.ApplyLayout));
                return true;
            }, cancellation));
        }
    }

    /// <summary>Processes read the layout at their start.</summary>
    public async Task RestartAsync(IEnumerable<string> servers)
    {
        ClusterRecord cluster = MachineStore.Cluster();
        await (cluster.IsPairWithoutWitness && cluster.IsServer(node) ? AwaitArmedAsync() : Task.CompletedTask);
        foreach (string server in servers)
        {
            await steps.RunAsync($"restart Quorate on {server}, which relocates its services", () => server == node
                ? Daemons.RestartAsync(cancellation) : _peers.SendAsync(server, SetupRequest.Restart));
        }
    }

    /// <summary>Waits until this server could take over from its peer.</summary>
    public Task AwaitArmedAsync() => steps.RunAsync("wait until both servers have all data", () => Retry.UntilAsync(
        "quorate-pair", () => Task.FromResult(PairStatus.Read() is { IsArmed: true, IsPeerInSync: true }), cancellation));

    /// <summary><c>quorate node pair</c>.</summary>
    public async Task PairAsync()
    {
        ClusterRecord cluster = await _peers.RefreshAsync();
        cluster.RequireSecrets();
        string[] servers = cluster.AsPair().JoinedServers();
        await RequireServersAsync();
        await steps.RunAsync($"make {string.Join(" and ", servers)} a pair", () => _peers.ChangeAsync(newest => newest.AsPair()));
        await AdaptAsync(servers.Reverse());
        await RestartAsync(servers);
        if (!steps.IsDryRun)
        {
            using RunningCluster running = new(cancellation);
            Console.WriteLine(Advice(MachineStore.Cluster(), await running.ReadConfigurationAsync()) ?? "The servers are a pair.");
        }
    }

    /// <summary>Refuses a change that another server would miss, or not understand.</summary>
    public async Task RequireServersAsync()
    {
        foreach (string server in MachineStore.Cluster().JoinedServers().Except([node]))
        {
            bool isCurrent = (await _peers.SendAsync(server, SetupRequest.Fetch)).KnowsPairs;
            Preflight.Require([isCurrent ? null : $"{server} runs a release without this layout; upgrade it first"]);
        }
    }
}
