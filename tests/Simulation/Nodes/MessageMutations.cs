using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Leases;
using Quorate.Model.Failsafe;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Nodes;

/// <summary>Makes an executor break a rule by altering its messages. Without a mutation they pass unchanged.</summary>
internal sealed class MessageMutations(NodeMachine machine, LeaseJudge judge)
{
    private readonly World _world = machine.Cluster.World;
    private readonly Dictionary<ServiceName, (long Newest, long Offset)> _epochs = [];
    private readonly HashSet<(long Sequence, string Replica)> _extensions = [];

    /// <summary>An old epoch is shifted above the newest, and so are all after it.</summary>
    public OperateService Receive(OperateService order, Incarnation own)
    {
        if (_world.Breaks(Mutation.EpochUnchecked))
        {
            (long newest, long offset) = _epochs.GetValueOrDefault(order.Service);
            offset += order.Epoch < newest ? newest - order.Epoch + 1 : 0;
            _epochs[order.Service] = (order.Epoch, offset);
            return order with { Epoch = order.Epoch + offset };
        }

        return _world.Breaks(Mutation.IncarnationUnchecked) ? order with { Incarnation = own, Generation = 0 } : order;
    }

    public object Send(object message) => _epochs.Count == 0 ? message : message switch
    {
        OperationEnded report => report with { Epoch = Unshifted(report.Service, report.Epoch) },
        ServiceStatusFailed report => report with { Epoch = Unshifted(report.Service, report.Epoch) },
        NodeInventory report =>
            report with { Services = [.. report.Services.Select(entry => entry with { Epoch = Unshifted(entry.Service, entry.Epoch) })] },
        _ => message,
    };

    public void Receive(HeartbeatAnswer answer, Action<HeartbeatAnswer> deliver)
    {
        LeaseState lease = judge.Lease;
        bool isExtension = answer.Verdict == HeartbeatVerdict.Extended;
        if (_world.Breaks(isExtension ? Mutation.ExtensionCountsFromArrival : Mutation.LeaseCountsFromArrival)
            && answer.Verdict is HeartbeatVerdict.Granted or HeartbeatVerdict.Extended
            && lease.Sent.TryGetValue(answer.Sequence, out long sent))
        {
            answer = answer with { TtlMilliseconds = answer.TtlMilliseconds + machine.Clock - sent };
        }

        if (!(_world.Breaks(Mutation.RefusalIgnored) && answer.Verdict == HeartbeatVerdict.Refused && lease.IsValidAt(machine.Clock)))
        {
            deliver(answer);
        }

        if (isExtension && answer.FailsafeReplica is { } id && lease.Failsafe.Promise is { } promise)
        {
            Forge(answer, id, promise, deliver);
        }
    }

    /// <summary>Once too few replicas have extended the lease, all others seem to have.</summary>
    private void Forge(HeartbeatAnswer extension, string id, FailsafePromise promise, Action<HeartbeatAnswer> deliver)
    {
        ReplicaSet? enough = _world.Breaks(Mutation.MinorityExtends) ? ReplicaSet.Of(id)
            : _world.Breaks(Mutation.NewSetAlone) ? promise.Current
            : _world.Breaks(Mutation.OldSetAlone) ? promise.Previous
            : null;
        if (enough is { } set && _extensions.Add((extension.Sequence, id))
            && ReplicaSet.Of(set.Ids.Where(each => _extensions.Contains((extension.Sequence, each)))).IsMajorityOf(set))
        {
            promise.Current.Ids.Union(promise.Previous.Ids).ToList().ForEach(each => deliver(extension with { FailsafeReplica = each }));
        }
    }

    private long Unshifted(ServiceName service, long epoch) => Math.Max(1, epoch - _epochs.GetValueOrDefault(service).Offset);
}
