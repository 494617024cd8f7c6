using System.Text.Json;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;
using Quorate.Hosting.Outbox;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;
using Quorate.Model.Editing;
using Quorate.Model.Resources;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Evaluation;

namespace Quorate.Scheduler.Service.Api;

/// <summary>Runs the checks of <see cref="ConfigurationChange"/> on an edit and simulates it.</summary>
internal static class ConfigurationPreviewApi
{
    public static void Map(RouteGroupBuilder api) => api.MapPost("/config/preview", PostAsync)
        .WithSummary("Validate an edited cluster.conf and show its effect. Changes nothing; post the same body to /api/config to apply it.")
        .HasBody<ConfigurationEditRequest>("The edited text, and the version that it is based on.")
        .RequireAuthorization(ApiRole.Operator);

    private static async Task<Results<Ok<ConfigurationPreview>, BadRequest<ProblemDetails>>> PostAsync(
        HttpRequest http, UnitOfWorkFactory units, ConfigurationLoader loader, Simulation simulation, CancellationToken ct)
    {
        if (await ReadAsync(http, ct) is not { Text.Length: <= ConfigurationChange.TextLengthMax } edit)
        {
            return ApiInput.BadRequest("the body must be JSON such as {\"baseVersion\": 7, \"text\": \"<cluster ...>\"}, "
                + $"with a text of at most {ConfigurationChange.TextLengthMax} characters");
        }

        edit = edit with { Text = ConfigurationVersion.Set(edit.Text, edit.BaseVersion + 1L) };
        ConfigurationResult read = ClusterConfigurationReader.Read(edit.Text, ResourceTypeCatalog.BuiltIn);
        ConfigurationPreview preview = await units.Create().RunAsync(
            async (work, token) => await CheckAsync(work, await loader.InForceAsync(work, token), edit, read, token), ct);
        return TypedResults.Ok(preview.Refusal is not null ? preview : preview with
        {
            Simulation = (await simulation.RunAsync(new(null, null, null, null, preview.IsUnchanged ? null : edit.Text), ct)).View,
        });
    }

    private static async Task<ConfigurationPreview> CheckAsync(
        UnitOfWork work, ClusterConfiguration current, ConfigurationEditRequest edit, ConfigurationResult read, CancellationToken ct)
    {
        ConfigurationPreview preview = new() { Version = current.Version, Findings = [.. Findings(read)] };
        if (await ConfigurationStore.FindAsync(work, current.Digest, ct) is { } stored
            && ConfigurationVersion.IsOnlyDifference(stored.Text, edit.Text))
        {
            return preview with { IsUnchanged = true };
        }

        string? conflict = ConfigurationChange.ConflictOf(edit.BaseVersion, current);
        string? refusal = conflict ?? (read.Problems.Any(problem => problem.Severity == ConfigSeverity.Error)
            ? "the configuration has errors"
            : await ConfigurationChange.ObjectionAsync(work, current, read, ct));
        return refusal is null && read.Configuration is { } offered
            ? preview with { Version = offered.Version, Operations = [.. Operations(current, offered)] }
            : preview with { IsConflict = conflict is not null, Refusal = refusal };
    }

    private static IEnumerable<ConfigurationFindingView> Findings(ConfigurationResult read) =>
        read.Diagnostics.OrderBy(problem => problem.Severity != ConfigSeverity.Error).Take(ConfigurationChange.FindingsMax)
            .Select(problem => new ConfigurationFindingView
            {
                Line = problem.Line,
                Severity = problem.Severity.ToString().ToLowerInvariant(),
                Code = problem.Code,
                Text = problem.Text,
            });

    private static IEnumerable<ResourceOperationView> Operations(ClusterConfiguration current, ClusterConfiguration offered) =>
        from service in ConfigurationDelta.Between(current, offered).Services
        where !service.WaitsForEnable
        from operation in service.Down.Concat(service.Up)
        select new ResourceOperationView
        {
            Service = service.Name,
            Resource = operation.Node.Label,
            Action = operation.Kind.ToString().ToLowerInvariant(),
            Reason = operation.Reason,
        };

    private static async Task<ConfigurationEditRequest?> ReadAsync(HttpRequest http, CancellationToken ct)
    {
        try
        {
            return await JsonSerializer.DeserializeAsync<ConfigurationEditRequest>(http.Body, ApiInput.Reading, ct);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
