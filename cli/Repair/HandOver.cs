using System.Globalization;
using Quorate.Cli.Setup;

namespace Quorate.Cli.Repair;

/// <summary>Moves what this server's engines lead to the other servers before planned work. A failure never prevents the work.</summary>
internal sealed class HandOver(string node, CancellationToken cancellation)
{
    /// <summary>With fewer, the other servers cannot work without this one.</summary>
    public const int ServersMin = 3;

    // As RabbitMQ's maintenance mode does, this stops the leaders: ra:transfer_leadership blocks a queue if the target loses the
    // election. They return as followers. A queue is skipped unless two other replicas run.
    private const string MoveQueues = """
        Runs = fun(Name, Node) -> lists:member(Node, nodes()) andalso is_pid(rpc:call(Node, erlang, whereis, [Name], 1000)) end,
        Leaders = [{Name, node()} || Queue <- rabbit_amqqueue:list(), amqqueue:get_type(Queue) =:= rabbit_quorum_queue,
            {Name, _} <- [amqqueue:get_pid(Queue)], ra_leaderboard:lookup_leader(Name) =:= {Name, node()},
            length([Node || Node <- maps:get(nodes, amqqueue:get_type_state(Queue), []), Runs(Name, Node)]) > 1],
        [catch rabbit_quorum_queue:stop_server(Leader) || Leader <- Leaders],
        [timer:sleep(1500) || Leaders =/= []],
        [catch rabbit_quorum_queue:restart_server(Leader) || Leader <- Leaders],
        length(Leaders).
        """;

    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(20);

    /// <summary>Prepares for the stop of one engine.</summary>
    /// <remarks>etcd transfers its own leadership when it stops, but Patroni needs the local member to stay the primary.</remarks>
    public async Task BeforeStopAsync(EngineUnit unit)
    {
        if (unit == EngineUnit.Broker)
        {
            await QueuesAsync();
        }
        else if (await EngineUnit.Database.FindProcessAsync(cancellation) is not null
            && !await PrimaryAsync([]) && unit == EngineUnit.Database)
        {
            await TryAsync("the standby's role", async limit =>
            {
                await new PrimaryHandOver(node, limit).AwaitListingAsync();
                return false;
            });
        }
    }

    /// <summary>True if the primary has moved.</summary>
    /// <param name="avoided">Servers that must not get it.</param>
    public Task<bool> PrimaryAsync(string[] avoided) =>
        TryAsync("the primary database", limit => new PrimaryHandOver(node, limit).TryAsync(avoided));

    public Task QueuesAsync() => TryAsync("the queue leaders", async limit =>
        int.TryParse(await SystemProgram.RunAsync([RabbitCluster.Control, "eval", MoveQueues], limit), CultureInfo.InvariantCulture,
            out int moved) && moved > 0);

    private async Task<bool> TryAsync(string subject, Func<CancellationToken, Task<bool>> move)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(TimeMax);
        try
        {
            if (MachineStore.Cluster().JoinedServers().Length < ServersMin || !await move(limit.Token))
            {
                return false;
            }

            Console.WriteLine($"  handed over {subject}");
            return true;
        }
        catch (Exception failure) when (SetupException.IsExpected(failure) || failure is OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            string reason = limit.IsCancellationRequested ? $"no result within {TimeMax.TotalSeconds} s" : RepairLog.Brief(failure);
            await Console.Error.WriteLineAsync(
                $"quorate: warning: could not hand over {subject}: {reason}. The work continues, and commands may pause for longer. "
                + "Run quorate doctor afterwards");
            return false;
        }
    }
}
