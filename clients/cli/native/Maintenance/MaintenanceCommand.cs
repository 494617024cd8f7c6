using System.CommandLine;

using Quorate.Cli.Api;
using Quorate.Cli.Commands;
using Quorate.Cli.Display;

namespace Quorate.Cli.Maintenance;

/// <summary><c>quorate maintenance on|off</c>: suspend self-stop and recovery of the whole cluster, and resume them.</summary>
/// <remarks>Source: DESIGN 4.</remarks>
internal static class MaintenanceCommand
{
    /// <summary>The subcommand with its two words.</summary>
    public static Command Create() => new("maintenance", "Turn cluster-wide maintenance mode on or off.")
    {
        Switch("on", "Suspend automatic stops, recovery and fencing."),
        Switch("off", "Resume normal operation: check all services and recover failed ones."),
    };

    private static Command Switch(string word, string description)
    {
        WaitOptions waiting = new();
        Command command = new(word, description);
        waiting.AddTo(command);
        command.SetAction(async (parsed, cancellation) =>
        {
            TimeSpan? wait = waiting.Wait(parsed);
            CommandRequest request = new() { RequestId = waiting.RequestId(parsed) };
            using ClusterApi api = ClusterApi.FromEnvironment();
            CommandReply reply = await ProgressLine.WhileAsync(
                api.SetMaintenanceAsync(word == "on", request, wait, cancellation), "waiting for all nodes to confirm");
            return Outcome.Of($"maintenance {word}", reply, wait).Print(waiting.IsJson(parsed));
        });
        return command;
    }
}
