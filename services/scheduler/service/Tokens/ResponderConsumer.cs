using System.Reflection;
using Quorate.Contracts;
using Quorate.Contracts.Commands;
using Quorate.Contracts.V1;
using Quorate.Hosting;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Outbox;
using EndpointBuilder = Quorate.Hosting.Bus.EndpointBuilder;

namespace Quorate.Scheduler.Service.Tokens;

/// <summary>Passes a command of the responders' queue to <see cref="ResponderCommands"/>.</summary>
internal sealed class ResponderConsumer<T>(ResponderCommands commands) : InboxConsumer<T> where T : class, ICommand
{
    public override Task PrepareAsync(T message, Delivery delivery, CancellationToken cancellationToken) =>
        commands.PrepareAsync(message, delivery, cancellationToken);

    public override Task HandleAsync(T message, Delivery delivery, UnitOfWork work, CancellationToken cancellationToken) =>
        commands.ExecuteAsync(work, message, cancellationToken);
}

/// <summary>The responders' queue. It takes every command, so that one that is not permitted gets a response.</summary>
internal static class ResponderQueue
{
    public static void Add(IServiceCollection services) => services.AddTransient<ResponderCommands>().AddQuorateEndpoint(
        QueueNames.SchedulerResponders,
        static endpoint =>
        {
            MethodInfo consume = new Action<EndpointBuilder>(Consume<EnableService>).Method.GetGenericMethodDefinition();
            foreach (Type message in CommandCatalogue.All.Select(command => command.Message).Distinct())
            {
                consume.MakeGenericMethod(message).Invoke(null, [endpoint]);
            }
        });

    private static void Consume<T>(EndpointBuilder endpoint) where T : class, ICommand =>
        endpoint.UnboundConsumer<ResponderConsumer<T>, T>();
}
