using System.Text.Json;
using Dapper;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Sagas;

namespace Quorate.Scheduler.Service.Store;

/// <summary>The last decision where each service should run: the nodes may look otherwise by the time somebody asks.</summary>
internal static class PlacementStore
{
    /// <summary>Stores the applied plans that chose a node or found none.</summary>
    public static void Keep(SqlBatch batch, IEnumerable<ServiceSaga> sagas) => batch.Insert(
        "scheduler_placement",
        "service, document",
        from saga in sagas
        from plan in saga.Steps.Where(step => step.Decision.IsChanged).Select(step => step.Input.Plan).OfType<ServicePlan>()
        where plan.Action is PlacementAction.Start or PlacementAction.TakeOver or PlacementAction.Relocate or PlacementAction.Migrate
            or PlacementAction.GiveUp
        select new object?[] { plan.Service.Value, JsonSerializer.Serialize(View(plan, saga.Situation), SchedulerJson.Options) },
        "(service) DO UPDATE SET document = excluded.document");

    /// <returns>Null for a service that was never placed.</returns>
    public static async Task<LastPlacementView?> FindAsync(UnitOfWork uow, ServiceName service, CancellationToken ct) =>
        await uow.Connection.QuerySingleOrDefaultAsync<string>(new CommandDefinition(
            "SELECT document FROM scheduler_placement WHERE service = @service", new { service = service.Value }, uow.Transaction, cancellationToken: ct)) is { } document
            ? JsonSerializer.Deserialize<LastPlacementView>(document, SchedulerJson.Options)
            : null;

    private static LastPlacementView View(ServicePlan plan, ServiceSituation situation) => new()
    {
        At = situation.Now,
        Action = plan.Action.ToString().ToLowerInvariant(),
        Node = plan.Node,
        Reason = plan.Reason,
        Nodes = [.. plan.Scores.Select(score => PlacementQueries.View(score, situation.Membership))],
    };
}
