using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Api;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Leasing;
using Quorate.Tests.Simulation.Nodes;
using Quorate.Tests.Simulation.Placing;

namespace Quorate.Tests.Simulation.Successors;

/// <summary>Checks each step of the arguments behind rules S18 and S19. A broken step leads to two owners only in rare schedules.</summary>
internal sealed class SuccessorJudge
{
    private readonly SimulatedCluster _cluster;
    private readonly Dictionary<NodeMachine, (Life Executor, Incarnation Incarnation, IReadOnlyList<ReservedEpoch> Starts)> _prepared = [];
    private readonly Dictionary<(ServiceName Service, long Epoch), Incarnation> _owners = [];

    /// <summary>When a replica last heard an incarnation, and when a gap of a whole lease last ended.</summary>
    private readonly Dictionary<(Host Replica, Incarnation Incarnation), (long HeardAt, long SilentUntil)> _heard = [];

    public SuccessorJudge(SimulatedCluster cluster)
    {
        _cluster = cluster;
        cluster.Store.Committing += OnCommitting;
    }

    /// <summary>Raised with the node that takes a prepared start.</summary>
    public event Action<NodeName>? Taken;

    private long Now => _cluster.World.Now;

    public void NoteHeartbeat(Host replica, Incarnation incarnation)
    {
        (long heardAt, long silentUntil) = _heard.GetValueOrDefault((replica, incarnation), (Now, long.MinValue / 2));
        _heard[(replica, incarnation)] = (Now, Now - heardAt >= LeaseLength(incarnation) ? Now : silentUntil);
    }

    /// <summary>A vote may be a lease old when it is counted.</summary>
    public bool WasSilentForMajority(NodeName node) => _cluster.World.HasSuccessors
        && (_cluster.Store.Peek<NodeLeases>(NodeLeases.KeyOf(node))?.Rows ?? []).Any(row => 2 * _cluster.QuorumHosts.Count(replica =>
            _heard.TryGetValue((replica, row.Incarnation), out var heard)
            && (Now - heard.HeardAt >= row.Ttl.TotalMilliseconds || Now - heard.SilentUntil <= _cluster.Ttl))
            > _cluster.QuorumHosts.Length);

    public void NotePrepared(NodeMachine machine, Life executor, Incarnation incarnation, IReadOnlyList<ReservedEpoch> starts)
    {
        _prepared[machine] = (executor, incarnation, starts);
        starts.Select(start => RecordOf(start.Service)).OfType<ServiceRecord>().ToList().ForEach(CheckNamed);
    }

    /// <summary>A start is taken only after its owner's end and a renewal, and only while the row names the successor.</summary>
    public void CheckTaken(OperateService order, LeaseJudge lease)
    {
        if (!order.IsPrepared)
        {
            return;
        }

        _cluster.World.Tell($"{order.Incarnation}: takes its prepared start of {order.Service}");
        Taken?.Invoke(order.Node);
        if (_owners.TryGetValue((order.Service, order.Epoch), out Incarnation owner) && _cluster.Site?.Wiring.Victim is null
            && _cluster.AllMachines.Any(machine => machine.Running.ContainsValue(owner) || machine.LeasedIncarnation == owner))
        {
            _cluster.World.Violate($"{order.Incarnation} takes {order.Service} over from {owner}, which has not ended");
        }

        if (owner != default)
        {
            lease.CheckTakeover(owner);
        }

        if (!_cluster.Store.WasRestored && RecordOf(order.Service) is { } record && !Names(record, order.Incarnation, order.Epoch))
        {
            _cluster.World.Violate($"{order.Incarnation} takes {order.Service} over, and its row does not name that successor");
        }

        foreach ((NodeMachine machine, var offer) in _prepared.Where(pair => pair.Value.Incarnation == order.Incarnation).ToList())
        {
            _prepared[machine] = offer with { Starts = [.. offer.Starts.Where(start => start.Service != order.Service)] };
        }
    }

    /// <summary>A service that could have a prepared successor and has none; null if there is no such service.</summary>
    public string? Unsettled() => !_cluster.World.HasSuccessors ? null : (
        from service in _cluster.Services
        where !RandomConfiguration.IsGuest(service) && !_cluster.Configuration.Holdings.RivalsOf(service).Any()
        let record = RecordOf(service)
        where record is not { Successor: { IsPrepared: true, Withdrawal: null } successor }
            || !_prepared.Values.Any(offer => !offer.Executor.IsDead && offer.Incarnation == successor.Incarnation
                && offer.Starts.Contains(new ReservedEpoch { Service = service, Epoch = successor.Epoch }))
        where record?.NoSuccessorReason?.Contains("is not trusted", StringComparison.Ordinal) != true
        select $"{service} has no prepared successor: {record?.NoSuccessorReason} {record?.Successor}").FirstOrDefault();

    private static bool Names(ServiceRecord record, Incarnation incarnation, long epoch) =>
        (record.Successor is { Session: not null } successor && (successor.Incarnation, successor.Epoch) == (incarnation, epoch))
        || record.OwnerIncarnation == incarnation || record.Hold?.Incarnation == incarnation;

    private ServiceRecord? RecordOf(ServiceName service) => _cluster.Store.Peek<ServiceRow>(ServiceRow.KeyOf(service))?.Record;

    private double LeaseLength(Incarnation incarnation) => _cluster.Configuration.Nodes
        .Select(node => _cluster.Store.Peek<NodeLeases>(NodeLeases.KeyOf(node.Name))?.Find(incarnation)?.Ttl.TotalMilliseconds)
        .FirstOrDefault(ttl => ttl is not null) ?? _cluster.Ttl;

    private void OnCommitting(Transaction transaction, string key, object? before, object after)
    {
        if (after is ServiceRow { Record: var record } && _cluster.World.HasSuccessors)
        {
            if (record is { Successor: { } successor, OwnerIncarnation: { } owner })
            {
                _owners[(record.Name, successor.Epoch)] = owner;
            }

            CheckNamed(record);
        }
        else if (after is CommandRow { Answers: 1, Result: ResultCode.Success } done
            && done.Kind is ServiceCommands.Freeze or ServiceCommands.Disable or ServiceCommands.Stop
            && before is CommandRow { Answers: 0 }
            && transaction.Seen<ServiceRow>(ServiceRow.KeyOf(done.Service)) is { Record.Successor.Session: not null })
        {
            _cluster.World.Violate($"{done.Kind} of {done.Service} succeeds, and its successor could still start it");
        }
    }

    /// <summary>While an executor can take a start, the row names it. A restored database is accepted only after every lease.</summary>
    private void CheckNamed(ServiceRecord record)
    {
        foreach ((NodeMachine machine, (Life executor, Incarnation incarnation, IReadOnlyList<ReservedEpoch> starts)) in _prepared)
        {
            if (!executor.IsDead && !_cluster.Store.WasRestored && machine.LeasedIncarnation == incarnation
                && starts.FirstOrDefault(start => start.Service == record.Name) is { } start && !Names(record, incarnation, start.Epoch)
                && !HasOperationSince(machine, start))
            {
                _cluster.World.Violate($"{incarnation} can start {record.Name} at epoch {start.Epoch}, and the row does not name it");
            }
        }
    }

    /// <summary>An ordinary operation ends a prepared start, which the executor reports only with its next inventory.</summary>
    private static bool HasOperationSince(NodeMachine machine, ReservedEpoch start) =>
        machine.Executor?.HasTaken(start.Service, start.Epoch) == true;
}
