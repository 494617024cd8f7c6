using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting;
using Quorate.Hosting.Access;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Database;
using Quorate.Hosting.Json;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Telemetry;
using Quorate.Hosting.Telemetry.Metrics;
using Quorate.Model.Configuration;
using Quorate.Quorum.Core;
using Quorate.Quorum.Drivers;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Failsafe;
using Quorate.Quorum.Service.Fencing;
using Quorate.Quorum.Service.Maintenance;
using Quorate.Quorum.Service.Orders;
using Quorate.Quorum.Service.Peers;
using Quorate.Quorum.Service.Position;
using Quorate.Quorum.Service.Restraints;
using Quorate.Quorum.Service.Store;
using Quorate.Quorum.Service.Takeovers;
using Quorate.Quorum.Service.Witnesses;

namespace Quorate.Quorum.Service;

/// <summary>Builds a quorum replica: the same for its own process and for the one-process demo.</summary>
public static class QuorumHost
{
    /// <summary>The queue of all replicas.</summary>
    public const string Queue = QueueNames.Quorum;

    /// <summary>The queue of all replicas for what is said again anyway.</summary>
    public const string HintQueue = QueueNames.QuorumHints;

    private const int Prefetch = 500;
    private const int Concurrency = 100;

    /// <summary>Adds everything a replica needs.</summary>
    /// <param name="builder">Its section <c>Quorate</c> gives the settings: ConfigurationFile, Database, Bus, Replica, TtlMilliseconds, StateDirectory.</param>
    /// <param name="database">One that several hosts of this process share; null opens <c>Quorate:Database</c>.</param>
    /// <param name="bus">One that several hosts of this process share; null connects <c>Quorate:Bus</c>.</param>
    /// <exception cref="SettingsException">A setting or the configuration cannot be used; the message says every reason.</exception>
    public static void Configure(WebApplicationBuilder builder, IDatabase? database = null, BusConnection? bus = null)
    {
        if (WitnessHost.TryConfigure(builder))
        {
            return;
        }

        List<string> required = [nameof(QuorateOptions.ConfigurationFile)];
        if (database is null)
        {
            required.Add(nameof(QuorateOptions.Database));
        }

        QuorateOptions options = QuorateSettings.Read(builder.Configuration, required);
        ClusterConfiguration cluster = ConfigurationFile.Read(options.ConfigurationFile, out string text);
        QuorumTiming timing = QuorumTiming.For(QuorumTiming.ChooseTtl(options.TtlMilliseconds, cluster.Quorum.Token));
        if (timing.FindProblems() is { IsEmpty: false } problems)
        {
            throw new SettingsException([.. problems]);
        }

        if (options.Urls.Length > 0)
        {
            builder.WebHost.UseUrls(options.Urls);
        }

        IServiceCollection services = builder.Services;
        ReplicaHttp.Add(services, options, ContractJson.Default);

        // Before the services that wait for the database.
        services.AddHostedService(provider => provider.GetRequiredService<PowerDebts>());
        int firstOwn = services.Count;
        services.AddQuorateDatabase(options, QuorumTables.Prefix, QuorumTables.Migrations, database);
        services.AddSingleton(new ActiveConfiguration(cluster, text, isPair: options.PairFenceFile.Length > 0, options.RideThroughSeconds));
        services.AddHostedService<ConfigurationStartup>();
        services.AddSingleton(new ReplicaTiming(timing, followsConfiguration: options.TtlMilliseconds is null));
        PositionFile file = new(options.StateDirectory);
        ArbiterSight remembered = file.Read();
        services.AddSingleton<IQuorumStore, SqlQuorumStore>();
        services.AddSingleton<IPositionFile>(file);
        services.AddSingleton(_ =>
        {
            ReplicaView view = new();
            view.Note(remembered);
            return view;
        });
        services.AddSingleton<PositionKeeper>();
        services.AddSingleton<IDegradation>(static provider => provider.GetRequiredService<PositionKeeper>());
        services.AddSingleton<IGaugeSource, QuorumGauges>();
        services.AddSingleton(provider =>
        {
            BusProbe? probe = provider.GetService<BusProbe>();
            HeartbeatIntake intake = ActivatorUtilities.CreateInstance<HeartbeatIntake>(provider, () => probe is { IsAlive: true });
            intake.GatherTime = timing.GatherTime;
            return intake;
        });
        AddFencing(services, options);
        PeerServices.Add(services, options);
        services.AddSingleton<RoutineRenewals>();
        services.AddSingleton<MaintenanceAnswers>();
        services.AddSingleton<OrderKeeper>();
        services.AddSingleton<Generations>();
        services.AddSingleton<RestraintKeeper>();
        services.AddHostedService(provider => provider.GetRequiredService<HeartbeatIntake>());
        services.AddHostedService(provider => provider.GetRequiredService<FailsafeKeeper>());
        services.AddHostedService<MembershipTicker>();
        services.AddHostedService(provider => provider.GetRequiredService<PositionKeeper>());
        if (options.IsWitness)
        {
            BuslessServices.Add(services, QuorumTables.Prefix);
        }
        else
        {
            AddBus(services, options, bus);
        }

        AddFailsafe(builder, options, firstOwn);
    }

    /// <summary>A witness that still has the database, during an upgrade from 0.5.0, does without these.</summary>
    private static void AddBus(IServiceCollection services, QuorateOptions options, BusConnection? bus)
    {
        services.AddQuorateEndpoint(Queue, static endpoint => endpoint
            .Consumer<AcknowledgeFenceConsumer, AcknowledgeFence>()
            .Consumer<FenceNodeConsumer, FenceNode>()
            .Consumer<SetMaintenanceConsumer, SetMaintenance>()
            .Consumer<LockServicesConsumer, LockServices>()
            .Consumer<UnlockServicesConsumer, UnlockServices>()
            .Consumer<DrainNodeConsumer, DrainNode>()
            .Consumer<UndrainNodeConsumer, UndrainNode>()
            .Consumer<ConfigurationConsumer, ConfigurationPublished>()
            .Consumer<AcceptArbiterConsumer, AcceptArbiter>());
        services.AddQuorateEndpoint(HintQueue, static endpoint => endpoint
            .Hints()
            .Handler<HeartbeatHandler, NodeHeartbeat>()
            .Handler<RequestMembershipHandler, RequestMembership>()
            .Bounds(Prefetch, Concurrency));
        services.AddQuorateFanOut("quorum.arbiter", endpoint => endpoint.Handler<PeerPositionHandler, ArbiterSeen>());
        services.AddHostedService(provider => provider.GetRequiredService<FencingWorker>());
        services.AddHostedService<FenceMonitor>();
        services.AddHostedService<MembershipRepublisher>();
        services.AddSingleton<ReplicaReporter>().AddHostedService(provider => provider.GetRequiredService<ReplicaReporter>());
        services.AddHostedService<RecordCleaning>();
        services.AddQuorateBus(options, QuorumTables.Prefix, bus);
    }

    private static void AddFencing(IServiceCollection services, QuorateOptions options)
    {
        services.AddSingleton(new FenceAgentSettings(options.FenceAgentDirectoryList(), TimeSpan.FromSeconds(options.FenceTimeoutSeconds)));
        services.AddSingleton<IFenceAgents, FenceAgents>();
        services.AddSingleton<IServerSurvey, ServerSurvey>();
        services.AddSingleton(static provider => new FencePermit(
            provider.GetRequiredService<QuorateOptions>(), provider.GetRequiredService<IServerSurvey>(),
            provider.GetRequiredService<ActiveConfiguration>(), provider.GetRequiredService<ReplicaView>())
        {
            FindVoted = provider.GetRequiredService<SilenceWitness>().FindFenced,
        });
        services.AddSingleton<FenceWaits>();
        services.AddSingleton<StatusReports>();
        services.AddSingleton<IPowerDebtFile, PowerDebtFile>().AddSingleton<PowerDebts>();
        services.AddSingleton<FencingWorker>();
        services.AddSingleton<FenceCheckRequests>();
        services.AddSingleton<EndedIncarnations>().AddSingleton<VotedFence>();
        services.AddHostedService<FenceVoter>().AddHostedService<FenceRecorder>();
    }

    /// <summary>Maps <c>POST /heartbeats</c>, <c>/silence</c>, <c>/ended</c>, <c>/connections</c>, health checks and metrics.</summary>
    public static void Map(WebApplication app)
    {
        if (app.Services.GetService<WitnessVoter>() is not null)
        {
            WitnessHost.Map(app);
            return;
        }

        ReplicaHttp.Map(app);
        app.MapQuorateHealth(static services =>
            services.GetRequiredService<ReplicaView>().Membership is null ? "the membership was not read yet" : null);
        app.MapPost("/heartbeats", static async (NodeHeartbeat heartbeat, FailsafeResponder responder, CancellationToken cancellation) =>
            await responder.RespondAsync(heartbeat, cancellation) is { } answer
                ? Results.Ok(answer)
                : Results.StatusCode(StatusCodes.Status503ServiceUnavailable)).RequireAuthorization(ApiRole.Node)
            .AddEndpointFilter<HeartbeatSenders>();
        AlarmRoute.Map(app);
        app.MapGet(HttpPeers.Route, static (SilenceWitness witness) => Results.Ok(witness.Report())).RequireAuthorization(ApiRole.Node);
        app.MapGet(EndedIncarnation.Route, static (EndedIncarnations ends) => ends.List()).RequireAuthorization(ApiRole.Node);
        app.MapPost(EndedIncarnation.Route, static (EndedIncarnation wanted, EndedIncarnations ends, CancellationToken cancellation) =>
            ends.WaitAsync(wanted, cancellation)).RequireAuthorization(ApiRole.Node);
    }

    private static void AddFailsafe(WebApplicationBuilder builder, QuorateOptions options, int firstOwn)
    {
        IServiceCollection services = builder.Services;
        FailsafeFiles.Add(builder, options);
        services.AddSingleton<FailsafeKeeper>();
        services.AddSingleton<FailsafeReporter>();
        services.AddSingleton<FailsafeResponder>();
        services.AddSingleton<IDegradation>(static provider => provider.GetRequiredService<FailsafeKeeper>());
        services.AddSingleton<IDegradation>(static provider => provider.GetRequiredService<FailsafeReporter>());
        services.AddSingleton<IGaugeSource>(static provider => provider.GetRequiredService<FailsafeResponder>());
        DeferredStartup.Add(services, firstOwn);
    }
}
