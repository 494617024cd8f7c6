using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Quorate.Cli.Api;

namespace Quorate.Cli.Setup;

/// <summary>Calls the JSON APIs of etcd and Patroni, authenticated by this server's certificate.</summary>
internal static class EngineApi
{
    /// <summary>Appended to the connection string of a check.</summary>
    public const string DatabaseTimeouts = ";Pooling=false;Timeout=4;Command Timeout=4;Cancellation Timeout=-1";

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(4);

    public static async Task<JsonNode> SendAsync(HttpMethod method, string url, JsonObject? body, CancellationToken cancellation) =>
        JsonNode.Parse(await RequestAsync(method, url, body, ResponseTimeout, cancellation)) ?? new JsonObject();

    /// <summary>For a request whose response is not JSON.</summary>
    public static Task PostAsync(string url, JsonObject body, CancellationToken cancellation) =>
        RequestAsync(HttpMethod.Post, url, body, ResponseTimeout, cancellation);

    /// <summary>A GET, or with a body a POST. Null unless it succeeds within seconds.</summary>
    public static async Task<JsonNode?> ProbeAsync(string url, JsonObject? body, CancellationToken cancellation)
    {
        try
        {
            return JsonNode.Parse(
                await RequestAsync(body is null ? HttpMethod.Get : HttpMethod.Post, url, body, ProbeTimeout, cancellation));
        }
        catch (Exception failure) when (SetupException.IsExpected(failure))
        {
            return null;
        }
    }

    /// <summary>The elements of a JSON array that may be missing.</summary>
    public static JsonNode[] Items(JsonNode? array) => [.. array?.AsArray().OfType<JsonNode>() ?? []];

    private static async Task<string> RequestAsync(
        HttpMethod method, string url, JsonObject? body, TimeSpan timeout, CancellationToken cancellation)
    {
        using X509Certificate2 certificate = MachineStore.Certificate();
        using HttpClient client = CreateClient(timeout, certificate);
        return await RequestAsync(client, method, url, body, cancellation);
    }

    /// <param name="timeout">Of each request.</param>
    /// <param name="certificate">Null reads the current one for each connection.</param>
    public static HttpClient CreateClient(TimeSpan timeout, X509Certificate2? certificate = null)
    {
        SocketsHttpHandler handler = new() { UseProxy = false, ConnectTimeout = timeout };
        handler.SslOptions.CertificateChainPolicy = InstalledCluster.TrustOnly(MachineStore.Cluster().Authority);
        handler.SslOptions.LocalCertificateSelectionCallback = (_, _, _, _, _) => certificate ?? MachineStore.Certificate();
        return new(handler) { Timeout = timeout };
    }

    public static async Task<string> RequestAsync(
        HttpClient client, HttpMethod method, string url, JsonObject? body, CancellationToken cancellation)
    {
        using HttpRequestMessage request = new(method, url) { Content = body is null ? null : new StringContent(body.ToJsonString()) };
        using HttpResponseMessage response = await client.SendAsync(request, cancellation);
        string text = await response.Content.ReadAsStringAsync(cancellation);
        return response.IsSuccessStatusCode ? text : throw new IOException($"{url} returned {(int)response.StatusCode}: {text}");
    }
}
