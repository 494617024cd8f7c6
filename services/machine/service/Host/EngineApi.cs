using System.Text.Json.Nodes;

namespace Quorate.Machine.Service.Host;

/// <summary>Calls Patroni's JSON API and the health checks, authenticated by this server's certificate.</summary>
internal static class EngineApi
{
    public static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(30);
    public static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(4);

    public static async Task<JsonNode> SendAsync(
        HttpMethod method, string url, JsonObject? body, LocalMachine machine, TimeSpan? timeout = null) =>
        JsonNode.Parse(await RequestAsync(method, url, body, machine, timeout)) ?? new JsonObject();

    /// <summary>Null unless a GET succeeds within seconds.</summary>
    public static Task<JsonNode?> ProbeAsync(string url, LocalMachine machine) =>
        SendAsync(HttpMethod.Get, url, null, machine, ProbeTimeout).OrNullAsync();

    /// <summary>The elements of a JSON array that may be missing.</summary>
    public static JsonNode[] Items(JsonNode? array) => [.. array?.AsArray().OfType<JsonNode>() ?? []];

    public static Task<string> RequestAsync(
        HttpMethod method, string url, JsonObject? body, LocalMachine machine, TimeSpan? timeout = null) =>
        machine.WithinAsync(timeout ?? ResponseTimeout, async limit =>
        {
            using HttpRequestMessage request = new(method, url) { Content = body is null ? null : new StringContent(body.ToJsonString()) };
            using HttpResponseMessage response = await machine.Host.Http.SendAsync(request, limit);
            string text = await response.Content.ReadAsStringAsync(limit);
            return response.IsSuccessStatusCode ? text : throw new IOException($"{url} returned {(int)response.StatusCode}: {text}");
        });
}
