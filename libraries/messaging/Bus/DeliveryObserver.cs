using MassTransit;

namespace Quorate.Hosting.Bus;

/// <summary>Reports each message that the broker delivers to this process.</summary>
internal sealed class DeliveryObserver(Action delivered) : IReceiveObserver
{
    public Task PreReceive(ReceiveContext context)
    {
        delivered();
        return Task.CompletedTask;
    }

    public Task PostReceive(ReceiveContext context) => Task.CompletedTask;

    public Task PostConsume<T>(ConsumeContext<T> context, TimeSpan duration, string consumerType) where T : class => Task.CompletedTask;

    public Task ConsumeFault<T>(ConsumeContext<T> context, TimeSpan duration, string consumerType, Exception exception) where T : class =>
        Task.CompletedTask;

    public Task ReceiveFault(ReceiveContext context, Exception exception) => Task.CompletedTask;
}
