using System.Collections.Concurrent;
using MassTransit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Quorate.Client.MassTransit;
using Quorate.Contracts.V1;

namespace Quorate.Tests.Integration.Access;

/// <summary>A user's program with a started bus.</summary>
internal sealed class MassTransitProgram : IAsyncDisposable
{
    private readonly ServiceProvider _services;

    private MassTransitProgram(Action<IBusRegistrationConfigurator> register) => _services = new ServiceCollection()
        .AddLogging(logging => logging.AddProvider(Log)).AddSingleton(Events).AddMassTransit(register).BuildServiceProvider();

    public Everything Log { get; } = new();

    public ConcurrentQueue<ServiceTransitioned> Events { get; } = new();

    public IBusControl Bus => _services.GetRequiredService<IBusControl>();

    /// <summary>With MassTransit's defaults.</summary>
    public static Task<MassTransitProgram> StartPlainAsync(string address) =>
        StartAsync(bus => bus.UsingRabbitMq((_, rabbit) => rabbit.Host(new Uri(address))));

    public static Task<MassTransitProgram> StartAsync(BusCredentials credentials) => StartAsync(bus =>
    {
        bus.AddConsumer<TransitionConsumer>();
        bus.UsingQuorate($"{Guid.NewGuid():N}", credentials);
    });

    public async ValueTask DisposeAsync()
    {
        await Bus.StopAsync().WaitAsync(TimeSpan.FromMinutes(1));
        await _services.DisposeAsync();
    }

    private static async Task<MassTransitProgram> StartAsync(Action<IBusRegistrationConfigurator> register)
    {
        MassTransitProgram program = new(register);
        await program.Bus.StartAsync(TimeSpan.FromMinutes(1));
        return program;
    }

    internal sealed class TransitionConsumer(ConcurrentQueue<ServiceTransitioned> events) : IConsumer<ServiceTransitioned>
    {
        public Task Consume(ConsumeContext<ServiceTransitioned> context)
        {
            events.Enqueue(context.Message);
            return Task.CompletedTask;
        }
    }
}
