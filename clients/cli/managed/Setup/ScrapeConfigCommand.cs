using System.CommandLine;
using System.Text.Json.Nodes;
using Quorate.Cli.Display;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Host;

namespace Quorate.Cli.Setup;

/// <summary><c>quorate scrape-config</c>.</summary>
internal static class ScrapeConfigCommand
{
    public static Command Create()
    {
        Option<bool> json = new("--json") { Description = "Print the targets, the token and the certificate authority as JSON." };
        Command command = new("scrape-config", "Print a Prometheus job for this cluster, with its token. Run it on a server.") { json };
        command.SetAction((parsed, cancellation) => SetupCommand.ReportAsync(() => Console.Out.WriteAsync(
            Describe(new LocalMachine(SetupCommand.Host, cancellation), parsed.GetValue(json)))));
        return command;
    }

    private static string Describe(LocalMachine machine, bool asJson)
    {
        ClusterRecord cluster = machine.Store.FindCluster() ?? throw new SetupException(
            "this machine was not set up by quorate init or join; create a token with: quorate token new --role metrics");
        return !asJson ? ScrapeJob.Of(cluster) : JsonOutput.Text(new JsonObject
        {
            ["targets"] = JsonOutput.Array(ScrapeJob.TargetsOf(cluster)),
            ["token"] = ScrapeJob.TokenOf(cluster),
            ["certificateAuthority"] = cluster.Authority,
        }) + "\n";
    }
}
