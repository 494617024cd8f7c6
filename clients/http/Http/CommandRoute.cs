using System.Text.Json;
using Quorate.Contracts;
using Quorate.Contracts.Commands;
using Quorate.Contracts.V1;

namespace Quorate.Client.Http;

/// <summary>The HTTP form of a command.</summary>
/// <param name="Path">Where it is posted.</param>
/// <param name="Unknown">The result that a 404 stands for.</param>
/// <param name="Body">JSON in UTF-8.</param>
internal sealed record CommandRoute(string Path, ResultCode Unknown, byte[] Body)
{
    private static readonly TimeSpan ApplyTimeout = TimeSpan.FromSeconds(60);

    /// <summary>For a route that always responds with the result: how long it may take.</summary>
    public TimeSpan? SynchronousTimeout { get; init; }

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
            IServiceCommand order => OfService(CommandCatalogue.Of(order).Name, ServiceArguments.Of(order)),
            DrainNode drain => Of(drain.Node, "drain", request with { AllowsRestart = drain.AllowsRestart, IsForced = drain.IsForced }),
            StartRoll roll => new("api/roll", ResultCode.Fail, JsonSerializer.SerializeToUtf8Bytes(roll, ClientJson.Default.StartRoll))
            {
                SynchronousTimeout = ApplyTimeout,
            },
            ResumeRoll => Of("api/roll/resume", ResultCode.Fail, request) with { SynchronousTimeout = ApplyTimeout },
            CancelRoll => Of("api/roll/cancel", ResultCode.Fail, request) with { SynchronousTimeout = ApplyTimeout },
            UndrainNode undrain => Of(undrain.Node, "undrain", request),
            FenceNode fence =>
                Of(fence.Node, "fence", request with
                {
                    Incarnation = fence.Incarnation?.Value, IsForced = fence.IsForced, IsDrill = fence.IsDrill,
                }),
            AcknowledgeFence fenced => Of(fenced.Node, "acknowledge-fence", request with { Incarnation = fenced.Incarnation?.Value }),
            SetMaintenance maintenance => OfSwitch("maintenance", maintenance.IsOn, request),
            LockServices => OfSwitch("lock", isOn: true, request),
            UnlockServices => OfSwitch("lock", isOn: false, request),
            AcceptArbiter accept =>
                new("api/arbiter/accept", ResultCode.Fail, JsonSerializer.SerializeToUtf8Bytes(accept, ClientJson.Default.AcceptArbiter)),
            ApplyConfiguration apply => OfConfiguration(apply),
            _ => throw new ArgumentException($"{command.GetType().Name} is not a command of the cluster", nameof(command)),
        };
    }

    private static CommandRoute Of(string path, ResultCode unknown, CommandRequest request) =>
        new(path, unknown, JsonSerializer.SerializeToUtf8Bytes(request, ClientJson.Default.CommandRequest));

    private static CommandRoute OfConfiguration(ApplyConfiguration command) =>
        new("api/config", ResultCode.Invalid, JsonSerializer.SerializeToUtf8Bytes(command, ClientJson.Default.ApplyConfiguration))
        {
            SynchronousTimeout = ApplyTimeout,
        };

    private static CommandRoute OfService(string verb, ServiceArguments given) => Of(
        given.Service, verb,
        new()
        {
            RequestId = given.Id, Node = given.Node?.Value, Seconds = given.Seconds, Resource = given.Resource, IsForced = given.IsForced,
        });
}
