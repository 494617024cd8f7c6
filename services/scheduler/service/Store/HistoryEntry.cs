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
/// <param name="RequestId">The command that it is a step of; null for none.</param>
internal sealed record HistoryEntry(ServiceTransitioned Transition, string Cause, bool IsEvent, string? Trace, string? RequestId)
{
    /// <summary>The rows for a saga's decisions, including states that a decision only passed through.</summary>
    public static IEnumerable<HistoryEntry> Of(ServiceSaga saga)
    {
        foreach ((SagaInput input, ServiceRecord before, Decision decision) in saga.Steps.Where(step => step.Decision.IsChanged))
        {
            (ServiceState from, ServiceRecord next) = (before.State, decision.Next);
            string? requestId = input.Event switch
            {
                ServiceEvent.CommandReceived command => command.RequestId,
                ServiceEvent.OwnerEnded or ServiceEvent.StatusFailed => null,
                _ => before.Journey?.RequestIds.LastOrDefault(),
            };
            foreach (Passage passed in decision.Through)
            {
                yield return new HistoryEntry(To(passed), input.Cause, IsEvent: true, saga.Trace, requestId);
                from = passed.State;
            }
            bool isEvent = from != next.State || before.Owner != next.Owner;
            bool hasOrdered = before.NextEpoch != next.NextEpoch && input.Event is not ServiceEvent.SuccessorChosen;
            if (isEvent || hasOrdered || before.Pending?.AwaitsFencing != next.Pending?.AwaitsFencing)
            {
                Passage last = new(next.State, next.Owner, decision.Reason);
                yield return new HistoryEntry(To(last), input.Cause, isEvent, saga.Trace, requestId);
            }

            ServiceTransitioned To(Passage to) => new()
            {
                Service = next.Name,
                From = from,
                To = to.State,
                Owner = to.Owner,
                Epoch = next.Epoch,
                Reason = to.Reason,
                At = decision.At ?? saga.Situation.Now,
            };
        }
    }
}
