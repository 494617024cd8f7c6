using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Settings;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Quorum.Service.Peers;

/// <summary>Asks the other replicas over HTTP, which needs neither the database nor a broker.</summary>
internal sealed class HttpPeers(QuorateOptions options, TimeProvider time, ILogger<HttpPeers> logger) : IPeers, IDisposable
{
    public const string Route = "/silence";

    private const int ResponseBytesMax = 1024 * 1024;

    private static readonly JsonSerializerOptions Json =
        new(JsonSerializerDefaults.Web) { RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true };

    private readonly Uri[] _addresses = [.. options.QuorumAddresses().Select(url => new Uri(url.AbsoluteUri.TrimEnd('/') + Route))];
    private readonly OutageLog[] _refusals = [.. options.QuorumAddresses().Select(url => new OutageLog(logger, $"Asking {url}", time))];
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false })
    {
        Timeout = Timeout.InfiniteTimeSpan,
        MaxResponseContentBufferSize = ResponseBytesMax,
    };

    private volatile AuthenticationHeaderValue? _token;

    public int Count => _addresses.Length;

    public async Task<PeerReport?> AskAsync(int peer, TimeSpan timeout, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeout);
        try
        {
            using HttpRequestMessage request = new(HttpMethod.Get, _addresses[peer]);
            _token ??= options.TokenFile.Length > 0 ? new("Bearer", SecretFile.Read(options.TokenFile)) : null;
            request.Headers.Authorization = _token;
            using HttpResponseMessage response = await _client.SendAsync(request, limit.Token);
            PeerReport? report = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<PeerReport>(Json, limit.Token);
            _refusals[peer].Succeeded();
            return report;
        }
        catch (Exception failure) when (failure is SettingsException or FormatException
            or HttpRequestException { StatusCode: HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden })
        {
            _token = null; // The file may have a new one.
            _refusals[peer].Failed(failure).PeerRefuses(_addresses[peer], failure.Message);
            return null;
        }
        catch (Exception failure) when (failure is HttpRequestException or JsonException or OperationCanceledException)
        {
            // A replica that is down shows in the status.
            return null;
        }
    }

    public void Dispose() => _client.Dispose();
}
