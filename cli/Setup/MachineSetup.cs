using Quorate.Cli.Pair;
using Quorate.Cli.Repair;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Setup;

/// <summary>The steps that init and join share, once the machine has its copy of the cluster record.</summary>
internal sealed class MachineSetup(string node, MachineRole role, SetupSteps steps, CancellationToken cancellation)
{
    private Member Member => MachineStore.Cluster().Get(node);

    private LayoutChange Layout => new(node, steps, cancellation);

    /// <summary>The sponsor is first, because the other brokers join its broker.</summary>
    private IEnumerable<string> OtherServers =>
        MachineStore.Cluster().JoinedServers().Except([node]).OrderBy(name => name != Member.Sponsor);

    public async Task RunAsync(bool isJoining)
    {
        await steps.RunAsync("write settings and credentials to /etc/quorate", WriteFilesAsync);
        if (MachineStore.FindState() is { IsComplete: true })
        {
            await steps.RunAsync($"start any stopped units; {node} is already set up", StartAllAsync);
            return;
        }

        if (!steps.IsDryRun && Member.ChangedLayout)
        {
            await Layout.AdaptAsync(OtherServers);
        }

        if (role.RunsDatabase || role.IsWitness)
        {
            await steps.RunAsync("start etcd", StartEtcdAsync);
        }

        if (role.RunsDatabase)
        {
            await steps.RunAsync("start PostgreSQL", () => new PatroniCluster(MachineStore.Cluster(), node, cancellation).StartAsync());
        }

        if (role.RunsBroker)
        {
            await steps.RunAsync("start RabbitMQ", StartBrokerAsync);
        }

        await (role.IsWitness ? steps.RunAsync("fetch cluster.conf", FetchConfigurationAsync)
            : isJoining ? steps.RunAsync($"fetch cluster.conf, adding {node} if it is missing", FetchConfigurationAsync)
            : steps.RunAsync("set up access to the broker", () => BrokerAccounts.ImportAsync(MachineStore.Cluster(), cancellation)));
        if (role.IsServer || role.IsWitness)
        {
            string replicas = role.IsWitness ? "the quorum replica" : "the quorum replica and the scheduler";
            await steps.RunAsync($"start {replicas}", () => Daemons.StartReplicasAsync(cancellation));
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
        await MachineStore.RegenerateAsync(cancellation);
        await HostsFile.RefreshAsync(MachineStore.Cluster(), cancellation);
        if (role.IsServer || role.IsWitness)
        {
            await SystemProgram.EnableAsync(["quorate-setup.socket"], cancellation);
        }
    }

    /// <summary>Without a witness, the second server of a pair gets its member from quorate-pair once its standby is in sync.</summary>
    private async Task StartEtcdAsync()
    {
        ClusterRecord cluster = MachineStore.Cluster();
        await (cluster.IsPairWithoutWitness && Member.Sponsor is not null
            ? SystemProgram.RunAsync(["systemctl", "enable", "--quiet", EngineUnit.Etcd.Name], cancellation)
            : new EtcdCluster(Member.Sponsor ?? node, cancellation).StartAsync(node));
        if (role.IsPair)
        {
            MachineStore.Save(MachineStore.State() with { Layout = ServerLayout.Of(cluster) });
            await SystemProgram.EnableAsync([PairService.Unit], cancellation);
        }
    }

    private async Task StartBrokerAsync()
    {
        if (Member.Sponsor is not null)
        {
            BrokerFormations stored = BrokerFormations.Of(MachineStore.Cluster(), cancellation);
            BrokerFormation formation =
                await Retry.GetAsync<BrokerFormation>("the database", async () => await stored.ReadAsync(0), cancellation);
            MachineStore.Save(MachineStore.State() with { BrokerFormation = formation.Number });
            await MachineStore.RegenerateAsync(cancellation);
        }

        await (role.IsPair && Member.Sponsor is not null
            ? new RabbitCluster(cancellation).FoundAsync(MachineStore.Cluster(), node)
            : new RabbitCluster(cancellation).StartAsync(node, Member.Sponsor));
    }

    private Task StartAllAsync()
    {
        (bool IsNeeded, string[] Names)[] units =
        [
            (role.IsPair, [PairService.Unit]),
            (role.IsWitness || (role.RunsDatabase && !MachineStore.Cluster().IsPairWithoutWitness), ["quorate-etcd"]),
            (role.RunsDatabase, ["quorate-postgresql"]),
            (role.RunsBroker, ["quorate-rabbitmq"]),
            (role.IsServer, ["quorate-repair", "quorate-quorum", "quorate-scheduler"]),
            (role.IsWitness, ["quorate-quorum"]),
            (!role.IsWitness, ["quorate-rmtab", "quorate-node"]),
            (true, ["quorate-refresh.timer"]),
        ];
        return SystemProgram.EnableAsync([.. units.Where(entry => entry.IsNeeded).SelectMany(entry => entry.Names)], cancellation);
    }

    private async Task FetchConfigurationAsync()
    {
        using RunningCluster running = new(cancellation);
        string active = await running.ReadConfigurationAsync();
        if (!role.IsWitness && !NodeList.Contains(active, node))
        {
            IEnumerable<NodeView> online = (await running.ReadAsync()).Nodes.Where(known => known.State == NodeState.Online);
            NodeList.RequireRoomForNode(active, online.Select(known => known.Name.Value));
            MachineStore.Save(MachineStore.State() with { AwaitsVote = true });
            await running.EditAsync(text => NodeList.Add(text, node));
        }

        await MachineStore.WriteClusterConfAsync(await running.ReadConfigurationAsync(), cancellation);
    }

    private async Task StartNodeAsync()
    {
        await StartAllAsync();
        using RunningCluster running = new(cancellation);
        await running.AwaitOnlineAsync(node);
        if (MachineStore.State().AwaitsVote)
        {
            await running.EditAsync(text => NodeList.GiveVote(text, node));
        }
    }

    private async Task CompleteAsync()
    {
        using RunningCluster running = new(cancellation);
        ClusterRecord cluster = MachineStore.Cluster();
        bool hasJoinedPair = role.IsPair && Member.Sponsor is not null && cluster.Witness is null;
        await (hasJoinedPair && !Member.ChangedLayout ? Layout.AwaitArmedAsync() : Task.CompletedTask);
        if (Member.ChangedLayout)
        {
            // This node is first, because it would lose its lease while the only replica that it knows restarts.
            await Layout.RestartAsync(MachineStore.State().WasNode ? OtherServers.Prepend(node) : OtherServers);
        }
        else if (Member.ChangedServers)
        {
            await AnnounceServerAsync(cluster, await running.ReadAsync());
        }

        MachineStore.Save(MachineStore.State() with { IsComplete = true, AwaitsVote = false });
        await MachineStore.RegenerateAsync(cancellation);
        Console.WriteLine($"{node} is {(role.IsWitness ? "the witness of" : "online in")} cluster {cluster.Name}.");
        if (cluster.IsPair)
        {
            // init prints the advice after its join command.
            if (Member.Sponsor is not null && LayoutChange.Advice(cluster, await running.ReadConfigurationAsync()) is { } advice)
            {
                Console.WriteLine(advice);
            }

            return;
        }

        string[] servers = cluster.Secrets is null ? [.. cluster.Servers] : cluster.JoinedServers();
        if (servers.Length == 1 || (servers.Length == 2 && (!cluster.UsesExistingDatabase || cluster.Broker is null)))
        {
            string effect = servers.Length == 2 && cluster.UsesExistingDatabase ? "nothing fails over" : "all services stop";
            Console.WriteLine($"With fewer than three servers, {effect} while {string.Join(" or ", servers)} is down.");
        }
    }

    /// <summary>Processes read the list of servers at startup. A restart moves services, so it is automatic only if none runs.</summary>
    private async Task AnnounceServerAsync(ClusterRecord cluster, ClusterView view)
    {
        ServerPeers peers = new(cancellation);
        List<string> outdated = [.. cluster.Members.Select(member => member.Name).TakeWhile(name => name != node)];
        bool isIdle = view.Services.All(service => service.State is ServiceState.Stopped or ServiceState.Disabled);
        foreach (string server in isIdle ? outdated.Where(cluster.IsServer).ToArray() : [])
        {
            await steps.RunAsync($"restart Quorate on {server} to use the new server", () => peers.SendAsync(server, SetupRequest.Restart));
            outdated.Remove(server);
        }

        if (outdated.Count > 0)
        {
            Console.WriteLine($"Action required: the processes on {string.Join(", ", outdated)} cannot fail over to this server yet.");
            Console.WriteLine("Run there, one machine at a time (it moves that machine's services): quorate node refresh --restart");
        }
    }
}
