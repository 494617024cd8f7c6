using System.CommandLine;
using System.Text.Json;
using Quorate.Cli.Api;
using Quorate.Cli.Commands;
using Quorate.Cli.Display;
using Quorate.Client.Http;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;

namespace Quorate.Cli.Tokens;

/// <summary><c>quorate token add|list|expire|revoke</c>.</summary>
internal static class ClusterTokenCommands
{
    private static readonly Argument<string> Name = new("NAME") { Description = "The token's name." };

    public static Command Add()
    {
        Option<string> role = new("--role")
        {
            Description = "An observer reads. A responder also starts, stops, moves, freezes and drains. An operator may do everything.",
            HelpName = string.Join('|', ApiRole.OfPeople), Required = true,
        };
        Option<string[]> services = new("--service") { Description = "Limit a responder to it. Can be repeated.", HelpName = "SERVICE" };
        Option<int?> life = DurationOption.Create("--for", "How long it is valid, such as 90d. Default: no limit.");
        return Define(
            new("add", "Create a token for all schedulers, and print it once.") { Name, role, services, life },
            parsed =>
            [
                ("role", parsed.GetValue(role)), ("seconds", parsed.GetValue(life)),
                .. (parsed.GetValue(services) ?? []).Select(service => ("service", (object?)service)),
            ]);
    }

    public static Command List() => Define(new("list", "List the tokens."), _ => []);

    public static Command Expire()
    {
        Option<int?> left = DurationOption.Create("--in", "The remaining time, such as 7d.", isRequired: true);
        Command command = new("expire", "Set when the tokens of a name end, unless they end earlier.") { Name, left };
        return Define(command, parsed => [("seconds", parsed.GetValue(left))]);
    }

    public static Command Revoke() => Define(new("revoke", "End the tokens of a name now.") { Name }, _ => []);

    private static Command Define(Command command, Func<ParseResult, (string, object?)[]> query)
    {
        Option<bool> json = JsonOutput.Option();
        command.Add(json);
        command.SetAction(async (parsed, cancellation) =>
        {
            bool isList = command.Arguments.Count == 0;
            string path = isList ? "api/tokens" : $"api/tokens/{Uri.EscapeDataString(parsed.GetRequiredValue(Name))}/{command.Name}";
            using ClusterApi api = ClusterApi.FromEnvironment();
            TokenView[]? tokens = await api.TryRequestAsync(
                isList ? HttpMethod.Get : HttpMethod.Post, ApiPath.Of(path, query(parsed)), ApiJson.Default.TokenViewArray, cancellation);
            if (tokens is null)
            {
                return ExitCode.Refused;
            }

            Terminal.Write(parsed.GetValue(json) ? [JsonSerializer.Serialize(tokens, ApiJson.Default.TokenViewArray)]
                : tokens is [{ Token: { } secret }] ? [secret]
                : TextTable.Lines(tokens.Select(Row).Prepend(["NAME", "ROLE", "SOURCE", "STATE", "EXPIRES"]), Terminal.Width));
            return ExitCode.Done;
        });
        return command;
    }

    private static string[] Row(TokenView token) =>
    [
        token.Name, token.Role + (token.Services is { } own ? $" of {string.Join(", ", own)}" : ""), token.Source,
        token.IsValid ? "valid" : token.ExpiresAt is null ? "revoked" : "expired",
        token.ExpiresAt is { } end ? $"{end:u}" : "-",
    ];
}
