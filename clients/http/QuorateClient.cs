using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

namespace Quorate.Client;

/// <summary>
/// A client of one cluster, over HTTP (<see cref="QuorateHttpClient"/>) or the bus (<c>QuorateBusClient</c>). It is thread-safe; keep one
/// for the lifetime of the program. <see cref="QuorateCommands"/> has the commands.
/// </summary>
/// <remarks>
/// A service name without a colon means <c>service:NAME</c>. Every query can throw <see cref="ClusterUnavailableException"/>,
/// <see cref="AccessDeniedException"/> and <see cref="RequestRejectedException"/>.
/// </remarks>
public abstract class QuorateClient(ClientOptions options) : IAsyncDisposable
{
    private protected static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(1);

    /// <summary>The options of this client.</summary>
    protected ClientOptions Options { get; } = options;

    /// <summary>Gets the quorum, the nodes and the services.</summary>
    public Task<ClusterView> GetClusterAsync(CancellationToken cancellationToken = default) =>
        AskAsync<ClusterView>(new GetCluster(), cancellationToken);

    /// <summary>Gets the cluster with its control plane. While the database is unavailable, gets the last known state.</summary>
    public Task<ClusterView> GetStatusAsync(CancellationToken cancellationToken = default) =>
        AskAsync<ClusterView>(new GetCluster { IncludeControlPlane = true }, cancellationToken);

    /// <summary>Gets the state, owner and health of a service.</summary>
    public Task<ServiceView> GetServiceAsync(string service, CancellationToken cancellationToken = default) =>
        AskAsync<ServiceView>(new GetService { Service = Names.Service(service) }, cancellationToken);

    /// <summary>
    /// Gets the health of a service and its reason. Unlike <see cref="GetServiceAsync"/>, this also responds during a database outage.
    /// </summary>
    public async Task<(ServiceHealth Health, string Reason)> GetHealthAsync(string service, CancellationToken cancellationToken = default)
    {
        ServiceName name = Names.Service(service);
        ClusterView status = await GetStatusAsync(cancellationToken).ConfigureAwait(false);
        return HealthOf(status.Services.FirstOrDefault(view => view.Name == name)
            ?? await GetServiceAsync(service, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Gets the latest state transitions of a service, oldest first.</summary>
    /// <param name="service">The service.</param>
    /// <param name="last">The number of transitions, 1 to 1000.</param>
    /// <param name="before">For the next page: the id of the oldest transition of the previous page.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    public async Task<IReadOnlyList<TransitionView>> GetHistoryAsync(
        string service, int last = GetHistory.LastDefault, long? before = null, CancellationToken cancellationToken = default)
    {
        GetHistory query = new() { Service = Names.Service(service), Last = last, Before = before };
        return (await AskAsync<ServiceHistory>(query, cancellationToken).ConfigureAwait(false)).Transitions;
    }

    /// <summary>Waits until a service has the given health, also through outages of the cluster.</summary>
    /// <param name="service">The service.</param>
    /// <param name="health">The health to wait for.</param>
    /// <param name="node">The node that must own the service; null for any.</param>
    /// <param name="timeout">How long to wait; by default <see cref="ClientOptions.CommandTimeout"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="TimeoutException">The time has passed. The message has the last health and its reason.</exception>
    public Task<ServiceView> WaitForHealthAsync(
        string service, ServiceHealth health = ServiceHealth.Ok, string? node = null, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        GetService query = new() { Service = Names.Service(service) };
        NodeName? owner = Names.OptionalNode(node);
        return PollAsync(
            async token => (ServiceView)await QueryOnceAsync(query, token).ConfigureAwait(false),
            view => view.Health == health && (owner is null || view.Owner == owner)
                ? null
                : $"{view.Name} is {HealthOf(view).Health.ToString().ToLowerInvariant()}: {HealthOf(view).Reason}",
            timeout,
            cancellationToken);
    }

    /// <summary>
    /// Sends a command and waits for its result. While the result is unknown, the command is sent again with the same request id, so it
    /// is executed only once. Cancellation ends the wait, not the command.
    /// </summary>
    /// <param name="command">A command of <see cref="Quorate.Contracts.V1"/>.</param>
    /// <param name="timeout">How long to wait; by default <see cref="ClientOptions.CommandTimeout"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>A successful result.</returns>
    /// <exception cref="CommandFailedException">The command was refused or has failed.</exception>
    /// <exception cref="OutcomeUnknownException">No result arrived in time, or the cluster stayed unavailable.</exception>
    /// <exception cref="AccessDeniedException">The caller may not send commands.</exception>
    public Task<CommandResult> ExecuteAsync(ICommand command, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        Check(command);
        return ExecuteAsync(command.RequestId, token => SendOnceAsync(command, token), timeout, cancellationToken);
    }

    /// <summary>Closes the connections.</summary>
    public abstract ValueTask DisposeAsync();

    /// <summary>Makes one attempt at a query, and returns the response that the query's contract names.</summary>
    /// <exception cref="ClusterUnavailableException">The attempt should be repeated.</exception>
    protected abstract Task<object> QueryOnceAsync(IQuery query, CancellationToken cancellationToken);

    /// <summary>Sends a command once and waits for some seconds. Returns null if it has no result by then.</summary>
    /// <exception cref="ClusterUnavailableException">The attempt should be repeated.</exception>
    protected abstract Task<CommandResult?> SendOnceAsync(ICommand command, CancellationToken cancellationToken);

    /// <summary>Repeats an attempt while the cluster is unavailable, for <paramref name="timeout"/> after the first failure.</summary>
    protected async Task<T> RetryAsync<T>(Func<CancellationToken, Task<T>> attempt, TimeSpan timeout, CancellationToken cancellationToken)
    {
        long? failedAt = null;
        for (TimeSpan pause = FirstPause; ; pause = pause * 2 < PauseMax ? pause * 2 : PauseMax)
        {
            try
            {
                return await attempt(cancellationToken).ConfigureAwait(false);
            }
            catch (ClusterUnavailableException failure)
                when (Options.Time.GetElapsedTime(failedAt ??= Options.Time.GetTimestamp()) < timeout)
            {
                Options.OnRetry?.Invoke(failure);
            }

            await Task.Delay(pause, Options.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    private protected static void Check(ICommand command)
    {
        ArgumentNullException.ThrowIfNull(command);
        // For an empty id the scheduler generates one for each copy, and a resent command would be executed twice.
        ArgumentException.ThrowIfNullOrEmpty(command.RequestId);
    }

    private protected async Task<CommandResult> ExecuteAsync(
        string requestId, Func<CancellationToken, Task<CommandResult?>> send, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        TimeSpan limit = Timeouts.Positive(timeout ?? Options.CommandTimeout, nameof(timeout));
        using CancellationTokenSource deadline = new(limit, Options.Time);
        using var bound = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            while (true)
            {
                if (await RetryAsync(send, Options.RetryTimeout, bound.Token).ConfigureAwait(false) is { } result)
                {
                    return result.IsSuccess ? result : throw new CommandFailedException(result);
                }

                await Task.Delay(FirstPause, Options.Time, bound.Token).ConfigureAwait(false);
            }
        }
        catch (QuorateException failure) when (failure is ClusterUnavailableException || failure.GetType() == typeof(QuorateException))
        {
            // A response that cannot be interpreted says as little about the command as none.
            throw new OutcomeUnknownException(requestId, failure.Message, failure);
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new OutcomeUnknownException(requestId, $"no result after {limit.TotalSeconds:0.###} s");
        }
    }

    /// <summary>Reads a value until <paramref name="obstacle"/>, which says why the wait goes on, returns null.</summary>
    private protected async Task<T> PollAsync<T>(
        Func<CancellationToken, Task<T>> read, Func<T, string?> obstacle, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        TimeSpan limit = Timeouts.Positive(timeout ?? Options.CommandTimeout, nameof(timeout));
        using CancellationTokenSource deadline = new(limit, Options.Time);
        using var bound = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        string? last = "no response";
        try
        {
            while (true)
            {
                try
                {
                    T value = await read(bound.Token).ConfigureAwait(false);
                    if ((last = obstacle(value)) is null)
                    {
                        return value;
                    }
                }
                catch (ClusterUnavailableException failure)
                {
                    last = failure.Message;
                    Options.OnRetry?.Invoke(failure);
                }

                await Task.Delay(PollInterval, Options.Time, bound.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException($"timed out after {limit.TotalSeconds:0.###} s; {last}");
        }
    }

    private static (ServiceHealth Health, string Reason) HealthOf(ServiceView view) =>
        (view.Health ?? ServiceHealth.Unknown, view.HealthReason ?? view.Reason);

    private async Task<T> AskAsync<T>(IQuery query, CancellationToken cancellationToken) =>
        (T)await RetryAsync(token => QueryOnceAsync(query, token), Options.RetryTimeout, cancellationToken).ConfigureAwait(false);
}
