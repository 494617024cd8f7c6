using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Database;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Settings;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Evaluation;

/// <summary>
/// Prevents decisions based on a database that lost committed data (rule S14). A restore or a failover ends all database sessions, so a
/// new session is used for decisions only after a quorum replica has verified the database.
/// </summary>
/// <remarks>Verification is a bus round trip. The transaction is rolled back first, so that its locks do not block other replicas.</remarks>
internal sealed class ArbiterLooks(
    IBusSender bus, QuorateOptions options, TimeProvider time, TaskCreationOptions continuations = Wakeup.OnThreadPool)
{
    public const string Unverified = "no quorum replica has verified the database since this connection was opened";

    /// <summary>How long one decision waits for the answer; then it is tried again, as after an outage.</summary>
    private const int AsksMax = 4;

    /// <summary>A slow database makes the pool grow, so the response to one request often comes after the next request.</summary>
    private const int RememberedMax = 64;

    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private ArbiterLook? _look;
    private long _lookedSessions;
    private (string Id, long At) _lastRequest = ("", 0);
    private readonly List<(string Id, long Sessions)> _asked = [];
    private readonly Wakeup _heard = new(time, continuations);

    /// <summary>Checks, without waiting, that a decision may be made from what this transaction reads.</summary>
    /// <param name="work">The transaction. If its session is not verified yet, it is retried after the verification.</param>
    /// <param name="membership">The newest that is stored; null before quorum spoke.</param>
    /// <exception cref="DatabaseForgetsException">The session is not verified, or the database lost committed data.</exception>
    public void Require(UnitOfWork work, MembershipChanged? membership) =>
        Require(work.Sessions, membership is null ? MembershipView.Empty : MembershipView.From(membership), work.RetryAfter);

    /// <summary>Reads the membership, with the same check.</summary>
    public async Task<MembershipView> ReadVerifiedAsync(ISchedulerTransaction work)
    {
        MembershipView membership = await work.ReadMembershipAsync();
        Require(work.Sessions, membership, work.RetryAfter);
        return membership;
    }

    /// <summary>The same check. For an unverified session, <paramref name="retryAfter"/> receives the verification to run.</summary>
    public void Require(long sessions, MembershipView membership, Action<Func<CancellationToken, Task<bool>>> retryAfter)
    {
        if (Now(sessions).Look is not { } look)
        {
            retryAfter(token => PrepareAsync(sessions, token));
            throw new DatabaseForgetsException(Unverified);
        }
        if (look.ReasonAgainst(membership) is { } reason)
        {
            throw new DatabaseForgetsException(reason);
        }
    }

    public bool IsVerified(long sessions) => Now(sessions).Look is not null;

    /// <summary>Verifies all sessions opened so far. Call it before taking a lock.</summary>
    /// <returns>False when no quorum replica responded in time.</returns>
    public async Task<bool> PrepareAsync(long sessions, CancellationToken cancellationToken) =>
        await LookedAsync(sessions, cancellationToken) is not null;

    /// <summary>Takes in what a replica of quorum says.</summary>
    public void Hear(ArbiterSeen message)
    {
        if (message.Stored is not { } stored)
        {
            return;
        }
        ArbiterLook look = new(stored.Era, stored.Generation, message.IsTrusted);
        lock (_lock)
        {
            if (_asked.Find(asked => asked.Id == message.Look).Sessions is var sessions && sessions > _lookedSessions)
            {
                // What was seen in earlier sessions was perhaps another database.
                (_look, _lookedSessions) = (look, sessions);
                _heard.Raise();
            }
            else if (_look is not null)
            {
                _look = _look.With(look);
            }
        }
    }

    private async Task<ArbiterLook?> LookedAsync(long sessions, CancellationToken cancellationToken)
    {
        for (int asks = 0; ; asks++)
        {
            (ArbiterLook? look, string asked, Task heard) = Now(sessions);
            if (look is not null)
            {
                return look;
            }
            if (TryBeginRequest(asked))
            {
                await bus.TryPublishAsync(new RequestMembership { RequestedBy = options.Replica, Look = asked }, cancellationToken);
            }
            if (asks == AsksMax)
            {
                return null;
            }
            await _heard.WaitAsync(heard, AskAgainAfter, cancellationToken);
        }
    }

    /// <summary>The decisions that wait at the same time share a request. One for each of them would overload a slow broker.</summary>
    private bool TryBeginRequest(string id)
    {
        lock (_lock)
        {
            bool isDue = id != _lastRequest.Id || time.GetElapsedTime(_lastRequest.At) >= AskAgainAfter / 2;
            _lastRequest = isDue ? (id, time.GetTimestamp()) : _lastRequest;
            return isDue;
        }
    }

    private (ArbiterLook? Look, string Asked, Task Heard) Now(long sessions)
    {
        lock (_lock)
        {
            if (_lookedSessions >= sessions)
            {
                return (_look, "", Task.CompletedTask);
            }
            if (_asked.LastOrDefault().Sessions < sessions)
            {
                _asked.Add((Guid.NewGuid().ToString("N"), sessions));
                _asked.RemoveRange(0, Math.Max(0, _asked.Count - RememberedMax));
            }
            return (null, _asked[^1].Id, _heard.Next);
        }
    }
}
