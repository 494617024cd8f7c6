using System.Text.Json;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Client.Http;

/// <summary>The HTTP form of a command.</summary>
/// <param name="Path">Where it is posted.</param>
/// <param name="Unknown">The result that a 404 stands for.</param>
/// <param name="Body">JSON in UTF-8.</param>
internal sealed record CommandRoute(string Path, ResultCode Unknown, byte[] Body)
{
    public static CommandRoute Of(ServiceName service, string verb, CommandRequest request) =>
        Of($"{ApiPath.Of(service)}/{verb}", ResultCode.NoService, request);

    public static CommandRoute Of(NodeName node, string verb, CommandRequest request) =>
        Of($"{ApiPath.Of(node)}/{verb}", ResultCode.NoNode, request);

    public static CommandRoute OfSwitch(string name, bool isOn, CommandRequest request) =>
        Of($"api/{name}/{(isOn ? "on" : "off")}", ResultCode.Invalid, request);

    /// <exception cref="ArgumentException">The command cannot be sent over HTTP.</exception>
    public static CommandRoute Of(ICommand command)
    {
        CommandRequest request = new() { RequestId = command.RequestId };
        return command switch
        {
            { ExpiresAt: not null } => throw new ArgumentException("ExpiresAt is supported only on the bus", nameof(command)),
            IServiceCommand order => Of(order.Service, VerbOf(order), request with { Node = order.Node?.Value }),
            DrainNode drain => Of(drain.Node, "drain", request with { AllowsRestart = drain.AllowsRestart }),
            UndrainNode undrain => Of(undrain.Node, "undrain", request),
            FenceNode fence => Of(fence.Node, "fence", request with { Incarnation = fence.Incarnation?.Value }),
            AcknowledgeFence fenced => Of(fenced.Node, "acknowledge-fence", request with { Incarnation = fenced.Incarnation?.Value }),
            SetMaintenance maintenance => OfSwitch("maintenance", maintenance.IsOn, request),
            LockServices => OfSwitch("lock", isOn: true, request),
            UnlockServices => OfSwitch("lock", isOn: false, request),
            AcceptArbiter accept =>
                new("api/arbiter/accept", ResultCode.Fail, JsonSerializer.SerializeToUtf8Bytes(accept, ClientJson.Default.AcceptArbiter)),
            ApplyConfiguration apply =>
                new("api/config", ResultCode.Invalid, JsonSerializer.SerializeToUtf8Bytes(apply, ClientJson.Default.ApplyConfiguration)),
            _ => throw Unsupported(command),
        };
    }

    private static CommandRoute Of(string path, ResultCode unknown, CommandRequest request) =>
        new(path, unknown, JsonSerializer.SerializeToUtf8Bytes(request, ClientJson.Default.CommandRequest));

    private static string VerbOf(IServiceCommand command) => command switch
    {
        EnableService => "enable",
        DisableService => "disable",
        StopService stop => stop.Hold ? "stop-hold" : "stop",
        RestartService => "restart",
        RelocateService => "relocate",
        MigrateService => "migrate",
        FreezeService => "freeze",
        UnfreezeService => "unfreeze",
        ConvalesceService => "convalesce",
        ConfirmServiceStopped => "confirm-stopped",
        UnparkService => "unpark",
        _ => throw Unsupported(command),
    };

    private static ArgumentException Unsupported(ICommand command) =>
        new($"{command.GetType().Name} is not a command of the cluster", nameof(command));
}
