namespace Quorate.Machine.Service.Engines.Broker;

/// <summary>This server's RabbitMQ.</summary>
internal sealed class BrokerEngine(LocalMachine machine) : IEngine
{
    // As RabbitMQ's maintenance mode does, this stops the leaders: ra:transfer_leadership blocks a queue if the target loses the
    // election. They return as followers. A queue is skipped unless two other replicas run.
    public const string MoveQueues = BrokerInspector.NodesOf + """
        Runs = fun(Name, Node) -> lists:member(Node, nodes()) andalso is_pid(rpc:call(Node, erlang, whereis, [Name], 1000)) end,
        Leaders = [{Name, node()} || Queue <- rabbit_amqqueue:list(), amqqueue:get_type(Queue) =:= rabbit_quorum_queue,
            {Name, _} <- [amqqueue:get_pid(Queue)], ra_leaderboard:lookup_leader(Name) =:= {Name, node()},
            length([Node || Node <- NodesOf(Queue), Runs(Name, Node)]) > 1],
        [catch rabbit_quorum_queue:stop_server(Leader) || Leader <- Leaders],
        [timer:sleep(1500) || Leaders =/= []],
        [catch rabbit_quorum_queue:restart_server(Leader) || Leader <- Leaders],
        length(Leaders).
        """;

    private readonly RabbitCluster _broker = new(machine);

    public EngineUnit Unit => EngineUnit.Broker;

    public IEngineRepair CreateRepair() => new BrokerRepair(machine);

    public async Task JoinAsync(string? sponsor)
    {
        if (sponsor is not null)
        {
            await Retry.DoAsync(
                "the database", async () => await EnterAsync((await BrokerFormations.Of(machine).ReadAsync(0)).Number), machine);
        }

        await (sponsor is null || machine.Cluster.HasBrokerCluster ? _broker.StartAsync(machine.Node, sponsor) : _broker.FoundAsync());
    }

    /// <summary>One broker keeps its data and all messages: the last to leave a cluster, or the one that the others join.</summary>
    public async Task AdaptAsync()
    {
        ClusterRecord cluster = machine.Cluster;
        string? seed = cluster.HasBrokerCluster ? cluster.Members[^1].Sponsor ?? cluster.Servers[0] : null;
        await (seed is null ? OperatorDefinitions.SaveAsync(machine) : Task.CompletedTask);
        if (seed is null ? !await _broker.LeaveUnlessLastAsync(machine.Node) : seed == machine.Node)
        {
            // The caller's lock keeps quorate-repair from replacing the data meanwhile.
            await using BrokerRepair kept = new(machine);
            await Unit.RestartAsync(machine);
            await Retry.UntilAsync($"RabbitMQ on {machine.Node}, which has the messages", () => kept.WorksAsync(machine.Node), machine);
            return;
        }

        await Unit.ClearAsync(machine);
        await (seed is null ? Task.CompletedTask : new RabbitCluster(machine, seed).RemoveAsync(machine.Node));
        await (seed is null ? _broker.FoundAsync() : _broker.StartAsync(machine.Node, seed));
    }

    public Task ReloadCertificateAsync() => _broker.ReloadCertificateAsync();

    public Task HandOverAsync() => HandOver.TryAsync("the queue leaders", machine, async limited => machine.Cluster.HasBrokerCluster
        && int.TryParse(await limited.RunAsync([RabbitCluster.Control, "eval", MoveQueues]), out int moved) && moved > 0);

    public Task ForgetAsync(string node) => machine.Cluster.HasBrokerCluster ? _broker.RemoveAsync(node) : Task.CompletedTask;

    /// <summary>Gives the broker the cookie of a formation.</summary>
    public Task EnterAsync(long formation)
    {
        machine.Store.Save(machine.State with { BrokerFormation = formation });
        return machine.Store.RegenerateAsync();
    }
}
