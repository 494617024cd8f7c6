using System.Text.Json;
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
        api.MapPost("/config", PostAsync)
            .WithSummary("Apply a cluster.conf synchronously. The body is the file (?requestId=ID, ?isForced=true), "
                + "or JSON {\"requestId\", \"text\", \"isForced\"}.")
            .AnswersCommand().HasBody<ConfigurationRequest>("The file itself, or this JSON object.");
        ConfigurationPreviewApi.Map(api);
        AgentsApi.Map(api);
    }

    /// <summary>Why a command cannot be one; null where it can.</summary>
    public static string? FaultOf(ApplyConfiguration command) =>
        !CommandIntake.IsUsable(command.RequestId) ? $"requestId must have 1 to {CommandIntake.RequestIdLengthMax} characters, none of them a control character"
        : string.IsNullOrWhiteSpace(command.Text) ? "text must be a whole cluster.conf"
        : command.Text.Length > ConfigurationChange.TextLengthMax ? $"the file is longer than {ConfigurationChange.TextLengthMax} characters"
        : command.Text.Contains('\0', StringComparison.Ordinal) ? "the file contains a NUL character"
        : null;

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
            ? TypedResults.NotFound(new ProblemDetails
            {
                Title = "no such version",
                Detail = $"version {number} was never applied; GET /api/config/history lists the versions",
                Status = StatusCodes.Status404NotFound,
            })
            : TypedResults.Ok(found.View(inForce, withText: true));
    }

    private static async Task<Results<Ok<IReadOnlyList<ConfigurationView>>, BadRequest<ProblemDetails>>> GetHistoryAsync(
        UnitOfWorkFactory units, CancellationToken ct, string? last = null)
    {
        if (ApiInput.NumberOf(last, HistoryRowsMax) is not { } rows)
        {
            return ApiInput.BadRequest(ApiInput.LastExpected);
        }
        IReadOnlyList<StoredConfiguration> history = await units.Create().RunAsync(
            (work, token) => ConfigurationStore.HistoryAsync(work, (int)Math.Clamp(rows, 1, HistoryRowsMax), token), ct);
        return TypedResults.Ok<IReadOnlyList<ConfigurationView>>(
            [.. history.Select(stored => stored.View(history[0].Digest, withText: false))]);
    }

    private static async Task<IResult> PostAsync(
        HttpRequest http, UnitOfWorkFactory units, EditPreview preview, ConfigurationChange change, CancellationToken ct,
        string? requestId = null, string? isForced = null)
    {
        if (await ReadAsync(http, requestId, ct) is not { } command)
        {
            return ApiInput.BadRequest("the body must be a cluster.conf, or JSON such as {\"requestId\": \"my-id\", \"text\": \"<cluster ...>\"}; "
                + ApiInput.CommandRules);
        }
        if (FaultOf(command) is { } fault)
        {
            return ApiInput.BadRequest(fault);
        }
        bool asksNodes = command.IsForced != true && isForced != "true";
        EditReview review = await preview.RunAsync(command.Text, command.BaseVersion, asksNodes, ct);
        (OperationRow row, _) = await units.Create().RunAsync((work, token) => change.ApplyAsync(work, command, review, token), ct);
        return row.Command != ConfigurationChange.Command
            ? TypedResults.Conflict(CommandResponse.Refused(ResultCode.Invalid, [CommandIntake.UsedForAnother(row)]))
            : OperationStore.AnswerIn(row) switch
            {
                { IsRefused: true } refused => TypedResults.Conflict(CommandResponse.From(refused)),
                { } answer => TypedResults.Ok(CommandResponse.From(answer)),
                null => throw new InvariantViolation($"request {command.RequestId} was executed but has no result"),
            };
    }

    private static async Task<ApplyConfiguration?> ReadAsync(HttpRequest http, string? requestId, CancellationToken ct)
    {
        try
        {
            if (http.HasJsonContentType())
            {
                ConfigurationRequest? body = await JsonSerializer.DeserializeAsync<ConfigurationRequest>(http.Body, ApiInput.Reading, ct);
                return body is { Text: { } given, ExpiresAt: null } && ApiInput.IsOurVersion(body.ContractVersion)
                    ? new ApplyConfiguration
                    {
                        RequestId = body.RequestId ?? requestId ?? CommandIntake.NewRequestId(),
                        Text = given,
                        BaseVersion = body.BaseVersion,
                        IsForced = body.IsForced,
                    }
                    : null;
            }
            using MemoryStream content = new();
            await http.Body.CopyToAsync(content, ct);
            string text = ConfigurationText.DecodeLeniently(content.ToArray());
            return new ApplyConfiguration { RequestId = requestId ?? CommandIntake.NewRequestId(), Text = text };
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private sealed record ConfigurationRequest(
        string? RequestId, string? Text, DateTimeOffset? ExpiresAt = null, decimal? ContractVersion = null, int? BaseVersion = null,
        bool? IsForced = null);
}
