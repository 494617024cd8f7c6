using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;
using Quorate.Hosting.Settings;

namespace Quorate.Hosting.Access;

/// <summary>Asks the replicas of <c>Quorate:QuorumUrls</c> over HTTP, which needs neither the database nor a broker.</summary>
internal sealed class ReplicaClient(QuorateOptions options) : IDisposable
{
    private const int ResponseBytesMax = 1024 * 1024;

    private static readonly JsonSerializerOptions Json =
        new(JsonSerializerDefaults.Web) { RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true };

    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false })
    {
        Timeout = Timeout.InfiniteTimeSpan,
        MaxResponseContentBufferSize = ResponseBytesMax,
    };

    private volatile AuthenticationHeaderValue? _token;

    public IReadOnlyList<Uri> Addresses { get; } = options.QuorumAddresses();

    /// <summary>The body is null if the replica is down, or if there is a refusal: it rejects the token, or that cannot be read.</summary>
    public async Task<(T? Body, Exception? Refusal)> GetAsync<T>(
        Uri replica, string route, TimeSpan timeout, CancellationToken cancellation) where T : class
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeout);
        try
        {
            using HttpRequestMessage request = new(HttpMethod.Get, replica.AbsoluteUri.TrimEnd('/') + route);
            _token ??= options.TokenFile.Length > 0 ? new("Bearer", SecretFile.Read(options.TokenFile)) : null;
            request.Headers.Authorization = _token;
            using HttpResponseMessage response = await _client.SendAsync(request, limit.Token);
            return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<T>(Json, limit.Token), null);
        }
        catch (Exception failure) when (failure is SettingsException or FormatException
            or HttpRequestException { StatusCode: HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden })
        {
            _token = null; // The file may have a new one.
            return (null, failure);
        }
        catch (Exception failure) when (failure is HttpRequestException or JsonException or OperationCanceledException)
        {
            return (null, null);
        }
    }

    public void Dispose() => _client.Dispose();
}
