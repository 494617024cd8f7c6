using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Serialization.Metadata;
using Quorate.Contracts;

namespace Quorate.Client.Http;

/// <summary>Sends a request to the first scheduler that responds, beginning with the one that responded last.</summary>
/// <remarks>Trying the next address is safe for commands too, because a request id is executed only once.</remarks>
internal sealed class HttpTransport : IDisposable
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    private readonly HttpOptions _options;
    private readonly string[] _addresses;
    private readonly AuthenticationHeaderValue? _token;
    private readonly HttpClient _client;
    private volatile int _preferred;

    public HttpTransport(IEnumerable<string> addresses, HttpOptions options)
    {
        ArgumentNullException.ThrowIfNull(addresses);
        _options = options;
        _addresses = [.. addresses.Select(static text =>
            Uri.TryCreate(text, UriKind.Absolute, out Uri? address) && address.Scheme is "http" or "https"
                ? address.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped).TrimEnd('/')
                : throw new ArgumentException($"'{text}' is not an address like https://alpha:8080", nameof(addresses)))];
        if (_addresses.Length == 0)
        {
            throw new ArgumentException("at least one address is required", nameof(addresses));
        }

        if (options is { Handler: not null, CertificateAuthority: not null })
        {
            throw new ArgumentException("set Handler or CertificateAuthority, not both", nameof(options));
        }

        // A token that was read from a file ends with a line break.
        if (options.Token?.Trim() is { Length: > 0 } token)
        {
            _token = token.All(static letter => letter is > ' ' and <= '~')
                ? new AuthenticationHeaderValue("Bearer", token)
                : throw new ArgumentException("the token contains a space or a character that is not ASCII", nameof(options));
        }

        _client = new HttpClient(options.Handler ?? CreateHandler(options.CertificateAuthority)) { Timeout = Timeout.InfiniteTimeSpan };
        if (options.Login is { Length: > 0 } login)
        {
            _client.DefaultRequestHeaders.Add(ReportedLogins.Header, Uri.EscapeDataString(login));
        }
    }

    public TimeSpan RequestTimeout => _options.RequestTimeout;

    /// <summary>Trusts one certificate authority instead of the system's.</summary>
    public static X509ChainPolicy TrustOnly(string pem)
    {
        X509ChainPolicy policy = TrustOnly(X509Certificate2.CreateFromPem(pem));
        // During a rotation, a second authority follows the first.
        policy.CustomTrustStore.ImportFromPem(pem.AsSpan(PemEncoding.Find(pem).Location.End));
        return policy;
    }

    public static X509ChainPolicy TrustOnly(X509Certificate2 authority)
    {
        X509ChainPolicy policy = Offline();
        policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        policy.CustomTrustStore.Add(authority);
        return policy;
    }

    public void Dispose() => _client.Dispose();

    /// <summary>Makes the next request begin with another scheduler.</summary>
    public void PreferNext() => _preferred = (_preferred + 1) % _addresses.Length;

    public Task<T> GetAsync<T>(string path, JsonTypeInfo<T> shape, CancellationToken cancellation) =>
        RequestAsync(HttpMethod.Get, path, null, shape, RequestTimeout, cancellation);

    /// <summary>Reads a response with status 200, and throws the exception of any other status.</summary>
    public async Task<T> RequestAsync<T>(
        HttpMethod method, string path, byte[]? content, JsonTypeInfo<T> shape, TimeSpan timeout, CancellationToken cancellation)
    {
        using HttpResponseMessage response = await SendAsync(method, path, content, timeout, cancellation).ConfigureAwait(false);
        string body = await response.Content.ReadAsStringAsync(cancellation).ConfigureAwait(false);
        return response.StatusCode == HttpStatusCode.OK
            ? ApiResponse.Read(body, shape, response)
            : throw ApiResponse.Failure(response, body);
    }

    /// <summary>Posts a command. The scheduler waits up to <paramref name="wait"/> for the result; with null, it only accepts it.</summary>
    public async Task<CommandReply> PostAsync(CommandRoute route, TimeSpan? wait, CancellationToken cancellation)
    {
        string path = route.SynchronousTimeout is null && wait is { } time
            ? ApiPath.Of(route.Path, ("wait", Math.Round(time.TotalSeconds, 3)))
            : route.Path;
        TimeSpan timeout = (route.SynchronousTimeout ?? wait ?? TimeSpan.Zero) + RequestTimeout;
        using HttpResponseMessage response =
            await SendAsync(HttpMethod.Post, path, route.Body, timeout, cancellation).ConfigureAwait(false);
        return ApiResponse.ReadReply(response, await response.Content.ReadAsStringAsync(cancellation).ConfigureAwait(false), route);
    }

    /// <summary>Tries each address once, for <paramref name="timeout"/>.</summary>
    /// <exception cref="ClusterUnavailableException">No scheduler responded.</exception>
    /// <exception cref="AccessDeniedException">The response is 401 or 403.</exception>
    public async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string path, byte[]? body, TimeSpan timeout, CancellationToken cancellation,
        HttpCompletionOption completion = HttpCompletionOption.ResponseContentRead, Action<HttpRequestHeaders>? prepare = null)
    {
        List<string> tried = [];
        Exception? last = null;
        for (int index = _preferred; tried.Count < _addresses.Length; index = (index + 1) % _addresses.Length)
        {
            using var bound = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            bound.CancelAfter(timeout);
            using HttpRequestMessage request = new(method, $"{_addresses[index]}/{path}");
            request.Headers.Authorization = _token;
            prepare?.Invoke(request.Headers);
            if (body is not null)
            {
                request.Content = new ByteArrayContent(body) { Headers = { ContentType = new MediaTypeHeaderValue("application/json") } };
            }

            try
            {
                HttpResponseMessage response = await _client.SendAsync(request, completion, bound.Token).ConfigureAwait(false);
                // A scheduler can be cut off from the database while the others are not.
                _preferred = response.StatusCode >= HttpStatusCode.InternalServerError ? (index + 1) % _addresses.Length : index;
                await ThrowIfDeniedAsync(response, bound.Token).ConfigureAwait(false);
                return response;
            }
            catch (HttpRequestException unreachable)
            {
                // For a refused certificate, the outer message only refers to the inner exception.
                last = unreachable.HttpRequestError == HttpRequestError.SecureConnectionError
                    ? unreachable.GetBaseException()
                    : unreachable;
                tried.Add($"{_addresses[index]} ({last.Message})");
            }
            catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
            {
                string when = bound.IsCancellationRequested ? $"after {timeout.TotalSeconds:0.#} s" : "while connecting";
                tried.Add($"{_addresses[index]} (timed out {when})");
            }
        }

        throw new ClusterUnavailableException($"no response from {string.Join(", ", tried)}; {_options.AddressAdvice}", last);
    }

    private static SocketsHttpHandler CreateHandler(X509Certificate2? authority) => new()
    {
        ConnectTimeout = ConnectTimeout,
        UseProxy = false,
        SslOptions = { CertificateChainPolicy = authority is null ? Offline() : TrustOnly(authority) },
    };

    /// <summary>By default, a missing issuer is fetched from a URL that the peer chooses.</summary>
    private static X509ChainPolicy Offline() => new() { RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true };

    private async Task ThrowIfDeniedAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        if (response.StatusCode is not (HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden))
        {
            return;
        }

        using HttpResponseMessage denial = response;
        string reason = ApiResponse.Reason(await denial.Content.ReadAsStringAsync(cancellation).ConfigureAwait(false));
        string what = denial.StatusCode == HttpStatusCode.Forbidden ? "denied permission"
            : _token is not null ? "rejected the token"
            : $"asks for a token and none was given: {_options.TokenAdvice}";
        throw new AccessDeniedException(
            $"{denial.RequestMessage?.RequestUri?.GetLeftPart(UriPartial.Authority)} {what}{(reason.Length > 0 ? $" ({reason})" : "")}");
    }
}
