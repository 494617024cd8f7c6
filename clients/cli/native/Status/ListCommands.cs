using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Status;

/// <summary><c>quorate service list</c> and <c>quorate node list</c>, each of which prints one table of the status.</summary>
internal static class ListCommands
{
    public static Command Services() => Create("services", "List the services, with their owners and health.", StatusTable.ServiceLines);

    public static Command Nodes() => Create("nodes", "List the nodes and their states.", StatusTable.NodeLines);

    private static Command Create(string field, string description, Func<ClusterView, int, bool, IEnumerable<string>> table)
    {
        Option<bool> json = JsonOutput.Option();
        Command command = new("list", description) { json };
        command.SetAction(async (parsed, cancellation) =>
        {
            using ClusterApi api = ClusterApi.FromEnvironment();
            ClusterView cluster = await api.GetStatusAsync(cancellation);
            Terminal.Write(parsed.GetValue(json)
                ? [JsonOutput.Text(JsonSerializer.SerializeToNode(cluster, ApiJson.Default.ClusterView)?[field] ?? new JsonArray())]
                : table(cluster, Terminal.Width, Terminal.HasColor));
            if (cluster.IsUnconfirmed() || !cluster.IsQuorate || cluster.IsMaintenance || cluster.IsLocked)
            {
                Console.Error.WriteLine($"warning: {StatusTable.Headline(cluster)}");
            }

            return cluster.ControlPlane?.Database.State == ComponentState.Unreachable
                ? throw new NoAnswerException(StatusCommand.LastKnownState)
                : ExitCode.Done;
        });
        return command;
    }
}
