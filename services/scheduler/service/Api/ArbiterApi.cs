using System.Globalization;
using Quorate.Contracts;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Api;

/// <summary>The HTTP face of rule S14: has the database gone back, and an operator's word that it is the truth all the same.</summary>
internal static class ArbiterApi
{
    private const string BodyExpected = "the body must be a JSON object such as {\"era\": 1, \"requestId\": \"my-id\"}; GET /api/arbiter shows the era; " + ApiInput.CommandRules;

    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/arbiter", (ArbiterSights sights) => sights.View())
            .WithSummary("Whether the database lost committed data, as reported by each quorum replica.");
        api.MapPost("/arbiter/accept", PostAcceptAsync)
            .WithSummary("Accept a database that lost committed data. A new era begins, and every node rejoins.")
            .AnswersCommand().HasBody<ArbiterRequest>("The era, as GET /api/arbiter shows it.")
            .Uses(new RequestFields("wait", "era requestId"));
    }

    private static async Task<IResult> PostAcceptAsync(HttpRequest http, CommandIntake intake, CancellationToken ct, string? wait = null)
    {
        if (ApiInput.NumberOf(wait, 0) is not { } seconds)
        {
            return ApiInput.BadRequest(ApiInput.WaitExpected);
        }
        if (await ApiInput.ReadJsonAsync<ArbiterRequest>(http, ct) is not { Era: > 0, ExpiresAt: null } body
            || !ApiInput.IsOurVersion(body.ContractVersion) || (body.RequestId is { Length: > 0 } given && !CommandIntake.IsUsable(given)))
        {
            return ApiInput.BadRequest(BodyExpected);
        }
        // The era is stored in the column of the incarnation. The row of a command from the bus does not have it.
        string era = body.Era.ToString(CultureInfo.InvariantCulture);
        OperationRow order = new()
        {
            RequestId = CommandIntake.RequestIdOf(body.RequestId), Command = OrderName.AcceptArbiter, Node = "", Incarnation = era,
        };
        return await intake.RespondAsync(
            await intake.PassOnAsync(order, ct), stored => stored.Command == OrderName.AcceptArbiter && (stored.Incarnation ?? era) == era,
            seconds, "/api/arbiter", ct);
    }
}
