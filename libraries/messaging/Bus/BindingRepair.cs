using MassTransit;
using MassTransit.RabbitMqTransport;
using Microsoft.Extensions.Logging;
using Quorate.Hosting.Timing;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Quorate.Hosting.Bus;

/// <summary>
/// Keeps exchanges bound to an endpoint that must also work without them. MassTransit binds only when it connects, and does not consume
/// the queue if one binding fails.
/// </summary>
internal sealed class BindingRepair(string endpoint, IReadOnlyList<string> exchanges, ILogger logger) : IFilter<ChannelContext>
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly HashSet<string> _refused = [];

    public void Probe(ProbeContext context) => context.CreateScope("binding-repair");

    public async Task Send(ChannelContext context, IPipe<ChannelContext> next)
    {
        IConnection connection = context.ConnectionContext.Connection;
        using var consuming = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken);
        await DeclareAsync(context.Channel, endpoint, consuming.Token);
        await BindAllAsync(connection, consuming.Token);
        Task repairs = RepairAsync(connection, consuming.Token);
        try
        {
            await next.Send(context);
        }
        finally
        {
            await consuming.CancelAsync();
            await repairs;
        }
    }

    private Task RepairAsync(IConnection connection, CancellationToken cancellation) => new PeriodicLoop(TimeProvider.System)
    {
        PausesFirst = true,
        IsOutage = static failure => failure is OperationCanceledException || RabbitMqHost.IsOutage(failure),
        LogFailure = static (_, _) => { }, // The endpoint shares this connection, and reports its outages.
    }.RunAsync(token => BindAllAsync(connection, token), static token => Task.Delay(Interval, token), cancellation);

    private async Task BindAllAsync(IConnection connection, CancellationToken cancellation)
    {
        foreach (string exchange in exchanges)
        {
            ushort reply = await BindAsync(connection, exchange, replaces: false, cancellation);
            if (reply == Constants.PreconditionFailed)
            {
                // A client has declared it with other properties.
                await BindAsync(connection, exchange, replaces: true, cancellation);
            }
            else if (reply == Constants.AccessRefused && _refused.Add(exchange))
            {
                logger.ExchangeRefused(exchange);
            }
        }
    }

    /// <summary>Returns the broker's reply code. Uses its own channel, because a refusal closes it.</summary>
    private async Task<ushort> BindAsync(IConnection connection, string exchange, bool replaces, CancellationToken cancellation)
    {
        await using IChannel channel = await connection.CreateChannelAsync(cancellationToken: cancellation);
        try
        {
            await (replaces ? channel.ExchangeDeleteAsync(exchange, cancellationToken: cancellation) : Task.CompletedTask);
            await DeclareAsync(channel, exchange, cancellation);
            await channel.ExchangeBindAsync(endpoint, exchange, "", cancellationToken: cancellation);
            return Constants.ReplySuccess;
        }
        catch (OperationInterruptedException failure) when (
            failure.ShutdownReason is { ReplyCode: Constants.AccessRefused or Constants.PreconditionFailed or Constants.NotFound } reason)
        {
            return reason.ReplyCode;
        }
    }

    private static Task DeclareAsync(IChannel channel, string exchange, CancellationToken cancellation) =>
        channel.ExchangeDeclareAsync(exchange, ExchangeType.Fanout, durable: true, cancellationToken: cancellation);
}
