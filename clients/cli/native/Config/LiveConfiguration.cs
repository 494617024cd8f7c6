using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Config;

/// <summary>The configuration of a running cluster: show and history.</summary>
internal static class LiveConfiguration
{
    /// <summary><c>quorate config show</c>.</summary>
    public static Command Show()
    {
        Option<int?> version = new("--version") { Description = "The version to print. Default: the active one." };
        Option<bool> json = Json("version, digest, time and text");
        Command show = new("show", "Print the active cluster.conf, or an earlier version.") { version, json };
        show.SetAction(async (parsed, cancellation) =>
        {
            using ClusterApi api = ClusterApi.FromEnvironment();
            if (await api.GetConfigurationAsync(parsed.GetValue(version), cancellation) is not { } found)
            {
                Console.Error.WriteLine(
                    $"quorate: version {parsed.GetValue(version)} does not exist; see quorate config history");
                return ExitCode.Refused;
            }

            string text = parsed.GetValue(json) ? JsonSerializer.Serialize(found, ApiJson.Default.ConfigurationView) : found.Text ?? "";
            Console.Out.Write(text.EndsWith('\n') ? text : text + Environment.NewLine);
            return ExitCode.Done;
        });
        return show;
    }

    /// <summary><c>quorate config history</c>.</summary>
    public static Command History()
    {
        Option<bool> json = Json("the versions");
        Command history = new("history", "List all applied configuration versions with their changes, newest first.") { json };
        history.SetAction(async (parsed, cancellation) =>
        {
            using ClusterApi api = ClusterApi.FromEnvironment();
            IReadOnlyList<ConfigurationView> versions = await api.GetConfigurationsAsync(cancellation);
            Console.Out.WriteLines(parsed.GetValue(json)
                ? [JsonSerializer.Serialize(versions, ApiJson.Default.IReadOnlyListConfigurationView)]
                : versions.Select(Line));
            return ExitCode.Done;
        });
        return history;
    }

    /// <summary>One version on one line.</summary>
    public static string Line(ConfigurationView version)
    {
        string by = ReportedLogins.Describe(version.Author, version.ReportedLogin) is { } author
            ? $"applied by {author}, request {version.RequestId}"
            : version.RequestId.Length > 0 ? $"applied by request {version.RequestId}"
            : "read from the scheduler's file when it started";
        by = version.Summary is { } summary ? $"{summary} - {by}" : by;
        string mark = version.IsInForce ? "in force" : "";
        return string.Create(CultureInfo.InvariantCulture, $"{version.Version,6}  {version.Since.ToLocalTime():yyyy-MM-dd HH:mm:ss}  {version.Digest[..12]}  {mark,-8}  {by}");
    }

    private static Option<bool> Json(string what) => new("--json") { Description = $"Print {what} as JSON." };
}
