using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Hosting.Telemetry.Metrics;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Findings;
using Quorate.Scheduler.Service.Status;

namespace Quorate.Scheduler.Service.Diagnostics;

/// <summary>The routes for root causes, resource states, agent output and failover checks.</summary>
internal static class DiagnosticsApi
{
    private const int RunsMax = 1000;

    public static void AddServices(IServiceCollection services) => services
        .AddSingleton<NodeInspections>()
        .AddSingleton<FenceChecks>()
        .AddSingleton<ServiceDiagnostics>()
        .AddSingleton<DoctorQuery>()
        .AddSingleton<TargetVerifier>()
        .AddSingleton<WaitingMoves>()
        .AddHostedService<WaitingMoveWorker>()
        .AddSingleton<FindingStore>()
        .AddSingleton<ExaminationSchedule>()
        .AddSingleton<FindingMonitor>()
        .AddSingleton<IGaugeSource>(static provider => provider.GetRequiredService<FindingMonitor>())
        .AddHostedService(static provider => provider.GetRequiredService<FindingMonitor>())
        .AddHostedService<DiagnosticsCleaning>();

    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/services/{name}/why", (string name, HttpRequest http, ServiceDiagnostics views, CancellationToken ct) =>
                FindAsync(http, name, service => views.WhyAsync(service, ct)))
            .WithSummary("The root cause of a service's state, the next step, and each node's score and objection.");
        api.MapGet("/services/{name}/resources", (string name, HttpRequest http, ServiceDiagnostics views, CancellationToken ct) =>
                FindAsync(http, name, service => views.ResourcesAsync(service, ct)))
            .WithSummary("The resource tree of a service, with states, last checks and failure counts.");
        api.MapGet("/services/{name}/logs", GetLogsAsync)
            .WithSummary("Recent agent output of a service from all nodes, oldest first, with secrets masked.");
        api.MapGet("/findings", (StatusQuery status, CancellationToken ct) => status.FindingsAsync(ct))
            .WithSummary("The current problems and notes, including those of the latest examination. Queries no node.");
        api.MapGet("/doctor", (DoctorQuery doctor, CancellationToken ct) => doctor.RunAsync(ct))
            .WithSummary("Checks whether a failover would work. Queries all nodes and fence devices, which can take 30 s.");
        StandbysApi.Map(api);
    }

    private static async Task<Results<Ok<T>, NotFound<ProblemDetails>>> FindAsync<T>(
        HttpRequest http, string name, Func<ServiceName, Task<T?>> read) where T : class
    {
        ServiceName service = ServiceName.Parse(ApiInput.Decoded(http, name));
        return await read(service) is { } view ? TypedResults.Ok(view) : SchedulerApi.UnknownService(http, service);
    }

    private static async Task<Results<Ok<ServiceLogsView>, NotFound<ProblemDetails>, BadRequest<ProblemDetails>>> GetLogsAsync(
        string name, HttpRequest http, ServiceDiagnostics views, CancellationToken ct, string? last = null)
    {
        if (ApiInput.NumberOf(last, ServiceDiagnostics.RunsDefault) is not { } runs)
        {
            return ApiInput.BadRequest(ApiInput.LastExpected);
        }

        ServiceName service = ServiceName.Parse(ApiInput.Decoded(http, name));
        return await views.LogsAsync(service, (int)Math.Clamp(runs, 1, RunsMax), ct) is { } logs
            ? TypedResults.Ok(logs)
            : SchedulerApi.UnknownService(http, service);
    }
}
