using Quorate.Contracts.V1;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Nodes;

namespace Quorate.Tests.Simulation.Successors;

/// <summary>The messages of one executor about prepared starts: shown to the judge, delivered again much later, and mutated.</summary>
internal sealed class StartMessages(NodeMachine machine, Life life)
{
    private const int RepeatedWithin = 10_000;
    private const int RememberedMax = 4;

    private readonly World _world = machine.Cluster.World;
    private IReadOnlyList<ReservedEpoch> _assumed = [];
    private IReadOnlyList<ReservedEpoch> _prepared = [];
    private long _session;

    public object Receive(object message)
    {
        if (message is WithdrawStarts withdrawal)
        {
            _assumed = _world.Breaks(Mutation.WithdrawalAssumed) ? withdrawal.Starts
                : _world.Breaks(Mutation.EarlyWithdrawalForgotten) ? [.. withdrawal.Starts.Where(IsUnknown)] : [];
            return _assumed.Count == 0 ? withdrawal : withdrawal with { Starts = [.. withdrawal.Starts.Except(_assumed)] };
        }

        if (message is not PrepareStarts starts)
        {
            return message;
        }

        if (!machine.PastStarts.Contains(starts))
        {
            machine.PastStarts.Enqueue(starts);
            _ = machine.PastStarts.Count > RememberedMax && machine.PastStarts.TryDequeue(out _);
            Repeat(starts, RepeatedWithin);
        }

        return _world.Breaks(Mutation.AnySession) ? starts with { Session = _session } : starts;
    }

    public object Send(object message)
    {
        if (message is not NodeInventory { Starts: { } report } inventory)
        {
            return message;
        }

        if (_session != report.Session)
        {
            machine.PastStarts.ToList().ForEach(starts => Repeat(starts, machine.Cluster.Ttl / 4));
        }

        (_session, _prepared) = (report.Session, report.Prepared);
        machine.Cluster.SuccessorJudge.NotePrepared(machine, life, inventory.Incarnation, report.Prepared);
        return inventory with
        {
            Starts = !_world.HasSuccessors ? null
                : _assumed.Count > 0 ? report with { Withdrawn = [.. report.Withdrawn, .. _assumed] }
                : _world.Breaks(Mutation.TakenStartIgnored) ? report with { Withdrawn = [.. report.Withdrawn, .. report.Taken], Taken = [] }
                : report,
        };
    }

    private bool IsUnknown(ReservedEpoch start) =>
        !_prepared.Contains(start) && machine.Executor?.HasTaken(start.Service, start.Epoch) != true;

    private void Repeat(PrepareStarts starts, int within)
    {
        Envelope copy = new(machine.Cluster.QueueOf(machine.Name, machine.Incarnation), starts);
        _world.After(_world.Chance.Between(1, within), null, () => machine.Cluster.Bus.Publish(Host.Operator, copy));
    }
}
