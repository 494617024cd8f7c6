using System.Text.Json;
using Quorate.Contracts;
using Quorate.Contracts.Commands;
using Quorate.Contracts.V1;
using Quorate.Hosting;
using Quorate.Hosting.Access;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Database;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Telemetry;
using Quorate.Hosting.Telemetry.Metrics;
using Quorate.Scheduler.Service.Alerts;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Attributes;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Consumers;
using Quorate.Scheduler.Service.Deadlines;
using Quorate.Scheduler.Service.Deliveries;
using Quorate.Scheduler.Service.Diagnostics;
using Quorate.Scheduler.Service.Evaluation;
using Quorate.Scheduler.Service.Events;
using Quorate.Scheduler.Service.Health;
using Quorate.Scheduler.Service.Maintenance;
using Quorate.Scheduler.Service.Redundancy;
using Quorate.Scheduler.Service.Sagas;
using Quorate.Scheduler.Service.Status;
using Quorate.Scheduler.Service.Store;
using Quorate.Scheduler.Service.Tokens;

namespace Quorate.Scheduler.Service;

/// <summary>Builds a scheduler; the process of its own and the demo's one process share it.</summary>
public static class SchedulerHost
{
    /// <summary>The queue that all replicas of the scheduler consume together.</summary>
    public const string Queue = QueueNames.Scheduler;

    /// <summary>The queue of all replicas for what is said again anyway.</summary>
    public const string HintQueue = QueueNames.SchedulerHints;

    /// <summary>The queue of all replicas for questions: what waits in it for long is not wanted any more.</summary>
    public const string QueryQueue = QueueNames.SchedulerQueries;

    /// <summary>Adds everything a scheduler is made of.</summary>
    /// <param name="builder">The host to add it to.</param>
    /// <param name="bus">A bus shared with other hosts of this process; null makes one.</param>
    /// <param name="database">A database shared with other hosts of this process; null makes one.</param>
    /// <exception cref="SettingsException">A setting is missing or wrong, or the configuration cannot be read (#6).</exception>
    public static void Configure(WebApplicationBuilder builder, BusConnection? bus = null, IDatabase? database = null)
    {
        List<string> required = [nameof(QuorateOptions.ConfigurationFile)];
        if (database is null)
        {
            required.Add(nameof(QuorateOptions.Database));
        }
        QuorateOptions options = QuorateSettings.Read(builder.Configuration, required);
        if (options.Urls.Length > 0)
        {
            builder.WebHost.UseUrls(options.Urls);
        }
        IServiceCollection services = builder.Services;
        var file = ConfigurationLoader.ReadFile(options.ConfigurationFile).Configuration!; // ReadFile throws without one.
        services.AddSingleton(provider => SchedulerTiming.From(options, file, provider.GetRequiredService<ConfigurationHolder>()));
        services.ConfigureHttpJsonOptions(json => json.SerializerOptions.PropertyNamingPolicy = JsonNamingPolicy.CamelCase);
        ApiAccess.Add(services, options);
        services.AddRateLimiter(ReaderLimits.Configure);
        services.AddSingleton<IStartupFilter, DashboardRoutes>();
        // Most generators of clients cannot read the framework's default, OpenAPI 3.2.
        services.AddOpenApi(static openApi =>
            openApi.AddOperationTransformer<ApiDescription>().OpenApiVersion = Microsoft.OpenApi.OpenApiSpecVersion.OpenApi3_1);
        services.AddHostedService<ReaderWatch>(); // before the migrations, which a reader could block
        services.AddQuorateDatabase(options, SchedulerSchema.Owner, SchedulerSchema.Migrations, database);
        services.AddQuoratePostgresMigrations(EventOrdering.Owner, EventOrdering.Migrations);
        services.AddHostedService<SqlInterface>();
        services.AddHostedService<ConfigurationStartup>();
        AddDecisions(services);
        DiagnosticsApi.AddServices(services);
        HealthApi.AddServices(services);
        AddQueues(services);
        RollApi.AddServices(services);
        ResponderQueue.Add(services);
        services.AddQuorateBus(options, "scheduler", bus);
        services.AddQuorateParkedMessages(
            "scheduler", static (provider, token) => QueuesApi.NamesAsync(provider.GetRequiredService<UnitOfWorkFactory>(), token));
        services.AddSingleton<IGaugeSource, ServiceGauges>();
        services.AddSingleton<IGaugeSource, MembershipGauges>();
        services.AddHostedService<Evaluator>();
        services.AddHostedService<DeadlineTicker>();
        services.AddSingleton<CommandSweep>().AddHostedService(static provider => provider.GetRequiredService<CommandSweep>());
        services.AddHostedService<CloneCommandWorker>();
        services.AddHostedService<HistoryCleaning>();
        services.AddSingleton<EventBell>();
        services.AddHostedService(static provider => provider.GetRequiredService<EventBell>());
        services.AddAlerts();
        services.AddAlertTargets(builder.Configuration);
        services.AddSingleton<Availability.AvailabilityQuery>();
        services.AddSingleton<MembershipRequest>().AddHostedService(static provider => provider.GetRequiredService<MembershipRequest>());
        AddStatus(services);
        services.AddHostedService<SharedQueueGate>();
        services.AddRedundancy();
    }

    /// <summary>Maps the HTTP API, its description, the metrics and the health endpoints.</summary>
    public static void Map(WebApplication app)
    {
        ApiAccess.Use(app);
        app.UseRateLimiter();
        SchedulerApi.Map(app);
        app.MapOpenApi();
        app.MapQuorateMetrics().RequireAuthorization(ApiRole.Metrics);
        app.MapQuorateHealth(services =>
            services.GetRequiredService<ConfigurationHolder>().IsLoaded ? null : "the configuration is not loaded yet");
    }

    private static void AddDecisions(IServiceCollection services)
    {
        services.AddSingleton<ConfigurationHolder>();
        services.AddSingleton<ConfigurationLoader>();
        services.AddSingleton<ConfigurationChange>();
        services.AddSingleton<EditPreview>().AddSingleton<AgentReview>();
        services.AddSingleton<ConfigurationDifferences>();
        services.AddSingleton<EvaluationSignals>().AddSingleton<Calm>();
        services.AddSingleton<ArbiterLooks>();
        services.AddSingleton<DecisionWriter>();
        services.AddSingleton<IFailureMessages, RowFailures>();
        services.AddSingleton<ServiceCache>();
        services.AddSingleton<SqlSchedulerStore>();
        services.AddSingleton<ISchedulerStore>(static provider => provider.GetRequiredService<SqlSchedulerStore>());
        services.AddSingleton<ServiceStateMachine>();
        services.AddSingleton<ServiceTransitions>();
        services.AddSingleton<IBatchConsumer<OperationEnded>, ResultBatchConsumer>();
        services.AddSingleton<DatabaseSpeed>().AddSingleton<OperationProgress>();
        services.AddSingleton<ReportedEvents>().AddSingleton<InventoryComparison>();
        services.AddSingleton<EvaluationLoader>();
        services.AddSingleton<PlanApplier>();
        services.AddSingleton<AnswerWaiters>();
        services.AddSingleton<ClusterQueries>();
        services.AddSingleton<IWarningSource, FenceWarnings>();
        services.AddSingleton<IWarningSource, NodeWarnings>();
        services.AddSingleton<IWarningSource, FlappingWarnings>();
        services.AddSingleton<IWarningSource, JoinWarnings>();
        services.AddSingleton<IWarningSource, NameWarnings>();
        services.AddSingleton<IWarningSource, AttributeWarnings>();
        services.AddSingleton<IWarningSource, CapacityWarnings>();
        services.AddSingleton<AttributeHub>();
        services.AddSingleton<PlacementQueries>();
        services.AddSingleton<Simulation>();
        services.AddSingleton<IUnexecutedCommands, UnexecutedCommands>();
        services.AddSingleton<EventStream>();
        services.AddHttpContextAccessor().AddSingleton<CommandAuthor>();
        services.AddSingleton<CommandIntake>();
        services.AddSingleton<CloneAdmission>().AddSingleton<CloneCommands>().AddSingleton<PartResults>();
        services.AddSingleton<CommandAudit>().AddSingleton<ParkedMessageAudit>();
        services.AddSingleton<TokensApi>().AddSingleton<SharedTokens>();
        services.AddSingleton<ISharedTokens>(static provider => provider.GetRequiredService<SharedTokens>());
        services.AddHostedService(static provider => provider.GetRequiredService<SharedTokens>());
        services.AddSingleton<QueuesApi>();
        services.AddSingleton<IUndeliveredMessages, UnreachedNodes>();
        services.AddSingleton<ArbiterSights>();
    }

    private static void AddStatus(IServiceCollection services)
    {
        services.AddSingleton<QuorumReports>();
        services.AddSingleton<ConfirmationStore>();
        services.AddSingleton<LastKnownState>();
        services.AddSingleton<BrokerCheck>();
        services.AddSingleton<StatusQuery>();
        services.AddSingleton<ConfirmationRecorder>();
        services.AddSingleton<IGaugeSource, FreshnessGauges>();
        services.AddHostedService(static provider => provider.GetRequiredService<ConfirmationRecorder>());
    }

    private static void AddQueues(IServiceCollection services)
    {
        services.AddQuorateEndpoint(Queue, endpoint => endpoint
            .Bounds(prefetch: 32, concurrency: 32)
            .OnConnected(static provider => provider.GetRequiredService<CommandSweep>().NoteConnection())
            .Batches<ServiceSaga, OperationEnded>(singlesMax: 6) // each session is a server process, and needs a verification (rule S14)
            .BindsWhenPossible([.. CommandCatalogue.OfServices.Where(command => command.IsNew).Select(command => command.Message)])
            .Saga<ServiceStateMachine, ServiceSaga, ServiceSagaStore>()
            .Consumer<ConfigurationConsumer, RequestConfiguration>()
            .Consumer<ApplyConfigurationConsumer, ApplyConfiguration>()
            .Consumer<ForeignAnswerConsumer, CommandAnswered>()
            .Consumer<MessageRaisedConsumer, MessageRaised>()
            .Consumer<FenceAttemptConsumer, FenceAttempted>());
        services.AddQuorateEndpoint(HintQueue, static endpoint => endpoint
            .Hints()
            .Handler<MembershipConsumer, MembershipChanged>()
            .Handler<NodeReportConsumer, NodeInventory>()
            .UnboundHandler<NodeReportConsumer, NodeInspected>()
            .UnboundHandler<NodeReportConsumer, CopiesSearched>()
            .UnboundHandler<NodeReportConsumer, StraysSurveyed>()
            .UnboundHandler<NodeReportConsumer, StartsReported>()
            .UnboundHandler<NodeReportConsumer, AttributesReported>());
        services.AddQuorateEndpoint(QueryQueue, static endpoint => endpoint
            .Hints()
            .Bounds(prefetch: 32, concurrency: 32) // more than the lanes of all roles can occupy
            .BindsWhenPossible(typeof(GetCluster), typeof(GetService), typeof(GetHistory)) // observers can delete these exchanges
            .Query<BusQueries, GetCluster>()
            .Query<BusQueries, GetService>()
            .Query<BusQueries, GetHistory>());
        services.AddQuorateFanOut("scheduler.answers", endpoint => endpoint.Handler<AnswerAnnouncer, CommandAnswered>().Handler<ArbiterSights, ArbiterSeen>()
            .Handler<ConfigurationAnnouncer, ConfigurationPublished>());
    }
}
