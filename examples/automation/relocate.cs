#:project ../../clients/http/Quorate.Client.csproj
#:property PublishAot=false

// Relocates a service and prints its events until it runs on the target node. Outside this repository, replace the first line
// with "#:package Quorate.Client@VERSION".
// usage: QUORATE_API=https://HOST:PORT[,...] QUORATE_TOKEN=TOKEN dotnet run relocate.cs SERVICE NODE
using Quorate.Client;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

if (args is not [var service, var node] || Environment.GetEnvironmentVariable("QUORATE_API") is not { } addresses)
{
    Console.Error.WriteLine("usage: QUORATE_API=https://HOST:PORT dotnet run relocate.cs SERVICE NODE");
    return 2;
}

using CancellationTokenSource timeout = new(TimeSpan.FromMinutes(2));
try
{
    using QuorateHttpClient cluster = new(addresses.Split(','), new() { Token = Environment.GetEnvironmentVariable("QUORATE_TOKEN") });

    // The position is read first, so that the stream includes the events of the command.
    EventQuery events = new() { Service = service, After = await cluster.GetEventPositionAsync(timeout.Token) };
    CommandResult result = await cluster.RelocateAsync(service, node, cancellationToken: timeout.Token);
    if (result.Owner?.Value != node)
    {
        Console.Error.WriteLine($"{ServiceName.Parse(service)} runs on {result.Owner}, not on {node}");
        return 1;
    }

    await foreach (EventView received in cluster.FollowEventsAsync(events, timeout.Token))
    {
        Console.WriteLine(received.Text);
        if (received.ToMessage() is CommandAnswered answer && answer.RequestId == result.RequestId)
        {
            break;
        }
    }

    Console.WriteLine($"{ServiceName.Parse(service)} runs on {node}");
    return 0;
}
catch (Exception failure) when (failure is QuorateException or ArgumentException or OperationCanceledException)
{
    Console.Error.WriteLine(failure.Message);
    return 1;
}
