using System.Diagnostics;
using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

using Quorate.Client;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model;

namespace Quorate.Cli.Api;

/// <summary>The client library as the command line uses it, and the routes that only the command line needs.</summary>
/// <remarks>
/// Each address is tried once, so that an outage is reported at once. Every method throws <see cref="NoAnswerException"/> or
/// <see cref="AccessRefusedException"/>, which decide the exit status. A query returns null for an unknown name.
/// </remarks>
internal sealed class ClusterApi : IDisposable
{
    internal static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(10);

    /// <summary>For reading long queues, planning every service, and asking the nodes.</summary>
    private static readonly TimeSpan LongTimeout = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(250);

    private readonly QuorateHttpClient _client;

    /// <param name="addresses">The schedulers, in the order in which they are tried.</param>
    /// <param name="handler">Sends the requests; null for the default.</param>
    /// <param name="token">Sent with each request; null sends none.</param>
    public ClusterApi(IReadOnlyList<Uri> addresses, HttpMessageHandler? handler, string? token = null)
    {
        HttpOptions options = new()
        {
            Handler = handler,
            Token = token,
            Login = Environment.GetEnvironmentVariable("SUDO_USER"),
            RequestTimeout = AnswerTimeout,
            RetryTimeout = TimeSpan.Zero,
            OnRetry = static failure => Console.Error.WriteLine($"quorate: {failure.Message}; retrying"),
            TokenAdvice = $"set {ApiToken.Variable} or {ApiToken.FileVariable}, or add --token-file FILE",
            AddressAdvice = $"check the schedulers and {ApiAddress.Variable}",
        };
        try
        {
            _client = new QuorateHttpClient(addresses.Select(static address => address.AbsoluteUri), options);
        }
        catch (ArgumentException invalid)
        {
            throw new NoAnswerException($"cannot ask the cluster: {invalid.Message}; check {ApiAddress.Variable} and the token", invalid);
        }
    }

    /// <summary>The cluster that the environment points to.</summary>
    public static ClusterApi FromEnvironment() => InstalledCluster.IsSelected()
        ? InstalledCluster.Connect(ApiToken.Find(Environment.GetEnvironmentVariable))
        : new(
            ApiAddress.Find(Environment.GetEnvironmentVariable, ApiAddress.WorkingDirectory()), null,
            ApiToken.Find(Environment.GetEnvironmentVariable));

    public void Dispose() => _client.Dispose();

    /// <summary>Makes the next request begin with another scheduler.</summary>
    public void PreferNext() => _client.Transport.PreferNext();

    public Task<ClusterView> GetClusterAsync(CancellationToken cancellation) => AskAsync(_client.GetClusterAsync(cancellation));

    /// <summary>Repeats a failed request for up to <paramref name="timeout"/>, for example while the database fails over.</summary>
    public async Task<ClusterView> GetClusterAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        for (Stopwatch waited = Stopwatch.StartNew(); ; await Task.Delay(RetryPause, cancellation))
        {
            try
            {
                return await GetClusterAsync(cancellation);
            }
            catch (NoAnswerException failure) when (failure is not AccessRefusedException && waited.Elapsed < timeout)
            {
                // The failure of the last request is reported.
            }
        }
    }

    public Task<ClusterView> GetStatusAsync(CancellationToken cancellation) => AskAsync(_client.GetStatusAsync(cancellation));

    public Task<IReadOnlyList<TransitionView>?> GetHistoryAsync(
        ServiceName service, int last, long? before, CancellationToken cancellation) =>
        FindAsync(_client.GetHistoryAsync(service.Value, last, before, cancellation));

    public Task<IReadOnlyList<EventView>> GetEventsAsync(ServiceName? service, int last, CancellationToken cancellation) =>
        AskAsync(_client.GetEventsAsync(service?.Value, last, cancellation));

    /// <summary>Streams events until it is cancelled. Only the first connection can fail for an outage.</summary>
    public async IAsyncEnumerable<EventView> FollowEventsAsync(
        ServiceName? service, int last, [EnumeratorCancellation] CancellationToken cancellation)
    {
        EventQuery query = new() { Service = service?.Value, Last = last, ReconnectTimeout = TimeSpan.MaxValue };
        await using IAsyncEnumerator<EventView> events = _client.FollowEventsAsync(query, cancellation).GetAsyncEnumerator(cancellation);
        while (await AskAsync(events.MoveNextAsync().AsTask()))
        {
            yield return events.Current;
        }
    }

    public Task<ConfigurationView?> GetConfigurationAsync(int? version, CancellationToken cancellation) =>
        FindAsync(_client.GetConfigurationAsync(version, cancellation));

    public Task<IReadOnlyList<ConfigurationView>> GetConfigurationsAsync(CancellationToken cancellation) =>
        AskAsync(_client.GetConfigurationHistoryAsync(cancellation));

    public Task<ServiceView?> GetServiceAsync(ServiceName service, CancellationToken cancellation) =>
        FindAsync(_client.GetServiceAsync(service.Value, cancellation));

    public Task<PlacementView?> GetWhyAsync(ServiceName service, CancellationToken cancellation) =>
        FindAsync($"{ApiPath.Of(service)}/why", ApiJson.Default.PlacementView, cancellation);

    public Task<IReadOnlyList<FenceAttempted>> GetFencingAsync(string? node, CancellationToken cancellation) =>
        GetAsync(ApiPath.Of("api/fencing", ("node", node)), ApiJson.Default.IReadOnlyListFenceAttempted, cancellation);

    public Task<NodeReadiness?> GetReadinessAsync(NodeName node, CancellationToken cancellation) =>
        FindAsync($"{ApiPath.Of(node)}/readiness", ApiJson.Default.NodeReadiness, cancellation);

    public Task<ArbiterView> GetArbiterAsync(CancellationToken cancellation) =>
        GetAsync("api/arbiter", ApiJson.Default.ArbiterView, cancellation);

    public Task<IReadOnlyList<MessageView>> GetMessagesAsync(int number, int last, CancellationToken cancellation) =>
        GetAsync(ApiPath.Of("api/messages", ("number", number), ("last", last)), ApiJson.Default.IReadOnlyListMessageView, cancellation);

    /// <summary>Lists commands, newest first, and says whether there are older ones; or says why the filter is invalid.</summary>
    public async Task<(IReadOnlyList<OperationView>? Operations, bool AreMore, string Problem)> GetOperationsAsync(
        IEnumerable<KeyValuePair<string, string>> filter, CancellationToken cancellation)
    {
        string path = ApiPath.Of("api/operations", filter.Select(static pair => (pair.Key, (object?)pair.Value)));
        using HttpResponseMessage response = await SendAsync(HttpMethod.Get, path, null, AnswerTimeout, cancellation);
        string body = await response.Content.ReadAsStringAsync(cancellation);
        return response.StatusCode switch
        {
            HttpStatusCode.OK => (Read(body, ApiJson.Default.IReadOnlyListOperationView, response), response.Headers.Contains("Link"), ""),
            HttpStatusCode.BadRequest => (null, false, ApiResponse.Reason(body)),
            _ => throw Unexpected(response, body),
        };
    }

    /// <summary>Returns the simulation; or why there is none, and whether the reason is an unknown name.</summary>
    public async Task<(SimulationView? View, string Problem, bool IsUnknownName)> SimulateAsync(
        SimulationRequest request, CancellationToken cancellation)
    {
        byte[] content = JsonSerializer.SerializeToUtf8Bytes(request, ApiJson.Default.SimulationRequest);
        try
        {
            return (await RequestAsync(HttpMethod.Post, "api/simulate", content, ApiJson.Default.SimulationView, cancellation), "", false);
        }
        catch (NoAnswerException failure) when (failure.InnerException is RequestRejectedException rejection)
        {
            return (null, rejection.Reason, rejection.IsNotFound);
        }
    }

    public Task<ServiceResourcesView?> GetResourcesAsync(ServiceName service, CancellationToken cancellation) =>
        FindAsync($"{ApiPath.Of(service)}/resources", ApiJson.Default.ServiceResourcesView, cancellation);

    public Task<ServiceLogsView?> GetLogsAsync(ServiceName service, int last, CancellationToken cancellation) =>
        FindAsync($"{ApiPath.Of(service)}/logs?last={last}", ApiJson.Default.ServiceLogsView, cancellation);

    public Task<DoctorView> GetDoctorAsync(CancellationToken cancellation) =>
        RequestAsync(HttpMethod.Get, "api/doctor", null, ApiJson.Default.DoctorView, cancellation);

    public Task<ComparisonView?> CompareAsync(string? service, CancellationToken cancellation) => FindAsync(_client.Transport.RequestAsync(
        HttpMethod.Get, ApiPath.Of("api/differences", ("service", service)), null, ApiJson.Default.ComparisonView,
        LongTimeout, cancellation));

    public Task<QueuesView> GetQueuesAsync(CancellationToken cancellation) =>
        RequestAsync(HttpMethod.Get, "api/queues", null, ApiJson.Default.QueuesView, cancellation);

    public Task<ParkedMessageView?> GetParkedAsync(string id, CancellationToken cancellation) => FindAsync(_client.Transport.RequestAsync(
        HttpMethod.Get, $"api/queues/{Uri.EscapeDataString(id)}", null, ApiJson.Default.ParkedMessageView, LongTimeout, cancellation));

    /// <summary>Replays or drops a parked message.</summary>
    public Task<ParkedActionView?> SettleAsync(string id, bool isReplay, CancellationToken cancellation) =>
        SettleAsync($"api/queues/{Uri.EscapeDataString(id)}/{(isReplay ? "replay" : "drop")}", cancellation);

    /// <summary>Replays the parked messages of one queue, or with null of all.</summary>
    public Task<ParkedActionView?> ReplayAllAsync(string? queue, CancellationToken cancellation) =>
        SettleAsync(ApiPath.Of("api/queues/replay", ("queue", queue)), cancellation);

    /// <summary>Sends a service command. Every command waits up to <paramref name="wait"/>, or with null not at all.</summary>
    public Task<CommandReply> OrderAsync(
        ServiceName service, string verb, CommandRequest request, TimeSpan? wait, CancellationToken cancellation) =>
        PostAsync(CommandRoute.Of(service, verb, request), wait, cancellation);

    public Task<CommandReply> AcknowledgeFenceAsync(
        NodeName node, CommandRequest request, TimeSpan? wait, CancellationToken cancellation) =>
        PostAsync(CommandRoute.Of(node, "acknowledge-fence", request), wait, cancellation);

    public Task<CommandReply> FenceAsync(NodeName node, CommandRequest request, TimeSpan? wait, CancellationToken cancellation) =>
        PostAsync(CommandRoute.Of(node, "fence", request), wait, cancellation);

    public Task<CommandReply> SetDrainAsync(
        NodeName node, bool isOn, CommandRequest request, TimeSpan? wait, CancellationToken cancellation) =>
        PostAsync(CommandRoute.Of(node, isOn ? "drain" : "undrain", request), wait, cancellation);

    public Task<CommandReply> SetMaintenanceAsync(bool isOn, CommandRequest request, TimeSpan? wait, CancellationToken cancellation) =>
        PostAsync(CommandRoute.OfSwitch("maintenance", isOn, request), wait, cancellation);

    public Task<CommandReply> SetLockAsync(bool isOn, CommandRequest request, TimeSpan? wait, CancellationToken cancellation) =>
        PostAsync(CommandRoute.OfSwitch("lock", isOn, request), wait, cancellation);

    public Task<CommandReply> AcceptArbiterAsync(AcceptArbiter request, TimeSpan? wait, CancellationToken cancellation) =>
        PostAsync(CommandRoute.Of(request), wait, cancellation);

    public Task<CommandReply> ApplyConfigurationAsync(ApplyConfiguration request, CancellationToken cancellation) =>
        PostAsync(CommandRoute.Of(request), null, cancellation);

    internal Task<CommandReply> PostAsync(CommandRoute route, TimeSpan? wait, CancellationToken cancellation) =>
        AskAsync(_client.Transport.PostAsync(route, wait, cancellation));

    internal Task<T?> FindAsync<T>(string path, JsonTypeInfo<T> shape, CancellationToken cancellation) where T : class =>
        FindAsync(_client.Transport.GetAsync(path, shape, cancellation));

    /// <summary>Sends a request that can take up to a minute.</summary>
    internal Task<T> RequestAsync<T>(
        HttpMethod method, string path, byte[]? content, JsonTypeInfo<T> shape, CancellationToken cancellation) =>
        AskAsync(_client.Transport.RequestAsync(method, path, content, shape, LongTimeout, cancellation));

    /// <summary>For status 400, prints the scheduler's reason and returns null. A request with a body can take up to a minute.</summary>
    internal async Task<T?> TryRequestAsync<T>(
        HttpMethod method, string path, JsonTypeInfo<T> shape, CancellationToken cancellation, byte[]? content = null) where T : class
    {
        try
        {
            TimeSpan timeout = content is null ? AnswerTimeout : LongTimeout;
            return await AskAsync(_client.Transport.RequestAsync(method, path, content, shape, timeout, cancellation));
        }
        catch (NoAnswerException failure) when (failure.InnerException is RequestRejectedException { IsNotFound: false } rejection)
        {
            Console.Error.WriteLine(PlainText.Line($"quorate: {rejection.Reason}"));
            return null;
        }
    }

    /// <summary>Prints the error for an unknown service, with a suggestion, and returns the exit status.</summary>
    internal async Task<int> ReportUnknownAsync(ServiceName name, CancellationToken cancellation)
    {
        string hint = NameSuggestion.Hint(name.Value, (await GetClusterAsync(cancellation)).Services.Select(service => service.Name.Value));
        Console.Error.WriteLine(PlainText.Line($"quorate: there is no service {name}; quorate status lists them{hint}"));
        return ExitCode.Refused;
    }

    private Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string path, byte[]? body, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(_client.Transport.SendAsync(method, path, body, timeout, cancellation));

    private static T Read<T>(string body, JsonTypeInfo<T> shape, HttpResponseMessage response)
    {
        try
        {
            return ApiResponse.Read(body, shape, response);
        }
        catch (QuorateException failure)
        {
            throw Translate(failure);
        }
    }

    private static NoAnswerException Unexpected(HttpResponseMessage response, string body) =>
        Translate(ApiResponse.Failure(response, body));

    internal Task<T> GetAsync<T>(string path, JsonTypeInfo<T> shape, CancellationToken cancellation) =>
        AskAsync(_client.Transport.GetAsync(path, shape, cancellation));

    private async Task<ParkedActionView?> SettleAsync(string path, CancellationToken cancellation)
    {
        using HttpResponseMessage response = await SendAsync(HttpMethod.Post, path, [], LongTimeout, cancellation);
        string body = await response.Content.ReadAsStringAsync(cancellation);
        return response.StatusCode switch
        {
            HttpStatusCode.OK or HttpStatusCode.Conflict => Read(body, ApiJson.Default.ParkedActionView, response),
            HttpStatusCode.NotFound => null,
            _ => throw Unexpected(response, body),
        };
    }

    private static async Task<T?> FindAsync<T>(Task<T> request) where T : class
    {
        try
        {
            return await AskAsync(request);
        }
        catch (NoAnswerException failure) when (failure.InnerException is RequestRejectedException { IsNotFound: true })
        {
            return null;
        }
    }

    private static async Task<T> AskAsync<T>(Task<T> request)
    {
        try
        {
            return await request;
        }
        catch (QuorateException failure)
        {
            throw Translate(failure);
        }
    }

    private static NoAnswerException Translate(QuorateException failure) => failure is AccessDeniedException
        ? new AccessRefusedException(failure.Message, failure)
        : new NoAnswerException(failure.Message, failure);
}
