using System.Net;
using System.Text;
using System.Text.Json;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>Posts an alert as JSON.</summary>
internal static class AlertWebhook
{
    public static async Task<AlertFailure?> PostAsync(AlertTarget target, AlertView alert, CancellationToken ct)
    {
        Uri url = new(target.Url);
        // A redirect would turn the POST into a GET that looks successful. Tracing would export the secret in the URL.
        using HttpClient client = new(
            new SocketsHttpHandler { AllowAutoRedirect = false, ActivityHeadersPropagator = null, UseProxy = !url.IsLoopback });
        client.Timeout = Timeout.InfiniteTimeSpan;
        using HttpRequestMessage request = new(HttpMethod.Post, url);
        request.Content = new StringContent(JsonSerializer.Serialize(alert, JsonSerializerOptions.Web), Encoding.UTF8, "application/json");
        request.Headers.UserAgent.ParseAdd("quorate");
        request.Headers.Authorization = target.Token is { } token ? new("Bearer", token)
            : url.UserInfo.Length > 0 ? new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(Uri.UnescapeDataString(url.UserInfo))))
            : null;
        try
        {
            using HttpResponseMessage response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, ct);
            bool isRejected = response.StatusCode
                is HttpStatusCode.BadRequest or HttpStatusCode.RequestEntityTooLarge or HttpStatusCode.UnprocessableEntity;
            return response.IsSuccessStatusCode ? null : new($"HTTP status {(int)response.StatusCode}", isRejected);
        }
        catch (HttpRequestException failure)
        {
            return new(failure.GetBaseException().Message);
        }
    }
}
