using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Quorate.Hosting.Json;
using Quorate.Hosting.Settings;

namespace Quorate.Hosting.Access;

/// <summary>Asks the replicas of <c>Quorate:QuorumUrls</c> over HTTP, which needs neither the database nor a broker.</summary>
/// <param name="options">The settings.</param>
/// <param name="ownTypes">The bodies that are not in the contracts.</param>
internal sealed class ReplicaClient(QuorateOptions options, IJsonTypeInfoResolver? ownTypes = null) : IDisposable
{
    public static readonly JsonSerializerOptions Json = JsonForms.Frozen(new(JsonSerializerDefaults.Web)
    {
        RespectRequiredConstructorParameters = true,
        RespectNullableAnnotations = true,
        TypeInfoResolver = ContractJson.Default,
    });

    private const int ResponseBytesMax = 1024 * 1024;

    private readonly JsonSerializerOptions _json = ownTypes is null
        ? Json
        : JsonForms.Frozen(new(Json) { TypeInfoResolver = JsonTypeInfoResolver.Combine(ContractJson.Default, ownTypes) });

    private readonly Token _serverToken = new(nameof(QuorateOptions.TokenFile), options.TokenFile);
    private readonly Token _witnessToken = new(nameof(QuorateOptions.WitnessTokenFile), options.WitnessTokenFile);
    private readonly HttpClient _client = new(Outbound.CreateHandler())
    {
        Timeout = Timeout.InfiniteTimeSpan,
        MaxResponseContentBufferSize = ResponseBytesMax,
    };

    /// <summary>The replicas that use the database.</summary>
    public IReadOnlyList<Uri> Servers { get; } = [.. options.QuorumAddresses().Where(address => address != options.WitnessAddress())];

    /// <summary>The replica that only votes, and that never receives the token for the others; null if there is none.</summary>
    public Uri? Witness { get; } = options.WitnessAddress();

    /// <summary>The servers, and then the witness.</summary>
    public IReadOnlyList<Uri> Addresses => Witness is null ? Servers : [.. Servers, Witness];

    /// <summary>Posts the body, or sends a GET without one. Cancellation is the time limit, and throws nothing.</summary>
    public async Task<ReplicaResponse<T>> SendAsync<T>(Uri replica, string route, object? body, CancellationToken limit) where T : class
    {
        Token token = replica == Witness ? _witnessToken : _serverToken;
        string url = replica.AbsoluteUri.TrimEnd('/') + route;
        try
        {
            using HttpRequestMessage request = new(body is null ? HttpMethod.Get : HttpMethod.Post, url);
            request.Content = body is null ? null : JsonContent.Create(body, _json.GetTypeInfo(body.GetType()));
            request.Headers.Authorization = token.Current;
            using HttpResponseMessage response = await _client.SendAsync(request, limit);
            if (response.IsSuccessStatusCode)
            {
                return await response.Content.ReadFromJsonAsync(_json.GetTypeInfo<T>(), limit) is { } read
                    ? new(read)
                    : new(null, $"{url} returned null");
            }

            string problem = $"{url} returned HTTP {(int)response.StatusCode}";
            if (response.StatusCode is not (HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden))
            {
                return new(null, problem);
            }

            token.Reread();
            return new(null, $"{problem}: {token.Advice}", IsRefused: true);
        }
        catch (Exception failure) when (failure is SettingsException or FormatException)
        {
            return new(null, $"{url}: {token.Advice}, and {failure.Message}", IsRefused: true);
        }
        catch (Exception failure) when (failure is HttpRequestException or JsonException or OperationCanceledException
            or InvalidOperationException)
        {
            // The last is thrown for a character set that does not exist.
            return new(null, $"{url}: {(failure is OperationCanceledException ? "timed out" : ConnectionFailure.TextOf(failure))}");
        }
    }

    public void Dispose() => _client.Dispose();

    /// <summary>The file is read again only after a refusal, so that a hung disk delays no heartbeat.</summary>
    private sealed class Token(string setting, string file)
    {
        private volatile AuthenticationHeaderValue? _header;

        public AuthenticationHeaderValue? Current => _header ?? Reread();

        public string Advice => $"Quorate:{setting} must name a file with a token of role node that this replica accepts";

        public AuthenticationHeaderValue? Reread() => _header = file.Length == 0 ? null : new("Bearer", SecretFile.Read(file));
    }
}
