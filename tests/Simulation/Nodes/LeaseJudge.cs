using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Leases;
using Quorate.Executor.Service.Sessions;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Nodes;

/// <summary>Checks an executor's lease against the responses that were really sent to it (rules S2 and S15).</summary>
internal sealed class LeaseJudge(NodeMachine machine, Life life, Func<ExecutorSession?> session)
{
    private Incarnation _incarnation;
    private long _grantedUntil;
    private long _newestGrant;
    private long _newestDenial;
    private long _newestRenewal;

    /// <summary>The last heartbeat that was sent before the executor learned of each end.</summary>
    private readonly Dictionary<Incarnation, long> _sentBeforeEnd = [];

    public LeaseState Lease => session()?.Lease ?? LeaseState.None;

    public void Check(HeartbeatAnswer answer, Action deliver)
    {
        LeaseState before = Lease;
        if (answer.Verdict is HeartbeatVerdict.Granted or HeartbeatVerdict.Extended)
        {
            _newestRenewal = Math.Max(_newestRenewal, answer.Sequence);
        }

        deliver();
        if (answer.Incarnation != session()?.Incarnation || !before.Sent.TryGetValue(answer.Sequence, out long sentAt))
        {
            return;
        }

        if (answer.Incarnation != _incarnation)
        {
            (_incarnation, _grantedUntil, _newestGrant, _newestDenial) = (answer.Incarnation, 0, 0, 0);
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
        else if (Lease.DeadlineMilliseconds != before.DeadlineMilliseconds)
        {
            machine.Cluster.FailsafeJudge.CheckMajority(answer);
            Require(_newestDenial <= _newestGrant, "uses an extension after a refusal");
        }

        Require(
            Lease.DeadlineMilliseconds == before.DeadlineMilliseconds || Lease.DeadlineMilliseconds <= sentAt + answer.TtlMilliseconds,
            "holds a lease for longer than a ttl after its heartbeat");
    }

    public void CheckStart() => Require(
        !machine.Cluster.World.HasFailsafe || _grantedUntil > machine.Clock
            || (!(machine.Cluster.World.HasFabric && machine.Cluster.Configuration.FindNode(machine.Name) is { HasFenceDevice: true })
                && Lease.IsValidAt(machine.Clock)),
        "starts without a grant");

    public void NoteEnd(Incarnation owner) => _sentBeforeEnd.TryAdd(owner, Lease.Sent.Keys.LastOrDefault());

    public void CheckTakeover(Incarnation owner) => Require(
        _newestRenewal > _sentBeforeEnd.GetValueOrDefault(owner), $"takes over from {owner} without a renewal after its end");

    private void Require(bool isTrue, string violation)
    {
        if (!isTrue)
        {
            machine.Cluster.World.Violate($"{life} {violation}");
        }
    }
}
