using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Sagas;

namespace Quorate.Scheduler.Service.Store;

/// <summary>Combines the prepared starts and withdrawals of many services into one message for each successor.</summary>
internal static class SuccessorBatches
{
    public static IEnumerable<(NodeName Node, Incarnation Incarnation, object Message)> Of(IReadOnlyList<ServiceSaga> sagas) =>
    [
        .. from effect in sagas.SelectMany(saga => saga.Effects).OfType<Effect.Withdraw>()
           group effect.Start by (effect.Node, effect.Incarnation) into batch
           select (batch.Key.Node, batch.Key.Incarnation, (object)new WithdrawStarts { Starts = [.. batch] }),
        .. from effect in sagas.SelectMany(saga => saga.Effects).OfType<Effect.Prepare>()
           group effect.Start by (effect.Node, effect.Incarnation, effect.Session) into batch
           select (batch.Key.Node, batch.Key.Incarnation, (object)new PrepareStarts
           {
               Incarnation = batch.Key.Incarnation, Session = batch.Key.Session, Starts = [.. batch],
           }),
    ];
}
