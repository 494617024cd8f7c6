using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Sagas;

namespace Quorate.Scheduler.Service.Store;

/// <summary>One row of a service's history.</summary>
/// <param name="Transition">What is published.</param>
/// <param name="Cause">The event that led to it.</param>
/// <param name="IsEvent">True if the state or the owner changed, so that the event stream shows it.</param>
/// <param name="Trace">The W3C traceparent of the cause.</param>
internal sealed record HistoryEntry(ServiceTransitioned Transition, string Cause, bool IsEvent, string? Trace)
{
    /// <summary>The rows for a saga's decisions, including states that a decision only passed through.</summary>
    public static IEnumerable<HistoryEntry> Of(ServiceSaga saga)
    {
        foreach ((SagaInput input, ServiceRecord before, Decision decision) in saga.Steps.Where(step => step.Decision.IsChanged))
        {
            (ServiceState from, ServiceRecord next) = (before.State, decision.Next);
            foreach (Passage passed in decision.Through)
            {
                yield return new HistoryEntry(To(passed), input.Cause, IsEvent: true, saga.Trace);
                from = passed.State;
            }
            bool isEvent = from != next.State || before.Owner != next.Owner;
            if (isEvent || before.NextEpoch != next.NextEpoch || before.Pending?.AwaitsFencing != next.Pending?.AwaitsFencing)
            {
                yield return new HistoryEntry(To(new Passage(next.State, next.Owner, decision.Reason)), input.Cause, isEvent, saga.Trace);
            }

            ServiceTransitioned To(Passage to) => new()
            {
                Service = next.Name,
                From = from,
                To = to.State,
                Owner = to.Owner,
                Epoch = next.Epoch,
                Reason = to.Reason,
                At = saga.Situation.Now,
            };
        }
    }
}
