using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Standbys;
using Quorate.Scheduler.Service.Evaluation;
using Quorate.Scheduler.Service.Sagas;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Consumers;

/// <summary>Turns the reports of a node into events, and raises them on their sagas in one transaction.</summary>
internal sealed class ReportedEvents(
    InventoryComparison inventories, ServiceTransitions transitions, ArbiterLooks looks, TimeProvider time, ILogger<ReportedEvents> logger)
{
    /// <summary>The sender of a report that can change a saga; null for any other message.</summary>
    public static NodeName? SenderOf(object report) =>
        (report as NodeInventory)?.Node ?? (report as CopiesSearched)?.Node ?? (report as StraysSurveyed)?.Node
        ?? (report as StartsReported)?.Node
        ?? (report is NodeInspected { Inspection.Verifications: not null } verified ? verified.Node : null);

    public async Task RaiseAsync(ISchedulerTransaction work, IEnumerable<object> messages)
    {
        List<(ServiceName Service, SagaInput Input)> inputs = [];
        foreach (object message in messages)
        {
            string kind = message switch { CopiesSearched => "search", NodeInspected => "examination", _ => "inventory" };
            string cause = $"{kind} of {SenderOf(message)}";
            inputs.AddRange((await EventsOfAsync(work, message)).Select(each => (each.Service, new SagaInput(cause, each.Event))));
        }

        ILookup<ServiceName, SagaInput> events = inputs.ToLookup(each => each.Service, each => each.Input);
        List<ServiceSaga> sagas = [];
        if (events.Count > 0 && await work.LockAsync(events.Select(group => group.Key)) is { Count: > 0 } rows)
        {
            MembershipView membership = await looks.ReadVerifiedAsync(work);
            sagas = [.. rows.Select(row => transitions.Open(row, membership))];
            foreach (ServiceSaga saga in sagas)
            {
                foreach (SagaInput input in events[saga.Record.Name])
                {
                    await transitions.RaiseAsync(saga, input);
                }
            }
            await transitions.SaveAsync(work, sagas);
        }
        if (!sagas.Exists(saga => saga.HasWrites))
        {
            // Losing this commit is the same as losing the report.
            work.Wait = CommitWait.None;
        }
        foreach (RowUnreadableException broken in work.Unreadable.DistinctBy(broken => broken.Service))
        {
            logger.InventorySkips(broken.Service, broken.Message);
        }
    }

    private async Task<IEnumerable<(ServiceName Service, ServiceEvent Event)>> EventsOfAsync(ISchedulerTransaction work, object message) =>
        message switch
        {
            NodeInventory inventory when await IsNewestAsync(work, inventory.Node, inventory.Incarnation, inventory.Sequence) =>
                await inventories.FindDifferencesAsync(work, inventory),
            StraysSurveyed survey when await IsNewestAsync(work, survey.Node, survey.Incarnation, survey.Sequence) =>
                await CopyReports.FindStraysAsync(work, survey),
            // A finding names its search, so it counts even if a later inventory has overtaken it.
            CopiesSearched search => CopyReports.EventsOf(search),
            StartsReported starts => await StartReports.FindDifferencesAsync(work, starts),
            NodeInspected { Inspection: { Verifications: not null } results } response => FailedVerifications.EventsOf(
                response.Node, results,
                (await (results.VerifiedServices is { } some ? work.ReadScopeAsync(some) : work.ReadAllAsync())).Select(row => row.Record)),
            _ => [],
        };

    /// <summary>This also filters duplicates, so these reports need no inbox rows.</summary>
    private Task<bool> IsNewestAsync(ISchedulerTransaction work, NodeName node, Incarnation incarnation, long sequence) =>
        work.OfferSequenceAsync(node, incarnation, sequence, time.GetUtcNow());
}
