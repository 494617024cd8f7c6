using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Service.Leases;
using Quorate.Executor.Service.Operations;
using Quorate.Hosting.Crashing;

namespace Quorate.Executor.Service.Sessions;

/// <summary>Admits or refuses the scheduler's operations (rule S8). An admitted one is stored, and then queued for its actor.</summary>
internal sealed class OperationIntake(
    SessionParts parts, GuardReport.Hello greeting, SessionWork work, LeaseKeeper lease, FirstLease firstLease, OperationStore store,
    FactStore facts, ActorRegistry actors, Action queued)
{
    /// <summary>A prepared start never waits, because its withdrawal could be confirmed meanwhile.</summary>
    public void Take(OperateService order) => Take(order, firstLease.HasRoom && !order.IsPrepared ? FirstLease.GrantsMax : 0);

    /// <summary><paramref name="waits"/> is the number of grants for which a start may still wait.</summary>
    private void Take(OperateService order, int waits)
    {
        lock (work.Gate)
        {
            if (work.IsEnding)
            {
                // The end of this incarnation replaces the response; the scheduler learns it from the membership.
                return;
            }

            TakenOperation? newest = store.Find(order.Service);
            switch (OperationAdmission.Decide(
                newest, order, greeting.Node, greeting.Incarnation, lease.Current, parts.Clock.Now, mayWait: waits > 0))
            {
                case Admission.Run when OperationAdmission.FindBlocking(newest, order, parts.Health.Problems) is { } problem:
                    Refuse(order, takesEpoch: true, problem.Reason);
                    break;
                case Admission.Run:
                    Queue(order);
                    break;
                case Admission.Wait:
                    work.Start(() => TakeLaterAsync(order, waits));
                    break;
                case Admission.Repeat repeat:
                    parts.Logger.OperationRepeated(order.Service.Value, order.Epoch, order.Attempt);
                    parts.Bus.Publish(repeat.Answer);
                    break;
                case Admission.Busy:
                    actors.Find(order.Service)?.LastStop?.Update(order);
                    parts.Logger.OperationBusy(order.Service.Value, order.Epoch, order.Attempt);
                    break;
                case Admission.Ignore ignore:
                    parts.Logger.OperationIgnored(order.Action, order.Service.Value, order.Epoch, ignore.Reason);
                    break;
                case Admission.Refuse refuse:
                    Refuse(order, refuse.TakesEpoch, refuse.Reason);
                    break;
                case var other:
                    throw new InvariantViolation($"unknown admission {other.GetType().Name}");
            }
        }
    }

    private async Task TakeLaterAsync(OperateService order, int waits)
    {
        try
        {
            Take(order, await firstLease.WaitAsync(lease, work.Token) ? waits - 1 : 0);
        }
        catch (OperationCanceledException) when (work.Token.IsCancellationRequested)
        {
            // The end of the incarnation replaces the response.
        }
        catch (Exception failure)
        {
            work.Broken.Fail(new InvariantViolation(
                $"cannot accept an operation that was waiting for the lease: {failure.Message}", failure));
        }
    }

    private void Queue(OperateService order)
    {
        parts.Crash.Reached(CrashPoints.Decided, nameof(OperateService));
        bool isStart = OperationAdmission.StartsService(store.Find(order.Service), order);
        TakenOperation taken = store.Begin(order) with { Facts = facts.For(order) };
        if (store.Put(taken) is { } failure and not TimeoutException && isStart) // A slow disk is left to the guard.
        {
            Refuse(order, takesEpoch: true, $"this node cannot save the operation record: {failure.Message}");
            return;
        }

        parts.Crash.Reached(CrashPoints.Committed, nameof(OperateService));
        if (!actors.GetOrStart(order.Service).TryOperate(order))
        {
            Refuse(order, takesEpoch: true, "too many operations are queued for this service on this node");
        }

        queued();
    }

    private void Refuse(OperateService order, bool takesEpoch, string reason)
    {
        parts.Logger.OperationRefused(order.Action, order.Service.Value, order.Epoch, reason);
        OperationEnded answer = Answers.To(order, OperationResult.Refused(reason));
        if (takesEpoch)
        {
            store.Keep(new(order, answer) { LeftStopped = store.Find(order.Service)?.LeftStopped ?? [], Facts = facts.For(order) });
        }

        parts.Bus.Publish(answer);
    }
}
