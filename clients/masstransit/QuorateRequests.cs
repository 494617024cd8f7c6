using MassTransit;
using Quorate.Client.Bus;
using Quorate.Contracts.V1;

namespace Quorate.Client.MassTransit;

/// <summary>Requests that survive a change of the active broker.</summary>
public static class QuorateRequests
{
    private static readonly BusOptions Defaults = new();
    private static readonly TimeSpan IntervalMin = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Sends a command, and again every 20 s until the cluster responds. All copies have the same request id, so the command is executed
    /// once.
    /// </summary>
    /// <param name="client">The request client of the command.</param>
    /// <param name="command">The command.</param>
    /// <param name="timeout">How long to wait; by default 5 minutes.</param>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    /// <returns>The response, which can also report a refusal or a failure.</returns>
    /// <exception cref="OutcomeUnknownException">No response arrived in time.</exception>
    /// <exception cref="AccessDeniedException">The broker does not permit the command.</exception>
    public static async Task<CommandAnswered> ExecuteAsync<T>(
        this IRequestClient<T> client, T command, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
        where T : class, ICommand
    {
        try
        {
            return await RepeatAsync(
                async (expiry, token) => (await client.GetResponse<CommandAnswered>(command, token, expiry).ConfigureAwait(false)).Message,
                QuorateBusClient.ResendInterval, timeout ?? Defaults.CommandTimeout, cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterUnavailableException failure)
        {
            throw new OutcomeUnknownException(command.RequestId, failure.Message, failure);
        }
    }

    /// <summary>Sends a query, and again every 10 s until the cluster responds.</summary>
    /// <typeparam name="TQuery">The query's type.</typeparam>
    /// <typeparam name="TView">The response that the query's contract names.</typeparam>
    /// <param name="client">The request client of the query.</param>
    /// <param name="query">The query.</param>
    /// <param name="timeout">How long to wait; by default 30 s.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="ClusterUnavailableException">No response arrived in time, or the database stayed unavailable.</exception>
    /// <exception cref="RequestRejectedException">The query is invalid, or names an unknown service.</exception>
    public static Task<TView> QueryAsync<TQuery, TView>(
        this IRequestClient<TQuery> client, TQuery query, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
        where TQuery : class, IQuery
        where TView : class
    {
        return RepeatAsync(AskAsync, Defaults.RequestTimeout, timeout ?? Defaults.RetryTimeout, cancellationToken);

        async Task<TView> AskAsync(TimeSpan expiry, CancellationToken token)
        {
            Response response = await client.GetResponse<TView, NotFound, CommandAnswered>(query, token, expiry).ConfigureAwait(false);
            return response.Message switch
            {
                NotFound error => throw QueryErrors.Of(query, error),
                CommandAnswered refusal => throw QueryErrors.Of(query, refusal),
                var view => (TView)view,
            };
        }
    }

    private static async Task<T> RepeatAsync<T>(
        Func<TimeSpan, CancellationToken, Task<T>> request, TimeSpan interval, TimeSpan timeout, CancellationToken cancellation)
    {
        using var bound = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        bound.CancelAfter(Timeouts.Positive(timeout));
        Exception? last = null;
        while (!bound.IsCancellationRequested)
        {
            Task pause = Task.Delay(IntervalMin, bound.Token);
            // A send can wait forever for the confirmation on a lost connection. Only a cancellation before MassTransit's timeout ends it.
            using var attempt = CancellationTokenSource.CreateLinkedTokenSource(bound.Token);
            attempt.CancelAfter(interval);
            try
            {
                return await request(2 * interval, attempt.Token).WaitAsync(attempt.Token).ConfigureAwait(false);
            }
            catch (RequestException failure) when (failure.InnerException is QuorateException refusal)
            {
                throw refusal;
            }
            catch (Exception failure) when (failure is ClusterUnavailableException || IsOutage(failure))
            {
                last = failure;
                await pause.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        cancellation.ThrowIfCancellationRequested();
        throw last as ClusterUnavailableException ?? new($"no response within {timeout.TotalSeconds:0.###} s", last);
    }

    /// <summary>When a connection ends, MassTransit cancels its requests or reports a stopped transport.</summary>
    private static bool IsOutage(Exception failure) => failure switch
    {
        RequestTimeoutException or OperationCanceledException or TransportUnavailableException => true,
        ConnectionException => failure.GetBaseException() is not RabbitMQ.Client.Exceptions.AuthenticationFailureException,
        RequestException { InnerException: { } cause } => IsOutage(cause),
        _ => Brokers.IsFailure(failure, CancellationToken.None),
    };
}
