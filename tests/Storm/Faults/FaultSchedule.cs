using System.Collections.Immutable;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Storm.Faults;

/// <summary>Draws what goes wrong in one round. Pure: the same dice give the same faults.</summary>
internal static class FaultSchedule
{
    /// <summary>So many faults are under way at once, at most: a cluster in which all is broken all the time shows nothing.</summary>
    public const int ConcurrentMax = 3;

    /// <summary>Two nodes of three may be gone, and quorum with them; the third is left alone.</summary>
    public const int BrokenNodesMax = 2;

    private const int DrawsMax = 50;
    private const int GapMillisecondsMin = 300;
    private const int GapMillisecondsMax = 2_500;
    private const int CalmPerThousand = 200;
    private const int CalmMillisecondsMax = 8_000;
    private const int NodeMillisecondsMax = 8_000;
    private const int ReplicaMillisecondsMax = 6_000;
    private const int EngineMillisecondsMax = 5_000;
    private const int AgentMillisecondsMin = 2_000;
    private const int AgentMillisecondsMax = 8_000;
    private const int LastsMillisecondsMin = 500;
    private const int ImpairedMillisecondsMax = 15_000;

    /// <summary>Long enough for a Patroni failover, and for a takeover that is delayed by more than the limit.</summary>
    private const int SingleFaultSeconds = 30;
    private const int LongPauseSeconds = 90;

    private static readonly string[] Actions = ["start", "stop", "monitor"];

    /// <summary>Node faults are drawn more often than those of one engine: they are what a cluster is for.</summary>
    private static readonly FaultKind[] Kinds =
    [
        FaultKind.PowerLoss, FaultKind.PowerLoss, FaultKind.Shutdown, FaultKind.ExecutorCrash, FaultKind.ExecutorPause, FaultKind.NodeFreeze, FaultKind.NodeFreeze,
        FaultKind.Partition, FaultKind.Partition, FaultKind.Deafness, FaultKind.Muteness, FaultKind.QuorumKill, FaultKind.SchedulerKill,
        FaultKind.BrokerKill, FaultKind.DatabaseKill, FaultKind.AgentFails, FaultKind.AgentFails, FaultKind.AgentHangs, FaultKind.FenceDeviceFails,
        FaultKind.DatabasePause, FaultKind.QuorumPause, FaultKind.SchedulerPause, FaultKind.BusInboundLoss, FaultKind.BusOutboundLoss,
    ];

    /// <summary>The faults of a round, by time; no target is broken twice at once.</summary>
    /// <param name="chance">The dice.</param>
    /// <param name="cluster">What there is to break.</param>
    /// <param name="length">No fault begins later.</param>
    public static ImmutableArray<Fault> Draw(Chance chance, StormCluster cluster, TimeSpan length)
    {
        ImmutableArray<Fault>.Builder faults = ImmutableArray.CreateBuilder<Fault>();
        for (TimeSpan at = Gap(chance); at < length; at += Gap(chance))
        {
            if (DrawOne(chance, cluster, at, [.. faults.Where(fault => fault.At + fault.Lasts > at)]) is { } fault)
            {
                faults.Add(fault);
            }
        }

        return faults.ToImmutable();
    }

    /// <summary>Each kind of control plane fault once, to be run one at a time. They last six and a half minutes in total.</summary>
    public static ImmutableArray<Fault> DrawSingle(Chance chance, StormCluster cluster)
    {
        return
        [
            One(FaultKind.DatabaseKill, ["postgres"]), One(FaultKind.BrokerKill, cluster.Brokers), One(FaultKind.DatabasePause, ["postgres"]),
            One(FaultKind.BusInboundLoss, cluster.Schedulers), One(FaultKind.BusOutboundLoss, cluster.QuorumReplicas),
            One(FaultKind.BusOutboundLoss, cluster.Schedulers), One(FaultKind.BusInboundLoss, cluster.QuorumReplicas),
            One(FaultKind.SchedulerPause, cluster.Schedulers, LongPauseSeconds),
            One(FaultKind.QuorumPause, cluster.QuorumReplicas, LongPauseSeconds),
        ];

        Fault One(FaultKind kind, IReadOnlyList<string> targets, int seconds = SingleFaultSeconds) =>
            new(TimeSpan.Zero, kind, chance.OneOf(targets), TimeSpan.FromSeconds(seconds));
    }

    /// <summary>True for a fault that leaves a replica alive but unable to work.</summary>
    public static bool ImpairsReplica(FaultKind kind) =>
        kind is FaultKind.QuorumPause or FaultKind.SchedulerPause or FaultKind.BusInboundLoss or FaultKind.BusOutboundLoss;

    /// <summary>True for what takes a node away.</summary>
    public static bool BreaksNode(FaultKind kind) =>
        kind is FaultKind.PowerLoss or FaultKind.Shutdown or FaultKind.ExecutorCrash or FaultKind.ExecutorPause or FaultKind.NodeFreeze
            or FaultKind.Partition or FaultKind.Deafness or FaultKind.Muteness;

    private static Fault? DrawOne(Chance chance, StormCluster cluster, TimeSpan at, IReadOnlyList<Fault> present)
    {
        for (int draw = 0; draw < DrawsMax && present.Count < ConcurrentMax; draw++)
        {
            FaultKind kind = chance.OneOf(Kinds);
            string target = chance.OneOf(TargetsOf(chance, kind, cluster));
            TimeSpan lasts = LastsOf(chance, kind);
            bool isPossible = cluster.HasFenceDevices || kind is not (FaultKind.NodeFreeze or FaultKind.FenceDeviceFails);
            bool isBusy = present.Any(fault => fault.Target == target)
                || (BreaksNode(kind) && present.Count(fault => BreaksNode(fault.Kind)) >= BrokenNodesMax);
            if (isPossible && !isBusy)
            {
                return new Fault(at, kind, target, lasts);
            }
        }

        return null;
    }

    private static IReadOnlyList<string> TargetsOf(Chance chance, FaultKind kind, StormCluster cluster) => kind switch
    {
        FaultKind.QuorumKill or FaultKind.QuorumPause => cluster.QuorumReplicas,
        FaultKind.SchedulerKill or FaultKind.SchedulerPause => cluster.Schedulers,
        FaultKind.BusInboundLoss or FaultKind.BusOutboundLoss => [.. cluster.QuorumReplicas, .. cluster.Schedulers],
        FaultKind.BrokerKill => cluster.Brokers,
        FaultKind.DatabaseKill or FaultKind.DatabasePause => ["postgres"],
        FaultKind.AgentFails or FaultKind.AgentHangs =>
            [$"{StormCluster.WitnessOf(chance.OneOf(cluster.Services))}.{chance.OneOf(Actions)}"],
        FaultKind.FenceDeviceFails => ["board"],
        _ => cluster.Nodes,
    };

    private static TimeSpan LastsOf(Chance chance, FaultKind kind) => TimeSpan.FromMilliseconds(kind switch
    {
        FaultKind.ExecutorCrash => 0,
        _ when ImpairsReplica(kind) => chance.Between(LastsMillisecondsMin, ImpairedMillisecondsMax),
        FaultKind.QuorumKill or FaultKind.SchedulerKill => chance.Between(LastsMillisecondsMin, ReplicaMillisecondsMax),
        FaultKind.BrokerKill or FaultKind.DatabaseKill => chance.Between(LastsMillisecondsMin, EngineMillisecondsMax),
        FaultKind.AgentFails or FaultKind.AgentHangs or FaultKind.FenceDeviceFails => chance.Between(AgentMillisecondsMin, AgentMillisecondsMax),
        _ => chance.Between(LastsMillisecondsMin, NodeMillisecondsMax),
    });

    /// <summary>Now and then long enough that a takeover ends before the next fault, so that there is an owner to be hit.</summary>
    private static TimeSpan Gap(Chance chance) => TimeSpan.FromMilliseconds(
        chance.Between(GapMillisecondsMin, chance.PerThousand(CalmPerThousand) ? CalmMillisecondsMax : GapMillisecondsMax));
}
