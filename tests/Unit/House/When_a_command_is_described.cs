using System.CommandLine;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorate.Cli;
using Quorate.Client;
using Quorate.Client.Bus;
using Quorate.Client.Http;
using Quorate.Contracts;
using Quorate.Contracts.Commands;
using Quorate.Contracts.V1;
using Quorate.Hosting.Access;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Sagas;

namespace Quorate.Tests.Unit.House;

/// <summary>Names what a command still lacks, and generates the end of docs/automation.md with <c>QUORATE_REWRITE=1</c>.</summary>
public sealed class When_a_command_is_described
{
    private const string Marker = "<!-- The rest of this page is generated from the catalogue of commands. -->";

    private const string Introduction = """
        ## Commands

        Each command does what [its command line](cli-reference.md) does, except that a drain returns as soon as the node is `draining`.
        Every message needs a `requestId`, and [asyncapi.yaml](asyncapi.yaml) explains the optional fields.

        | Command line | `POST /api/` | Message | .NET |
        |---|---|---|---|
        """;

    private const string ResultCodes = """
        ## Result codes

        The codes and their texts are rgmanager's. `quorate` and the dashboard show -7 as "Service cannot be placed", because it also
        stands for a lack of room or a rule on attributes.
        """;

    private static readonly ServiceStateMachine Machine = new();

    [Fact]
    public void Every_command_message_is_in_the_catalogue() => Findings.AssertNone(
        "Add these to CommandCatalogue.",
        BusTraffic.Messages().Where(typeof(ICommand).IsAssignableFrom).Except(CommandCatalogue.All.Select(command => command.Message))
            .Select(type => type.Name));

    [Fact]
    public void Only_the_options_of_one_command_share_a_message() => Findings.AssertNone(
        "Give each of these commands its own message.",
        CommandCatalogue.All.GroupBy(command => command.Message, command => command.CommandLine.Split(' ')[0])
            .Where(words => words.Distinct().Count() > 1).Select(words => $"{words.Key.Name}: {string.Join(", ", words)}"));

    [Fact]
    public async Task Every_command_is_complete()
    {
        ILookup<string, Call> calls = await CallEveryMethodAsync();

        Findings.AssertNone(
            "Complete these commands.",
            CommandCatalogue.All.SelectMany(command => Needs(command, calls[command.Name].FirstOrDefault()?.Message)
                .Where(need => !need.IsMet).Select(need => $"{command.Name} lacks {need.What}")));
    }

    [Fact]
    public void The_ban_fields_of_a_relocation_mean_the_same_commands()
    {
        RelocateService relocation = new() { RequestId = "r", Service = new("s") };
        NodeName node = new("n");

        IServiceCommand? Meant(RelocateService sent) => CommandCatalogue.Of(sent).Create?.Invoke(ServiceArguments.Of(sent));

        Assert.Equal(
            new BanService { RequestId = "r", Service = relocation.Service, Node = node, Seconds = 5 },
            Meant(relocation with { Ban = node, BanSeconds = 5 }));
        Assert.Equal(
            new UnbanService { RequestId = "r", Service = relocation.Service, Node = node }, Meant(relocation with { Unban = node }));
    }

    /// <summary>MassTransit binds an exchange for each valid correlation.</summary>
    [Fact]
    public void The_saga_consumes_every_service_command()
    {
        IEnumerable<Type> consumed = Machine.Correlations.Where(one => one.ConfigureConsumeTopology && !one.Validate().Any())
            .Select(one => one.DataType);

        Assert.Empty(CommandCatalogue.OfServices.Select(command => command.Message).Except(consumed));
    }

    [Fact]
    public async Task The_reference_has_every_command()
    {
        string file = Path.Combine(Repository.Root, "docs", "automation.md");
        ILookup<string, Call> calls = await CallEveryMethodAsync();

        var rows = CommandCatalogue.All.SelectMany(command => calls[command.Name].Take(1), Describe);
        var codes = Enum.GetValues<ResultCode>().OrderDescending()
            .Select(code => FormattableString.Invariant($"- `{(int)code}`: {ResultCodeText.Of(code)}"));
        string prose = (await File.ReadAllTextAsync(file)).Split(Marker)[0] + Marker;
        string page = string.Join('\n', [prose, "", Introduction, .. rows, "", ResultCodes, "", .. codes, ""]);
        if (Environment.GetEnvironmentVariable("QUORATE_REWRITE") == "1")
        {
            await File.WriteAllTextAsync(file, page);
        }

        Assert.True(page == await File.ReadAllTextAsync(file), "docs/automation.md is out of date; run this with QUORATE_REWRITE=1");
    }

    private static IEnumerable<(string What, bool IsMet)> Needs(CommandDescription command, ICommand? message)
    {
        yield return ($"'quorate {command.CommandLine}' with a help text", HelpOf(command) is not null);
        yield return ("its role in BusTraffic", BusTraffic.RouteOf(command.Message)?.Senders.Contains(BusParty.Operator) == true);
        yield return ("a method in QuorateCommands", message is not null);
        if (message is null)
        {
            yield break;
        }

        yield return ("its message in BusJson", BusJson.Default.GetTypeInfo(message.GetType()) is not null);
        yield return ("a route in CommandRoute", Record.Exception(() => CommandRoute.Of(message)) is null);
        if (message is IServiceCommand ofService)
        {
            string kind = command.Name == "restart-rolling" ? "restart" : command.Name.Replace("-", "", StringComparison.Ordinal);
            yield return ("a CommandKind of its name", Enum.TryParse<CommandKind>(kind, ignoreCase: true, out _));
            IServiceCommand? restored = command.Create?.Invoke(ServiceArguments.Of(ofService));
            yield return ("a field in ServiceArguments", message.Equals(restored));
        }
        else if (message is not (ApplyConfiguration or StartRoll or ResumeRoll or CancelRoll))
        {
            yield return ("a case in OrderName", Record.Exception(() => OrderName.Of(message)) is null);
        }
    }

    private static string? HelpOf(CommandDescription command)
    {
        string[] words = command.CommandLine.Split(' ');
        Command? first = CommandLine.Subcommands.Where(entry => entry.Word == words[0]).Select(entry => entry.Create()).FirstOrDefault();
        return (words is [_, var second] ? first?.Children.FirstOrDefault(child => child.Name == second) : first)?.Description;
    }

    private static string Describe(CommandDescription command, Call call)
    {
        var fields = JsonSerializer.SerializeToNode(call.Message, command.Message, JsonSerializerOptions.Web)!.AsObject() // a record
            .Where(field => field.Value is not null && field.Key != "requestId");
        JsonObject body = new(fields.Select(field => KeyValuePair.Create(field.Key, field.Value?.DeepClone())));
        string arguments = command.Arguments.Count == 0 ? "" : $" with `{string.Join("`, `", command.Arguments)}`";
        string line = command.Name == "stop" ? "clusvcadm -s" : command.CommandLine;
        string route = Uri.UnescapeDataString(CommandRoute.Of(call.Message).Path)["api/".Length..];
        string message = $"`{command.Message.Name}`{(body.Count == 0 ? "" : $" `{body.ToJsonString()}`")}";
        return $"| `{line}` | `{route}`{arguments} | {message} | `{call.Method}` |".Replace("service:", "", StringComparison.Ordinal);
    }

    /// <summary>The messages that the client's methods send, by command.</summary>
    private static async Task<ILookup<string, Call>> CallEveryMethodAsync()
    {
        await using RecordingClient client = new();
        List<Call> calls = [];
        foreach (MethodInfo method in typeof(QuorateCommands).GetMethods(BindingFlags.Public | BindingFlags.Static))
        {
            foreach (bool flag in new[] { false, true })
            {
                object?[] arguments = [client, .. method.GetParameters().Skip(1).Select(parameter => Sample(parameter, flag))];
                await Assert.IsAssignableFrom<Task>(method.Invoke(null, arguments));
                calls.Add(new(method.Name, client.Sent[^1]));
            }
        }

        return calls.ToLookup(call => CommandCatalogue.Of(call.Message).Name);
    }

    private static object? Sample(ParameterInfo parameter, bool flag) =>
        new object[] { $"{parameter.Name}".ToUpperInvariant(), flag, 1, TimeSpan.FromHours(1), new Incarnation("INCARNATION") }
            .FirstOrDefault(parameter.ParameterType.IsInstanceOfType);

    private sealed record Call(string Method, ICommand Message);

    private sealed class RecordingClient() : QuorateClient(new BusOptions())
    {
        public List<ICommand> Sent { get; } = [];

        public override ValueTask DisposeAsync() => ValueTask.CompletedTask;

        protected override Task<object> QueryOnceAsync(IQuery query, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        protected override Task<CommandResult?> SendOnceAsync(ICommand command, CancellationToken cancellationToken)
        {
            Sent.Add(command);
            return Task.FromResult<CommandResult?>(new() { RequestId = command.RequestId, Code = ResultCode.Success });
        }
    }
}
