using Quorate.Hosting.Outbox;

namespace Quorate.Tests.Simulation.Engine;

/// <summary>
/// The database: rows under keys, transactions that lock rows and see what is committed, sessions that end. Rows are immutable, so a
/// reader keeps what it read. What a transaction sends goes to the outbox with its commit.
/// </summary>
internal sealed class Store
{
    private const int LongestStatement = 1_800;

    private readonly Dictionary<string, object> _rows = [];

    /// <summary>Visible rows that will never reach the disk: the server crashes during the next wait for it.</summary>
    private readonly Dictionary<string, object> _doomed = [];
    private readonly Dictionary<string, Transaction> _locks = [];
    private readonly Dictionary<string, Queue<(Transaction Waiter, TaskCompletionSource Granted)>> _waiting = [];
    private readonly List<Transaction> _open = [];
    private readonly List<Envelope> _outbox = [];
    private readonly List<(Life Sender, TaskCompletionSource Filled)> _idleSenders = [];
    private readonly World _world;
    private readonly Network _network;

    public Store(World world, Network network)
    {
        _world = world;
        _network = network;
        world.Died += _ => EndSessions(transaction => transaction.Life.IsDead);
    }

    /// <summary>Per thousand commits of which the client never hears.</summary>
    public int UnknownCommits { get; set; }

    /// <summary>Per thousand statements that take long.</summary>
    public int Slowness { get; set; }

    /// <summary>Until this instant no statement returns.</summary>
    public long FrozenUntil { get; set; }

    /// <summary>Until this instant lease renewals hang, while other statements work.</summary>
    public long RenewalsHangUntil { get; set; }

    /// <summary>How long renewals and ticks wait for the disk after they have released their locks.</summary>
    public int FlushTime { get; set; }

    /// <summary>How long all other commits wait for the disk.</summary>
    public int CommitTime { get; set; }

    /// <summary>Selects the next row whose commit a crash undoes, if that commit does not wait.</summary>
    public string? DoomedPrefix { get; set; }

    /// <summary>For how long such a commit is visible.</summary>
    public int CrashDelay { get; set; } = 100;

    /// <summary>True once the database has lost committed data.</summary>
    public bool WasRestored { get; private set; }

    /// <summary>Grows whenever every session has ended, so that everybody opens a new one. A database cannot go back below an open one.</summary>
    public long Sessions { get; private set; } = 1;

    /// <summary>Called before each row is replaced: transaction, key, the row before and the row after.</summary>
    public event Action<Transaction, string, object?, object>? Committing;

    /// <summary>Called when the database loses committed data.</summary>
    public event Action? Restored;

    /// <summary>What was committed and is not known to be sent, in order.</summary>
    public IReadOnlyList<Envelope> Outbox => _outbox;

    /// <summary>The judge's look at a row; no process has this.</summary>
    public T? Peek<T>(string key) where T : class => (T?)_rows.GetValueOrDefault(key);

    /// <summary>Sets a row up before anything runs.</summary>
    public void Plant(string key, object row) => _rows[key] = row;

    /// <summary>A backup: all rows, and what was not yet sent.</summary>
    public (IReadOnlyDictionary<string, object> Rows, IReadOnlyList<Envelope> Outbox) Keep() => (new Dictionary<string, object>(_rows), [.. _outbox]);

    /// <summary>The database goes back to a backup, or fails over to a copy that was behind.</summary>
    public void Restore((IReadOnlyDictionary<string, object> Rows, IReadOnlyList<Envelope> Outbox) kept)
    {
        EndEverySession();
        WasRestored = true;
        Restored?.Invoke();
        _rows.Clear();
        foreach ((string key, object row) in kept.Rows)
        {
            _rows[key] = row;
        }

        _outbox.Clear();
        AddToOutbox(kept.Outbox);
    }

    public async Task FlushAsync(Life life)
    {
        if (FlushTime > 0)
        {
            await _world.Delay(FlushTime, life);
        }
    }

    /// <summary>Waits until all that is visible is on disk.</summary>
    public async Task ConfirmAsync(Transaction transaction)
    {
        (bool wasOpen, bool isDoomed) = (transaction.IsOpen, _doomed.Count > 0);
        if (isDoomed || (CommitTime > 0 && !transaction.IsShared))
        {
            await _world.Delay(isDoomed ? CrashDelay : CommitTime, transaction.Life);
        }

        if (_doomed.Count > 0)
        {
            _world.Note("the database crashes, and loses what it had not flushed");
            EndEverySession();
        }

        if (transaction.Sessions != Sessions || transaction.IsOpen != wasOpen)
        {
            throw new StoreGoneException("the session is gone");
        }
    }

    public Transaction Begin(Life life)
    {
        Transaction transaction = new(this, life) { BeganAt = _world.Now };
        _open.Add(transaction);
        return transaction;
    }

    public void EndEverySession()
    {
        EndSessions(_ => true);
        _doomed.Clear();
        Sessions++;
    }

    public void EndSessions(Func<Transaction, bool> which)
    {
        foreach (Transaction transaction in _open.Where(which).ToList())
        {
            Release(transaction);
        }
    }

    /// <summary>The way of one statement to the database and its beginning there.</summary>
    public async Task ReachAsync(Transaction transaction)
    {
        await _world.Delay(_world.Chance.PerThousand(Slowness) ? _world.Chance.Between(20, LongestStatement) : _world.Chance.Between(0, 3), transaction.Life);
        if (FrozenUntil > _world.Now)
        {
            await _world.Delay(FrozenUntil - _world.Now, transaction.Life);
        }

        if (!transaction.IsOpen || !_network.Connects(transaction.Life.Host, Host.Database))
        {
            Release(transaction);
            throw new StoreGoneException("the session is gone");
        }
    }

    public async Task<bool> LockAsync(Transaction transaction, string key, bool isPatient)
    {
        if (!transaction.IsOpen)
        {
            throw new StoreGoneException("the session is gone");
        }

        if (!_locks.TryGetValue(key, out Transaction? holder))
        {
            Grant(key, transaction);
            return true;
        }

        if (holder == transaction || !isPatient)
        {
            return holder == transaction;
        }

        TaskCompletionSource granted = new();
        if (!_waiting.TryGetValue(key, out Queue<(Transaction, TaskCompletionSource)>? line))
        {
            _waiting[key] = line = [];
        }

        line.Enqueue((transaction, granted));
        _world.After(Transaction.LockPatience, transaction.Life, () => granted.TrySetException(new StoreGoneException($"no lock on {key} in time")));
        await granted.Task;
        return true;
    }

    public object? Committed(string key) => (_doomed.Count > 0 ? _doomed.GetValueOrDefault(key) : null) ?? _rows.GetValueOrDefault(key);

    public void Commit(Transaction transaction, Dictionary<string, object> written, List<Envelope> sent)
    {
        if (transaction.Wait != CommitWait.BeforeRelease && (_doomed.Count > 0 || (written.Count > 0 && IsDoomed(written.Keys))))
        {
            written.ToList().ForEach(pair => _doomed[pair.Key] = pair.Value);
            DoomedPrefix = null;
            Release(transaction);
            return;
        }

        foreach ((string key, object row) in written)
        {
            Committing?.Invoke(transaction, key, _rows.GetValueOrDefault(key), row);
            _rows[key] = row;
        }

        if (transaction.Wait != CommitWait.BeforeRelease && CommitTime > 0)
        {
            _world.After(CommitTime, null, () => AddToOutbox(sent));
        }
        else
        {
            AddToOutbox(sent);
        }

        Release(transaction);
        if (_world.Chance.PerThousand(UnknownCommits))
        {
            throw new StoreGoneException("committed, and the session ended before it could say so");
        }
    }

    /// <summary>Ends once the outbox has a message.</summary>
    public Task WaitForOutboxAsync(Life sender)
    {
        if (_outbox.Count > 0)
        {
            return Task.CompletedTask;
        }

        _idleSenders.Add((sender, new TaskCompletionSource()));
        return _idleSenders[^1].Filled.Task;
    }

    public void Sent(Envelope envelope) => _outbox.Remove(envelope);

    public void Release(Transaction transaction)
    {
        if (!_open.Remove(transaction))
        {
            return;
        }

        transaction.Close();
        foreach (string key in transaction.Locks)
        {
            _locks.Remove(key);
            PassOn(key);
        }
    }

    private bool IsDoomed(IEnumerable<string> keys) => DoomedPrefix is { } prefix
        ? keys.Any(key => key.StartsWith(prefix, StringComparison.Ordinal)) : _world.Chance.PerThousand(4 * UnknownCommits);

    private void AddToOutbox(IReadOnlyList<Envelope> envelopes)
    {
        if (envelopes.Count > 0)
        {
            _outbox.AddRange(envelopes);
            _idleSenders.ForEach(idle => _world.After(0, idle.Sender, idle.Filled.SetResult));
            _idleSenders.Clear();
        }
    }

    private void Grant(string key, Transaction transaction)
    {
        _locks[key] = transaction;
        transaction.Locks.Add(key);
    }

    private void PassOn(string key)
    {
        while (_waiting.TryGetValue(key, out Queue<(Transaction Waiter, TaskCompletionSource Granted)>? line) && line.TryDequeue(out var next))
        {
            if (next.Waiter.IsOpen && !next.Granted.Task.IsCompleted)
            {
                Grant(key, next.Waiter);
                _world.After(0, next.Waiter.Life, () => next.Granted.TrySetResult());
                return;
            }
        }
    }
}
