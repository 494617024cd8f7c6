using Quorate.Machine.Core.Layout;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Broker;
using Quorate.Machine.Service.Host;
using Quorate.Tests.Integration.Engines;
using RabbitMQ.Client;

namespace Quorate.Tests.Integration.Setup;

public sealed class When_a_broker_leaves_its_cluster
{
    private const string Node = "alpha";
    private const string Queue = "observer.events";
    private const string Abandoned = "executor.gone";
    private const string Settings = $"cluster_partition_handling = pause_minority\n{EngineSettings.RaftLimit}\n";

    [Theory]
    [InlineData(null, "cannot inspect")]
    [InlineData("ok", "cannot inspect")]
    [InlineData("{badrpc,timeout}", "cannot inspect")]
    [InlineData("""{"members":0,"running":0,"hasAlarm":false,"queues":[]}""", "cannot inspect")]
    [InlineData("""{"members":2,"running":1,"hasAlarm":false,"queues":[]}""", "another member is down")]
    [InlineData(
        """{"members":2,"running":2,"hasAlarm":false,"queues":[{"name":"q","isMember":true,"runs":true,"hasLeader":true}]}""", "queue q")]
    public async Task It_keeps_its_data_unless_the_others_are_seen_to_have_it(string? inspection, string reason)
    {
        List<string> commands = [];
        ProgramHost host = new(command =>
        {
            commands.Add(command[1]);
            return Task.FromResult(command[1] != "eval" ? "" : inspection ?? throw new SetupException("exited with 70: badarg"));
        });

        var refusal = await Assert.ThrowsAsync<SetupException>(() => new RabbitCluster(new(host, default)).LeaveUnlessLastAsync(Node));

        Assert.Contains(reason, refusal.Message);
        Assert.Empty(commands.Intersect(["stop_app", "reset"]));
    }

    /// <summary>Runs every Erlang expression of the machine service. QUORATE_RABBITMQ_PROGRAMS selects the release.</summary>
    [Fact]
    [Trait("Level", "2")]
    [Trait("Run", "long")]
    public async Task The_last_one_has_the_messages_also_after_an_interruption()
    {
        await using RabbitMqServer last = await RabbitMqServer.StartOwnAsync(configuration: Settings);
        await using RabbitMqServer first = await RabbitMqServer.StartOwnAsync(configuration: Settings, peer: last);
        RabbitCluster leaving = new(MachineOf(first));
        RabbitCluster staying = new(MachineOf(last));
        await leaving.RunAsync("stop_app");
        await leaving.RunAsync("join_cluster", last.Settings["RABBITMQ_NODENAME"]);
        await leaving.RunAsync("start_app");
        await FillAsync(first);
        BrokerInspection whole = await BrokerInspector.RequireAsync(MachineOf(last));
        string moved = await leaving.RunAsync("eval", BrokerEngine.MoveQueues);
        await leaving.RunAsync("stop_app");

        await Retry.UntilAsync("the first broker", () => leaving.LeaveUnlessLastAsync(Node), MachineOf(first), TimeSpan.FromMinutes(1));
        await BrokerInspector.RequireAsync(MachineOf(last), cleans: true);
        bool hasLastLeft = await staying.LeaveUnlessLastAsync(Node);

        Assert.Equal((2, 2, "0", false), (whole.Members, whole.Running, moved.Trim(), hasLastLeft));
        Assert.Contains(new BrokerInspection.Queue(Queue, IsMember: true, Runs: true, HasLeader: true), whole.Queues);
        Assert.Equal("33554432", (await staying.RunAsync("eval", "maps:get(wal_max_size_bytes, ra_system:fetch(quorum_queues)).")).Trim());
        await using IConnection connection = await new ConnectionFactory { Uri = new(last.Address) }.CreateConnectionAsync();
        await using IChannel channel = await connection.CreateChannelAsync();
        Assert.NotNull(await channel.BasicGetAsync(Queue, autoAck: true));
        Assert.Equal(
            TestedEngine.FindVersion(System.Text.Encoding.UTF8.GetString(Assert.IsType<byte[]>(connection.ServerProperties?["version"]))),
            BrokerPrograms.VersionOf($"{EnginePrograms.RabbitMq}/rabbitmq-server"));
        await Eventually.HoldsAsync(
            "the abandoned queue is deleted",
            async () => (await BrokerInspector.RequireAsync(MachineOf(last))).Queues is [{ Name: Queue }], TimeSpan.FromMinutes(1));
    }

    private static async Task FillAsync(RabbitMqServer broker)
    {
        await using IConnection connection = await new ConnectionFactory { Uri = new(broker.Address) }.CreateConnectionAsync();
        await using IChannel channel = await connection.CreateChannelAsync(new(true, publisherConfirmationTrackingEnabled: true));
        Dictionary<string, object?> arguments = new() { ["x-queue-type"] = "quorum", ["x-expires"] = 3_600_000 };
        await channel.QueueDeclareAsync(Queue, durable: true, exclusive: false, autoDelete: false, arguments);
        await channel.QueueDeclareAsync(Abandoned, durable: true, exclusive: false, autoDelete: false, arguments);
        await channel.BasicPublishAsync("", Queue, mandatory: true, ReadOnlyMemory<byte>.Empty);
    }

    /// <summary>Takes the place of quorate-rabbitmqctl. The broker's process runs throughout, so systemctl has nothing to do.</summary>
    private static LocalMachine MachineOf(RabbitMqServer broker)
    {
        Task<string> RunAsync(string tool, string[] arguments) => SystemProgram.RunAsync(
            [
                "env", "LC_ALL=C.UTF-8", .. broker.Settings.Select(each => $"{each.Key}={each.Value}"), $"{EnginePrograms.RabbitMq}/{tool}",
                .. arguments.Select(word => word == EngineFiles.BrokerName(Node) ? broker.Settings["RABBITMQ_NODENAME"] : word),
            ], CancellationToken.None, TimeSpan.FromMinutes(1));

        return new(new ProgramHost(command => command switch
        {
            ["systemctl", "start", _] => Task.FromResult(""),
            [_, "queues", .. var arguments] => RunAsync("rabbitmq-queues", arguments),
            _ => RunAsync("rabbitmqctl", command[1..]),
        }), default);
    }
}
