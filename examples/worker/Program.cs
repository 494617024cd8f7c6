using MassTransit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Quorate.Client.MassTransit;
using Quorate.Contracts;
using Quorate.Examples.Worker;

if (args is not [var credentials, var service, var interval] || !ushort.TryParse(interval, out ushort seconds) || seconds == 0)
{
    Console.Error.WriteLine("usage: worker CREDENTIALS_FILE SERVICE SECONDS (1 to 65535)");
    return 2;
}

HostApplicationBuilder builder = Host.CreateApplicationBuilder();
builder.Services.AddMassTransit(bus =>
{
    bus.AddConsumer<TransitionLog>();
    bus.UsingQuorate("worker", BusCredentials.Load(credentials));
});
builder.Services.AddHostedService(services =>
    new RestartSchedule(services.GetRequiredService<IBus>(), ServiceName.Parse(service), TimeSpan.FromSeconds(seconds)));
await builder.Build().RunAsync();
return 0;
