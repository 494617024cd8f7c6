using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Machine.Service.Host;

/// <summary>Starts and restarts Quorate's own units on this machine.</summary>
internal static class Daemons
{
    /// <summary>Exists from a change of the layout until the daemons or the machine have restarted.</summary>
    public const string OutdatedFile = "/run/quorate-layout.changed";

    private const string Programs = "/opt/quorate";

    private static readonly TimeSpan AbsenceWait = TimeSpan.FromSeconds(45);

    public static async Task StartReplicasAsync(LocalMachine machine)
    {
        foreach ((string unit, int port) in machine.Layout.Replicas)
        {
            await machine.Units.EnableAsync(unit);
            await AwaitReadyAsync(unit, port, machine);
        }

        // The health checks above use a local port without TLS. Nodes renew their leases on this one.
        string url = $"https://{machine.Node}:{Ports.Quorum}/health/live";
        await Retry.DoAsync("HTTPS of quorate-quorum", () => EngineApi.RequestAsync(HttpMethod.Get, url, null, machine), machine);
    }

    /// <summary>Does not wait until they are ready, which needs the database and a broker.</summary>
    public static Task BeginReplicaRestartAsync(LocalMachine machine) =>
        machine.Units.BeginRestartAsync([.. machine.Layout.Replicas.Select(replica => replica.Unit)]);

    /// <summary>Refuses a restart that would stop the services of other nodes.</summary>
    public static async Task CheckRestartAsync(LocalMachine machine)
    {
        using RunningCluster running = new(machine);
        ClusterView view = await running.ReadAsync();
        int ownVotes =
            view.Nodes.Where(known => known.Name.Value == machine.Node && known.State == NodeState.Online).Sum(known => known.Votes);
        bool isOnlyServer = machine.Cluster.JoinedServers().SequenceEqual([machine.Node]);
        SetupException.ThrowIfAny(!view.IsQuorate || view.IsMaintenance || view.Nodes.Count == 1 ? [] :
        [
            view.Votes - ownVotes < view.VotesNeeded
                ? $"the cluster would lose quorum without {machine.Node}; start the other nodes" : null,
            isOnlyServer
                ? $"{machine.Node} has the only quorum replica; first run quorate drain {machine.Node} and quorate maintenance on" : null,
        ]);
        if (view is { IsMaintenance: false, Nodes.Count: > 1 } && view.Nodes.Any(known => known.Name.Value == machine.Node))
        {
            await AwaitAbsenceAsync(running, machine);
        }
    }

    /// <summary>The node hands over its services first, and is down while the replicas restart.</summary>
    public static async Task RestartAsync(LocalMachine machine)
    {
        await machine.Units.StopAsync("quorate-node");
        await RestartReplicasAsync(machine);
        if (machine.Cluster.Witness == machine.Node)
        {
            return;
        }

        await machine.Units.RestartIfRunningAsync("quorate-rmtab");
        await machine.Units.StartAsync("quorate-node");
        using RunningCluster running = new(machine);
        await running.AwaitOnlineAsync(machine.Node);
    }

    /// <summary>Completes a change of the layout if the node is stopped, or already has the new settings.</summary>
    public static async Task RestartReplicasAsync(LocalMachine machine)
    {
        foreach ((string unit, int port) in machine.Layout.Replicas)
        {
            await machine.Units.RestartAsync(unit);
            await AwaitReadyAsync(unit, port, machine);
        }

        machine.Host.Delete(OutdatedFile);
    }

    /// <summary>True if every process runs the installed release, and the node knows which replica is the witness.</summary>
    public static async Task<bool> AreRestartedAsync(LocalMachine machine)
    {
        string release = $"{Directory.ResolveLinkTarget(Programs, returnFinalTarget: true)?.FullName ?? Programs}/";
        string[] clients = ["quorate-node", .. machine.Layout.Replicas.Select(replica => replica.Unit)];
        string[] knowWitness = machine.Cluster.Witness is { } witness && witness != machine.Node ? clients : [];

        // The upgrade of a container host replaces all its containers.
        bool IsInstalled(string process) =>
            machine.IsContainerHost || new FileInfo($"{process}/exe").LinkTarget?.StartsWith(release, StringComparison.Ordinal) == true;
        static bool HasWitness(string process) =>
            LinuxHost.LinesOf($"{process}/environ").Any(line => line.Contains(MachineFiles.WitnessVariable, StringComparison.Ordinal));
        foreach (string unit in clients.Concat([MachineLayout.RepairUnit, MachineLayout.PairUnit, MachineLayout.ProxyUnit]))
        {
            if ($"/proc/{await machine.Units.ShowAsync(unit, "MainPID")}" is not "/proc/0" and var process
                && !(IsInstalled(process) && (HasWitness(process) || !knowWitness.Contains(unit))))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Asks the scheduler's decision for a drain. The machine that was restarted just before may still be catching up.</summary>
    private static async Task AwaitAbsenceAsync(RunningCluster running, LocalMachine machine)
    {
        string? refusal = null;
        try
        {
            await Retry.UntilAsync(
                $"the cluster to spare {machine.Node}",
                async () => (refusal = (await running.PreviewDrainAsync(machine.Node)).Refusal) is null, machine, AbsenceWait);
        }
        catch (SetupException) when (refusal is not null)
        {
            throw new SetupException($"{refusal} To restart in any case, add --force.");
        }
    }

    private static Task AwaitReadyAsync(string unit, int port, LocalMachine machine) =>
        Retry.DoAsync(unit, () => EngineApi.RequestAsync(HttpMethod.Get, $"http://127.0.0.1:{port}/health/ready", null, machine), machine);
}
