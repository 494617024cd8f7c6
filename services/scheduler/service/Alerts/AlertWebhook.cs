using System.Net;
using System.Text;
using System.Text.Json;
using Quorate.Hosting.Access;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>Posts a document as JSON.</summary>
internal static class AlertWebhook
{
    /// <remarks>The body of the response is not shown, because it can quote a secret in the URL.</remarks>
    public static async Task<AlertOutcome> PostAsync(Uri url, string? token, object document, CancellationToken ct)
    {
        // A redirect would turn the POST into a GET that looks successful. Tracing would export the secret in the URL.
        SocketsHttpHandler handler = Outbound.CreateHandler();
        (handler.ActivityHeadersPropagator, handler.UseProxy) = (null, !url.IsLoopback);
        using HttpClient client = new(handler);
        client.Timeout = Timeout.InfiniteTimeSpan;
        using HttpRequestMessage request = new(HttpMethod.Post, url);
        request.Content =
            new StringContent(JsonSerializer.Serialize(document, JsonSerializerOptions.Web), Encoding.UTF8, "application/json");
        request.Headers.UserAgent.ParseAdd("quorate");
        request.Headers.Authorization = token is not null ? new("Bearer", token)
            : url.UserInfo.Length > 0 ? new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(Uri.UnescapeDataString(url.UserInfo))))
            : null;
        using HttpResponseMessage response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, ct);
        return new(
            $"HTTP status {(int)response.StatusCode} {response.ReasonPhrase}".TrimEnd(), response.IsSuccessStatusCode,
            response.StatusCode is HttpStatusCode.BadRequest or HttpStatusCode.RequestEntityTooLarge or HttpStatusCode.UnprocessableEntity);
    }
}
