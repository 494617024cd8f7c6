using System.Collections.Immutable;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Hosting.Settings;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Core.Maintenance;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Failsafe;
using Quorate.Quorum.Service.Peers;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service;

/// <summary>Reads the database for a tick. It commits a beat first (rule S14), unless the cluster is calm (rule S21).</summary>
internal sealed class TickReader(
    IQuorumStore store, ActiveConfiguration configuration, ReplicaTiming timing, QuorateOptions options, FailsafeReporter failsafe,
    ReplicaView view, ISilenceWitness witness, TimeProvider time, Generations generations, ILogger logger)
{
    private readonly ReservedStore _beats = new(store, connectionsMax: 2, timing);

    /// <summary>Of the last beat.</summary>
    private MembershipChanged? _membership;

    private TimeSpan Monotonic => time.GetElapsedTime(failsafe.Begun);

    public async Task<Tick> ReadAsync(CancellationToken cancellationToken)
    {
        // A slow commit is repeated, because only beats measure the speed of the database.
        bool mayOnlyRead = !view.TakeBeatRequired() && view.BeatFailure is null && view.LastCommitTime <= timing.Current.HeartbeatInterval
            && view.Calm.PermitsReadAt(Monotonic, timing.Current);
        return (mayOnlyRead ? await TryOnlyReadAsync(cancellationToken) : null) ?? await BeatAsync(cancellationToken);
    }

    /// <summary>Null if anything has changed.</summary>
    private async Task<Tick?> TryOnlyReadAsync(CancellationToken cancellationToken)
    {
        ArbiterSight highest = view.Highest;
        await using IQuorumConnection connection = await _beats.Current.OpenAsync(cancellationToken);
        TimeSpan beganAt = Monotonic;
        TickRows rows = await connection.ReadTickAsync();
        return !HasWork(rows) && view.Calm.Confirm(rows.State, rows.Leases, highest) is { } arbiter
            ? await CompleteAsync(connection, arbiter, rows, beganAt, hasBeaten: false) : null;
    }

    private async Task<Tick> BeatAsync(CancellationToken cancellationToken)
    {
        ArbiterSight highest = view.Highest;
        await using IQuorumConnection work = await _beats.Current.BeginAsync(cancellationToken);
        StateRow state = await work.Leases.BeatAsync(options.Replica, time.GetUtcNow(), view.Calm.RequestsRenewals);
        ArbiterState beaten = state.State;
        bool hasGoneBack = beaten.IsTrusted && highest.IsAheadBefore(beaten);
        if (hasGoneBack)
        {
            // With the beat: nobody sees a count that goes on as if nothing had been forgotten.
            await work.Leases.DistrustAsync();
        }

        // At once, because the beat locks the one row that every replica needs.
        await (hasGoneBack ? work.CommitAsync(cancellationToken) : CommitTimedAsync(work, cancellationToken));
        if (hasGoneBack)
        {
            await SayItWentBackAsync(beaten, highest, cancellationToken);
        }

        _membership = state.Membership;
        TimeSpan beganAt = Monotonic;
        TickRows rows = await work.ReadTickAsync();
        return await CompleteAsync(work, beaten with { IsTrusted = beaten.IsTrusted && !hasGoneBack }, rows, beganAt, hasBeaten: true);
    }

    private bool HasWork(TickRows rows) =>
        rows is not { OlderReplicas: 0, OpenFences: 0, MaintenanceRequests: 0 } || rows.ConfigurationDigest != configuration.Current.Digest;

    /// <summary>Reads the other tables where <paramref name="rows"/> call for that.</summary>
    private async Task<Tick> CompleteAsync(IQuorumConnection work, ArbiterState arbiter, TickRows rows, TimeSpan beganAt, bool hasBeaten)
    {
        bool hasWork = HasWork(rows);
        configuration.HasOlderReplica = rows.OlderReplicas > 0;
        if (rows.ConfigurationDigest != configuration.Current.Digest)
        {
            await work.RefreshAsync(configuration);
        }

        IReadOnlyList<FenceRow> fences = rows.OpenFences > 0 ? await work.Fences.ReadOpenAsync() : [];
        await ReadFenceDevicesAsync(work, rows);
        IReadOnlyList<MaintenanceRequest> requests = rows.MaintenanceRequests > 0 ? await work.ReadMaintenanceRequestsAsync() : [];
        Reading reading = new()
        {
            BeganAt = beganAt,
            RenewedAt = view.Renewals.Values
                .ToImmutableDictionary(seen => seen.Silence, seen => time.GetElapsedTime(failsafe.Begun, seen.SeenAt)),
            EndedAt = Monotonic,
            Arbiter = arbiter,
            Rows = rows.Leases,
            Fences = [.. fences],
        };
        int era = Math.Max(view.Highest.Era, arbiter.Era);
        reading = witness.Annotate(await failsafe.ObserveAsync(reading, era, configuration.Current, work))
            with { RenewalsFailed = view.TakeRenewalsFailed() };
        view.Calm = view.Calm.Next(reading, hasBeaten, hasWork, timing.Current);
        return new(reading, _membership, requests);
    }

    /// <summary>A commit that fails counts as a whole ttl: a renewal has the same timeout, and would have failed too.</summary>
    private async Task CommitTimedAsync(IQuorumConnection work, CancellationToken cancellationToken)
    {
        (TimeSpan began, TimeSpan duration) = (Monotonic, timing.Current.Ttl);
        try
        {
            await work.CommitSharedAsync(cancellationToken);
            duration = Monotonic - began;
        }
        finally
        {
            view.NoteCommit(duration, timing.Current.Ttl);
        }
    }

    private async Task ReadFenceDevicesAsync(IQuorumConnection connection, TickRows rows)
    {
        bool hasDevices = configuration.Current.Nodes.Any(node => node.HasFenceDevice);
        view.FenceEvidence = rows.Evidence;
        bool mayBeFencing = hasDevices && rows.OpenFences > 0;
        view.Fencing = view.Fencing.Next(mayBeFencing ? [.. await connection.Fences.ReadRunningAsync()] : [], Monotonic);
        generations.FenceWarnings = hasDevices && rows.FenceWarnings > 0 ? await connection.ReadFenceWarningsAsync() : [];
    }

    /// <summary>Only the replica that noticed says it; all read it from the row.</summary>
    private async Task SayItWentBackAsync(ArbiterState beaten, ArbiterSight highest, CancellationToken cancellationToken)
    {
        ArbiterSight standing = ArbiterSight.Of(beaten with { Sequence = beaten.Sequence - 1 }); // as it was before the beat
        (string stored, string seen) = (standing.ToString(), highest.ToString());
        logger.ArbiterWentBack(stored, seen);
        await store.RunAsync(
            async work =>
            {
                await work.Leases.NoteArbiterAsync("went back", standing, highest, $"noticed by {options.Replica}", time.GetUtcNow());
                await work.RaiseAsync(CatalogueMessage.ArbiterWentBack, node: null, stored, seen);
            },
            cancellationToken);
    }

    /// <summary>What one tick has read.</summary>
    public sealed record Tick(Reading Reading, MembershipChanged? Membership, IReadOnlyList<MaintenanceRequest> Requests);
}
