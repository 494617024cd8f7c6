using System.Text.Json.Nodes;
using Quorate.Machine.Core.Brokers;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Broker;

namespace Quorate.Machine.Service.Brokers;

/// <summary>Reports the queues of other programs on the active broker that are full or abandoned.</summary>
/// <remarks>rabbitmqctl costs half a second of processor time, so a process in the broker keeps a listing in a file.</remarks>
internal sealed class SubscriberWatch(LocalMachine machine)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(40);
    private static readonly string Listing = $"{EngineUnit.Broker.Home}/subscribers.json";

    private volatile ServerProblem[] _problems = [];
    private bool _hasWaited;

    /// <summary>The run of the broker in which that process was started.</summary>
    private string _run = "";

    public ServerProblem[] Problems => _problems;

    /// <summary>An Erlang expression that writes the listing of <see cref="SubscriberQueues"/>, and again whenever it changes.</summary>
    public static string Lister(string file) => $$"""
        Describe = fun(Queue) ->
            maps:from_list([
                {name, element(4, amqqueue:get_name(Queue))},
                {arguments, [[Key, Type, Value] || {Key, Type, Value} <- amqqueue:get_arguments(Queue),
                                                   is_integer(Value) orelse Key =:= <<"x-overflow">> andalso is_binary(Value)]}
                | rabbit_amqqueue:info(Queue, [messages, message_bytes, consumers])])
        end,
        List = fun() -> rabbit_json:encode([
            Entry || Queue <- rabbit_amqqueue:list(<<"/">>),
                     re:run(element(4, amqqueue:get_name(Queue)), "{{SubscriberQueues.Pattern.Replace(@"\", @"\\")}}") =/= nomatch,
                     #{} = Entry <- [catch Describe(Queue)] ])
        end,
        Write = fun(Before) ->
            case try List() catch _:_ -> <<"[]">> end of
                Before -> Before;
                Text -> case file:write_file("{{file}}.new", Text) =:= ok andalso file:rename("{{file}}.new", "{{file}}") of
                    ok -> Text;
                    _ -> none
                end
            end
        end,
        catch exit(whereis(quorate_subscribers), kill),
        catch unregister(quorate_subscribers),
        First = Write(none),
        register(quorate_subscribers, spawn(fun() -> (fun Loop(Last) -> timer:sleep(10000), Loop(Write(Last)) end)(First) end)).
        """;

    public async Task CheckAsync()
    {
        // The first round is skipped, so that it does not slow down a boot. Any member of a broker cluster lists all queues.
        ClusterRecord cluster = machine.Cluster;
        bool isDue = _hasWaited && cluster.RunsBroker(machine.Node) && machine.State.IsComplete
            && (cluster.HasIndependentBrokers ? !machine.Store.IsBrokerStandby() : cluster.JoinedServers()[0] == machine.Node);
        _hasWaited = true;
        JsonNode? listed = isDue && await IsListingAsync() && machine.Host.Read(Listing) is [_, ..] text ? JsonNode.Parse(text) : null;
        _problems = new SubscriberQueues(EngineApi.Items(listed as JsonArray)).Problems(machine.Node);
    }

    /// <summary>False while the broker is unavailable.</summary>
    private async Task<bool> IsListingAsync()
    {
        string run = await machine.Units.ShowAsync(EngineUnit.Broker.Name, "InvocationID");
        if (run != _run)
        {
            _run = await machine.TryRunAsync(["nice", RabbitCluster.Control, "eval", Lister(Listing)], TimeMax) is null ? "" : run;
        }

        return _run.Length > 0;
    }
}
