using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;
using Quorate.Hosting.Outbox;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Api;

/// <summary>The HTTP face of the configuration: what is in force, what was, and a new one.</summary>
internal static class ConfigurationApi
{
    private const int HistoryRowsMax = 1000;

    public static void Map(RouteGroupBuilder api)
    {
        // The text holds the passwords of fence devices, and who has those can do more than an operator.
        api.MapGet("/config", GetAsync).WithSummary("The active configuration with its text; ?version=N for an earlier one.")
            .RequireAuthorization(ApiRole.Operator);
        api.MapGet("/config/history", GetHistoryAsync).WithSummary("All applied configurations, newest first; ?last=N.");
        MapApply(api, "/config", "Apply a cluster.conf synchronously. The body is the file, or JSON with the file in \"text\".");
        MapApply(api, "/config/apply", "The same as POST /api/config.");
        RolloutApi.Map(api);
        ConfigurationPreviewApi.Map(api);
        AgentsApi.Map(api);
        FenceAgentsApi.Map(api);
    }

    /// <summary>Why a command cannot be one; null where it can.</summary>
    public static string? FaultOf(ApplyConfiguration command) =>
        !CommandIntake.IsUsable(command.RequestId) ? ApiInput.RequestIdExpected
        : string.IsNullOrWhiteSpace(command.Text) ? "text must be a whole cluster.conf"
        : command.Text.Length > ConfigurationLimits.TextLengthMax ? ConfigurationLimits.TooLarge
        : command.Text.Contains('\0', StringComparison.Ordinal) ? "the file contains a NUL character"
        : null;

    /// <summary>An operator may read the text, and so gets its digest.</summary>
    public static ClusterView ForCaller(ClusterView cluster, HttpContext http) =>
        http.RequestServices.GetRequiredService<ConfigurationHolder>().Current is var active
        && http.User.IsInRole(ApiRole.Operator) && active.PublicDigest == cluster.ConfigurationDigest
            ? cluster with { ConfigurationDigest = active.Digest } : cluster;

    private static void MapApply(RouteGroupBuilder api, string path, string summary) => api.MapPost(path, PostAsync)
        .WithSummary(summary).AnswersCommand()
        .HasBody<ConfigurationRequest>("The file itself, or this JSON object. An option may be in the object or in the query.")
        .Uses(new RequestFields(ConfigurationRequest.Options, $"text {ConfigurationRequest.Options}")
        {
            HoldsConfiguration = true,
            Safeguards = "dryRun ifVersion strict",
        });

    private static async Task<Results<Ok<ConfigurationView>, NotFound<ProblemDetails>, BadRequest<ProblemDetails>>> GetAsync(
        UnitOfWorkFactory units, CancellationToken ct, string? version = null)
    {
        if (ApiInput.NumberOf(version, 0) is not { } number || number != Math.Floor(number) || number is < 0 or > int.MaxValue)
        {
            return ApiInput.BadRequest("version must be a config_version, such as ?version=7");
        }
        (StoredConfiguration? found, string inForce) = await units.Create().RunAsync(
            async (work, token) => (
                number == 0 ? await ConfigurationStore.NewestAsync(work, token) : await ConfigurationStore.FindAsync(work, (int)number, token),
                await ConfigurationStore.NewestDigestAsync(work, token) ?? ""),
            ct);
        return found is null
            ? ApiInput.NotFound("no such version", $"version {number} was never applied; GET /api/config/history lists the versions")
            : TypedResults.Ok(found.View(inForce, withText: true));
    }

    private static async Task<Results<Ok<IReadOnlyList<ConfigurationView>>, BadRequest<ProblemDetails>>> GetHistoryAsync(
        HttpContext http, UnitOfWorkFactory units, CancellationToken ct, string? last = null)
    {
        if (ApiInput.NumberOf(last, HistoryRowsMax) is not { } rows)
        {
            return ApiInput.BadRequest(ApiInput.LastExpected);
        }
        IReadOnlyList<StoredConfiguration> history = await units.Create().RunAsync(
            (work, token) => ConfigurationStore.HistoryAsync(work, (int)Math.Clamp(rows, 1, HistoryRowsMax), token), ct);
        return TypedResults.Ok<IReadOnlyList<ConfigurationView>>(
        [
            .. history.Select(stored => stored.View(history[0].Digest, withText: false) with
            {
                Digest = http.User.IsInRole(ApiRole.Operator) ? stored.Digest : stored.PublicDigest,
            }),
        ]);
    }

    private static async Task<IResult> PostAsync(
        HttpRequest http, UnitOfWorkFactory units, EditPreview preview, ConfigurationChange change, CancellationToken ct)
    {
        QueryOptions query = new(http.Query);
        if ((await ConfigurationRequest.ReadAsync(http, ct))?.ToCommand(query) is not { } command)
        {
            return ApiInput.BadRequest("the body must be a cluster.conf, or JSON such as {\"requestId\": \"my-id\", \"text\": \"<cluster ...>\"}; "
                + ApiInput.CommandRules);
        }
        if ((query.Fault ?? FaultOf(command)) is { } fault)
        {
            return ApiInput.BadRequest(fault);
        }
        EditReview review = await preview.RunAsync(command, ct);
        if (command.DryRun == true)
        {
            return Respond(await units.Create().RunAsync((work, token) => change.DryRunAsync(work, command, review, token), ct));
        }
        (OperationRow row, _) = await units.Create().RunAsync((work, token) => change.ApplyAsync(work, command, review, token), ct);
        return row.Command != ConfigurationChange.Command
            ? CommandResults.Refused(ResultCode.Invalid, CommandIntake.UsedForAnother(row))
            : Respond(ApplyOutcome.AddTo(OperationStore.AnswerIn(row)
                ?? throw new InvariantViolation($"request {command.RequestId} was executed but has no result")));
    }

    private static IResult Respond(CommandAnswered answer) =>
        answer.IsRefused ? TypedResults.Conflict(CommandResponse.From(answer)) : TypedResults.Ok(CommandResponse.From(answer));
}
