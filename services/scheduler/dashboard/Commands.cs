using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Dashboard;

/// <summary>The commands that the dashboard offers. The API decides whether they are accepted.</summary>
internal static class Commands
{
    public static IEnumerable<string> For(ServiceView service) => service.State switch
    {
        _ when service.Flags.Contains("frozen") => ["unfreeze"],
        ServiceState.Started => new[] { "convalesce", "migrate", "relocate", "restart", "freeze", "disable" }.Where(command =>
            (command != "migrate" || service.Name.Type == "vm") && (command != "convalesce" || service.Flags.Contains("partial"))),
        ServiceState.Disabled => ["enable", "freeze"],
        ServiceState.Stopped => ["enable", "freeze", "disable"],
        ServiceState.Recovering or ServiceState.Uninitialized => ["enable", "disable"],
        _ => ["disable"],
    };

    public static IEnumerable<string> For(NodeView node) => node.State switch
    {
        NodeState.Lost => [OrderName.Fence, OrderName.AcknowledgeFence],
        NodeState.Online => [node.IsDrained ? OrderName.Undrain : OrderName.Drain, OrderName.Fence],
        _ => [node.IsDrained ? OrderName.Undrain : OrderName.Drain],
    };

    public static bool IsDestructive(string command) => command is "disable" or OrderName.Fence or OrderName.AcknowledgeFence;

    public static (string Label, string Effect) Describe(string command) => command switch
    {
        "enable" => ("Enable", "Starts the service and keeps it running."),
        "disable" => ("Disable", "Stops the service until it is enabled again."),
        "restart" => ("Restart", "Stops the service and starts it on the same node."),
        "relocate" => ("Relocate", "Stops the service and starts it on another node."),
        "migrate" => ("Migrate", "Moves the virtual machine while it runs."),
        "freeze" => ("Freeze", "Suspends recovery. The service is not started, stopped or moved."),
        "unfreeze" => ("Unfreeze", "Resumes recovery."),
        "convalesce" => ("Convalesce", "Starts the failed non-critical resources."),
        OrderName.Drain => ("Drain", "Moves all services off the node, and starts none there."),
        OrderName.Undrain => ("Undrain", "Lets the node run services again."),
        OrderName.Fence => ("Fence", "Cuts the node's power or storage at once. Its services are not stopped cleanly."),
        OrderName.AcknowledgeFence => (
            "Confirm off", "Confirms that the node is powered off. Check first: if it is still running, shared data can be corrupted."),
        OrderName.MaintenanceOn => ("Start maintenance", "Services keep running. Nothing is recovered, moved or fenced automatically."),
        OrderName.MaintenanceOff => ("End maintenance", "Resumes failure detection, fencing and recovery."),
        OrderName.Unlock => ("Unlock", "Lets the cluster start services again."),
        _ => (command, ""),
    };

    public static string PathOf(string command, ServiceName? service, string? node) => command switch
    {
        OrderName.MaintenanceOn => "maintenance/on",
        OrderName.MaintenanceOff => "maintenance/off",
        OrderName.Unlock => "lock/off",
        _ when service is { } name => $"{Links.ServiceApi(name)}/{command}",
        _ => $"nodes/{Uri.EscapeDataString(node ?? "")}/{command}",
    };
}
