using Quorate.Contracts;
using Quorate.Contracts.Commands;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Dashboard;

/// <summary>The commands that the dashboard offers. The API decides whether they are accepted.</summary>
internal static class Commands
{
    public const string ConfirmStopped = "confirm-stopped";
    public const string Unpark = "unpark";
    public const string RestartResource = "restart-resource";
    public const string DrainRestarting = "drain-restarting";
    public const string SimulateLoss = "simulate-loss";
    public const string Replay = "replay";
    public const string Drop = "drop";

    public static IEnumerable<string> For(ServiceView service) => service.State switch
    {
        _ when service.Flags.Contains("parked") => [Unpark],
        _ when service.Flags.Contains("frozen") => ["unfreeze"],
        ServiceState.Failed when service.Flags.Contains("held") => ["disable", ConfirmStopped],
        ServiceState.Disabled or ServiceState.Stopped when service.Flags.Contains("held") => ["enable", "disable", ConfirmStopped],
        ServiceState.Stopping or ServiceState.Recoverable when service.Flags.Contains("slow-stop") => ["disable", ConfirmStopped],
        ServiceState.Started => new[] { "convalesce", "migrate", "relocate", "restart", "freeze", "disable" }.Where(command =>
            (command != "migrate" || service.Name.Type == "vm") && (command != "convalesce" || service.Flags.Contains("partial"))),
        ServiceState.Disabled => ["enable", "freeze"],
        ServiceState.Stopped => ["enable", "freeze", "disable"],
        ServiceState.Recovering or ServiceState.Uninitialized => ["enable", "disable"],
        _ => ["disable"],
    };

    /// <summary>An instance of a clone cannot move.</summary>
    public static string[] BansFor(ServiceView service) =>
        service.CloneRole == "instance" ? [] : service.Flags.Contains("banned") ? ["ban", "unban"] : ["ban"];

    public static IEnumerable<string> For(NodeView node) => node.State switch
    {
        NodeState.Lost => [OrderName.Fence, OrderName.AcknowledgeFence],
        NodeState.Online => [node.IsDrained ? OrderName.Undrain : OrderName.Drain, OrderName.Fence],
        _ => [node.IsDrained ? OrderName.Undrain : OrderName.Drain],
    };

    /// <summary>The node where a service runs, or where it may still run after an unverified stop.</summary>
    public static NodeName? HostOf(ServiceView service) => service.Owner ?? (service.Flags.Contains("held") ? service.LastOwner : null);

    public static bool IsOfService(string command) => CommandCatalogue.FindOfService(command) is { Effect: not null };

    public static bool IsOfNode(string command) =>
        command is OrderName.Drain or DrainRestarting or OrderName.Undrain or OrderName.Fence or OrderName.AcknowledgeFence or SimulateLoss;

    public static bool IsDestructive(string command) =>
        command is "disable" or "stop" or "stop-hold" or OrderName.Fence or DrainRestarting || AssertionOf(new(command)) is not null;

    /// <summary>The command as <c>GET /api/preview</c> names it; null if that route does not simulate it.</summary>
    public static string? PreviewOf(string command) => command switch
    {
        _ when CommandCatalogue.FindOfService(command) is { HasPreview: false } => null,
        Replay or Drop or SimulateLoss or OrderName.AcceptArbiter => null,
        CommandCatalogue.ResumeRollName or CommandCatalogue.CancelRollName => null,
        DrainRestarting => OrderName.Drain,
        "stop" => "stop-hold",
        _ => command,
    };

    /// <summary>The fact that the cluster cannot check and takes from the operator; null if the command relies on none.</summary>
    public static string? AssertionOf(CommandCall call) => call.Command switch
    {
        OrderName.AcknowledgeFence => $"I have checked that {call.Node} is powered off, or cut off from all shared storage and addresses.",
        ConfirmStopped => $"I have checked that no process, mount or address of {call.Service} is active on {call.Node}.",
        Unpark => $"I have checked that {call.Service} runs on no node other than the owner that the cluster shows.",
        OrderName.AcceptArbiter => "I accept the permanent loss of the missing commits, and have checked that no node runs a service "
            + "that this database does not know.",
        Drop => $"The message {call.Id} is obsolete, and I accept that it is never processed.",
        _ => null,
    };

    public static (string Label, string Effect) Describe(string command) => command switch
    {
        "stop-hold" => Describe("stop"),
        _ when CommandCatalogue.FindOfService(command) is { Effect: { } effect } =>
            (char.ToUpperInvariant(command[0]) + command[1..].Replace('-', ' '), effect),
        OrderName.Drain => ("Drain", "Moves all services off the node, and starts none there."),
        DrainRestarting => ("Drain with restart", "Moves all services off the node. A guest that cannot migrate is restarted elsewhere."),
        OrderName.Undrain => ("Undrain", "Lets the node run services again."),
        CommandCatalogue.ResumeRollName => ("Resume roll", "Accepts the present faults, and continues. A failed command is not repeated."),
        CommandCatalogue.CancelRollName => ("Cancel roll", "Ends the roll. Its node stays drained, and a running command continues."),
        OrderName.Fence => ("Fence", "Cuts the node's power or storage at once. Its services are not stopped cleanly."),
        OrderName.AcknowledgeFence => ("Confirm off", "Starts the node's services elsewhere without fencing it. "
            + "If the node is still running, shared data can be corrupted."),
        SimulateLoss => ("Simulate failure", "Shows where the services would run after the node is lost and fenced. Changes nothing."),
        OrderName.MaintenanceOn => ("Start maintenance", "Services keep running. Nothing is recovered, moved or fenced automatically."),
        OrderName.MaintenanceOff => ("End maintenance", "Resumes failure detection, fencing and recovery."),
        OrderName.Lock => ("Lock", "Prevents all service starts, including recovery and failover."),
        OrderName.Unlock => ("Unlock", "Lets the cluster start services again."),
        OrderName.AcceptArbiter => ("Accept database", "Resumes with a database that lost committed data. Every node must rejoin or be "
            + "fenced, and you must repeat the lost commands. If you can restore a complete database, do that instead."),
        Replay => ("Replay", "Returns the parked message to its queue. Completed work is not repeated."),
        Drop => ("Drop", "Deletes the parked message permanently."),
        _ => (command, ""),
    };

    /// <summary>The route below <c>/api/</c> that executes the command.</summary>
    public static string PathOf(CommandCall call) => call.Command switch
    {
        OrderName.MaintenanceOn => "maintenance/on",
        OrderName.MaintenanceOff => "maintenance/off",
        CommandCatalogue.ResumeRollName => "roll/resume",
        CommandCatalogue.CancelRollName => "roll/cancel",
        OrderName.Lock => "lock/on",
        OrderName.Unlock => "lock/off",
        OrderName.AcceptArbiter => "arbiter/accept",
        Replay or Drop => $"queues/{Uri.EscapeDataString(call.Id ?? "")}/{call.Command}",
        "stop" => PathOf(call with { Command = "stop-hold" }),
        _ when call.Service is { } name => $"{Links.ServiceApi(name)}/{call.Command}",
        _ => $"nodes/{Uri.EscapeDataString(call.Node ?? "")}/{PreviewOf(call.Command)}",
    };
}

/// <summary>A command with its arguments. The dialog asks for a missing service or node.</summary>
/// <param name="Command">One of <see cref="Commands"/>.</param>
/// <param name="Service">The subject of a service command.</param>
/// <param name="Node">The subject of a node command, or the node that a service command names.</param>
/// <param name="Id">A parked message, a resource, or the seconds of a ban.</param>
internal sealed record CommandCall(string Command, ServiceName? Service = null, string? Node = null, string? Id = null)
{
    /// <summary>The query of the command's dialog.</summary>
    public string Query => Links.Query(("command", Command), ("service", Service), ("node", Node), ("id", Id));
}
