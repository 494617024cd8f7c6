using Dapper;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Evaluation;

namespace Quorate.Scheduler.Service.Api;

/// <summary><c>GET /api/config/rollout</c>: loads what <see cref="Rollout"/> needs. Writes nothing.</summary>
internal static class RolloutApi
{
    public static void Map(RouteGroupBuilder api) => api.MapGet("/config/rollout", GetAsync)
        .WithSummary("The services on which the last configuration change has not taken effect; ?since=N for all changes after version N.");

    private static async Task<Results<Ok<RolloutView>, BadRequest<ProblemDetails>>> GetAsync(
        UnitOfWorkFactory units, ConfigurationLoader loader, TimeProvider time, ILogger<ConfigurationDifferences> logger,
        CancellationToken ct, string? since = null)
    {
        if (ApiInput.NumberOf(since, int.MaxValue) is not { } old || old != Math.Floor(old) || old is < 0 or > int.MaxValue)
        {
            return ApiInput.BadRequest("since must be a config_version, such as ?since=7");
        }
        return TypedResults.Ok(await units.Create().RunAsync(
            async (work, token) =>
            {
                // Read before the services, so that they include what that evaluation wrote.
                string? evaluated = await ConfigurationStore.EvaluatedAsync(work, token);
                if (await EvaluationInput.LoadAsync(work, loader.InForceAsync, new(logger), static _ => { }, token) is not { } input)
                {
                    int active = (await loader.InForceAsync(work, token)).Version;
                    return new RolloutView { Version = active, IsComplete = false, Services = [] };
                }
                int version = input.Configuration.Version;
                StoredConfiguration? before = await FindAtMostAsync(work, Math.Min((int)old, version - 1), token);
                var appliedAt = DateTimeOffset.FromUnixTimeMilliseconds(await AppliedAfterAsync(work, before?.Version ?? -1, token));
                Rollout rollout = new(input.Situation(time.GetUtcNow()), before?.Read(), appliedAt);
                bool isEvaluated = evaluated == input.Configuration.Digest;
                RolloutServiceView[] services = isEvaluated ? [.. rollout.Outstanding()] : [];
                return new RolloutView { Version = version, IsComplete = isEvaluated && services.Length == 0, Services = services };
            },
            ct));
    }

    private static async Task<StoredConfiguration?> FindAtMostAsync(UnitOfWork work, int version, CancellationToken ct) =>
        await work.Connection.ExecuteScalarAsync<long?>(new CommandDefinition(
            "SELECT MAX(version) FROM scheduler_configuration WHERE version <= @version", new { version }, work.Transaction,
            cancellationToken: ct)) is { } found
            ? await ConfigurationStore.FindAsync(work, (int)found, ct)
            : null;

    private static Task<long> AppliedAfterAsync(UnitOfWork work, long version, CancellationToken ct) =>
        work.Connection.ExecuteScalarAsync<long>(new CommandDefinition(
            "SELECT COALESCE(MIN(stored_at), 0) FROM scheduler_configuration WHERE version > @version", new { version }, work.Transaction,
            cancellationToken: ct));
}
