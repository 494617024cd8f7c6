using MassTransit;
using Microsoft.Extensions.Hosting;
using Quorate.Client;
using Quorate.Client.MassTransit;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

namespace Quorate.Examples.Worker;

/// <summary>Restarts a service at intervals, if it is running.</summary>
internal sealed class RestartSchedule(IBus bus, ServiceName service, TimeSpan interval) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            await Task.Delay(interval, stoppingToken);
            try
            {
                if (await IsStartedAsync(stoppingToken))
                {
                    await RestartAsync(stoppingToken);
                }
            }
            catch (Exception failure) when (failure is QuorateException or MassTransitException)
            {
                Console.WriteLine($"failed: {failure.Message}");
            }
        }
    }

    private async Task<bool> IsStartedAsync(CancellationToken cancellation)
    {
        ServiceView view = await bus.CreateRequestClient<GetService>()
            .QueryAsync<GetService, ServiceView>(new() { Service = service }, cancellationToken: cancellation);
        Console.WriteLine($"query: {view.Name} is {view.State}, owner {view.Owner}");
        return view.State == ServiceState.Started;
    }

    private async Task RestartAsync(CancellationToken cancellation)
    {
        RestartService restart = new() { RequestId = $"worker-{Guid.NewGuid():N}", Service = service };
        CommandAnswered answer = await bus.CreateRequestClient<RestartService>().ExecuteAsync(restart, cancellationToken: cancellation);
        Console.WriteLine($"command: {answer.Result} for {answer.RequestId}: {string.Join("; ", answer.Reasons)}");
    }
}
