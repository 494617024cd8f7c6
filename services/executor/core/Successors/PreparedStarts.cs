using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Leases;

namespace Quorate.Executor.Core.Successors;

/// <summary>The starts that one executor may take once their owner has ended (rule S18). They exist only in its memory.</summary>
internal sealed record PreparedStarts
{
    public static PreparedStarts None { get; } = new();

    public ImmutableSortedDictionary<ServiceName, PreparedStart> All { get; private init; } =
        ImmutableSortedDictionary<ServiceName, PreparedStart>.Empty;

    /// <summary>The highest withdrawn epoch of each service, because a start can arrive after its withdrawal.</summary>
    private ImmutableDictionary<ServiceName, long> Withdrawn { get; init; } = [];

    /// <summary>True if the lease was renewed for a heartbeat after <paramref name="sequence"/>, and permits a start.</summary>
    /// <remarks>A successor that was lost before its owner ended gets no such renewal, so that the scheduler can do without it.</remarks>
    public static bool MayTake(EndedIncarnation end, long sequence, LeaseState lease, long now) =>
        (end.IsOfPair ? lease.NewestRenewal : lease.NewestMajorityRenewal) > sequence && lease.PermitsStartAt(now);

    public static OperateService OrderOf(PreparedStart start, NodeName node, Incarnation incarnation) => new()
    {
        Service = start.Service, Epoch = start.Epoch, Attempt = 1, Action = NodeAction.Start, Node = node, Incarnation = incarnation,
        ConfigurationDigest = start.ConfigurationDigest, ConfigurationVersion = start.ConfigurationVersion, Priority = start.Priority,
        Facts = start.Facts, Reason = $"taking over from {start.Owner}, which is down", IsPrepared = true,
    };

    public PreparedStarts With(PreparedStart start) =>
        start.Epoch <= Withdrawn.GetValueOrDefault(start.Service) || start.Epoch < All.GetValueOrDefault(start.Service)?.Epoch
            ? this : this with { All = All.SetItem(start.Service, start) };

    /// <summary>Drops the service's start up to that epoch, for good.</summary>
    public PreparedStarts Without(ServiceName service, long epoch) => new()
    {
        All = All.GetValueOrDefault(service)?.Epoch <= epoch ? All.Remove(service) : All,
        Withdrawn = Withdrawn.SetItem(service, Math.Max(epoch, Withdrawn.GetValueOrDefault(service))),
    };
}
