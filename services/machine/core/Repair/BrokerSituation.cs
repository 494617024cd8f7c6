using Quorate.Machine.Core.Layout;

namespace Quorate.Machine.Core.Repair;

internal enum BrokerState
{
    Down,

    /// <summary>Refuses Quorate's user, as a broker does that has lost its data.</summary>
    Empty,

    /// <summary>Accepts connections, but stores no message.</summary>
    Stalled,

    /// <summary>An alarm on any broker of the cluster blocks publishers.</summary>
    Blocked,
    Works,
}

/// <summary>The facts about this server's broker, and the decisions that follow from them.</summary>
/// <param name="Local">The test of this server's broker.</param>
/// <param name="Peers">The tests of the other servers' brokers.</param>
internal sealed record BrokerSituation(BrokerState Local, IReadOnlyList<BrokerState> Peers)
{
    private const long DiskBytesFull = 8 * EngineUnit.Megabyte;
    private const long RebuildBytesMin = 64 * EngineUnit.Megabyte;
    private const int DoublingsMax = 4;

    /// <summary>Longer than the brokers need to detect a partition and to recover from it.</summary>
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan StartWait = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ShortWait = TimeSpan.FromSeconds(8);

    public BrokerInspection? Inspection { get; init; }

    /// <summary>The servers have begun a newer formation than this broker's.</summary>
    public bool IsSuperseded { get; init; }

    /// <summary>The process has not finished its startup: it waits for other brokers, or keeps failing.</summary>
    public bool IsStarting { get; init; }

    /// <summary>See <see cref="StartProgress"/>.</summary>
    public bool IsLoading { get; init; }

    public bool IsSuspended { get; init; }

    /// <summary>The broker has no peers, and can start again without its data at any time.</summary>
    public bool IsIndependent { get; init; }

    /// <summary>A change of the layout is unfinished. This broker may be the one that is to keep the messages.</summary>
    public bool AwaitsLayout { get; init; }

    public long FreeBytes { get; init; } = long.MaxValue;

    public int InstalledVersion { get; init; }

    /// <summary>The major version of the brokers that work; null if none does.</summary>
    public int? ClusterVersion { get; init; }

    /// <summary>The brokers as a whole store no commands, and no alarm explains that.</summary>
    public bool IsOutage => !IsLoading && Local != BrokerState.Blocked && !Peers.Contains(BrokerState.Blocked)
        && (Leaderless is not null || (Local != BrokerState.Works && !Peers.Contains(BrokerState.Works)));

    /// <summary>A broker outside the majority knows no leader, which says nothing about the queue.</summary>
    private string? Leaderless =>
        IsPartitioned ? null : Inspection?.Queues.FirstOrDefault(queue => queue is { IsShared: true, HasLeader: false })?.Name;

    private bool IsPartitioned => Inspection is { } seen && seen.Running <= seen.Members / 2;

    /// <summary>True if this server should ask for a new formation. A broker that has started is restarted before that.</summary>
    /// <param name="outage">How long <see cref="IsOutage"/> has held.</param>
    /// <param name="formations">Formations since a broker last worked.</param>
    public bool NeedsFormation(TimeSpan outage, int formations) => IsOutage && !IsSuperseded && FreeBytes >= RebuildBytesMin
        && outage / (1 << Math.Min(formations, DoublingsMax)) >= (IsStarting || IsSuspended || Local == BrokerState.Empty
            ? StartWait : 2 * Wait);

    public Diagnosis Diagnose()
    {
        bool hasPeer = IsIndependent || Peers.Contains(BrokerState.Works);
        Remedy rebuild = hasPeer && FreeBytes >= RebuildBytesMin ? Remedy.Rebuild : Remedy.Restart;
        Remedy suspend = IsSuspended ? Remedy.None : Remedy.Suspend;
        return this switch
        {
            { FreeBytes: < DiskBytesFull } when Peers.Count(peer => peer == BrokerState.Works) > 1 =>
                new("is stopped while the disk is full", TimeSpan.Zero, suspend) { Advice = "Free disk space; the broker then starts" },
            { ClusterVersion: { } other } when InstalledVersion > 0 && other != InstalledVersion
                && (Local != BrokerState.Works || IsSuperseded) =>
                new($"has version {InstalledVersion}, and cannot join the brokers of version {other}", TimeSpan.Zero, suspend)
                {
                    Advice = "Upgrade the remaining servers, one at a time",
                },
            { IsSuperseded: true } => new("must join the brokers, which were formed again", TimeSpan.Zero, Remedy.Rebuild),
            { Inspection.HasAlarm: true } => new("has a memory or disk alarm, which blocks publishers", ShortWait, Remedy.Restart),
            { Local: BrokerState.Blocked } => new("is blocked by a memory or disk alarm"),
            { IsSuspended: true, Local: BrokerState.Down } => new("is stopped", TimeSpan.Zero, Remedy.Restart, rebuild),
            { Local: BrokerState.Empty } => new("has lost its data", ShortWait, hasPeer ? rebuild : Remedy.None),
            { IsLoading: true } => new("is starting") { Advice = "Wait until it has started" },
            { IsStarting: true, Local: BrokerState.Down } => new("does not start", StartWait, hasPeer ? rebuild : Remedy.None),
            { Local: BrokerState.Down } => new("accepts no connections", Wait, Remedy.Restart, rebuild),
            { Local: BrokerState.Stalled } => new("does not accept messages", Wait, Remedy.Restart, rebuild),
            { IsIndependent: true, Inspection.Members: > 1, AwaitsLayout: true } =>
                new("is still in a cluster of brokers") { Advice = "Repeat the command that began to change the layout" },
            { IsIndependent: true, Inspection.Members: > 1 } => new("is still in a cluster of brokers", Wait, rebuild),
            { IsIndependent: false, Inspection.Members: 1 } when hasPeer =>
                new("is not in the cluster of the other brokers", Wait, rebuild),
            { IsPartitioned: true } => new("is cut off from the other brokers", Wait, Remedy.Restart, rebuild),
            { Leaderless: { } queue } => new($"finds no leader for queue {queue}", Wait, Remedy.Restart, IsIndependent ? rebuild : null),
            _ when Inspection?.Queues.FirstOrDefault(queue => queue is { IsShared: true, Runs: false }) is { } queue =>
                new($"has no replica of queue {queue.Name}", Wait, Remedy.Restart, rebuild),
            _ => Diagnosis.Working,
        };
    }
}
