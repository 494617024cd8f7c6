using System.CommandLine;

using Quorate.Cli.Api;
using Quorate.Cli.Commands;
using Quorate.Cli.Display;

namespace Quorate.Cli.Restraints;

/// <summary>The commands that turn a mode of the whole cluster on or off: the lock, and maintenance mode.</summary>
/// <remarks>Source of the lock: clusvcadm(8) -l and -u.</remarks>
internal static class ClusterSwitchCommands
{
    public static Command Lock() => Create("lock", isOn: true,
        "Prevent all service starts, including recovery and failover, until unlock or until quorum is lost and regained.");

    public static Command Unlock() => Create("unlock", isOn: false, "Allow service starts again, and start the waiting services.");

    public static Command Maintenance() => new("maintenance", "Turn cluster-wide maintenance mode on or off.")
    {
        Create("maintenance on", isOn: true, "Suspend automatic stops, recovery and fencing."),
        Create("maintenance off", isOn: false, "Resume normal operation: check all services and recover failed ones."),
    };

    private static Command Create(string words, bool isOn, string description)
    {
        WaitOptions waiting = new();
        Command command = new(words.Split(' ')[^1], description);
        waiting.AddTo(command);
        command.SetAction(async (parsed, cancellation) =>
        {
            TimeSpan? wait = waiting.Wait(parsed);
            CommandRequest request = new() { RequestId = waiting.RequestId(parsed) };
            using ClusterApi api = ClusterApi.FromEnvironment();
            CommandReply reply = await (words is "lock" or "unlock"
                ? api.SetLockAsync(isOn, request, wait, cancellation)
                : ProgressLine.WhileAsync(api.SetMaintenanceAsync(isOn, request, wait, cancellation), "waiting for all nodes to confirm"));
            return Outcome.Of(words, reply, wait).Print(waiting.IsJson(parsed));
        });
        return command;
    }
}
