using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using MassTransit;

namespace Quorate.Scheduler.Service.Sagas;

/// <summary>The context of a state machine event that did not arrive on the bus.</summary>
/// <remarks>
/// MassTransit raises events only within a consume context, and ships one without a transport only in its test framework. The machine
/// needs just the saga from it. Sending through this context fails on purpose: messages must go through the outbox.
/// </remarks>
[SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives from this class at run time.")]
internal class LocalEventContext : DispatchProxy
{
    private static readonly ReceiveContext NoTransport = Create<ReceiveContext, LocalEventContext>();

    private object? _saga;

    public static BehaviorContext<TSaga> For<TSaga>(MassTransitStateMachine<TSaga> machine, TSaga saga)
        where TSaga : class, SagaStateMachineInstance
    {
        SagaConsumeContext<TSaga> context = Create<SagaConsumeContext<TSaga>, LocalEventContext>();
        ((LocalEventContext)context)._saga = saga;
        return new MassTransitStateMachine<TSaga>.BehaviorContextProxy(machine, context, machine.Initial.Enter);
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => targetMethod?.Name switch
    {
        "get_Saga" => _saga,
        "get_ReceiveContext" => NoTransport,
        "get_CancellationToken" => CancellationToken.None,
        "get_SerializerContext" or "get_PublishEndpointProvider" => null,
        var member => throw new NotSupportedException($"{member} is not available to an event that did not arrive on the bus"),
    };
}
