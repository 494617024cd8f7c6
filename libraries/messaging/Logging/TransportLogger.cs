using MassTransit;
using Microsoft.Extensions.Logging;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Database;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;
using PublishException = RabbitMQ.Client.Exceptions.PublishException;

namespace Quorate.Hosting.Logging;

/// <summary>
/// Filters MassTransit's log. The library logs a stack trace for each endpoint, message and retry of an outage that Quorate reports once.
/// </summary>
/// <param name="inner">The logger of one of the library's categories.</param>
/// <param name="causes">Shared by all categories of one connection.</param>
/// <param name="connectionEnd">Completes when the connection is given up, which event 1561 or 1562 reports.</param>
internal sealed class TransportLogger(ILogger inner, OutageLog causes, Task connectionEnd) : ILogger
{
    private const int InnerExceptionsMax = 16;

    public IDisposable? BeginScope<TState>(TState state) where TState : notnull => inner.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        // The exception of a failed send also reaches the sender, which reports it.
        bool isError = logLevel >= LogLevel.Error && !formatter(state, exception).StartsWith("S-FAULT", StringComparison.Ordinal);
        if (exception is null ? !isError : IsDuplicate(exception, isError))
        {
            inner.Log(logLevel < LogLevel.Debug ? logLevel : LogLevel.Debug, eventId, state, exception, formatter);
        }
        else if (exception is not null && IsBrokerFailure(exception))
        {
            string cause = exception.GetBaseException().Message;
            causes.Failed(cause).BrokerOperationFailed(formatter(state, exception), cause);
        }
        else
        {
            inner.Log(logLevel, eventId, state, exception, formatter);
        }
    }

    private static IEnumerable<Exception> Chain(Exception failure)
    {
        Exception? next = failure;
        for (int depth = 0; next is not null && depth < InnerExceptionsMax; depth++, next = next.InnerException)
        {
            yield return next;
        }
    }

    private static bool IsBrokerFailure(Exception failure) => Chain(failure).Any(
        static cause => cause is ConnectionException or TransportException or RabbitMQClientException or BusUnavailableException);

    /// <summary>The broker refused a queue or an exchange. The connection survives that, so no other event has the reason.</summary>
    private static bool IsRefusal(Exception failure) => Chain(failure).Any(static cause => cause is OperationInterruptedException
    {
        ShutdownReason.ReplyCode: Constants.AccessRefused or Constants.NotFound or Constants.ResourceLocked or Constants.PreconditionFailed,
    });

    private bool IsDuplicate(Exception failure, bool isError)
    {
        // A message is held during a database outage, and the sender of a rejected message reports the rejection.
        if (DatabaseOutage.Is(failure) || Chain(failure).Any(static cause => cause is PublishException))
        {
            return true;
        }
        // An error on a working connection can park a message. A handler's own timeout or I/O error then needs its stack trace.
        bool isInterruption = IsBrokerFailure(failure) || RabbitMqHost.IsOutage(failure) || failure is OperationCanceledException;
        return (connectionEnd.IsCompleted && isInterruption)
            || (!isError && (Conflicts.IsConflict(failure) || (isInterruption && !IsRefusal(failure))));
    }
}
