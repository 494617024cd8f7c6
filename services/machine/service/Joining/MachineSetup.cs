using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Machine.Service.Brokers;
using Quorate.Machine.Service.Engines;
using Quorate.Machine.Service.Engines.Broker;

namespace Quorate.Machine.Service.Joining;

/// <summary>The steps that init and join share, once the machine has its copy of the cluster record.</summary>
internal sealed class MachineSetup(MachineRole role, SetupSteps steps, LocalMachine machine)
{
    private Member Member => machine.Cluster.Get(role.Node);

    private LayoutChange Layout => new(steps, machine);

    /// <summary>The sponsor is first, because the other brokers join its broker.</summary>
    private IEnumerable<string> OtherServers =>
        machine.Cluster.JoinedServers().Except([role.Node]).OrderBy(name => name != Member.Sponsor);

    /// <param name="fill">Runs when the engines are up and still unused.</param>
    public async Task RunAsync(bool isJoining, Func<Task>? fill = null)
    {
        if (!steps.IsDryRun)
        {
            machine.Store.RequireNoExclusion();
        }

        await steps.RunAsync("write settings and credentials to /etc/quorate", WriteFilesAsync);
        if (machine.Store.FindState() is { IsComplete: true } && machine.Store.FindExclusion() is null)
        {
            await steps.RunAsync($"start any stopped units; {role.Node} is already set up", StartAllAsync);
            return;
        }

        if (!steps.IsDryRun)
        {
            PermissionWatch.Note(machine.Cluster, machine);
        }

        if (!steps.IsDryRun && isJoining && (role.IsServer || role.IsWitness))
        {
            await steps.RunAsync("check that the servers reach this machine", new ReachabilityCheck(role.Node, machine).RunAsync);
        }

        await (steps.IsDryRun ? Task.CompletedTask : ListenAddress.ReviewAsync(machine));
        if (!steps.IsDryRun && Member.ChangedLayout)
        {
            await Layout.AdaptAsync(OtherServers);
        }

        foreach (EngineUnit unit in role.Engines())
        {
            await steps.RunAsync($"start {unit.Title}", () => JoinAsync(unit));
        }

        await (fill?.Invoke() ?? Task.CompletedTask);
        await (role.IsWitness ? FetchForWitnessAsync()
            : isJoining ? steps.RunAsync($"fetch cluster.conf, adding {role.Node} if it is missing", FetchConfigurationAsync)
            : steps.RunAsync("set up access to the broker", () => BrokerUsers.ImportAsync(machine.Cluster, machine)));
        if (role.IsServer || role.IsWitness)
        {
            string replicas = role.IsWitness ? "the quorum replica" : "the quorum replica and the scheduler";
            await steps.RunAsync($"start {replicas}", StartReplicasAsync);
        }

        await (role.IsWitness
            ? steps.RunAsync("start the hourly refresh", StartAllAsync) : steps.RunAsync("start the node", StartNodeAsync));
        if (!steps.IsDryRun)
        {
            await CompleteAsync();
        }
    }

    private async Task WriteFilesAsync()
    {
        await machine.Store.RegenerateAsync();
        await HostsFile.RefreshAsync(machine.Cluster, machine);
        if (role.IsServer || role.IsWitness)
        {
            await machine.Units.EnableAsync("quorate-setup.socket");
        }
    }

    /// <summary>quorate-pair follows etcd, because Patroni reaches etcd through it.</summary>
    private async Task JoinAsync(EngineUnit unit)
    {
        await IEngine.Of(machine).Single(engine => engine.Unit == unit).JoinAsync(Member.Sponsor);
        if ((role.IsPair && unit == EngineUnit.Etcd) || (role.HasProxy && unit == EngineUnit.Broker))
        {
            machine.Store.Save(machine.State with { Layout = machine.Layout.Key });
            await machine.Units.EnableAsync(role.IsPair ? MachineLayout.PairUnit : MachineLayout.ProxyUnit);
        }
    }

    /// <summary>The witness needs cluster.conf only until an upgrade from 0.5.0 is complete.</summary>
    private Task FetchForWitnessAsync() => steps.IsDryRun || machine.Cluster.OnlyVotes(role.Node)
        ? Task.CompletedTask : steps.RunAsync("fetch cluster.conf", FetchConfigurationAsync);

    /// <summary>quorate-repair is first, because the scheduler warns until it finds the first report.</summary>
    private async Task StartReplicasAsync()
    {
        await (role.IsServer ? machine.Units.EnableAsync(MachineLayout.RepairUnit) : Task.CompletedTask);
        await Daemons.StartReplicasAsync(machine);
    }

    private Task StartAllAsync() => machine.Units.EnableAsync(machine.Layout.Units);

    private async Task FetchConfigurationAsync()
    {
        using RunningCluster running = new(machine);
        NodeEntry entry = new(role.Node, machine);
        string active = await entry.ReadAsync();
        if (!role.IsWitness && !NodeList.Contains(active, role.Node))
        {
            IEnumerable<NodeView> online = (await running.ReadAsync()).Nodes.Where(known => known.State == NodeState.Online);
            NodeList.RequireRoomForNode(active, online.Select(known => known.Name.Value));
            machine.Store.Save(machine.State with { AwaitsVote = true });
            active = await entry.EditAsync(EntryEdit.Add);
        }

        await machine.Store.WriteClusterConfAsync(active);
    }

    private async Task StartNodeAsync()
    {
        await StartAllAsync();
        using RunningCluster running = new(machine);
        await running.AwaitOnlineAsync(role.Node);
        if (machine.State.AwaitsVote)
        {
            await new NodeEntry(role.Node, machine).EditAsync(EntryEdit.GiveVote);
        }
    }

    private async Task CompleteAsync()
    {
        using RunningCluster running = new(machine);
        ClusterRecord cluster = machine.Cluster;
        bool hasJoinedPair = role.IsPair && Member.Sponsor is not null && cluster.Witness is null;
        await (hasJoinedPair && !Member.ChangedLayout ? Layout.AwaitArmedAsync() : Task.CompletedTask);
        if (Member.ChangedLayout && cluster.PlannedWitness == role.Node)
        {
            await Layout.RestartReplicasAsync(OtherServers);
        }
        else if (Member.ChangedLayout)
        {
            // This node is first, because it would lose its lease while the only replica that it knows restarts.
            await Layout.RestartAsync(machine.State.WasNode ? OtherServers.Prepend(role.Node) : OtherServers);
        }
        else if (Member.ChangedServers)
        {
            await AnnounceServerAsync(cluster, await running.ReadAsync());
        }

        machine.Store.Save(machine.State with { IsComplete = true, AwaitsVote = false });
        await machine.Store.RegenerateAsync();
        machine.Host.Log(LogEvent.Progress, $"{role.Node} is {(role.IsWitness ? "the witness of" : "online in")} cluster {cluster.Name}.");
        if (cluster.IsPair)
        {
            // init prints the advice after its join command.
            if (Member.Sponsor is not null && cluster.Witness is null
                && LayoutChange.Advice(cluster, await new NodeEntry(role.Node, machine).ReadAsync()) is { } advice)
            {
                machine.Host.Log(LogEvent.Progress, advice);
            }

            return;
        }

        string[] servers = cluster.KnownServers();
        if (servers.Length == 1 || (servers.Length == 2 && (!cluster.UsesExistingDatabase || cluster.Broker is null)))
        {
            string effect = servers.Length == 2 && cluster.UsesExistingDatabase ? "nothing fails over" : "all services stop";
            machine.Host.Log(LogEvent.Progress, $"With fewer than three servers, {effect} while {string.Join(" or ", servers)} is down.");
        }
    }

    /// <summary>Processes read the list of servers at startup. A restart moves services, so it is automatic only if none runs.</summary>
    private async Task AnnounceServerAsync(ClusterRecord cluster, ClusterView view)
    {
        List<string> outdated = [.. cluster.Members.Select(member => member.Name).TakeWhile(name => name != role.Node)];
        bool isIdle = view.Services.All(service => service.State is ServiceState.Stopped or ServiceState.Disabled);
        foreach (string server in isIdle ? outdated.Where(cluster.IsServer).ToArray() : [])
        {
            await steps.RunAsync(
                $"restart Quorate on {server} to use the new server", () => machine.Peers.SendAsync(server, SetupRequest.Restart));
            outdated.Remove(server);
        }

        if (outdated.Count > 0)
        {
            machine.Host.Log(
                LogEvent.Progress, $"Action required: the processes on {string.Join(", ", outdated)} cannot fail over to this server yet.");
            machine.Host.Log(
                LogEvent.Progress, "Run there, one machine at a time (it moves that machine's services): quorate node refresh --restart");
        }
    }
}
