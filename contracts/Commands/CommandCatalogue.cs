using Quorate.Contracts.V1;

namespace Quorate.Contracts.Commands;

/// <summary>
/// Every command that has a bus message. The service routes of the scheduler and the client, the names in the history and
/// docs/commands.md derive from this list. The test When_a_command_is_described names what else a new entry needs.
/// </summary>
internal static class CommandCatalogue
{
    public static IReadOnlyList<CommandDescription> OfServices { get; } =
    [
        Service<EnableService>("enable", ["node"], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node }),
        Service<DisableService>("disable", [], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node }),
        Service<StopService>("stop", [], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node }),
        Service<StopService>("stop-hold", [], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node, Hold = true })
            with { CommandLine = "stop", IsSelectedBy = message => message is StopService { Hold: true } },
        Service<RestartService>("restart", [], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node }),
        Service<RestartService>(
            "restart-rolling", [], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node, IsRolling = true }) with
        {
            CommandLine = "restart --rolling", IsSelectedBy = message => message is RestartService { IsRolling: true, Resource: null },
        },
        Service<RelocateService>("relocate", ["node"], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node }),
        Service<MigrateService>("migrate", ["node"], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node }),
        Service<FreezeService>("freeze", [], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node }),
        Service<UnfreezeService>("unfreeze", [], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node }),
        Service<ConvalesceService>("convalesce", [], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node }),
        Service<ConfirmServiceStopped>(
            "confirm-stopped", ["node"], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node })
            with { CommandLine = "disable --confirm-stopped" },
        Service<UnparkService>("unpark", [], its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node }),
        Service<BanService>(
            "ban", ["node", "seconds"],
            its => new() { RequestId = its.Id, Service = its.Service, Node = its.RequiredNode, Seconds = its.Seconds })
            with { IsSelectedBy = message => message is RelocateService { Ban: not null } },
        Service<UnbanService>("unban", ["node"], its => new() { RequestId = its.Id, Service = its.Service, Node = its.RequiredNode })
            with { IsSelectedBy = message => message is RelocateService { Unban: not null } },
        Service<RestartService>(
            "restart-resource", ["resource"],
            its => new() { RequestId = its.Id, Service = its.Service, Node = its.Node, Resource = its.Resource ?? "" })
            with { CommandLine = "restart --resource", IsSelectedBy = message => message is RestartService { Resource: not null } },
    ];

    public static IReadOnlyList<CommandDescription> All { get; } =
    [
        .. OfServices,
        new(OrderName.Fence, typeof(FenceNode), "fence"),
        new(OrderName.AcknowledgeFence, typeof(AcknowledgeFence), "fence ack"),
        new(OrderName.Drain, typeof(DrainNode), "drain"),
        new(OrderName.Undrain, typeof(UndrainNode), "undrain"),
        new(OrderName.MaintenanceOn, typeof(SetMaintenance), "maintenance on"),
        new(OrderName.MaintenanceOff, typeof(SetMaintenance), "maintenance off")
        {
            IsSelectedBy = message => message is SetMaintenance { IsOn: false },
        },
        new(OrderName.Lock, typeof(LockServices), "lock"),
        new(OrderName.Unlock, typeof(UnlockServices), "unlock"),
        new(OrderName.AcceptArbiter, typeof(AcceptArbiter), "arbiter accept"),
        new("apply-configuration", typeof(ApplyConfiguration), "config apply"),
    ];

    public static CommandDescription? FindOfService(string? name) => OfServices.FirstOrDefault(command => command.Name == name);

    /// <summary>The command that a field of the message selects, or else the first one of its type.</summary>
    /// <exception cref="ArgumentException">The message is not in the catalogue.</exception>
    public static CommandDescription Of(ICommand message) =>
        All.FirstOrDefault(command => command.IsSelectedBy?.Invoke(message) == true)
        ?? All.FirstOrDefault(command => command.Message == message.GetType())
        ?? throw new ArgumentException($"{message.GetType().Name} is not a command of the cluster", nameof(message));

    private static CommandDescription Service<T>(string name, string[] arguments, Func<ServiceArguments, T> create)
        where T : class, IServiceCommand => new(name, typeof(T), name) { Arguments = arguments, Create = create };
}
