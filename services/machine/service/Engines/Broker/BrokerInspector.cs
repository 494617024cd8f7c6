using Quorate.Machine.Core;
using Quorate.Machine.Core.Repair;

namespace Quorate.Machine.Service.Engines.Broker;

/// <summary>Reads a <see cref="BrokerInspection"/> from this server's broker.</summary>
internal static class BrokerInspector
{
    /// <summary>Defines the Erlang function NodesOf. RabbitMQ 4.3 stores a queue's members as a map, and earlier ones as a list.</summary>
    public const string NodesOf = """
        NodesOf = fun(Queue) ->
            case amqqueue:get_type_state(Queue) of #{nodes := #{} = Ids} -> maps:keys(Ids); #{nodes := Names} -> Names end
        end,
        """;

    // A replica is named by the first part of the queue's pid. A queue without a leader can be deleted, so a result of an unknown form
    // must fail the inspection.
    private const string Expression = NodesOf + """
        {Members, Running} = case whereis(mnesia_controller) of
            undefined -> {rabbit_nodes:list_members(), rabbit_nodes:list_running()};
            _ -> {mnesia:system_info(db_nodes), mnesia:system_info(running_db_nodes)}
        end,
        Describe = fun(Queue) ->
            {Replica, _} = amqqueue:get_pid(Queue),
            Nodes = NodesOf(Queue),
            Leads = fun(Node) ->
                try ra:members({Replica, Node}, 1000) of {ok, _, _} -> true; {timeout, _} -> false; {error, _} -> false
                catch exit:_ -> false end
            end,
            #{name => element(4, amqqueue:get_name(Queue)), isMember => lists:member(node(), Nodes), runs => whereis(Replica) =/= undefined,
              hasLeader => lists:any(Leads, [Node || Node <- Nodes, lists:member(Node, Running)])}
        end,
        io:format("~ts~n", [rabbit_json:encode(#{
            members => length(Members), running => length(Running),
            hasAlarm => [] =/= [Kind || {{resource_limit, Kind, Node}, _} <- rabbit_alarm:get_alarms(), Node =:= node()],
            queues => [Describe(Queue) || Queue <- rabbit_amqqueue:list(<<"/">>), amqqueue:get_type(Queue) =:= rabbit_quorum_queue]})]).
        """;

    // A quorum queue that expires while it is bound ends the channels that publish to it. If a broker is down, it first blocks them for
    // 5 s. So each queue of a process that has no consumer in three checks is unbound before it is deleted. The broker does that by
    // itself, because a busy machine may not run rabbitmqctl again in time. A consumer on a lost broker stays listed, and does not count.
    private const string Cleaning = """
        IsUnused = fun(Queue) ->
            case catch ra:leader_query({element(1, amqqueue:get_pid(Queue)), node()}, {rabbit_fifo, query_consumers, []}, 1000) of
                {ok, {_, Consumers}, _} ->
                    [] =:= [Each || Each <- maps:values(Consumers), lists:member(node(element(1, Each)), [node() | nodes()])];
                _ -> false
            end
        end,
        Retire = fun(Name) ->
            true = lists:all(fun(Pause) -> timer:sleep(Pause), {ok, Queue} = rabbit_amqqueue:lookup(Name), IsUnused(Queue) end,
                             [5000, 5000, 5000]),
            [catch rabbit_binding:remove(Binding, <<"quorate">>) || Binding <- rabbit_binding:list_for_destination(Name)],
            timer:sleep(1000),
            {ok, Unbound} = rabbit_amqqueue:lookup(Name),
            rabbit_amqqueue:delete(Unbound, false, false, <<"quorate">>)
        end,
        [spawn(fun() -> catch Retire(Name) end)
         || Queue <- rabbit_amqqueue:list(<<"/">>), amqqueue:get_type(Queue) =:= rabbit_quorum_queue,
            lists:keymember(<<"x-expires">>, 1, amqqueue:get_arguments(Queue)), Name <- [amqqueue:get_name(Queue)],
            re:run(element(4, Name), "^(scheduler|quorum|executor|rmtab|probe)[.][^_]*$") =/= nomatch],
        """;

    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(40);

    /// <summary>Null if the inspection fails, which says nothing about the broker's data.</summary>
    /// <param name="cleans">Also removes the queues of processes that have ended.</param>
    public static async Task<BrokerInspection?> ReadAsync(LocalMachine machine, bool cleans = false) =>
        await RequireAsync(machine, cleans).OrNullAsync();

    /// <exception cref="SetupException">The inspection failed.</exception>
    public static async Task<BrokerInspection> RequireAsync(LocalMachine machine, bool cleans = false)
    {
        string expression = cleans ? Cleaning + Expression : Expression;
        try
        {
            string output = await machine.RunAsync([RabbitCluster.Control, "eval", expression], TimeMax);

            // RabbitMQ 4 lists no members if it cannot read its metadata.
            return output.Split('\n').FirstOrDefault(line => line.StartsWith('{')) is { } json
                && MachineJson.Read<BrokerInspection>(json) is { Members: > 0, Running: > 0 } seen
                ? seen : throw new SetupException("it lists no running member");
        }
        catch (Exception failure) when (Failure.IsExpected(failure))
        {
            string reason = failure.Message.Replace($" {expression}", "", StringComparison.Ordinal);
            throw new SetupException($"cannot inspect RabbitMQ: {reason}") { IsTransient = true };
        }
    }
}
