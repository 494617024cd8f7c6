using System.Net;
using Quorate.Hosting.Access;

namespace Quorate.Hosting.Timing;

/// <summary>Copies the <see cref="Alarm"/> of a quorum replica to this process, by a long poll.</summary>
internal static class AlarmFollower
{
    /// <summary>Responds with 200 as soon as there is an alarm, and with 204 after <see cref="PollTime"/> without one.</summary>
    public const string Route = "/alarm";

    public static readonly TimeSpan PollTime = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan ResponseTimeMax = TimeSpan.FromSeconds(2);

    /// <summary>Runs until cancelled. A replica that does not respond, or lacks the route, counts as an alarm.</summary>
    public static async Task RunAsync(Alarm alarm, Uri replica, CancellationToken stop)
    {
        SocketsHttpHandler handler = Outbound.CreateHandler();
        handler.ConnectTimeout = ResponseTimeMax;
        using HttpClient client = new(handler) { Timeout = PollTime + ResponseTimeMax };
        Uri url = new(replica.AbsoluteUri.TrimEnd('/') + Route);
        alarm.Arm();
        while (!stop.IsCancellationRequested)
        {
            if (!await StaysCalmAsync(client, url, stop))
            {
                alarm.Raise();
                await Task.Delay(Alarm.Duration / 5, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private static async Task<bool> StaysCalmAsync(HttpClient client, Uri url, CancellationToken stop)
    {
        try
        {
            using HttpResponseMessage response = await client.GetAsync(url, HttpCompletionOption.ResponseHeadersRead, stop);
            return response.StatusCode == HttpStatusCode.NoContent;
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
        {
            return false;
        }
    }
}
