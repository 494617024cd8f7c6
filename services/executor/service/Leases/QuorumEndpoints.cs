using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;
using Quorate.Contracts.V1;
using Quorate.Hosting.Access;
using Quorate.Hosting.Settings;

namespace Quorate.Executor.Service.Leases;

internal interface IQuorumEndpoints
{
    /// <summary>Sends one heartbeat to every replica at once and gives each answer as it comes.</summary>
    /// <param name="heartbeat">What to send.</param>
    /// <param name="timeout">How long to wait for each.</param>
    /// <param name="answered">Called for every answer, from any thread.</param>
    /// <returns>One sentence for each replica that gave none.</returns>
    Task<IReadOnlyList<string>> SendAsync(
        NodeHeartbeat heartbeat, TimeSpan timeout, Action<HeartbeatAnswer> answered, CancellationToken cancellation);

    /// <summary>Waits at every replica for the end of an incarnation. Each list is passed on as it arrives, from any thread.</summary>
    Task AwaitEndAsync(EndedIncarnation owner, TimeSpan timeout, Action<EndedIncarnation[]> responded, CancellationToken cancellation);

    /// <summary>Has a witness among the replicas run its <see cref="ConnectionCheck"/>. A silent one reports nothing.</summary>
    Task<BlockedConnection[]> CheckConnectionsAsync(CancellationToken cancellation);
}

/// <summary>The second path of heartbeats: HTTP straight to every quorum replica, so that a broker's restart costs no lease.</summary>
internal sealed class QuorumEndpoints : IQuorumEndpoints, IDisposable
{
    private const int AnswerBytesMax = 64 * 1024;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    private readonly HttpClient _client;
    private readonly IReadOnlyList<Uri> _addresses;
    private readonly string? _tokenFile;
    private volatile AuthenticationHeaderValue? _token;

    /// <param name="addresses">Base addresses; may be empty.</param>
    /// <param name="tokenFile">Holds the token that the replicas ask for; null sends none.</param>
    /// <exception cref="SettingsException">The file cannot be read.</exception>
    public QuorumEndpoints(IReadOnlyList<Uri> addresses, string? tokenFile = null)
    {
        _tokenFile = tokenFile;
        _token = ReadToken(tokenFile);
        _addresses = [.. addresses.Select(address => new Uri(address.AbsoluteUri.TrimEnd('/') + "/heartbeats"))];
        _client = new HttpClient(new SocketsHttpHandler { PooledConnectionIdleTimeout = TimeSpan.FromMinutes(1), UseProxy = false })
        {
            // Each call has its own, shorter bound.
            Timeout = Timeout.InfiniteTimeSpan,
            MaxResponseContentBufferSize = AnswerBytesMax,
        };
    }

    public async Task<IReadOnlyList<string>> SendAsync(
        NodeHeartbeat heartbeat, TimeSpan timeout, Action<HeartbeatAnswer> answered, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeout);
        string?[] problems = await Task.WhenAll(_addresses.Select(address => SendToAsync(address, heartbeat, answered, limit.Token)));
        cancellation.ThrowIfCancellationRequested();
        return [.. problems.OfType<string>()];
    }

    public async Task<BlockedConnection[]> CheckConnectionsAsync(CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(ConnectionCheck.TimeMax + TimeSpan.FromSeconds(1));
        BlockedConnection[][] found = await Task.WhenAll(
            _addresses.Select(address => TryListAsync<BlockedConnection>(address, ConnectionCheck.Route, body: null, limit.Token)));
        return [.. found.SelectMany(all => all)];
    }

    public async Task AwaitEndAsync(
        EndedIncarnation owner, TimeSpan timeout, Action<EndedIncarnation[]> responded, CancellationToken cancellation)
    {
        // Slightly longer than the replica waits, because a request that times out costs the next one a TLS handshake.
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeout * 1.25);
        await Task.WhenAll(_addresses.Select(async address =>
            responded(await TryListAsync<EndedIncarnation>(address, EndedIncarnation.Route, owner, limit.Token))));
    }

    /// <inheritdoc/>
    public void Dispose() => _client.Dispose();

    /// <summary>Empty if the replica does not respond.</summary>
    private async Task<T[]> TryListAsync<T>(Uri address, string route, object? body, CancellationToken cancellation)
    {
        try
        {
            using HttpRequestMessage request = new(body is null ? HttpMethod.Get : HttpMethod.Post, new Uri(address, $".{route}"));
            request.Content = body is null ? null : JsonContent.Create(body, options: Json);
            request.Headers.Authorization = _token;
            using HttpResponseMessage response = await _client.SendAsync(request, cancellation);
            return await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<T[]>(Json, cancellation) ?? [];
        }
        catch (Exception failure) when (failure is HttpRequestException or JsonException or OperationCanceledException)
        {
            return [];
        }
    }

    private async Task<string?> SendToAsync(Uri address, NodeHeartbeat heartbeat, Action<HeartbeatAnswer> answered, CancellationToken cancellation)
    {
        try
        {
            using HttpRequestMessage request = new(HttpMethod.Post, address) { Content = JsonContent.Create(heartbeat, options: Json) };
            request.Headers.Authorization = _token;
            using HttpResponseMessage response = await _client.SendAsync(request, cancellation);
            if (response.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden)
            {
                return RefusedBy(address, response.StatusCode);
            }

            if (!response.IsSuccessStatusCode)
            {
                return $"{address} returned HTTP {(int)response.StatusCode}";
            }

            HeartbeatAnswer? answer = await response.Content.ReadFromJsonAsync<HeartbeatAnswer>(Json, cancellation);
            if (answer is null || answer.Node != heartbeat.Node || answer.Incarnation != heartbeat.Incarnation)
            {
                return $"{address} responded for another node or incarnation";
            }

            answered(answer);
            return null;
        }
        catch (Exception failure) when (failure is HttpRequestException or JsonException or OperationCanceledException)
        {
            return $"{address}: {(failure is OperationCanceledException ? "timed out" : ConnectionFailure.TextOf(failure))}";
        }
    }

    /// <summary>The token may have been replaced: the next heartbeat takes what the file holds now. Read only then, so that no hung disk holds up a heartbeat.</summary>
    private string RefusedBy(Uri address, HttpStatusCode status)
    {
        string said =
            $"{address} returned HTTP {(int)status}: Quorate:TokenFile must name a file with a token of role node that this replica accepts";
        try
        {
            _token = ReadToken(_tokenFile);
            return said;
        }
        catch (SettingsException failure)
        {
            return $"{said}, and {failure.Message}";
        }
    }

    private static AuthenticationHeaderValue? ReadToken(string? file) =>
        file is null ? null : new AuthenticationHeaderValue("Bearer", SecretFile.Read(file));
}
