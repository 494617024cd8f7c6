using Quorate.Contracts.V1;
using Quorate.Executor.Core.Leases;
using Quorate.Model.Failsafe;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Nodes;

namespace Quorate.Tests.Simulation.Failsafe;

/// <summary>One executor process's part in failsafe: its file, its mutations, and checks against the responses it really got.</summary>
internal sealed class NodeFailsafe(Machine machine, ExecutorProcess executor)
{
    private const int WriteMax = 30;

    private readonly World _world = machine.Cluster.World;
    private bool _isSaving;
    private long _grantedUntil;
    private long _newestGrant;
    private long _newestDenial;

    public FailsafeReplicas Restore() => FailsafeReplicas.Restore(
        machine.Failsafe.Of == executor.Incarnation && !_world.Breaks(Mutation.SetNotSaved) ? machine.Failsafe.Promise : null);

    public void Save(Action<FailsafePromise> saved)
    {
        if (!_isSaving && executor.Lease.Failsafe.ToSave is { } promise)
        {
            _isSaving = true;
            _world.After(_world.Chance.Between(1, WriteMax), executor.Life, () =>
            {
                int growth = promise.Current.Ids.Length - promise.Previous.Ids.Length;
                string change = promise.IsConfirmed ? "confirmed" : promise.Current.IsEmpty ? "cleared" : growth < 0 ? "shrinks" : "grows";
                _world.Tell($"{executor.Life}: replica set {change}: {promise.Current}");
                (machine.Failsafe, _isSaving) = ((executor.Incarnation, promise), false);
                saved(promise);
            });
        }
    }

    /// <summary>The lease after a response under this schedule's mutation; null when the mutation does not apply.</summary>
    public LeaseState? Mutate(HeartbeatAnswer answer, LeaseState lease)
    {
        if (lease.Failsafe.Promise is not { } promise || !lease.Sent.TryGetValue(answer.Sequence, out long sentAt))
        {
            return null;
        }

        if (answer is not { Verdict: HeartbeatVerdict.Extended, FailsafeReplica: { } id })
        {
            return _world.Breaks(Mutation.RefusalIgnored) && answer.Verdict == HeartbeatVerdict.Refused && lease.IsAdmitted ? lease : null;
        }

        return _world.Breaks(Mutation.MinorityExtends) ? CountedBy(ReplicaSet.Of(id))
            : _world.Breaks(Mutation.NewSetAlone) ? CountedBy(promise.Current)
            : _world.Breaks(Mutation.OldSetAlone) ? CountedBy(promise.Previous)
            : _world.Breaks(Mutation.ExtensionCountsFromArrival)
                ? lease.WithAnswer(answer with { TtlMilliseconds = answer.TtlMilliseconds + machine.Clock - sentAt }, false, machine.Clock)
            : null;

        LeaseState CountedBy(ReplicaSet set)
        {
            LeaseState misled = lease with { Failsafe = FailsafeReplicas.Restore(new FailsafePromise(set, set)) };
            return misled.WithAnswer(answer, overBus: false, machine.Clock) with { Failsafe = lease.Failsafe };
        }
    }

    public void Check(HeartbeatAnswer answer, LeaseState before, LeaseState after)
    {
        if (!before.Sent.TryGetValue(answer.Sequence, out long sentAt))
        {
            return;
        }

        if (answer.Verdict == HeartbeatVerdict.Granted)
        {
            _grantedUntil = Math.Max(_grantedUntil, sentAt + answer.TtlMilliseconds);
            _newestGrant = Math.Max(_newestGrant, answer.Sequence);
        }
        else if (answer.Verdict != HeartbeatVerdict.Extended)
        {
            _newestDenial = Math.Max(_newestDenial, answer.Sequence);
        }
        else if (after.DeadlineMilliseconds != before.DeadlineMilliseconds)
        {
            machine.Cluster.FailsafeJudge.CheckMajority(answer);
            Require(_newestDenial <= _newestGrant, "uses an extension after a refusal");
            Require(after.DeadlineMilliseconds <= sentAt + answer.TtlMilliseconds, "uses an extension for longer than a ttl after sending");
        }
    }

    public void CheckAdmitted(OperateService order) => Require(
        !_world.HasFailsafe || order.Action != NodeAction.Start || _grantedUntil > machine.Clock, "starts a service without a grant");

    private void Require(bool isTrue, string violation)
    {
        if (!isTrue)
        {
            _world.Violate($"{executor.Life} {violation}");
        }
    }
}
