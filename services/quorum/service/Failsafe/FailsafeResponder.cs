using System.Collections.Immutable;
using Quorate.Contracts.V1;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Telemetry.Metrics;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Failsafe;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Takeovers;

namespace Quorate.Quorum.Service.Failsafe;

/// <summary>Responds to heartbeats over HTTP: from memory, from the database, or with an extension if that is late (S15, S21).</summary>
internal sealed class FailsafeResponder(
    HeartbeatIntake intake, FailsafeKeeper keeper, ReplicaView view, ActiveConfiguration configuration, QuorateOptions options,
    EndedIncarnations ends, RoutineRenewals routine, TimeProvider time, ILogger<FailsafeResponder> logger) : IGaugeSource
{
    private static readonly TimeSpan RestartedExecutorWaitMax = TimeSpan.FromSeconds(2);

    private readonly string? _id = options.Failsafe ? keeper.Id : null;
    private bool _isActive;

    public ImmutableArray<MetricDefinition> Gauges => _id is null ? [] : [MetricCatalogue.Failsafe];

    /// <summary>True when nodes may depend on this replica's extensions.</summary>
    public bool HasLeasesToExtend =>
        _id is not null && keeper.Ledger.Leases.Any(lease => lease is { IsOpen: true, Replicas.IsEmpty: false });

    private bool IsExtending => keeper.Ledger.IsExtendingAt(time.GetElapsedTime(keeper.Begun));

    public Task<IReadOnlyList<GaugeValue>> ReadAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<GaugeValue>>([new GaugeValue(MetricCatalogue.Failsafe, IsExtending ? 1 : 0)]);

    /// <summary>Null when the heartbeat can be neither stored nor extended.</summary>
    public async Task<HeartbeatAnswer?> RespondAsync(NodeHeartbeat heartbeat, CancellationToken cancellationToken) =>
        await RenewAsync(heartbeat, cancellationToken) is { } answer ? answer with { SilentNodes = ends.FindSilent() } : null;

    /// <summary>The device has switched another outlet, and the successors have the node's services.</summary>
    private static HeartbeatAnswer Fenced(NodeHeartbeat heartbeat, string reason) => new()
    {
        Node = heartbeat.Node, Incarnation = heartbeat.Incarnation, Sequence = heartbeat.Sequence, Verdict = HeartbeatVerdict.Refused,
        TtlMilliseconds = 0, Generation = 0, IsQuorate = true, Reason = $"it was fenced by {reason}", IsIncarnationOver = true,
        IsFenced = true,
    };

    private async Task<HeartbeatAnswer?> RenewAsync(NodeHeartbeat heartbeat, CancellationToken cancellationToken)
    {
        if (ends.Unstored.FirstOrDefault(fence => fence.Node == heartbeat.Node && fence.Incarnation == heartbeat.Incarnation) is { } fenced)
        {
            return Fenced(heartbeat, fenced.Reason);
        }

        if (keeper.Take(heartbeat).FindOpen(heartbeat) is not { } lease || _id is null)
        {
            return await StoreAsync(heartbeat, cancellationToken);
        }

        if (!view.FirstLook.IsCompleted)
        {
            return Extend(heartbeat, "this replica has not reached the database since its start");
        }

        if (!Volatile.Read(ref _isActive) && routine.Renew(heartbeat) is { } renewal)
        {
            return renewal;
        }

        // The renewal outlives the request, within the intake's own timeout: a slow commit still shows the others that the node is alive.
        Task<HeartbeatAnswer?> storing = StoreAsync(heartbeat, CancellationToken.None);
        if (heartbeat.IsUrgent && Extend(heartbeat, reason: null) is { } extension)
        {
            return extension;
        }

        try
        {
            return await storing.WaitAsync(CommitWait(heartbeat, lease.Ttl), time, cancellationToken)
                ?? Extend(heartbeat, "a lease renewal failed");
        }
        catch (TimeoutException)
        {
            return Extend(heartbeat, "a lease renewal was not committed in time") ?? await storing;
        }
    }

    /// <summary>How long a renewal may take before the lease is extended.</summary>
    /// <remarks>
    /// An executor that restarted during the outage has had no response over the bus. Until its first extension it assumes the default
    /// ttl and abandons a request after 5 to 10 s, which is less than the heartbeat interval of a long lease.
    /// </remarks>
    internal static TimeSpan CommitWait(NodeHeartbeat heartbeat, TimeSpan ttl)
    {
        // While the lease time changes, the node may be using a shorter one than this replica has read.
        ttl = heartbeat.Promise.TtlMilliseconds is { } asked && asked < ttl.TotalMilliseconds ? TimeSpan.FromMilliseconds(asked) : ttl;
        TimeSpan interval = QuorumTiming.For(ttl).HeartbeatInterval;
        return heartbeat.NewestBusAnswer == 0 && interval > RestartedExecutorWaitMax ? RestartedExecutorWaitMax : interval;
    }

    private async Task<HeartbeatAnswer?> StoreAsync(NodeHeartbeat heartbeat, CancellationToken cancellationToken)
    {
        try
        {
            HeartbeatAnswer? answer = await intake.AskAsync(heartbeat, cancellationToken);
            routine.Note(heartbeat.Node, answer);
            if (answer is null)
            {
                return null;
            }

            if (Volatile.Read(ref _isActive) && !IsExtending && Interlocked.Exchange(ref _isActive, false))
            {
                logger.FailsafeEnded();
            }

            return answer with { FailsafeReplica = _id };
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    /// <summary>Without a reason, the database has not failed.</summary>
    private HeartbeatAnswer? Extend(NodeHeartbeat heartbeat, string? reason)
    {
        HeartbeatAnswer? answer = keeper.Extend(heartbeat);
        if (answer is not null && reason is not null && !Interlocked.Exchange(ref _isActive, true))
        {
            logger.FailsafeActive(reason);
        }

        return answer is null ? null
            : answer with { ExtensionPermitsStart = ExtendedStarts.ArePermitted(answer.Node, configuration.Current, view.PowerFencing) };
    }
}
