using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Quorate.Contracts;
using Quorate.Hosting.Access;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Crashing;
using Quorate.Hosting.Queries;
using Quorate.Hosting.Refusals;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Telemetry;
using Quorate.Hosting.Telemetry.Metrics;
using Quorate.Hosting.Timing;

namespace Quorate.Hosting;

/// <summary>Registers the bus, its endpoints and the log. Hosted services start in the order of registration.</summary>
public static class BusServices
{
    /// <summary>Adds the bus, senders, run-time endpoints, the probe, what is measured, and OTLP export where configured.</summary>
    /// <param name="services">The container.</param>
    /// <param name="options">The settings.</param>
    /// <param name="component">The service's name in telemetry: <c>quorum scheduler executor cli</c>.</param>
    /// <param name="shared">A bus that several hosts of one process use; its maker disposes it.</param>
    public static IServiceCollection AddQuorateBus(
        this IServiceCollection services, QuorateOptions options, string component, BusConnection? shared = null)
    {
        AddCommon(services, options);
        if (shared is not null)
        {
            services.AddSingleton(shared);
        }
        else
        {
            services.AddSingleton(provider => BusConnection.Create(options, provider.GetRequiredService<ILoggerFactory>()));
        }
        AddTelemetry(services, component);
        services.AddSingleton<IBusSender, BusSender>();
        services.AddSingleton<IBusEndpoints, BusEndpoints>();
        services.AddSingleton(provider => new RefusalFilter(
            provider.GetRequiredService<BusConnection>(), provider.GetRequiredService<MessageRaiser>(), component,
            provider.GetRequiredService<TimeProvider>(), provider.GetRequiredService<ILogger<RefusalFilter>>()));
        services.AddSingleton<QueryAnswering>().AddSingleton<QueryLanes>();
        services.AddHostedService(static provider => provider.GetRequiredService<BusHostedService>());
        services.AddSingleton(provider => new BusHostedService(
            provider.GetRequiredService<BusConnection>(), provider.GetServices<EndpointRegistration>(), provider.GetRequiredService<MessageRaiser>(), component,
            provider, provider.GetRequiredService<ICrashPoint>(), provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<BusHostedService>>()));
        services.AddSingleton(static provider => new BusProbe(
            provider.GetRequiredService<BusConnection>(), provider, provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<BusProbe>>()));
        services.AddHostedService(static provider => provider.GetRequiredService<BusProbe>());
        services.AddHostedService<OtlpExport>();
        return component == "quorum" ? services : services.AddHostedService<ReplicaAlarm>();
    }

    /// <summary>Adds a queue that this host consumes from the start; its handlers, machines and stores are registered with it.</summary>
    /// <param name="services">The container.</param>
    /// <param name="queue">Name without prefix, with version: <c>scheduler.v1</c>.</param>
    /// <param name="configure">What it consumes.</param>
    public static IServiceCollection AddQuorateEndpoint(this IServiceCollection services, string queue, Action<EndpointBuilder> configure)
    {
        EndpointBuilder builder = new(queue);
        configure(builder);
        foreach (Type type in builder.Services)
        {
            bool isMachine = typeof(MassTransit.StateMachine).IsAssignableFrom(type);
            services.TryAdd(new ServiceDescriptor(type, type, isMachine ? ServiceLifetime.Singleton : ServiceLifetime.Scoped));
        }
        services.AddSingleton(new EndpointRegistration(builder));
        return services;
    }

    /// <summary>Adds a queue of this process alone, so that every replica gets each event; it ends with the process.</summary>
    public static IServiceCollection AddQuorateFanOut(this IServiceCollection services, string name, Action<EndpointBuilder> configure) =>
        services.AddQuorateEndpoint($"{name}.{Guid.NewGuid():N}", builder => configure(builder.Temporary()));

    /// <summary>One line for each log event, UTC, with the event's number: made to be searched.</summary>
    public static ILoggingBuilder AddQuorateConsole(this ILoggingBuilder logging)
    {
        // A line for each request (a heartbeat is one) would bury what an operator looks for.
        logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
        logging.AddSimpleConsole(static console =>
        {
            console.SingleLine = true;
            console.UseUtcTimestamp = true;
            console.IncludeScopes = false;
            console.TimestampFormat = Processes.LogLayout.TimestampFormat;
            console.ColorBehavior = LoggerColorBehavior.Disabled;
        });
        return Processes.Systemd.LogsToJournal() ? logging.AddSystemdConsole() : logging;
    }

    internal static void AddTelemetry(IServiceCollection services, string component)
    {
        services.AddMetrics();
        services.AddSingleton(provider => new Instruments(provider.GetRequiredService<IMeterFactory>(), component));
        services.AddSingleton<Gauges>();
        services.AddSingleton<Exposition>();
        services.AddSingleton(provider => new MessageRaiser(
            provider.GetRequiredService<IBusSender>(), provider.GetRequiredService<Instruments>(),
            provider.GetRequiredService<TimeProvider>())
        {
            OwnNode = BusTraffic.IsOnNode(component) ? new NodeName(provider.GetRequiredService<QuorateOptions>().Node) : null,
        });
    }

    internal static void AddCommon(IServiceCollection services, QuorateOptions options)
    {
        QuorateSettings.Check(options);
        services.TryAddSingleton(options);
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton(static provider => new Alarm(provider.GetRequiredService<TimeProvider>()));
        services.TryAddSingleton<ICrashPoint, NoCrashPoint>();
    }
}
