using System.CommandLine;
using System.Text.Json;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Cli.Files;
using Quorate.Contracts.Views;
using Quorate.Model;

namespace Quorate.Cli.Alerts;

/// <summary><c>quorate alert add|list|test|remove</c>.</summary>
internal static class AlertCommand
{
    private static readonly Argument<string> Name = new("NAME") { Description = "The target's name." };

    public static Command Create() => new("alert", "Manage who is told of problems.")
    {
        Add(),
        Define(new("list", "List the alert targets.")),
        Define(new("test", "Send a test alert, and show the receiver's response.") { Name }),
        Define(new("remove", "Remove an alert target.") { Name }),
    };

    private static Command Add()
    {
        Option<string?> mail = Text("--mail", "ADDRESSES", "Send mail to these recipients, separated by commas.");
        Option<string?> smtp = Text("--smtp", "URL", "The mail server: smtp://[USER@]HOST[:PORT] or smtps://... Default: localhost.");
        Option<string?> from = Text("--from", "ADDRESS", "The sender of the mail.");
        Option<string?> webhook = Text("--webhook", "URL|/FILE|-", "Post each alert as JSON. Give a secret URL in a file or as input.");
        Option<string?> manager = Text("--alertmanager", "URL", "Send the alerts to an Alertmanager.");
        Option<string?> script = Text("--script", "PATH", "Run this program on a scheduler's machine.");
        Option<string?> secret = Text("--secret-file", "FILE", "The mail server's password, or a bearer token; - for standard input.");
        Option<string?> severity = Text("--severity", "info|warning|critical", "The lowest severity to send. Default: warning.");
        Option<string?> kinds = Text("--kinds", "LIST", "Only these of service, node, fencing and cluster.");
        return Define(
            new("add", "Add an alert target, or replace the one of this name.")
            {
                Name, mail, smtp, from, webhook, manager, script, secret, severity, kinds,
            },
            parsed => new()
            {
                Mail = parsed.GetValue(mail), Smtp = parsed.GetValue(smtp), From = parsed.GetValue(from),
                Webhook = parsed.GetValue(webhook) is (['/', ..] or "-") and var source
                    ? SecretInput.Read("the URL", source) : parsed.GetValue(webhook),
                Alertmanager = parsed.GetValue(manager), Script = parsed.GetValue(script),
                Secret = parsed.GetValue(secret) is { } file ? SecretInput.Read("the secret", file) : null,
                Severity = parsed.GetValue(severity), Kinds = parsed.GetValue(kinds),
            });
    }

    private static Option<string?> Text(string name, string value, string description) =>
        new(name) { HelpName = value, Description = description };

    private static Command Define(Command command, Func<ParseResult, AlertTargetRequest>? request = null)
    {
        Option<bool> json = JsonOutput.Option();
        command.Add(json);
        command.SetAction(async (parsed, cancellation) =>
        {
            byte[]? body;
            try
            {
                body = command.Arguments.Count == 0 ? null : request is null ? "{}"u8.ToArray()
                    : JsonSerializer.SerializeToUtf8Bytes(request(parsed), ApiJson.Default.AlertTargetRequest);
            }
            catch (InvalidDataException failure)
            {
                Console.Error.WriteLine(PlainText.Line($"quorate: {failure.Message}"));
                return ExitCode.Usage;
            }

            string path = body is null ? "api/alerts" : $"api/alerts/{Uri.EscapeDataString(parsed.GetRequiredValue(Name))}/{command.Name}";
            using ClusterApi api = ClusterApi.FromEnvironment();
            AlertTargetView[]? targets = await api.TryRequestAsync(
                body is null ? HttpMethod.Get : HttpMethod.Post, path, ApiJson.Default.AlertTargetViewArray, cancellation, body);
            if (targets is not null)
            {
                Terminal.Write(parsed.GetValue(json)
                    ? [JsonSerializer.Serialize(targets, ApiJson.Default.AlertTargetViewArray)] : Lines(command.Name, targets));
            }

            return targets is null or [{ IsAccepted: false }] ? ExitCode.Refused : ExitCode.Done;
        });
        return command;
    }

    private static IEnumerable<string> Lines(string command, AlertTargetView[] targets) => (command, targets) switch
    {
        ("add", [var one]) => [$"Stored {one.Name}. To try it, run: quorate alert test {one.Name}"],
        ("remove", [var one]) => [$"Removed {one.Name}."],
        ("test", [var one]) => [$"{one.Name} has {(one.IsAccepted == true ? "accepted" : "not accepted")} the alert: {one.Response}"],
        (_, []) => ["No alert target exists. Add one with: quorate alert add"],
        _ =>
        [
            .. TextTable.Lines(
                targets.Select(one => new[] { one.Name, one.Type, one.Severity, one.Kinds, one.Source, one.Destination })
                    .Prepend(["NAME", "TYPE", "SEVERITY", "KINDS", "SOURCE", "DESTINATION"]),
                Terminal.Width),
            .. targets.Select(one => one.Response).OfType<string>(),
        ],
    };
}
