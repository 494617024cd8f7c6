using System.CommandLine;
using System.Text.Json;

using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Cli.Local;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Status;

/// <summary><c>quorate status</c>: nodes and services as the cluster sees them.</summary>
internal static class StatusCommand
{
    public const string LastKnownState = "the database is unavailable; the output is the last known state";

    /// <summary>The subcommand with its options.</summary>
    public static Command Create()
    {
        Argument<string?> service = new("SERVICE") { Description = "Show this service's resources.", Arity = ArgumentArity.ZeroOrOne };
        Option<bool> json = new("--json") { Description = "Print JSON; with --watch, one line per update." };
        Option<bool> watch = new("--watch", "-w") { Description = "Refresh every 2 seconds until interrupted." };
        Command command = new("status", "Show quorum, nodes and services, or the resources of one service.") { service, watch, json };
        command.SetAction((parsed, cancellation) =>
        {
            Task<int> AskAsync(CancellationToken limit) => ShowAsync(
                parsed.GetValue(service) is { } name ? ServiceName.Parse(name) : default(ServiceName?),
                parsed.GetValue(json), parsed.GetValue(watch), limit);
            return parsed.GetValue(watch) ? AskAsync(cancellation) : new LocalFallback(cancellation).RunAsync(AskAsync, cancellation);
        });
        return command;
    }

    private static async Task<int> ShowAsync(ServiceName? service, bool asJson, bool watches, CancellationToken cancellation)
    {
        using ClusterApi api = ClusterApi.FromEnvironment();
        bool lacksDatabase = false;
        if (watches && await StatusWatch.RunAsync(ReadAsync, asJson, cancellation))
        {
            return ExitCode.Done;
        }

        if (await ReadAsync() is not { } page)
        {
            return await api.ReportUnknownAsync(service.GetValueOrDefault(), cancellation);
        }

        Terminal.Write(page);
        return lacksDatabase
            ? throw new NoAnswerException(LastKnownState)
            : ExitCode.Done;

        async Task<string[]?> ReadAsync()
        {
            if (service is { } name)
            {
                return await api.GetResourcesAsync(name, cancellation) is not { } view ? null
                    : asJson ? Json(JsonSerializer.Serialize(view, ApiJson.Default.ServiceResourcesView))
                    : [.. ResourceTable.Lines(view, DateTimeOffset.Now, Terminal.Width)];
            }

            ClusterView cluster = await api.GetStatusAsync(cancellation);
            lacksDatabase = cluster.ControlPlane?.Database.State == ComponentState.Unreachable;
            return asJson
                ? Json(JsonSerializer.Serialize(cluster, ApiJson.Default.ClusterView))
                : [.. StatusTable.Lines(cluster, Terminal.Width, Terminal.HasColor)];
        }

        string[] Json(string text) => [watches ? string.Concat(text.Split('\n', StringSplitOptions.TrimEntries)) : text];
    }
}
