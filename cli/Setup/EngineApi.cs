using System.Net.Http.Json;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Quorate.Cli.Api;

namespace Quorate.Cli.Setup;

/// <summary>Calls the JSON APIs of etcd and Patroni, authenticated by this server's certificate.</summary>
internal static class EngineApi
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(20);

    public static async Task<JsonNode> SendAsync(HttpMethod method, string url, JsonObject? body, CancellationToken cancellation)
    {
        using X509Certificate2 certificate = MachineStore.Certificate();
        SocketsHttpHandler handler = new() { UseProxy = false };
        handler.SslOptions.CertificateChainPolicy = InstalledCluster.TrustOnly(MachineStore.Cluster().Authority);
        handler.SslOptions.LocalCertificateSelectionCallback = (_, _, _, _, _) => certificate;
        using HttpClient client = new(handler) { Timeout = ResponseTimeout };
        using HttpRequestMessage request = new(method, url) { Content = body is null ? null : new StringContent(body.ToJsonString()) };
        using HttpResponseMessage response = await client.SendAsync(request, cancellation);
        return response.IsSuccessStatusCode ? await response.Content.ReadFromJsonAsync<JsonNode>(cancellation) ?? new JsonObject()
            : throw new IOException($"{url} returned {(int)response.StatusCode}: {await response.Content.ReadAsStringAsync(cancellation)}");
    }

    /// <summary>The elements of a JSON array that may be missing.</summary>
    public static JsonNode[] Items(JsonNode? array) => [.. array?.AsArray().OfType<JsonNode>() ?? []];
}
