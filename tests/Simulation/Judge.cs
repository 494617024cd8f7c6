using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Clones;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Service;
using Quorate.Scheduler.Core;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Leasing;
using Quorate.Tests.Simulation.Nodes;
using Quorate.Tests.Simulation.Placing;

namespace Quorate.Tests.Simulation;

/// <summary>Sees the truth: what runs on each machine and every row that is committed. What must never happen it tells the world.</summary>
internal sealed class Judge
{
    private readonly SimulatedCluster _cluster;
    private readonly World _world;
    private readonly HashSet<(Incarnation, FenceTarget)> _cutOff = [];
    private readonly Dictionary<long, long> _dissolvedAt = [];
    private long _quorateAt;
    private bool _isRestoreUnchecked;

    public Judge(SimulatedCluster cluster)
    {
        (_cluster, _world) = (cluster, cluster.World);
        cluster.Store.Committing += OnCommitting;
        cluster.Store.Restored += () => _isRestoreUnchecked = true;
        cluster.Store.Restored += _dissolvedAt.Clear;
    }

    /// <summary>To be called whenever something began to run: never two owners (rules S7 to S9).</summary>
    public void Look()
    {
        _cluster.EditJudge?.CheckOwners();
        foreach (ServiceName service in _cluster.KnownServices)
        {
            int owners = _cluster.AllMachines.Count(machine => machine.Running.ContainsKey(service) && !HasSurvivedFence(machine));
            if (owners > 1)
            {
                string where = string.Join(" and ", _cluster.AllMachines.Where(machine => machine.Running.ContainsKey(service)).Select(machine => machine.Running[service]));
                _world.Violate($"two {(service.Type == CloneMember.RoleType ? "primaries" : "owners")}: {service} runs in {where}");
            }
        }

        foreach (NodeMachine machine in _cluster.AllMachines.Where(machine => machine.Running.Count > 0))
        {
            CheckEnded(machine, _cluster.Store.Peek<NodeLeases>(NodeLeases.KeyOf(machine.Name)));
        }
    }

    /// <summary>What is not yet as it must be in the end; null when everything is.</summary>
    public string? Unsettled()
    {
        foreach (CommandRow command in Commands().Where(command => command.Answers == 0))
        {
            return $"{command.RequestId} ({command.Kind} {command.Service}) has no answer";
        }

        foreach (ServiceRow row in _cluster.Services.Select(service => _cluster.Store.Peek<ServiceRow>(ServiceRow.KeyOf(service))).OfType<ServiceRow>())
        {
            bool runs = row.Record is { State: ServiceState.Started, Owner: { } owner, Pending: null }
                && _cluster.AllMachines.Any(machine => machine.Name == owner && machine.Running.TryGetValue(row.Record.Name, out Incarnation life)
                    && life == row.Record.OwnerIncarnation);
            if (!runs)
            {
                return $"{row.Record.Name} is {row.Record.State}, owner {row.Record.Owner}, pending {row.Record.Pending}: {row.Record.Reason}";
            }
        }

        return _cluster.CloneJudge.Unsettled() ?? _cluster.EditJudge?.Unsettled() ?? _cluster.SuccessorJudge.Unsettled();
    }

    /// <summary>Every command that was accepted.</summary>
    public IEnumerable<CommandRow> Commands() =>
        (_cluster.Store.Peek<CommandIndex>(CommandIndex.Key)?.RequestIds ?? []).Select(id => _cluster.Store.Peek<CommandRow>(CommandRow.KeyOf(id))).OfType<CommandRow>();

    private void OnCommitting(Transaction transaction, string key, object? before, object after)
    {
        if (transaction.Token is { } token && token != _cluster.Store.Peek<EvaluationLock>(EvaluationLock.Key)?.Token)
        {
            _world.Violate($"{transaction.Life} applied a plan under token {token}, which is not the newest");
        }

        _isRestoreUnchecked &= after is not StateRow;
        switch (before, after)
        {
            case (ServiceRow old, ServiceRow next):
                CheckService(transaction, old.Record, next.Record);
                break;
            case (StateRow old, StateRow next):
                _quorateAt = old.State is { IsQuorate: true, IsTrusted: true } ? _world.Now : _quorateAt;
                Require(next.State.Generation >= old.State.Generation && next.State.Sequence >= old.State.Sequence, "the arbiter goes back");
                if (old.State.IsQuorate && !next.State.IsQuorate)
                {
                    _dissolvedAt[old.State.FormedAt] = _world.Now;
                }

                break;
            case (CommandRow, CommandRow next):
                Require(next.Answers <= 1, $"{next.RequestId} is answered twice");
                break;
            case (_, NodeLeases next):
                CheckLeases(transaction, before as NodeLeases ?? NodeLeases.None, next);
                break;
            case (FenceRow old, FenceRow next):
                CheckStep(transaction, old, next);
                break;
        }
    }

    private void CheckService(Transaction transaction, ServiceRecord old, ServiceRecord next)
    {
        Require(!_isRestoreUnchecked, $"{next.Name} is changed in a restored database that no quorum replica has checked");
        Require(next.Epoch >= old.Epoch, $"the epoch of {next.Name} goes back from {old.Epoch} to {next.Epoch}");
        Require(!(old.IsFrozen && next.IsFrozen && next.Epoch > old.Epoch) || next.Pending is null or { Action: NodeAction.Probe },
            $"{next.Name} is frozen and gets a {next.Pending?.Action}");
        foreach (string requestId in (next.Journey?.RequestIds ?? []).Except(old.Journey?.RequestIds ?? []))
        {
            Require(_cluster.Store.Peek<CommandRow>(CommandRow.KeyOf(requestId)) is not { Answers: > 0 }, $"{requestId} was answered, and {next.Name} begins it again");
        }

        if (transaction.Token is not null && next is { Pending: { Action: NodeAction.Start } order } && next.Epoch > old.Epoch
            && next.Epoch != old.Successor?.Epoch)
        {
            CheckStart(old, order);
        }
    }

    /// <summary>A plan starts nothing where it is known by then that nothing can start, and nothing that was stopped while it was made (rule S12).</summary>
    private void CheckStart(ServiceRecord old, PendingOperation order)
    {
        MembershipChanged? newest = _cluster.Store.Peek<MembershipChanged>(SchedulerTransaction.NewestMembership);
        MembershipChanged? evaluated = _cluster.Store.Peek<MembershipChanged>(SchedulerTransaction.EvaluatedMembership);
        Require(newest is not null && MembershipView.From(newest).OnlineIncarnation(order.Node) == order.Incarnation,
            $"a plan starts {old.Name} in {order.Incarnation}, which is not online in generation {newest?.Generation}");
        Require(newest is null || !MembershipView.From(newest).IsDrained(order.Node) || old.Receiver?.Node == order.Node,
            $"a plan starts {old.Name} on {order.Node}, which is drained");
        Require(old is not { AwaitsTransition: true, Journey: null } || evaluated is null || evaluated.Generation < newest?.Generation,
            $"a plan starts {old.Name}, which an operator stopped until the next node transition");
    }

    /// <summary>No device is told to switch off while the cluster is not quorate (rule S6); a statement may be a while under way.</summary>
    private void CheckStep(Transaction transaction, FenceRow old, FenceRow next)
    {
        bool isQuorate = _cluster.Store.Peek<StateRow>(LeaseTable.StateKey) is { State: { IsQuorate: true, IsTrusted: true } };
        // Who switches it on again says once more what is off, also to a database that went back and has forgotten it: that is no new cut.
        bool isCutOff = next.SwitchedOff.Except(old.SwitchedOff).Any(target => _cutOff.Add((next.Incarnation, target)));
        Require(!isCutOff || isQuorate || transaction.BeganAt <= _quorateAt,
            $"{next.Incarnation} is cut off although the cluster has not been quorate since {_quorateAt} ms");
    }

    private void CheckLeases(Transaction transaction, NodeLeases old, NodeLeases next)
    {
        Require(next.Rows.Count(row => !row.HasEnded) <= 1, $"two incarnations of {next.Current?.Node} have not ended");
        foreach (LeaseRow row in next.Rows.Where((row, index) => !ReferenceEquals(row, old.Rows.ElementAtOrDefault(index))))
        {
            LeaseRow? known = old.Find(row.Incarnation);
            if (known?.State != row.State)
            {
                _world.Tell($"{transaction.Life}: {row.Incarnation} becomes {row.State}: {row.Reason}");
            }

            Require(known is null || row.Sequence >= known.Sequence, $"the sequence of {row.Incarnation} goes back from {known?.Sequence} to {row.Sequence}");
            Require(known is not { HasEnded: true } || row.HasEnded, $"{row.Incarnation} had ended and comes back");
            if (row.State == LeaseState.Fenced && known?.State != LeaseState.Fenced)
            {
                CheckFenced(row);
            }

            if (row.GrantedSequence > known?.GrantedSequence && _dissolvedAt.TryGetValue(row.GrantedIn, out long at)
                && transaction.BeganAt > at)
            {
                _world.Violate($"{row.Incarnation} is granted a lease of the quorum that dissolved at {at} ms");
            }

            Require(known is not { State: LeaseState.Lost } || row.State != LeaseState.Live, $"{row.Incarnation} was lost and lives");
        }

        if (next.Current is { } current)
        {
            foreach (NodeMachine machine in _cluster.AllMachines.Where(machine => machine.Name == current.Node))
            {
                CheckEnded(machine, next);
            }
        }
    }

    /// <summary>Where time does not fence, an incarnation that had a lease is fenced only by being off (rule S7), and no other is meant (rule S5).</summary>
    private void CheckFenced(LeaseRow row)
    {
        bool goesOn = _cluster.AllMachines.Any(machine => machine.Incarnation == row.Incarnation && !HasSurvivedFence(machine)
            && machine is { IsOn: true, Guard: { Life.IsDead: false, IsServing: true } });
        Require(_cluster.TimeFences || row.GrantedIn == 0 || !goesOn, $"{row.Incarnation} is stored as fenced ({row.Reason}) and goes on");
    }

    /// <summary>An incarnation that is stored as ended runs nothing, and may begin nothing (rules S5, S7, S9).</summary>
    private void CheckEnded(NodeMachine machine, NodeLeases? leases)
    {
        if (HasSurvivedFence(machine))
        {
            return;
        }

        if (machine.LeasedIncarnation is { } leased && leases?.Find(leased) is { HasEnded: true } over)
        {
            _world.Violate($"{leased} is stored as {over.State} ({over.Reason}) and still holds a lease");
        }

        foreach ((ServiceName service, Incarnation incarnation) in machine.Running)
        {
            if (leases?.Find(incarnation) is { HasEnded: true } ended)
            {
                _world.Violate($"{incarnation} is stored as {ended.State} ({ended.Reason}) and still runs {service}");
            }
        }
    }

    private bool HasSurvivedFence(NodeMachine machine) => _cluster.Site?.Wiring.Excuses(machine) == true;

    private void Require(bool isTrue, string violation)
    {
        if (!isTrue)
        {
            _world.Violate(violation);
        }
    }
}
