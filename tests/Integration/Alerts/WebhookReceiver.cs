using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Quorate.Contracts.Views;

namespace Quorate.Tests.Integration.Alerts;

/// <summary>An HTTP server on loopback that records the alerts posted to it.</summary>
internal sealed class WebhookReceiver(WebApplication app) : IAsyncDisposable
{
    public const int Hang = 0;

    public ConcurrentQueue<AlertView> Received { get; } = new();

    public string? Authorization { get; private set; }

    public string Url => $"{app.Urls.Single()}/secret";

    /// <summary>Responds with these status codes, and afterwards with 200.</summary>
    public static async Task<WebhookReceiver> StartAsync(params int[] statuses)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        WebApplication server = builder.Build();
        WebhookReceiver receiver = new(server);
        ConcurrentQueue<int> planned = new(statuses);
        server.Urls.Add("http://127.0.0.1:0");
        server.MapPost("/secret", async (AlertView alert, HttpContext http) =>
        {
            int status = planned.TryDequeue(out int next) ? next : StatusCodes.Status200OK;
            receiver.Authorization = http.Request.Headers.Authorization;
            receiver.Received.Enqueue(alert);
            await Task.Delay(status == Hang ? Timeout.Infinite : 0, http.RequestAborted);
            return Results.StatusCode(status);
        });
        await server.StartAsync();
        return receiver;
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();
}
