using System.Security.Cryptography;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;
using Quorate.Model.Configuration;
using Quorate.Model.Editing;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Evaluation;

namespace Quorate.Scheduler.Service.Api;

/// <summary>The HTTP face of simulation: what would happen, from live state, changing nothing.</summary>
internal static class SimulateApi
{
    private const string BodyExpected = "the body must be a JSON object such as {\"down\": [\"n2\"], \"enable\": [\"web\"], \"disable\": [], \"relocate\": [], "
        + "\"configuration\": \"<cluster ...>\"}; all fields are optional";

    private const string SecretsDiffer = "passwords and the options of fence devices count as changed; only an operator can compare them";
    private const int SaltDigits = 24;

    /// <summary>Names in one list; a cluster has fewer nodes, and whoever asks about more services asks about all.</summary>
    private const int NamesMax = 1000;

    public static void Map(RouteGroupBuilder api) => api.MapPost("/simulate", PostAsync)
        .WithSummary("Simulate node failures, service commands or a new configuration. Changes nothing.")
        .HasBody<SimulationRequest>("The scenario. All fields are optional and can be combined.")
        .Uses(new RequestFields("", "down enable disable relocate configuration") { HoldsConfiguration = true })
        // It is posted for its body alone, and reads.
        .RequireAuthorization(ApiRole.Observer);

    private static async Task<Results<Ok<SimulationView>, BadRequest<ProblemDetails>, NotFound<ProblemDetails>>> PostAsync(
        HttpRequest http, Simulation simulation, ConfigurationHolder configuration, CancellationToken ct)
    {
        if (await ApiInput.ReadJsonAsync<SimulationRequest>(http, ct) is not { } request
            || !new[] { request.Down, request.Enable, request.Disable, request.Relocate }.All(IsUsable))
        {
            return ApiInput.BadRequest(BodyExpected);
        }
        if (request.Configuration is { Length: > ConfigurationLimits.TextLengthMax })
        {
            return ApiInput.BadRequest(ConfigurationLimits.TooLarge);
        }
        string? given = request.Configuration;
        string? text = given is null || http.HttpContext.User.IsInRole(ApiRole.Operator) ? given
            : SecretGuesses.Spoil(given, RandomNumberGenerator.GetString("0123456789", SaltDigits), configuration.Current);
        (SimulationView? view, string problem, bool isUnknownName) = await simulation.RunAsync(request with { Configuration = text }, ct);
        return view is not null ? TypedResults.Ok(text == given ? view : view with { Warnings = [.. view.Warnings, SecretsDiffer] })
            : isUnknownName ? ApiInput.NotFound("no such name", problem)
            : ApiInput.BadRequest(problem);
    }

    private static bool IsUsable(IReadOnlyList<string>? names) =>
        names is null || (names.Count <= NamesMax && names.All(name => name is { Length: > 0 } && CommandIntake.IsText(name)));
}
