using System.Security.Claims;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting;
using Quorate.Hosting.Access;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Core.Maintenance;
using Quorate.Scheduler.Service.Api;

namespace Quorate.Scheduler.Service.Maintenance;

/// <summary>The routes, the queue and the services of drains and rolls.</summary>
internal static class RollApi
{
    /// <summary>Any other is refused, because a roll that ignored <c>node</c> would take down all nodes.</summary>
    public const string Fields = "requestId command reboots nodes timeLimitSeconds isForced";

    private const string BodyExpected =
        "the body must be a JSON object such as {\"command\": \"apt-get -y upgrade\", \"reboots\": true}; " + ApiInput.CommandRules;

    public static void AddServices(IServiceCollection services)
    {
        services.AddSingleton<ReadinessQuery>().AddTransient<DrainAdmission>();
        services.AddSingleton<RollStateMachine>().AddSingleton<RollQuery>().AddTransient<RollCommands>();
        services.AddSingleton<IWarningSource, RollWarnings>();
        services.AddSingleton<RollWorker>().AddHostedService(static provider => provider.GetRequiredService<RollWorker>());

        // A queue of its own, because a scheduler of 0.5.0 would park these messages.
        services.AddQuorateEndpoint(QueueNames.SchedulerMaintenance, static endpoint => endpoint
            .Bounds(prefetch: 1, concurrency: 1)
            .BindsWhenPossible(typeof(DrainNode), typeof(StartRoll), typeof(ResumeRoll), typeof(CancelRoll))
            .Consumer<DrainNodeConsumer, DrainNode>()
            .Consumer<RollConsumer<StartRoll>, StartRoll>()
            .Consumer<RollConsumer<ResumeRoll>, ResumeRoll>()
            .Consumer<RollConsumer<CancelRoll>, CancelRoll>());
    }

    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/roll", (RollQuery query, ClaimsPrincipal user, CancellationToken ct) =>
                query.ReadAsync(user.IsInRole(ApiRole.Operator), ct))
            .WithSummary("The current or last roll. Only an operator gets its command and output.");
        api.MapGet("/roll/plan", GetPlanAsync)
            .WithSummary("The order of a roll that would start now, and why it would be refused; ?nodes=A,B for these nodes.");
        api.MapPost("/roll", PostAsync)
            .WithSummary("Start a roll: drain each node in turn, run a command as root, reboot, wait, and bring its services back.")
            .AnswersCommand().HasBody<RollRequestBody>("The command, the reboot, or both.")
            .Uses(new RequestFields("", Fields) { Correction = _ => $"only these fields of the body: {Fields}" });
        api.MapPost("/roll/resume", (HttpRequest http, CancellationToken ct) =>
                ControlAsync(http, id => new ResumeRoll { RequestId = id }, ct))
            .WithSummary("Continue a paused roll. A command that has failed is not repeated.")
            .AnswersCommand().HasBody<CommandRequest>("Optional.").Uses(new RequestFields("requestId", "requestId"));
        api.MapPost("/roll/cancel", (HttpRequest http, CancellationToken ct) =>
                ControlAsync(http, id => new CancelRoll { RequestId = id }, ct))
            .WithSummary("End the roll. Its current node stays drained.")
            .AnswersCommand().HasBody<CommandRequest>("Optional.").Uses(new RequestFields("requestId", "requestId"));
    }

    private static async Task<Results<Ok<RollView>, BadRequest<ProblemDetails>>> GetPlanAsync(
        RollQuery query, ReadinessQuery readiness, CancellationToken ct, string? nodes = null)
    {
        NodeName[]? chosen = nodes?.Split(',').Select(name => new NodeName(name)).ToArray();
        ClusterView status = await readiness.StatusAsync(ct);
        return RollPlan.FaultOf(chosen, status) is { } fault
            ? ApiInput.BadRequest(fault) : TypedResults.Ok(await query.PlanAsync(status, chosen, ct));
    }

    private static async Task<IResult> PostAsync(HttpRequest http, CancellationToken ct) =>
        await ApiInput.ReadJsonAsync<RollRequestBody>(http, ct) is { ExpiresAt: null } body && ApiInput.IsOurVersion(body.ContractVersion)
            ? await ExecuteAsync(
                http,
                new StartRoll
                {
                    RequestId = CommandIntake.RequestIdOf(body.RequestId), Command = body.Command, Reboots = body.Reboots,
                    Nodes = body.Nodes?.Select(name => new NodeName(name ?? "")).ToArray(), TimeLimitSeconds = body.TimeLimitSeconds,
                    IsForced = body.IsForced,
                },
                ct)
            : ApiInput.BadRequest(BodyExpected);

    private static async Task<IResult> ControlAsync(HttpRequest http, Func<string, ICommand> create, CancellationToken ct)
    {
        (CommandRequest? body, _, string fault) = await ApiInput.ReadCommandAsync(http, wait: null, ct);
        return body is null ? ApiInput.BadRequest(fault) : await ExecuteAsync(http, create(CommandIntake.RequestIdOf(body.RequestId)), ct);
    }

    private static async Task<IResult> ExecuteAsync(HttpRequest http, ICommand command, CancellationToken ct)
    {
        if (!CommandIntake.IsUsable(command.RequestId))
        {
            return ApiInput.BadRequest(ApiInput.RequestIdExpected);
        }

        IServiceProvider services = http.HttpContext.RequestServices;
        RollCommands commands = services.GetRequiredService<RollCommands>();
        await commands.PrepareAsync(command, ct);
        CommandAnswered answer = await services.GetRequiredService<UnitOfWorkFactory>().Create()
            .RunAsync((work, token) => commands.ExecuteAsync(work, command, token), ct);
        return answer.IsRefused ? TypedResults.Conflict(CommandResponse.From(answer)) : TypedResults.Ok(CommandResponse.From(answer));
    }
}
