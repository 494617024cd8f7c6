using Quorate.Contracts.V1;
using static Quorate.Contracts.Commands.CommandPermission;

namespace Quorate.Contracts.Commands;

/// <summary>
/// Every command that has a bus message. For a service command, the route, the saga event, the subcommand with its help, and the
/// dashboard's dialog derive from its entry. The test When_a_command_is_described names what else a new entry needs.
/// </summary>
internal static class CommandCatalogue
{
    public const string StartRollName = "roll";
    public const string ResumeRollName = "roll-resume";
    public const string CancelRollName = "roll-cancel";

    public static IReadOnlyList<CommandDescription> OfServices { get; } =
    [
        Service<EnableService>("enable", ["node"], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node }) with
        {
            Help = new("Enable and start a service (also: start).", HelpGroup.Control, "enable web"),
            Effect = "Starts the service and keeps it running.",
        },
        Service<DisableService>("disable", [], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node }) with
        {
            Help = new("Stop a service and keep it stopped until it is enabled.", HelpGroup.Control, "disable web"),
            Effect = "Stops the service until it is enabled again.",
        },
        Service<StopService>("stop", [], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node }) with
        {
            Help = new("Stop a service until it is enabled.", HelpGroup.Control, "stop web --hold"),
            Effect = "Stops the service until it is enabled.",
        },
        Service<StopService>("stop-hold", [], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node, Hold = true }) with
        {
            CommandLine = "stop", IsSelectedBy = message => message is StopService { Hold: true },
            Effect = "Stops the service until it is enabled.",
        },
        Service<RestartService>("restart", [], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node }) with
        {
            Help = new(
                "Stop a service and start it again on the same node.", HelpGroup.Control, "restart web", "restart clone:db --rolling"),
            Effect = "Stops the service and starts it on the same node.",
        },
        Service<RestartService>(
            "restart-rolling", [], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node, IsRolling = true }) with
        {
            CommandLine = "restart --rolling", IsSelectedBy = message => message is RestartService { IsRolling: true, Resource: null },
        },
        Service<RelocateService>(
            "relocate", ["node", "isForced"],
            its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node, IsForced = its.IsForced }) with
        {
            Help = new("Move a service to another node.", HelpGroup.Control, "relocate web beta"),
            Effect = "Stops the service and starts it on another node.",
        },
        Service<MigrateService>("migrate", ["node"], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node }) with
        {
            Help = new("Migrate a running virtual machine to another node. The vm must have no child resources.",
                HelpGroup.Control, "migrate vm:guest beta"),
            Effect = "Moves the virtual machine while it runs.",
        },
        Service<FreezeService>("freeze", [], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node }) with
        {
            Help = new("Suspend recovery and relocation of a service until it is unfrozen.", HelpGroup.PlannedWork, "freeze web"),
            Effect = "Suspends recovery. The service is not started, stopped or moved.",
        },
        Service<UnfreezeService>("unfreeze", [], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node }) with
        {
            Help = new("Resume management of a frozen service.", HelpGroup.PlannedWork, "unfreeze web"),
            Effect = "Resumes recovery.",
        },
        Service<ConvalesceService>("convalesce", [], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node }) with
        {
            Help = new("Restart the failed non-critical resources of a service (flag partial).", HelpGroup.Recovery, "convalesce web"),
            Effect = "Starts the failed non-critical resources.",
        },
        Service<ConfirmServiceStopped>(
            "confirm-stopped", ["node"], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node }) with
        {
            CommandLine = "disable --confirm-stopped", Permission = Administers,
            Effect = "Lets other nodes start the service although its stop was not verified. "
                + "If it is still running, a second instance can corrupt shared data.",
        },
        Service<UnparkService>("unpark", [], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node }) with
        {
            HasPreview = false, Permission = Administers,
            Help = new("Resume management of a service that was quarantined after an internal error (flag parked). Check "
                + "first where it is running.", HelpGroup.Recovery, "unpark web"),
            Effect = "Resumes management of a quarantined service. If it runs on a node that is not its owner, it can run twice.",
        },
        Service<BanService>(
            "ban", ["node", "seconds"],
            its => new() { RequestId = its.Id, Service = its.Service, Node = its.RequiredNode, Seconds = its.Seconds }) with
        {
            NeedsNode = true, IsSelectedBy = message => message is RelocateService { Ban: not null },
            Help = new("Keep a service off a node. If it runs there, it moves.", HelpGroup.Control, "ban web --node beta --for 2h"),
            Effect = "Keeps the service off a node, also in a failover. If it runs there, it moves.",
        },
        Service<UnbanService>("unban", ["node"], its => new() { RequestId = its.Id, Service = its.Service, Node = its.RequiredNode }) with
        {
            NeedsNode = true, IsSelectedBy = message => message is RelocateService { Unban: not null },
            Help = new("Let a service run on a node again.", HelpGroup.Control, "unban web --node beta"),
            Effect = "Lets the service run on the node again.",
        },
        Service<RestartService>(
            "restart-resource", ["resource"],
            its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node, Resource = its.Resource ?? "" }) with
        {
            CommandLine = "restart --resource", IsSelectedBy = message => message is RestartService { Resource: not null },
            HasPreview = false,
            Effect = "Restarts the resource and those that depend on it. The others keep running.",
        },
    ];

    /// <summary>The service commands that have their own word on the command line. The others are options of these.</summary>
    public static IReadOnlyList<CommandDescription> Subcommands { get; } = [.. OfServices.Where(command => command.Help is not null)];

    public static IReadOnlyList<CommandDescription> All { get; } =
    [
        .. OfServices,
        new(OrderName.Fence, typeof(FenceNode), "fence", Administers),
        new(OrderName.AcknowledgeFence, typeof(AcknowledgeFence), "fence ack", Administers),
        new(OrderName.Drain, typeof(DrainNode), "drain", Drains),
        new(OrderName.Undrain, typeof(UndrainNode), "undrain", Drains),
        new(StartRollName, typeof(StartRoll), "roll", Administers) { IsNew = true },
        new(ResumeRollName, typeof(ResumeRoll), "roll resume", Administers) { IsNew = true },
        new(CancelRollName, typeof(CancelRoll), "roll cancel", Administers) { IsNew = true },
        new(OrderName.MaintenanceOn, typeof(SetMaintenance), "maintenance on", Administers),
        new(OrderName.MaintenanceOff, typeof(SetMaintenance), "maintenance off", Administers)
        {
            IsSelectedBy = message => message is SetMaintenance { IsOn: false },
        },
        new(OrderName.Lock, typeof(LockServices), "lock", Administers),
        new(OrderName.Unlock, typeof(UnlockServices), "unlock", Administers),
        new(OrderName.AcceptArbiter, typeof(AcceptArbiter), "arbiter accept", Administers),
        new("apply-configuration", typeof(ApplyConfiguration), "config apply", Administers),
    ];

    public static CommandDescription? Find(string? name) => All.FirstOrDefault(command => command.Name == name);

    public static CommandDescription? FindOfService(string? name) => OfServices.FirstOrDefault(command => command.Name == name);

    /// <summary>The command that a field of the message selects, or else the first one of its type.</summary>
    /// <exception cref="ArgumentException">The message is not in the catalogue.</exception>
    public static CommandDescription Of(ICommand message) =>
        All.FirstOrDefault(command => command.IsSelectedBy?.Invoke(message) == true)
        ?? All.FirstOrDefault(command => command.Message == message.GetType())
        ?? throw new ArgumentException($"{message.GetType().Name} is not a command of the cluster", nameof(message));

    private static CommandDescription Service<T>(string name, string[] arguments, Func<ServiceArguments, T> create)
        where T : class, IServiceCommand => new(name, typeof(T), name, ControlsService) { Arguments = arguments, Create = create };
}
