using Quorate.Machine.Core.Pair;
using Quorate.Machine.Service.Engines;
using Quorate.Machine.Service.Pair;

namespace Quorate.Machine.Service.Joining;

/// <summary>The steps that carry a changed layout to the servers, one server at a time.</summary>
internal sealed class LayoutChange(SetupSteps steps, LocalMachine machine)
{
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
            await steps.RunAsync($"adapt the engines on {server} to the new layout", () => Retry.DoAsync(
                server, () =>
                server == machine.Node ? ApplyAsync(machine) : machine.Peers.SendAsync(server, SetupRequest.ApplyLayout), machine));
        }
    }

    /// <summary>Processes read the layout at their start.</summary>
    public async Task RestartAsync(IEnumerable<string> servers)
    {
        ClusterRecord cluster = machine.Cluster;
        await (cluster.IsPairWithoutWitness && cluster.IsServer(machine.Node) ? AwaitArmedAsync() : Task.CompletedTask);
        foreach (string server in servers)
        {
            await steps.RunAsync($"restart Quorate on {server}, which relocates its services", () => server == machine.Node
                ? Daemons.RestartAsync(machine) : machine.Peers.SendAsync(server, SetupRequest.Restart));
        }
    }

    /// <summary>For a witness that the nodes already know. They renew their leases on the other replicas meanwhile.</summary>
    public async Task RestartReplicasAsync(IEnumerable<string> servers)
    {
        foreach (string server in servers)
        {
            await steps.RunAsync(
                $"restart the quorum replica and the scheduler on {server}",
                () => machine.Peers.SendAsync(server, SetupRequest.RestartReplicas));
        }
    }

    /// <summary>Waits until this server could take over from its peer.</summary>
    public Task AwaitArmedAsync() => steps.RunAsync("wait until both servers have all data", () => Retry.UntilAsync(
        "quorate-pair", () => Task.FromResult(machine.Store.FindPair() is { IsArmed: true, IsPeerInSync: true }), machine));

    /// <summary><c>quorate node pair</c>.</summary>
    public async Task PairAsync()
    {
        ClusterRecord cluster = await machine.Peers.RefreshAsync();
        cluster.RequireSecrets();
        string[] servers = cluster.AsPair().JoinedServers();
        await RequireServersAsync();
        await steps.RunAsync($"make {string.Join(" and ", servers)} a pair", () => machine.Peers.ChangeAsync(newest => newest.AsPair()));
        await AdaptAsync(servers.Reverse());
        await RestartAsync(servers);
        if (!steps.IsDryRun)
        {
            using RunningCluster running = new(machine);
            machine.Host.Log(
                LogEvent.Progress, Advice(machine.Cluster, await running.ReadConfigurationAsync()) ?? "The servers are a pair.");
        }
    }

    /// <summary>Refuses a change that another server would miss.</summary>
    private async Task RequireServersAsync()
    {
        foreach (string server in machine.Layout.PeersOf(EngineUnit.Database))
        {
            await machine.Peers.SendAsync(server, SetupRequest.Fetch);
        }
    }

    /// <summary>Brings this server's units to the layout of the cluster record. Safe to repeat.</summary>
    public static async Task ApplyAsync(LocalMachine machine)
    {
        using IDisposable held = await machine.Store.LockAsync(EngineUnit.Lock);
        MachineLayout layout = machine.Layout;
        if (layout.DifferenceFrom(machine.State.Layout) is not (var removed, [_, ..] changed))
        {
            return;
        }

        await HostsFile.RefreshAsync(layout.Cluster, machine);
        await (removed.Length > 0 ? machine.Units.DisableAsync(removed) : Task.CompletedTask);
        if (!layout.Cluster.IsPair)
        {
            PairMachine.Forget(machine);
        }

        await machine.Units.EnableAtBootAsync(changed);
        foreach (string unit in changed)
        {
            await (Array.Find(IEngine.Of(machine), engine => engine.Unit.Name == unit)?.AdaptAsync() ?? machine.Units.RestartAsync(unit));
        }

        // The settings for a broker cluster also work with proxies.
        if (layout.Cluster.JoinedServers().Length > 1 && (machine.State.Layout, layout.Key) is not (null, MachineLayout.ProxiesKey))
        {
            machine.Host.Write(new(Daemons.OutdatedFile, ""));
        }

        machine.Store.Save(machine.State with { Layout = layout.Key });
    }
}
