using System.Data.Common;
using Dapper;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Crashing;
using Quorate.Hosting.Database;
using Quorate.Hosting.Locks;
using Quorate.Hosting.Replies;
using Quorate.Hosting.Sagas;

namespace Quorate.Hosting.Outbox;

/// <summary>
/// One transaction that holds together what belongs together: the mark that a message was consumed, the state it changed, and the
/// messages this causes. Scoped: one for each message consumed; <see cref="UnitOfWorkFactory"/> makes one elsewhere. Not for use by
/// several tasks at once.
/// </summary>
public sealed class UnitOfWork
{
    private const int AttemptsMax = 5;

    private readonly IDatabase _database;
    private readonly TablePrefix _tables;
    private readonly OutboxSignal _signal;
    private readonly ICrashPoint _crash;
    private readonly TimeProvider _time;
    private DatabaseTransaction? _work;
    private readonly List<Action> _onCommitted = [];
    private readonly List<Action> _onVisible = [];
    private readonly List<Guid> _messages = [];
    private bool _hasReplies;
    private long _sessions;
    private Func<CancellationToken, Task<bool>>? _beforeRetry;

    internal UnitOfWork(IDatabase database, TablePrefix tables, OutboxSignal signal, ICrashPoint crash, TimeProvider time)
    {
        _database = database;
        _tables = tables;
        _signal = signal;
        _crash = crash;
        _time = time;
        Outbox = new Outbox(this, tables, time);
        Replies = new PendingReplies(this, tables, time);
    }

    /// <summary>The connection, inside <see cref="RunAsync{T}"/>.</summary>
    public DbConnection Connection => Open.Connection;

    /// <summary>The transaction, inside <see cref="RunAsync{T}"/>.</summary>
    public DbTransaction Transaction => Open.Transaction;

    /// <summary><see cref="IDatabase.Sessions"/>; inside <see cref="RunAsync{T}"/> as it was once the session in use was open.</summary>
    public long Sessions => _work is null ? _database.Sessions : _sessions;

    /// <summary>What the database spells its own way.</summary>
    public SqlDialect Dialect => _database.Dialect;

    /// <summary>Messages that leave when this commits.</summary>
    public Outbox Outbox { get; }

    /// <summary>The delivery being consumed; null elsewhere.</summary>
    public Delivery? Delivery { get; internal set; }

    /// <summary>Short name of the message being consumed, for crash points; null elsewhere.</summary>
    public string? MessageType { get; set; }

    internal PendingReplies Replies { get; }

    /// <summary>Applies to the open transaction.</summary>
    internal CommitWait Wait { get; set; }

    private DatabaseTransaction Open =>
        _work ?? throw new InvalidOperationException("no transaction: use the unit of work inside RunAsync");

    /// <summary>
    /// Runs the body in a transaction and commits when it returns; an exception rolls everything back. A call inside the body joins
    /// the transaction that is open. This method runs the body again only when the body requests it with <see cref="RetryAfter"/>.
    /// </summary>
    public async Task<T> RunAsync<T>(Func<UnitOfWork, CancellationToken, Task<T>> body, CancellationToken cancellationToken)
    {
        if (_work is not null)
        {
            return await body(this, cancellationToken);
        }
        for (int attempt = 1; ; attempt++)
        {
            _beforeRetry = null;
            try
            {
                return await RunOnceAsync(body, cancellationToken);
            }
            catch (Exception) when (_beforeRetry is { } wait && attempt < AttemptsMax)
            {
                if (!await wait(cancellationToken))
                {
                    throw;
                }
            }
        }
    }

    /// <summary>
    /// Lets a body wait for something outside the database without holding locks. The body calls this and throws. After the rollback
    /// <paramref name="wait"/> runs; if it returns true the body runs again, otherwise the exception propagates.
    /// </summary>
    public void RetryAfter(Func<CancellationToken, Task<bool>> wait) => _beforeRetry = wait;

    private async Task<T> RunOnceAsync<T>(Func<UnitOfWork, CancellationToken, Task<T>> body, CancellationToken cancellationToken)
    {
        T result;
        await using (DatabaseTransaction work = await _database.BeginAsync(cancellationToken))
        {
            _work = work;
            _sessions = work.Session ?? _database.Sessions;
            _hasReplies = false;
            _messages.Clear();
            _onCommitted.Clear();
            _onVisible.Clear();
            Wait = CommitWait.BeforeRelease;
            try
            {
                result = await body(this, cancellationToken);
                await Replies.KeepAsync();
                _crash.Reached(CrashPoints.Decided, MessageType);
                await CommitAsync(work, cancellationToken);
            }
            finally
            {
                _work = null;
            }
        }
        _crash.Reached(CrashPoints.Committed, MessageType);
        if (_messages.Count > 0)
        {
            _signal.Confirmed.Add(Wait == CommitWait.None ? [] : _messages);
            _signal.Messages.Raise();
        }
        if (_hasReplies)
        {
            _signal.Replies.Raise();
        }
        foreach (Action hint in _onCommitted)
        {
            hint();
        }
        return result;
    }

    /// <summary>
    /// Gives a hint to this process once the transaction has committed; forgotten when it rolls back, lost when the process dies. What
    /// must happen goes into the <see cref="Outbox"/>.
    /// </summary>
    /// <param name="hint">Quick, and never throws.</param>
    public void OnCommitted(Action hint)
    {
        _ = Open;
        _onCommitted.Add(hint);
    }

    /// <summary>The same for a body without a result.</summary>
    public Task RunAsync(Func<UnitOfWork, CancellationToken, Task> body, CancellationToken cancellationToken) =>
        RunAsync(
            async (work, token) =>
            {
                await body(work, token);
                return true;
            },
            cancellationToken);

    /// <summary>Marks a message as consumed by <paramref name="consumer"/>, in this transaction.</summary>
    /// <returns>False when it was already: do nothing, what it caused is committed. A concurrent duplicate waits here for the first.</returns>
    /// <remarks>
    /// A duplicate locks the row without changing it. Its commit then waits for the synchronous standby, so the message is not
    /// acknowledged on the strength of an earlier commit whose outcome is unknown.
    /// </remarks>
    public async Task<bool> InboxAsync(Guid messageId, string consumer) =>
        await Connection.ExecuteAsync(
            $"""
            INSERT INTO {_tables.Inbox} (message_id, consumer, received_at) VALUES (@messageId, @consumer, @now)
            ON CONFLICT (message_id, consumer) DO UPDATE SET received_at = excluded.received_at WHERE 1 = 0
            """,
            new { messageId, consumer, now = _time.GetUtcNow() },
            Transaction) == 1;

    /// <summary>
    /// Refuses to go on unless the lock is still ours: locks its token row until this transaction ends and compares (rule S12).
    /// Call it first, before the service rows.
    /// </summary>
    /// <exception cref="StaleLockTokenException">Somebody took the lock after us, or we noticed its loss.</exception>
    public async Task RequireTokenAsync(IDistributedSynchronizationHandle handle)
    {
        long? newest = await LockTokens.NewestAsync(Open, Dialect, handle.Name);
        if (newest != handle.FencingToken || handle.HandleLostToken.IsCancellationRequested
            || (handle is ISessionBoundHandle bound && !await bound.IsSessionAliveAsync(Open)))
        {
            throw new StaleLockTokenException(
                $"the lock '{handle.Name}' was lost to another holder: held with token {handle.FencingToken}, the newest is {newest}");
        }
    }

    /// <summary>Marks several messages as consumed, in the order of their ids so that two transactions cannot deadlock.</summary>
    /// <exception cref="SagaConflictException">One of them is a duplicate.</exception>
    internal async Task RequireNewAsync(IEnumerable<Guid> messageIds, string consumer, CancellationToken cancellationToken)
    {
        long now = _time.GetUtcNow().ToUnixTimeMilliseconds();
        SqlBatch batch = new(this);
        IEnumerable<object?[]> rows = messageIds.Order().Select(id => new object?[] { id.ToString("D"), consumer, now });
        batch.Insert(_tables.Inbox, "message_id, consumer, received_at#", rows, "DO NOTHING");
        if (!await batch.ExecuteAsync(cancellationToken))
        {
            throw new SagaConflictException("a message was consumed before");
        }
    }

    /// <summary>The id of a message that this transaction writes to the outbox.</summary>
    internal Guid NewMessageId()
    {
        _messages.Add(Guid.NewGuid());
        return _messages[^1];
    }

    internal void HasWrittenReplies() => _hasReplies = true;

    /// <summary>As <see cref="OnCommitted"/>, but possibly before the commit is durable. Only for work inside the database.</summary>
    internal void OnVisible(Action hint) => _onVisible.Add(hint);

    private async Task CommitAsync(DatabaseTransaction work, CancellationToken cancellationToken)
    {
        if (Wait != CommitWait.BeforeRelease && Dialect.IsPostgreSql)
        {
            await work.Connection.ExecuteAsync(Dialect.WithoutFlush, transaction: work.Transaction);
        }

        await work.CommitAsync(cancellationToken);
        _onVisible.ForEach(static hint => hint());
        if (Wait == CommitWait.AfterRelease)
        {
            await _database.AwaitReplicationAsync(work.Connection, cancellationToken);
        }
    }
}
