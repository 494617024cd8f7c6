using System.Threading.Channels;
using MassTransit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Quorate.Hosting.Outbox;

namespace Quorate.Hosting.Bus;

/// <summary>Commits bursts of <typeparamref name="T"/> in batches, and limits how many other messages are consumed at a time.</summary>
/// <remarks>
/// A batch commits as a whole or not at all. After any failure, and if one message is a duplicate, each message goes to the queue's own
/// consumer, which retries, reports or parks it.
/// </remarks>
internal sealed class BatchFilter<T> : IFilter<ConsumeContext> where T : class
{
    /// <summary>One more would need a new database session, whose login and verification cost more than a batch.</summary>
    private const int BusySingles = 2;

    private readonly IServiceProvider _services;
    private readonly string _consumer;
    private readonly TimeProvider _time;
    private readonly MessageBatches<(Guid Id, T Message)> _batches;

    /// <summary>Has one item for each message that is being consumed by itself.</summary>
    private readonly Channel<bool> _singles;

    /// <param name="services">Has the <see cref="IBatchConsumer{T}"/>.</param>
    /// <param name="consumer">The name under which the queue's own consumer marks messages in the inbox.</param>
    /// <param name="singlesMax">How many messages are consumed at a time outside of batches.</param>
    public BatchFilter(IServiceProvider services, string consumer, int singlesMax)
    {
        (_services, _consumer, _time) = (services, consumer, services.GetRequiredService<TimeProvider>());
        _batches = new(TryCommitAsync, TimeProvider.System); // like the other timeouts of the bus
        _singles = Channel.CreateBounded<bool>(singlesMax);
    }

    public void Probe(ProbeContext context) => context.CreateFilterScope("batch");

    public async Task Send(ConsumeContext context, IPipe<ConsumeContext> next)
    {
        if (context is ConsumeContext<T> typed && await _batches.TryCommitAsync(
            (Deliveries.Of(typed, typed.Message, _time).MessageId, typed.Message), context.CancellationToken,
            isBusy: _singles.Reader.Count >= BusySingles))
        {
            context.ReceiveContext.GetOrAddPayload(static () => new ReceivedType(typeof(T).Name, false));
            await typed.NotifyConsumed(context.ReceiveContext.ElapsedTime, _consumer);
            return;
        }
        await _singles.Writer.WriteAsync(true, context.CancellationToken);
        try
        {
            await next.Send(context);
        }
        finally
        {
            _singles.Reader.TryRead(out _);
        }
    }

    private async Task<bool> TryCommitAsync(IReadOnlyList<(Guid Id, T Message)> batch, CancellationToken cancellationToken)
    {
        UnitOfWork unit = _services.GetRequiredService<UnitOfWorkFactory>().Create();
        unit.MessageType = typeof(T).Name;
        try
        {
            await unit.RunAsync(
                async (work, token) =>
                {
                    await work.RequireNewAsync(batch.Select(static entry => entry.Id), _consumer, token);
                    await _services.GetRequiredService<IBatchConsumer<T>>().ConsumeAsync(work, [.. batch.Select(entry => entry.Message)], token);
                },
                cancellationToken);
            return true;
        }
        catch (Exception failure)
        {
            _services.GetRequiredService<ILogger<BusConnection>>().BatchNotCommitted(batch.Count, typeof(T).Name, failure.Message);
            return false;
        }
    }
}
