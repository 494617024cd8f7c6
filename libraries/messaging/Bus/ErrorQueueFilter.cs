using MassTransit;

namespace Quorate.Hosting.Bus;

/// <summary>
/// Around the way into the error queue. One that is unused for long expires, and people delete them; the transport makes it again only when the broker has
/// given a message back. Without a second try that message would be handed out once more, and its sender answered twice.
/// </summary>
internal sealed class ErrorQueueFilter : IFilter<ExceptionReceiveContext>
{
    public void Probe(ProbeContext context) => context.CreateScope("error-queue");

    public async Task Send(ExceptionReceiveContext context, IPipe<ExceptionReceiveContext> next)
    {
        try
        {
            await next.Send(context);
        }
        catch (MessageReturnedException)
        {
            await next.Send(context);
        }
    }
}
