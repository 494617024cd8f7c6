using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Quorate.Hosting.Crashing;
using Quorate.Hosting.Database;
using Quorate.Hosting.Locks;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Parked;
using Quorate.Hosting.Replies;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Telemetry;
using Quorate.Hosting.Telemetry.Metrics;
using Quorate.Hosting.Timing;

namespace Quorate.Hosting;

/// <summary>
/// What the shells put into their containers. Hosted services start in the order of registration: call
/// <see cref="AddQuorateDatabase"/> first, then the endpoints and the bus of <see cref="BusServices"/>, then the service's own.
/// </summary>
public static class QuorateServices
{
    /// <summary>Adds database, locks, unit of work, outbox and its dispatcher; tables are brought up to date at start.</summary>
    /// <param name="services">The container.</param>
    /// <param name="options">The settings; <c>Database</c> is used unless <paramref name="shared"/> is given.</param>
    /// <param name="prefix">The service's table prefix, e.g. <c>scheduler</c>.</param>
    /// <param name="migrations">The service's own tables, forward only.</param>
    /// <param name="shared">A database that several hosts of one process use; its maker disposes it.</param>
    public static IServiceCollection AddQuorateDatabase(
        this IServiceCollection services, QuorateOptions options, string prefix, IReadOnlyList<string> migrations, IDatabase? shared = null)
    {
        services.TryAddSingleton<TimeProvider>(new DatabaseClock(TimeProvider.System));
        BusServices.AddCommon(services, options);
        TablePrefix tables = new(prefix);
        services.AddSingleton(tables);
        if (shared is not null)
        {
            // Given as an instance, the container does not dispose it.
            services.AddSingleton(shared);
        }
        else
        {
            services.AddSingleton(provider => DatabaseFactory.Create(
                options.Database, provider.GetRequiredService<TimeProvider>(), provider.GetService<ILogger<PostgresDatabase>>(),
                options.DatabaseFile, new(provider.GetRequiredService<Alarm>(), IsDetector: prefix == "quorum")));
        }
        services.AddSingleton<IDistributedLockProvider>(static provider => provider.GetRequiredService<IDatabase>().Locks);
        services.AddSingleton<OutboxSignal>();
        services.AddSingleton(static provider => new UnitOfWorkFactory(
            provider.GetRequiredService<IDatabase>(), provider.GetRequiredService<TablePrefix>(), provider.GetRequiredService<OutboxSignal>(),
            provider.GetRequiredService<ICrashPoint>(), provider.GetRequiredService<TimeProvider>()));
        services.AddScoped(static provider => provider.GetRequiredService<UnitOfWorkFactory>().Create());
        services.AddSingleton(new MigrationSet($"{prefix} bus", tables.Migrations));
        services.AddSingleton(new MigrationSet(prefix, migrations));
        services.AddHostedService<DatabaseStartup>();
        services.AddSingleton<DatabaseOrigin>();
        services.AddHostedService<OutboxDispatcher>();
        services.AddHostedService<ReplyDispatcher>();
        services.AddSingleton<IGaugeSource, OutboxGauges>();
        services.AddSingleton<ReplicationCheck>();
        services.AddSingleton<IDegradation>(static provider => provider.GetRequiredService<ReplicationCheck>());
        services.AddHostedService(static provider => provider.GetRequiredService<ReplicationCheck>());
        return services;
    }

    /// <summary>Adds migrations that run on PostgreSQL only. Call it after <see cref="AddQuorateDatabase"/>.</summary>
    public static IServiceCollection AddQuoratePostgresMigrations(
        this IServiceCollection services, string owner, IReadOnlyList<string> migrations) =>
        services.AddSingleton(new MigrationSet(owner, migrations) { IsPostgreSqlOnly = true });

    /// <summary>Adds what looks after parked messages, and the watch over them. Needs database and bus.</summary>
    /// <param name="services">The container.</param>
    /// <param name="component">Who raises it when messages are parked.</param>
    /// <param name="queues">The cluster's queues at this moment, without prefix.</param>
    public static IServiceCollection AddQuorateParkedMessages(
        this IServiceCollection services, string component, Func<IServiceProvider, CancellationToken, Task<IReadOnlyList<string>>> queues)
    {
        services.AddSingleton(static provider => new ParkedMessages(
            provider.GetRequiredService<IDatabase>(), provider.GetRequiredService<QuorateOptions>(), provider.GetRequiredService<ILogger<ParkedMessages>>()));
        services.AddSingleton(provider => new ParkedWatch(
            provider.GetRequiredService<ParkedMessages>(), token => queues(provider, token), provider.GetRequiredService<MessageRaiser>(), component,
            provider.GetRequiredService<TimeProvider>(), provider.GetRequiredService<ILogger<ParkedWatch>>())
        {
            Alarm = provider.GetRequiredService<Alarm>(),
        });
        services.AddSingleton<IDegradation>(static provider => provider.GetRequiredService<ParkedWatch>());
        services.AddSingleton<IGaugeSource>(static provider => provider.GetRequiredService<ParkedWatch>());
        services.AddHostedService(static provider => provider.GetRequiredService<ParkedWatch>());
        return services;
    }
}
