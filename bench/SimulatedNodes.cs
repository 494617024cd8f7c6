using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Quorate.Contracts;
using Quorate.Hosting;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Settings;

namespace Quorate.Bench;

/// <summary>The executors of scale.py, on one broker connection. Prints each start, and kills the nodes named on standard input.</summary>
internal static class SimulatedNodes
{
    /// <summary>Returns 0 at the end of the input, and 1 as soon as a lease expires.</summary>
    public static async Task<int> RunAsync(string bus, string quorumUrls, string[] names)
    {
        QuorateOptions options = new() { Bus = bus, QuorumUrls = quorumUrls };
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddQuorateBus(options, "executor");
        using IHost host = builder.Build();
        await host.StartAsync();
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        IBusSender sender = host.Services.GetRequiredService<IBusSender>();
        Dictionary<string, SimulatedExecutor> nodes =
            names.ToDictionary(name => name, name => new SimulatedExecutor(new NodeName(name), sender, http, options.QuorumAddresses()));
        foreach (SimulatedExecutor node in nodes.Values)
        {
            await node.ConnectAsync(host.Services.GetRequiredService<IBusEndpoints>());
        }

        Task<bool> input = Task.Run(() =>
        {
            while (Console.ReadLine() is { } name)
            {
                nodes[name].Kill();
            }

            return false;
        });
        await foreach (Task<bool> ended in Task.WhenEach(nodes.Values.Select(node => node.RunAsync()).Append(input)))
        {
            if (!await ended)
            {
                break;
            }
        }

        return input.IsCompleted ? 0 : 1;
    }
}
