using Dapper;
using Npgsql;
using Quorate.Hosting.Timing;

namespace Quorate.Hosting.Database;

/// <summary>Keeps probing the role of one of several PostgreSQL servers, on a connection of its own.</summary>
internal sealed class PostgresHost : IAsyncDisposable
{
    /// <summary>A WAL file name begins with the timeline, which grows with each promotion. No row on a standby.</summary>
    private const string TimelineQuery = """
        SELECT CAST(CAST('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8) AS bit(32)) AS bigint) WHERE NOT pg_is_in_recovery()
        """;

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PrimaryInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan StandbyInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CalmInterval = TimeSpan.FromSeconds(15);

    /// <summary>Shorter than the command timeout, so that Npgsql sends no cancel request.</summary>
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);

    private static readonly PostgresLimits Limits =
        new(ConnectionsMax: 1, ConnectSeconds: 2, CommandSeconds: 4) { ApplicationName = "quorate probe" };

    private readonly SessionSockets _sockets = new();
    private readonly ChangeSignal _hurry = new();
    private readonly PrimarySearch _search;
    private readonly CancellationTokenSource _stop = new();
    private readonly NpgsqlDataSource _source;
    private Task _probing = Task.CompletedTask;
    private volatile Role? _last;
    private volatile int _silenceMilliseconds;
    private long _system;
    private long _standbyTicks;

    public PostgresHost(PostgresLogin login, string name, PrimarySearch search)
    {
        (Name, _search) = (name, search);
        Address = name.Contains(':') && !name.EndsWith(']') ? name : $"{name}:{new NpgsqlConnectionStringBuilder(login.Setting).Port}";
        _source = login.Source(Limits, name)
            .UsePhysicalConnectionInitializer(static _ => throw new NotSupportedException("use OpenAsync"), InitializeAsync)
            .Build();
    }

    public string Name { get; }

    /// <summary>The name with its port.</summary>
    public string Address { get; }

    /// <summary>The result of the last completed probe; null before the first.</summary>
    public Role? Last => _last;

    /// <summary>The time since the last response, once a probe is overdue. A pause of this process does not count.</summary>
    public TimeSpan Silence => TimeSpan.FromMilliseconds(_silenceMilliseconds);

    /// <summary>For how long it has responded as a standby without a break.</summary>
    public TimeSpan StandbyFor => TimeSpan.FromTicks(Volatile.Read(ref _standbyTicks));

    /// <param name="review">Called after each probe and while one is overdue. Returns true while the primary is missing.</param>
    public void Start(Func<bool> review) => _probing = Task.Run(() => RunAsync(review));

    /// <summary>Ends the pause before the next probe.</summary>
    public void Hurry() => _hurry.Raise();

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _sockets.Close();
        await _probing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _source.DisposeAsync();
    }

    private async Task RunAsync(Func<bool> review)
    {
        for (TimeSpan paused = TimeSpan.Zero; ;)
        {
            Task hurried = _hurry.Next;
            Task<Role> probe = ProbeAsync();
            TimeSpan silence = Silence + paused;
            for (TimeSpan waited = Step; !await EndsInAStepAsync(probe); waited += Step)
            {
                Note(silence + waited);
                review();
                if (waited >= ProbeTimeout)
                {
                    _sockets.Close();
                }
            }
            Role role = await probe;
            // An error from the server, such as "the database system is starting up", is a response.
            Note(role.Failure is null or PostgresException ? TimeSpan.Zero : silence > Silence ? silence : Silence);
            Volatile.Write(ref _standbyTicks, role.IsStandby && _last is { IsStandby: true } ? _standbyTicks + paused.Ticks : 0);
            _last = role;
            bool isPrimaryMissing = review();
            TimeSpan pause = !role.IsStandby ? PrimaryInterval : isPrimaryMissing ? Step : StandbyInterval;
            bool mayRest = role.Failure is null && (role.IsStandby || !_search.IsDetector);
            long pausedAt = TimeProvider.System.GetTimestamp();
            await _search.Alarm.PauseAsync(pause, mayRest ? CalmInterval : pause, _stop.Token, hurried);

            // The server may have worked throughout a calm pause, so no more than the usual one counts as silence.
            paused = TimeSpan.FromTicks(Math.Min(TimeProvider.System.GetElapsedTime(pausedAt).Ticks, pause.Ticks));
        }
    }

    private void Note(TimeSpan silence) => _silenceMilliseconds = (int)Math.Min(silence.TotalMilliseconds, int.MaxValue);

    private async Task<bool> EndsInAStepAsync(Task probe)
    {
        await probe.WaitAsync(Step, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Token.ThrowIfCancellationRequested();
        return probe.IsCompleted;
    }

    private async Task<Role> ProbeAsync()
    {
        try
        {
            await using NpgsqlConnection connection = await _source.OpenConnectionAsync(_stop.Token);
            return new Role(_system, await connection.ExecuteScalarAsync<long>(TimelineQuery), null);
        }
        catch (Exception failure)
        {
            // Any failure is a result, because nothing else would probe this server again.
            return new Role(0, 0, failure is { InnerException: EndOfStreamException } ? new TimeoutException("no response") : failure);
        }
    }

    // Once per session, because the control file is locked while a checkpoint waits for the disk.
    private async Task InitializeAsync(NpgsqlConnection connection)
    {
        _sockets.Add(connection);
        _system = await connection.ExecuteScalarAsync<long>("SELECT system_identifier FROM pg_control_system()");
    }

    /// <param name="System">Identifies the primary and all its physical copies.</param>
    /// <param name="Timeline">From 1 on a primary, otherwise 0.</param>
    /// <param name="Failure">Why the server did not respond.</param>
    public sealed record Role(long System, long Timeline, Exception? Failure)
    {
        public bool IsStandby => Timeline == 0 && Failure is null;
    }
}
