using System.Text.Json.Nodes;
using Quorate.Machine.Core.Brokers;
using Quorate.Machine.Core.Repair;

namespace Quorate.Machine.Service.Brokers;

/// <summary>Reports the queues of other programs on the active broker that are full or abandoned.</summary>
internal sealed class SubscriberWatch(LocalMachine machine)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    /// <summary>An Erlang expression for the listing of <see cref="SubscriberQueues"/>.</summary>
    public static readonly string Expression = $$"""
        Describe = fun(Queue) ->
            maps:from_list([
                {name, element(4, amqqueue:get_name(Queue))},
                {arguments, [[Key, Type, Value] || {Key, Type, Value} <- amqqueue:get_arguments(Queue),
                                                   is_integer(Value) orelse Key =:= <<"x-overflow">> andalso is_binary(Value)]}
                | rabbit_amqqueue:info(Queue, [messages, message_bytes, consumers])])
        end,
        rabbit_json:encode([
            Entry || Queue <- rabbit_amqqueue:list(<<"/">>),
                     re:run(element(4, amqqueue:get_name(Queue)), "{{SubscriberQueues.Pattern.Replace(@"\", @"\\")}}") =/= nomatch,
                     #{} = Entry <- [catch Describe(Queue)] ])
        """;

    private readonly BrokerListing _listing = new("subscribers", Expression, TimeSpan.FromSeconds(10), machine);
    private volatile ServerProblem[] _problems = [];
    private bool _hasWaited;

    public ServerProblem[] Problems => _problems;

    public async Task CheckAsync()
    {
        // The first round is skipped, so that it does not slow down a boot. Any member of a broker cluster lists all queues.
        ClusterRecord cluster = machine.Cluster;
        bool isDue = _hasWaited && cluster.RunsBroker(machine.Node) && machine.State.IsComplete
            && (cluster.HasIndependentBrokers ? !machine.Store.IsBrokerStandby() : cluster.JoinedServers()[0] == machine.Node);
        _hasWaited = true;
        JsonNode? listed = isDue && await _listing.ReadAsync() is { } text ? JsonNode.Parse(text) : null;
        _problems = new SubscriberQueues(EngineApi.Items(listed as JsonArray)).Problems(machine.Node);
    }
}
