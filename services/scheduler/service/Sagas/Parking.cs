using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Scheduler.Core;

namespace Quorate.Scheduler.Service.Sagas;

/// <summary>Quarantines a service whose invariant broke, so that the other services continue (rule S13).</summary>
internal static class Parking
{
    /// <summary>Parks the service, fails the commands that wait for it, and withdraws its successor's start.</summary>
    public static Decision Park(ServiceSaga saga, SagaInput input, string reason)
    {
        saga.Parked = reason;
        Decision parked = Unchanged(saga,
        [
            new Effect.Raise(CatalogueMessage.ServiceParked, [saga.Record.Name.Value, reason]),
            .. (saga.Record.Journey?.RequestIds ?? []).Select(requestId => Failure(saga, requestId)),
            .. Refusal(saga, input),
        ]);
        return saga.Record.Successor is not { } successor ? parked : parked with
        {
            IsChanged = true,
            Next = saga.Record with { Successor = successor with { Withdrawal = "it was quarantined", Answers = [] } },
            Effects =
            [
                new Effect.Withdraw(successor.Node, successor.Incarnation, new() { Service = saga.Record.Name, Epoch = successor.Epoch }),
                .. parked.Effects, .. successor.Answers.Select(answer => Failure(saga, answer.RequestId)),
            ],
        };
    }

    /// <summary>A parked service ignores events and refuses every command except unpark.</summary>
    public static Decision DecideParked(ServiceSaga saga, SagaInput input)
    {
        if (input.Event is not ServiceEvent.CommandReceived { Kind: CommandKind.Unpark } unpark)
        {
            return Unchanged(saga, Refusal(saga, input));
        }
        string reason = $"unparked by an operator; it was parked after: {saga.Parked}";
        saga.Parked = null;
        return Unchanged(saga,
        [
            new Effect.Answer(unpark.RequestId, ResultCode.Success, saga.Record.Owner, [reason]),
            new Effect.NeedsPlacement([saga.Record.Name]),
        ]);
    }

    private static Decision Unchanged(ServiceSaga saga, Effect[] effects) =>
        new(saga.Record, [.. effects], saga.Parked ?? "unparked") { IsChanged = false };

    private static Effect[] Refusal(ServiceSaga saga, SagaInput input) =>
        input.Event is ServiceEvent.CommandReceived command ? [Failure(saga, command.RequestId) with { IsRefused = true }] : [];

    private static Effect.Answer Failure(ServiceSaga saga, string requestId) => new(requestId, ResultCode.Fail, saga.Record.Owner,
    [
        $"the service is parked after an internal error: {saga.Parked}; "
            + "check where it runs, then run quorate unpark",
    ]);
}
