using System.Diagnostics;
using Quorate.Contracts.V1;
using Quorate.Hosting.Telemetry.Tracing;

namespace Quorate.Executor.Service.Operations;

/// <summary>One entry in the queue of a <see cref="ServiceActor"/>.</summary>
/// <param name="Limit">The pool in which it takes a slot while it runs.</param>
/// <param name="RunAsync">The work.</param>
/// <param name="Order">The operation that waits for its result; null for none.</param>
/// <param name="Trace">The trace with which the operation arrived.</param>
internal sealed record ActorWork(SlotPool Limit, Func<CancellationToken, Task> RunAsync, OperateService? Order, string? Trace)
{
    /// <summary>The span of the operation, including its wait for a slot. Its parent is the operation's own trace.</summary>
    public Activity? BeginSpan() => Order is not { } order ? null
        : Traces.Begin($"{order.Action.ToString().ToLowerInvariant()} {order.Service}", Trace)
            ?.SetTag("quorate.service", order.Service.Value).SetTag("quorate.node", order.Node.Value)
            .SetTag("quorate.incarnation", order.Incarnation.Value).SetTag("quorate.epoch", order.Epoch);
}
