using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;
using Quorate.Contracts.V1;
using Quorate.Hosting;
using Quorate.Quorum.Service;

namespace Quorate.Tests.Integration.Quorum;

/// <summary>A quorum replica whose database refuses connections from its start on.</summary>
internal static class ReplicaWithoutDatabase
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>Starts the replica on a state directory, sends it one heartbeat, and stops it.</summary>
    public static async Task<HeartbeatAnswer?> AskAsync(string state, NodeHeartbeat heartbeat)
    {
        using Socket closed = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        string file = Path.Combine(state, "cluster.conf");
        await File.WriteAllTextAsync(
            file, """<cluster name="test" config_version="1"><clusternodes><clusternode name="n3" nodeid="3"/></clusternodes></cluster>""");
        WebApplicationBuilder builder = ProgramBuilder.Web(
        [
            $"--Quorate:ConfigurationFile={file}", $"--Quorate:StateDirectory={state}", "--Quorate:Replica=quorum1",
            $"--Quorate:Database=Host={closed.LocalEndPoint};Username=quorate", "--Quorate:Urls=http://127.0.0.1:0",
        ]);
        builder.Logging.ClearProviders();
        QuorumHost.Configure(builder);
        await using WebApplication app = builder.Build();
        QuorumHost.Map(app);

        using CancellationTokenSource stop = new(Timeout);
        Task<int> running = ProgramRun.RunAsync(app, "quorum", stop.Token);
        string? address;
        while ((address = app.Urls.ToArray().FirstOrDefault()) is null || address.EndsWith(":0", StringComparison.Ordinal))
        {
            await Task.Delay(PollInterval, stop.Token);
        }

        using HttpClient http = new();
        using HttpResponseMessage response = await http.PostAsJsonAsync($"{address}/heartbeats", heartbeat, stop.Token);
        await stop.CancelAsync();
        Assert.Equal(0, await running);
        return await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<HeartbeatAnswer>();
    }
}
