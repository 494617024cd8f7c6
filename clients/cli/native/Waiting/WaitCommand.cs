using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.Json;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Cli.Status;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model;

namespace Quorate.Cli.Waiting;

/// <summary><c>quorate wait SERVICE</c>.</summary>
internal static class WaitCommand
{
    private const int TimeoutSecondsDefault = 60;
    private const int TimeoutSecondsMax = 86_400;

    public static Command Create()
    {
        Argument<string> service = new("SERVICE") { Description = "The service. The default type is 'service:'." };
        Option<string> health = new("--for")
        {
            Description = "The health to wait for: ok, degraded, down, unknown or off. Separate alternatives with commas.",
            HelpName = "HEALTH",
            DefaultValueFactory = _ => "ok",
        };
        Option<string?> node = new("--node") { Description = "Also wait until this node is the owner.", HelpName = "NODE" };
        Option<int> timeout = new("--timeout")
        {
            Description = $"Seconds to wait, up to {TimeoutSecondsMax}. With 0, test only the current health.",
            HelpName = "SECONDS",
            DefaultValueFactory = _ => TimeoutSecondsDefault,
            CustomParser = ReadSeconds,
        };
        Option<bool> json = new("--json") { Description = "Print the service as JSON, also after a timeout." };
        Command command = new(
            "wait", "Wait until a service is healthy. Exit: 0 reached, 1 timed out or no such service or node, 3 no response.")
        {
            service, health, node, timeout, json,
        };
        health.Validators.Add(typed =>
        {
            if (typed.Tokens is [var token] && ParseHealth(token.Value) is null)
            {
                typed.AddError($"--for takes ok, degraded, down, unknown or off, not '{PlainText.Line(token.Value)}'");
            }
            else if (typed.Tokens is [var only] && ParseHealth(only.Value) is [ServiceHealth.Off] && typed.GetResult(node) is not null)
            {
                typed.AddError("a service that is off has no owner; omit --node");
            }
        });
        command.SetAction((parsed, cancellation) => RunAsync(
            new WaitGoal(
                ServiceName.Parse(parsed.GetRequiredValue(service)), ParseHealth(parsed.GetRequiredValue(health)) ?? [],
                parsed.GetValue(node) is { } name ? new NodeName(name) : default(NodeName?)),
            TimeSpan.FromSeconds(parsed.GetValue(timeout)), parsed.GetValue(json), cancellation));
        return command;
    }

    private static async Task<int> RunAsync(WaitGoal goal, TimeSpan timeout, bool asJson, CancellationToken cancellation)
    {
        // Without a timeout, the command is a query of the current health.
        goal = goal with { NeedsChecks = timeout > TimeSpan.Zero && goal.Health.Contains(ServiceHealth.Ok) };
        using ClusterApi api = ClusterApi.FromEnvironment();
        WaitResult result = await ProgressLine.WhileAsync(
            new HealthWait(token => ReadAsync(api, token), TimeProvider.System).RunAsync(goal, timeout, cancellation),
            $"waiting for {goal}");
        if (result.Service is { } service && (asJson || result.Problem is null))
        {
            Terminal.Write(asJson
                ? [JsonSerializer.Serialize(service, ApiJson.Default.ServiceView)]
                : Terminal.Fit([HealthText.Sentence(service)], Terminal.Width));
        }

        if (result.Problem is { } problem)
        {
            Console.Error.WriteLine(PlainText.Line($"quorate: {problem}"));
            return ExitCode.Refused;
        }

        return ExitCode.Done;
    }

    private static async Task<ClusterView> ReadAsync(ClusterApi api, CancellationToken cancellation)
    {
        ClusterView cluster = await api.GetStatusAsync(cancellation);
        if (cluster.IsUnconfirmed())
        {
            // Another scheduler may have the database.
            api.PreferNext();
        }

        return cluster;
    }

    /// <summary>The values in a comma-separated list; null if a word is not a health.</summary>
    private static ServiceHealth[]? ParseHealth(string text)
    {
        string[] words = [.. text.ToLowerInvariant().Split(',', StringSplitOptions.TrimEntries).Distinct()];
        ServiceHealth[] values = [.. Enum.GetValues<ServiceHealth>().Where(value => words.Contains(HealthText.Word(value)))];
        return values.Length == words.Length ? values : null;
    }

    private static int ReadSeconds(ArgumentResult typed)
    {
        string word = typed.Tokens[0].Value;
        if (!int.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out int seconds) || seconds > TimeoutSecondsMax)
        {
            typed.AddError($"--timeout takes 0 to {TimeoutSecondsMax} seconds, not '{PlainText.Line(word)}'");
        }

        return seconds;
    }
}
