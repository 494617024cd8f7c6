using MassTransit;
using Quorate.Contracts.V1;

namespace Quorate.Examples.Worker;

/// <summary>Prints the state changes of all services.</summary>
internal sealed class TransitionLog : IConsumer<ServiceTransitioned>
{
    public Task Consume(ConsumeContext<ServiceTransitioned> context)
    {
        ServiceTransitioned change = context.Message;
        return Console.Out.WriteLineAsync($"event: {change.Service} is {change.To}: {change.Reason}");
    }
}
