using Quorate.Machine.Service.Engines.Broker;

namespace Quorate.Machine.Service.Brokers;

/// <summary>A text that a process in the broker keeps in a file. Asking with rabbitmqctl costs half a second of processor time.</summary>
/// <param name="name">Of the process and the file.</param>
/// <param name="expression">Erlang that returns the text.</param>
/// <param name="interval">Between two evaluations.</param>
/// <param name="machine">Runs the broker.</param>
internal sealed class BrokerListing(string name, string expression, TimeSpan interval, LocalMachine machine)
{
    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(40);

    /// <summary>A restart of the broker also raises the alarm, so in calm its run is rarely compared.</summary>
    private static readonly TimeSpan CalmInterval = TimeSpan.FromMinutes(1);

    private readonly string _file = $"{EngineUnit.Broker.Home}/{name}";

    /// <summary>The run of the broker in which the process was started.</summary>
    private string _run = "";
    private Moment _sinceChecked = machine.Mark();

    /// <summary>Erlang that writes the file at once, and again whenever the text changes. It is empty while the expression fails.</summary>
    public static string Writer(string name, string expression, TimeSpan interval, string file) => $$"""
        Write = fun(Before) ->
            case try {{expression}} catch _:_ -> <<>> end of
                Before -> Before;
                Text -> case file:write_file("{{file}}.new", Text) =:= ok andalso file:rename("{{file}}.new", "{{file}}") of
                    ok -> Text;
                    _ -> none
                end
            end
        end,
        catch exit(whereis(quorate_{{name}}), kill),
        catch unregister(quorate_{{name}}),
        First = Write(none),
        Repeat = fun Loop(Last) -> timer:sleep({{(int)interval.TotalMilliseconds}}), Loop(Write(Last)) end,
        register(quorate_{{name}}, spawn(fun() -> Repeat(First) end)).
        """;

    /// <summary>Null while the broker is unavailable, or cannot evaluate the expression.</summary>
    public async Task<string?> ReadAsync()
    {
        if (_run.Length == 0 || machine.Alarm.IsRaised || _sinceChecked.Elapsed > CalmInterval)
        {
            await StartAsync();
        }

        return _run.Length > 0 && machine.Host.Read(_file) is [_, ..] text ? text : null;
    }

    /// <summary>Starts the process, unless that was done in this run of the broker.</summary>
    private async Task StartAsync()
    {
        string run = await machine.Units.ShowAsync(EngineUnit.Broker.Name, "InvocationID");
        _sinceChecked = machine.Mark();
        if (run != _run)
        {
            string[] command = ["nice", RabbitCluster.Control, "eval", Writer(name, expression, interval, _file)];
            bool isUp = await machine.Units.ShowAsync(EngineUnit.Broker.Name) == "active";
            _run = isUp && await machine.TryRunAsync(command, TimeMax) is not null ? run : "";
        }
    }
}
