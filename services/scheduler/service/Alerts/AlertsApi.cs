using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Settings;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Configuration;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>The routes for alert targets. Each responds with the targets that it concerns.</summary>
internal sealed class AlertsApi(
    AlertTargets targets, AlertWarnings warnings, UnitOfWorkFactory units, CommandAudit audit, ConfigurationHolder configuration,
    QuorateOptions options, TimeProvider time)
{
    private const string Fields = "mail webhook alertmanager script smtp from secret severity kinds";
    private const string Unknown = "there is no alert target of this name; quorate alert list shows them";
    private const string InSettings = "this target is in the settings of the schedulers; change it there";
    private const int NameLengthMax = 64;

    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/alerts", (AlertsApi alerts, CancellationToken ct) => alerts.ListAsync(ct))
            .WithSummary("The alert targets, without their secrets.").RequireAuthorization(ApiRole.Operator);
        api.MapPost("/alerts/{name}/add", (string name, HttpRequest http, AlertsApi alerts, CancellationToken ct) =>
                alerts.AddAsync(name, http, ct))
            .WithSummary("Adds an alert target, or replaces the one of this name.").HasBody<AlertTargetRequest>("The receiver.")
            .Uses(new RequestFields("", Fields) { Correction = _ => $"only these fields of the body: {Fields}" });
        api.MapPost("/alerts/{name}/test", (string name, AlertsApi alerts, CancellationToken ct) => alerts.TestAsync(name, ct))
            .WithSummary("Sends a test alert from this scheduler, and returns the receiver's response.").Uses(new RequestFields("", ""));
        api.MapPost("/alerts/{name}/remove", (string name, AlertsApi alerts, CancellationToken ct) => alerts.RemoveAsync(name, ct))
            .WithSummary("Removes an alert target.").Uses(new RequestFields("", ""));
    }

    private async Task<AlertTargetView[]> ListAsync(CancellationToken ct)
    {
        WarningView[] failing = [.. await units.Create().RunAsync(warnings.ReadAsync, ct)];
        return [.. (await targets.ReadAsync(ct)).Select(target =>
            target.View() with { Response = Array.Find(failing, warning => warning.Subject == target.Name)?.Text })];
    }

    private async Task<Results<Ok<AlertTargetView[]>, BadRequest<ProblemDetails>>> AddAsync(
        string name, HttpRequest http, CancellationToken ct)
    {
        AlertTarget target = new(name, await ApiInput.ReadJsonAsync<AlertTargetRequest>(http, ct) ?? new());
        AlertTarget[] all = await targets.ReadAsync(ct);
        AlertTarget? former = Array.Find(all, known => known.Name == name);
        string? fault = name.Length > NameLengthMax || !name.All(one => one is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-')
            ? $"a name has up to {NameLengthMax} lowercase letters, digits and hyphens"
            : former is { IsFromSettings: true } ? InSettings
            : former is null && all.Length >= AlertTargetStore.RowsMax ? $"a cluster has at most {AlertTargetStore.RowsMax} alert targets"
            : target.Problem();
        return fault is not null ? ApiInput.BadRequest(fault)
            : await StoreAsync("add-alert", target, (work, token) => AlertTargetStore.WriteAsync(work, target, former is null, token), ct);
    }

    private async Task<Results<Ok<AlertTargetView[]>, BadRequest<ProblemDetails>>> RemoveAsync(string name, CancellationToken ct) =>
        Array.Find(await targets.ReadAsync(ct), known => known.Name == name) switch
        {
            null => ApiInput.BadRequest(Unknown),
            { IsFromSettings: true } => ApiInput.BadRequest(InSettings),
            var target => await StoreAsync("remove-alert", target, (work, token) => AlertTargetStore.RemoveAsync(work, name, token), ct),
        };

    private async Task<Results<Ok<AlertTargetView[]>, BadRequest<ProblemDetails>>> TestAsync(string name, CancellationToken ct)
    {
        if (Array.Find(await targets.ReadAsync(ct), known => known.Name == name) is not { } target)
        {
            return ApiInput.BadRequest(Unknown);
        }

        AlertView alert = new()
        {
            Id = $"test-{Guid.NewGuid():N}", At = time.GetUtcNow(), Cluster = configuration.Current.ClusterName, Kind = "cluster",
            Event = "test", Severity = "info", Text = $"This is a test of the alert target {name}, from {options.Replica}.",
        };
        AlertOutcome outcome = await AlertDelivery.SendAsync(target, alert, time, ct);
        return TypedResults.Ok<AlertTargetView[]>([target.View() with { IsAccepted = outcome.IsAccepted, Response = outcome.Response }]);
    }

    private async Task<Ok<AlertTargetView[]>> StoreAsync(
        string command, AlertTarget target, Func<UnitOfWork, CancellationToken, Task> write, CancellationToken ct)
    {
        await units.Create().RunAsync(
            async (work, token) =>
            {
                await write(work, token);
                await audit.RecordAsync(work, command, $"the alert target {target.Name}", token);
            },
            ct);
        return TypedResults.Ok<AlertTargetView[]>([target.View()]);
    }
}
