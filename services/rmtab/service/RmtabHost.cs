using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Settings;
using Quorate.Rmtab.Service.Bus;
using Quorate.Rmtab.Service.Keeping;
using Quorate.Rmtab.Service.Locks;
using Quorate.Rmtab.Service.MountPoints;
using Quorate.Rmtab.Service.Tables;

namespace Quorate.Rmtab.Service;

/// <summary>Builds the rmtab service of one node.</summary>
public static class RmtabHost
{
    /// <summary>
    /// Requests at a time. Those that have clients told to reclaim their locks wait for each other, and each may take ten seconds for an address. The last
    /// look at an export of another service gets three in all, so it must not wait behind them.
    /// </summary>
    private const int RequestsMax = 100;

    /// <summary>A queue that nobody reads for this long is removed by the broker.</summary>
    private static readonly TimeSpan QueueExpiry = TimeSpan.FromMinutes(1);

    /// <summary>Puts it into a host.</summary>
    /// <param name="builder">Its configuration holds the section <c>Quorate</c>: Node, StateDirectory, Bus, RmtabFile, RmtabPollSeconds.</param>
    /// <param name="bus">A bus that several hosts of one process share; null makes one from the settings.</param>
    /// <exception cref="SettingsException">A setting is missing or wrong.</exception>
    public static void Configure(IHostApplicationBuilder builder, BusConnection? bus = null)
    {
        QuorateOptions options = QuorateSettings.Read(builder.Configuration, nameof(QuorateOptions.Node), nameof(QuorateOptions.StateDirectory));
        RmtabSettings settings = new()
        {
            Node = new NodeName(options.Node),
            StateDirectory = Path.GetFullPath(options.StateDirectory),
            TableFile = Path.GetFullPath(options.RmtabFile),
            PollInterval = TimeSpan.FromSeconds(options.RmtabPollSeconds),
        };

        IServiceCollection services = builder.Services;
        services.AddSingleton(settings);
        services.AddSingleton(new SystemTable(settings.TableFile));
        services.AddSingleton(new LockRecovery(new LockSettings { StateDirectory = Path.GetDirectoryName(settings.TableFile) ?? "/" }));
        services.AddSingleton<HeardTables>();
        services.AddSingleton<LeftBehind>();
        services.AddSingleton<Announcer>();
        services.AddSingleton<ExportKeeper>();
        services.AddSingleton<Func<string, IMountPoint>>(static provider => path => new MountPoint(provider.GetRequiredService<SystemTable>(), path));
        services.AddQuorateEndpoint(QueueNames.Rmtab(settings.Node), static endpoint => endpoint
            .OfOneLife(QueueExpiry, static () => { })
            .Bounds(prefetch: RequestsMax, concurrency: RequestsMax)
            .Handler<SyncRmtabHandler, SyncRmtab>());
        services.AddQuorateFanOut(QueueNames.Rmtab(settings.Node), static endpoint => endpoint
            .Handler<RmtabChangedHandler, RmtabChanged>()
            .Handler<RequestRmtabHandler, RequestRmtab>());
        services.AddQuorateBus(options, "rmtab", bus);
        services.AddSingleton<SettingsReader>();
        services.AddHostedService(static provider => provider.GetRequiredService<SettingsReader>());
        services.AddHostedService<TableWorker>();
        services.AddHostedService<StatdCallout>();
    }
}
