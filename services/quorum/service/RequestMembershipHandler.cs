using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Settings;
using Quorate.Quorum.Core;
using Quorate.Quorum.Service.Fencing;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service;

/// <summary>Publishes the membership for a scheduler that starts, and looks at the database for one that asks for that (rule S14).</summary>
internal sealed class RequestMembershipHandler(
    ReplicaView view, ReplicaTiming timing, QuorateOptions options, IBusSender bus, TimeProvider time, FenceCheckRequests fenceChecks,
    IQuorumStore store, ILogger<RequestMembershipHandler> logger) : IMessageHandler<RequestMembership>
{
    /// <summary>Heartbeats share this handler's queue, so only some requests may wait for a slow disk.</summary>
    private const int AwaitedMax = 16;

    /// <summary>The tick in progress, and the one after it.</summary>
    private static readonly TimeSpan SlowLookTime = TimeSpan.FromSeconds(2 * SharedCommit.PatientSeconds);

    public async Task HandleAsync(RequestMembership message, Delivery delivery, CancellationToken cancellationToken)
    {
        if (message.FenceCheck is { } id)
        {
            fenceChecks.Add(id);
            return;
        }

        logger.MembershipRequested(message.RequestedBy);
        if (message.Look is { Length: > 0 } look
            && (await IsUnchangedAsync(cancellationToken) || await LookAsync(look, cancellationToken)))
        {
            await bus.TryPublishAsync(view.Seen(options.Replica, look), cancellationToken);
        }

        if (view.Membership is { } membership)
        {
            await bus.TryPublishAsync(membership, cancellationToken);
        }
    }

    /// <summary>While ticks succeed, a read shows that nothing was lost. A busy disk makes the schedulers open new sessions.</summary>
    private async Task<bool> IsUnchangedAsync(CancellationToken cancellationToken)
    {
        if (!view.FirstLook.IsCompleted || view.BeatFailure is not null)
        {
            return false;
        }

        try
        {
            (ArbiterSight highest, ArbiterState seen) = (view.Highest, view.Arbiter);
            ArbiterState stored = await ReadAsync(cancellationToken).WaitAsync(timing.Current.HeartbeatInterval, time, cancellationToken);
            return stored.IsTrusted && !highest.IsAheadOf(stored)
                && (stored.Era, stored.FormedAt, stored.IsQuorate) == (seen.Era, seen.FormedAt, seen.IsQuorate);
        }
        catch (Exception failure) when (FenceTransactions.IsOutage(failure))
        {
            return false;
        }
    }

    private async Task<ArbiterState> ReadAsync(CancellationToken cancellationToken)
    {
        await using IQuorumConnection connection = await store.OpenAsync(cancellationToken);
        return (await connection.Leases.ReadStateAsync()).State;
    }

    /// <summary>Who asks again finds another replica, or this one when the database is there again.</summary>
    private async Task<bool> LookAsync(string id, CancellationToken cancellationToken)
    {
        Task look = view.NextLook;
        view.Kick();
        bool isPatient = view.BeatFailure is null && view.AwaitedLooks.Count < AwaitedMax && view.AwaitedLooks.TryAdd(id, true);
        try
        {
            await look.WaitAsync(isPatient ? SlowLookTime : timing.Current.HeartbeatInterval, time, cancellationToken);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
        finally
        {
            _ = isPatient && view.AwaitedLooks.TryRemove(id, out _);
        }
    }
}
