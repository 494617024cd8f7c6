using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using Quorate.Client.Http;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

namespace Quorate.Client;

/// <summary>A client of the schedulers' HTTP API. If one scheduler does not respond, it uses the next.</summary>
public sealed class QuorateHttpClient : QuorateClient, IDisposable
{
    /// <summary>The position before the first event.</summary>
    private const string FirstPosition = "0-0";

    /// <summary>Consecutive polls of a rollout that must show only failures, because a failure may be about to be retried.</summary>
    private const int FailedPollsMin = 5;

    /// <summary>How long one request waits for a command's result. A scheduler that hangs is left after this plus the timeout.</summary>
    private static readonly TimeSpan ResultWait = TimeSpan.FromSeconds(10);

    /// <summary>Creates a client. It connects at the first request.</summary>
    /// <param name="addresses">The schedulers, such as <c>https://alpha:8080</c>, in order of preference.</param>
    /// <param name="options">The token, the certificate authority and the timeouts.</param>
    /// <exception cref="ArgumentException">There is no address, or an address or the token is malformed.</exception>
    public QuorateHttpClient(IEnumerable<string> addresses, HttpOptions? options = null)
        : base(options ??= new HttpOptions()) => Transport = new HttpTransport(addresses, options);

    internal HttpTransport Transport { get; }

    /// <summary>Lists commands with their authors and results, newest first.</summary>
    public async Task<IReadOnlyList<OperationView>> GetOperationsAsync(
        OperationQuery? query = null, CancellationToken cancellationToken = default)
    {
        query ??= new OperationQuery();
        string path = ApiPath.Of(
            "api/operations", ("service", query.Service), ("node", query.Node), ("command", query.Command), ("state", query.State),
            ("result", query.Result), ("before", query.Before), ("last", query.Last));
        return await GetAsync(path, ClientJson.Default.IReadOnlyListOperationView, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Gets one command by its request id or operation id.</summary>
    public Task<OperationView> GetOperationAsync(string id, CancellationToken cancellationToken = default) =>
        GetAsync(ApiPath.OfOperation(id), ClientJson.Default.OperationView, cancellationToken);

    /// <summary>Sends a command without waiting for its result. Pass its request id to <see cref="WaitForOperationAsync"/>.</summary>
    /// <exception cref="CommandFailedException">The command was refused at once.</exception>
    /// <exception cref="OutcomeUnknownException">The cluster stayed unavailable.</exception>
    public Task SubmitAsync(ICommand command, CancellationToken cancellationToken = default)
    {
        Check(command);
        return ExecuteAsync(command.RequestId, PostAsync, null, cancellationToken);

        async Task<CommandResult?> PostAsync(CancellationToken token) =>
            (await Transport.PostAsync(CommandRoute.Of(command), null, token).ConfigureAwait(false)).ToResult(command.RequestId)
            ?? new CommandResult { RequestId = command.RequestId, Code = ResultCode.Success };
    }

    /// <summary>Waits until a command has a result, successful or not, also through outages of the cluster.</summary>
    /// <param name="id">The request id or operation id of a command that the cluster has accepted.</param>
    /// <param name="timeout">How long to wait; by default <see cref="ClientOptions.CommandTimeout"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="TimeoutException">The time has passed.</exception>
    public Task<OperationView> WaitForOperationAsync(string id, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        string path = ApiPath.OfOperation(id);
        return PollAsync(
            token => Transport.GetAsync(path, ClientJson.Default.OperationView, token),
            view => view.Result is null ? $"operation {view.Operation} is {view.State}" : null,
            timeout,
            cancellationToken);
    }

    /// <summary>Gets the active configuration with its text, or an earlier version. Requires the role <c>operator</c>.</summary>
    public Task<ConfigurationView> GetConfigurationAsync(int? version = null, CancellationToken cancellationToken = default) =>
        GetAsync(ApiPath.Of("api/config", ("version", version)), ClientJson.Default.ConfigurationView, cancellationToken);

    /// <summary>Lists the configuration versions, newest first, without their texts.</summary>
    public Task<IReadOnlyList<ConfigurationView>> GetConfigurationHistoryAsync(CancellationToken cancellationToken = default) =>
        GetAsync("api/config/history", ClientJson.Default.IReadOnlyListConfigurationView, cancellationToken);

    /// <summary>Waits until a configuration has taken effect on every service, like <c>quorate config apply --wait</c>.</summary>
    /// <param name="applied">The result of <see cref="QuorateCommands.ApplyConfigurationAsync"/>, not of a dry run.</param>
    /// <param name="timeout">How long to wait; by default <see cref="ClientOptions.CommandTimeout"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The final state. It is not complete if the remaining services have failed.</returns>
    /// <exception cref="TimeoutException">The time has passed. The message names the remaining services.</exception>
    public Task<RolloutView> WaitForRolloutAsync(
        CommandResult applied, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        string path = ApiPath.Of("api/config/rollout", ("since", applied.Changed == true ? applied.OldVersion : null));
        int failedPolls = 0;
        return PollAsync(token => Transport.GetAsync(path, ClientJson.Default.RolloutView, token), Obstacle, timeout, cancellationToken);

        string? Obstacle(RolloutView view)
        {
            failedPolls = view.Services.Count > 0 && view.Services.All(static service => service.HasFailed) ? failedPolls + 1 : 0;
            return view.Version < applied.Version ? $"version {view.Version} is active"
                : view.IsComplete || failedPolls >= FailedPollsMin ? null
                : string.Join("; ", view.Services.Select(static service => $"{service.Name}: {service.Reason}").DefaultIfEmpty("pending"));
        }
    }

    /// <summary>Lists the latest events, up to 999, oldest first: those of one service, or all.</summary>
    public async Task<IReadOnlyList<EventView>> GetEventsAsync(
        string? service = null, int last = 100, CancellationToken cancellationToken = default) => last == 0
        ? []
        : await GetAsync(ApiPath.OfEvents(service, last), ClientJson.Default.IReadOnlyListEventView, cancellationToken)
            .ConfigureAwait(false);

    /// <summary>
    /// Gets the current end of the event log, for <see cref="EventQuery.After"/>. Call it before a command or a query to miss none of
    /// the events that follow.
    /// </summary>
    public async Task<string> GetEventPositionAsync(CancellationToken cancellationToken = default) =>
        await GetEventsAsync(null, 1, cancellationToken).ConfigureAwait(false) is [.., var newest] ? newest.Id : FirstPosition;

    /// <summary>
    /// Streams events in commit order. After an interruption the stream resumes on any scheduler, and no event is lost or repeated. If the
    /// cluster no longer stores the position, the stream reports an event of the kind <c>gap</c>.
    /// </summary>
    /// <exception cref="ClusterUnavailableException">The stream could not be opened or resumed in time.</exception>
    public async IAsyncEnumerable<EventView> FollowEventsAsync(
        EventQuery? query = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        query ??= new EventQuery();
        string path = ApiPath.OfEvents(query.Service, query.Last);
        string? position = query.After;
        for (TimeSpan timeout = Options.RetryTimeout; ; timeout = query.ReconnectTimeout)
        {
            EventConnection connection = await RetryAsync(
                token => EventConnection.OpenAsync(Transport, path, position, token), timeout, cancellationToken).ConfigureAwait(false);
            await using (connection.ConfigureAwait(false))
            {
                do
                {
                    position = connection.Current.EventId ?? position;
                    if (connection.Current.Data is { } received)
                    {
                        yield return received;
                    }
                }
                while (await connection.MoveNextAsync().ConfigureAwait(false));
            }

            await Task.Delay(PollInterval, Options.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Closes the connections.</summary>
    public void Dispose() => Transport.Dispose();

    /// <inheritdoc/>
    public override ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc/>
    protected override async Task<object> QueryOnceAsync(IQuery query, CancellationToken cancellationToken) => query switch
    {
        GetCluster { IncludeControlPlane: true } =>
            await Transport.GetAsync("api/status", ClientJson.Default.ClusterView, cancellationToken).ConfigureAwait(false),
        GetCluster => await Transport.GetAsync("api/cluster", ClientJson.Default.ClusterView, cancellationToken).ConfigureAwait(false),
        GetService one => await Transport.GetAsync(ApiPath.Of(one.Service), ClientJson.Default.ServiceView, cancellationToken)
            .ConfigureAwait(false),
        GetHistory history => new ServiceHistory
        {
            Service = history.Service,
            Transitions = await Transport.GetAsync(
                ApiPath.Of($"{ApiPath.Of(history.Service)}/history", ("last", history.Last), ("before", history.Before)),
                ClientJson.Default.IReadOnlyListTransitionView,
                cancellationToken).ConfigureAwait(false),
        },
        _ => throw new ArgumentException($"{query.GetType().Name} is not a query of the cluster", nameof(query)),
    };

    /// <inheritdoc/>
    protected override async Task<CommandResult?> SendOnceAsync(ICommand command, CancellationToken cancellationToken) =>
        (await Transport.PostAsync(CommandRoute.Of(command), ResultWait, cancellationToken).ConfigureAwait(false))
        .ToResult(command.RequestId);

    private Task<T> GetAsync<T>(string path, JsonTypeInfo<T> shape, CancellationToken cancellationToken) =>
        RetryAsync(token => Transport.GetAsync(path, shape, token), Options.RetryTimeout, cancellationToken);
}
