using System.Data;
using System.Data.Common;
using Dapper;
using Microsoft.Extensions.Logging;
using Npgsql;
using Quorate.Hosting.Locks;

namespace Quorate.Hosting.Database;

/// <summary>PostgreSQL through Npgsql. Every bound of a session is set at connect, and the server's durability is checked (rule S14).</summary>
public sealed class PostgresDatabase : IDatabase
{
    private static readonly TimeSpan TtlDefault = TimeSpan.FromSeconds(10);

    /// <summary>How often a listening session checks that its server still responds and is still the primary.</summary>
    private static readonly TimeSpan ListenCheckInterval = TimeSpan.FromSeconds(5);

    private readonly TimeProvider _time;
    private readonly PrimaryLocator _primary;
    private readonly bool _isReserved;
    private readonly PostgresPool _pool;
    private readonly PostgresPool _unpooled;
    private readonly PostgresPool _lockSessions;

    internal PostgresDatabase(PostgresLogin login, PrimarySearch search, TimeProvider time, ILogger? logger)
        : this(new(login, search, time, logger), search.IsDetector ? PostgresLimits.OfReplica : PostgresLimits.Default, time, false)
    {
    }

    private PostgresDatabase(PrimaryLocator primary, PostgresLimits limits, TimeProvider time, bool isReserved)
    {
        DapperConventions.Apply();
        (_primary, _time, _isReserved) = (primary, time, isReserved);
        _pool = new PostgresPool(primary, limits, time);
        _unpooled = new PostgresPool(primary, limits with { ConnectionsMax = 0 }, time);
        _lockSessions = new PostgresPool(primary, PostgresLockProvider.Limits, time);
        Locks = new PostgresLockProvider(this, _lockSessions, time);
    }

    /// <inheritdoc/>
    public SqlDialect Dialect => SqlDialect.PostgreSql;

    /// <inheritdoc/>
    public IDistributedLockProvider Locks { get; }

    /// <summary>The hosts of the connection string.</summary>
    public IReadOnlyList<string> Hosts => _primary.Hosts;

    /// <inheritdoc cref="PrimaryLocator.LastPrimary"/>
    internal PostgresHost? LastPrimary => _primary.LastPrimary;

    /// <inheritdoc/>
    public long Sessions => _pool.Sessions;

    /// <inheritdoc/>
    public async Task<DbConnection> OpenAsync(CancellationToken cancellationToken = default) =>
        await _pool.OpenAsync(cancellationToken);

    /// <inheritdoc/>
    public async Task<DatabaseTransaction> BeginAsync(CancellationToken cancellationToken = default)
    {
        NpgsqlConnection connection = await _pool.OpenAsync(cancellationToken);
        try
        {
            NpgsqlTransaction transaction = await connection.BeginTransactionAsync(IsolationLevel.ReadCommitted, cancellationToken);
            return new DatabaseTransaction(connection, transaction, static () => { })
            {
                ConfirmCommit = CommitConfirmation.Require,
                Session = _pool.NumberOf(connection),
            };
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc/>
    public async Task<DatabaseTransaction?> TryBeginExclusiveAsync(string name, CancellationToken cancellationToken = default)
    {
        DatabaseTransaction work = await BeginAsync(cancellationToken);
        bool isMine = false;
        try
        {
            isMine = await work.Connection.ExecuteScalarAsync<bool>(
                "SELECT pg_try_advisory_xact_lock(@key)", new { key = PostgresLockProvider.KeyOf(name) }, work.Transaction);
            return isMine ? work : null;
        }
        finally
        {
            if (!isMine)
            {
                await work.DisposeAsync();
            }
        }
    }

    /// <inheritdoc/>
    public async Task MigrateAsync(string owner, IReadOnlyList<string> migrations, CancellationToken cancellationToken = default)
    {
        await RequireSessionPoolingAsync(cancellationToken);
        await using DatabaseTransaction work = await BeginAsync(cancellationToken);
        await work.Connection.ExecuteAsync(
            "SELECT pg_advisory_xact_lock(@key)", new { key = PostgresLockProvider.KeyOf("quorate migrations") }, work.Transaction);
        await StayWithTablesAsync(work);
        await Migrations.RunAsync(work, Dialect, owner, migrations, _time.GetUtcNow());
        await work.CommitAsync(cancellationToken);
    }

    /// <summary>
    /// Tables are made where those are that were made first. By default a user's search path begins with a schema of the user's own name; should one be
    /// made later (a user may well be called as the schema of the views is), all tables would be made a second time in front of those that hold everything.
    /// </summary>
    private static Task StayWithTablesAsync(DatabaseTransaction work) => work.Connection.ExecuteAsync(
        """
        SELECT set_config('search_path', quote_ident(schema.nspname), true)
        FROM pg_class AS log JOIN pg_namespace AS schema ON schema.oid = log.relnamespace
        WHERE log.relname = 'quorate_migrations' AND pg_table_is_visible(log.oid)
        """,
        transaction: work.Transaction);

    /// <inheritdoc/>
    public async Task ListenAsync(string channel, Action rung, CancellationToken cancellationToken = default)
    {
        string host = await _primary.FindAsync(cancellationToken);
        await using NpgsqlConnection connection = await _unpooled.OpenAsync(cancellationToken);
        connection.Notification += (_, _) => rung();
        await connection.ExecuteAsync(new CommandDefinition($"LISTEN {channel}", cancellationToken: cancellationToken));
        rung();
        while (await _primary.FindAsync(cancellationToken) == host)
        {
            if (!await connection.WaitAsync(ListenCheckInterval, cancellationToken))
            {
                await connection.ExecuteAsync(new CommandDefinition("SELECT 1", cancellationToken: cancellationToken));
            }
        }
        throw new DatabaseUnavailableException($"PostgreSQL at {host} is no longer the primary");
    }

    /// <inheritdoc/>
    public IDatabase Reserve(int connectionsMax) => Reserve(connectionsMax, TtlDefault);

    /// <inheritdoc/>
    public IDatabase Reserve(int connectionsMax, TimeSpan ttl) =>
        new PostgresDatabase(_primary, PostgresLimits.ForLease(connectionsMax, ttl), _time, isReserved: true);

    /// <inheritdoc/>
    public async Task AwaitReplicationAsync(DbConnection reader, CancellationToken cancellationToken = default)
    {
        await reader.ExecuteAsync(new CommandDefinition(Dialect.AwaitStandby, cancellationToken: cancellationToken));
        CommitConfirmation.Require(reader);
    }

    /// <inheritdoc/>
    public async Task AwaitReplicationAsync(DatabaseTransaction reader, CancellationToken cancellationToken = default)
    {
        await using NpgsqlConnection connection = await _pool.OpenAsync(cancellationToken);
        if (connection.DataSource != reader.Connection.DataSource)
        {
            // A commit on the new primary says nothing about rows that were read from the old one.
            throw new DatabaseUnavailableException($"PostgreSQL at {reader.Connection.DataSource} is no longer the primary");
        }
        await AwaitReplicationAsync(connection, cancellationToken);
        // If the server has crashed in between, the rows may be lost, and this session has ended.
        await reader.Connection.ExecuteAsync("SELECT 1", transaction: reader.Transaction);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _pool.DisposeAsync();
        await _unpooled.DisposeAsync();
        await _lockSessions.DisposeAsync();
        if (!_isReserved)
        {
            await _primary.DisposeAsync();
        }
    }

    /// <summary>Describes a current setting that can lose committed transactions; null when there is none.</summary>
    internal async Task<string?> FindUnsafeSettingAsync(CancellationToken cancellationToken, bool mayCommitAlone = false)
    {
        await using NpgsqlConnection connection = await _pool.OpenAsync(cancellationToken);
        PostgresSettings server = await _pool.ReadSettingsAsync(connection);
        bool hasStandbys = _primary.Hosts.Count > 1 || await Standbys.CountAsync(connection, cancellationToken) > 0;
        return server.DurabilityProblem ?? server.ReplicationProblem(hasStandbys && !mayCommitAlone);
    }

    /// <summary>In transaction mode a pooler gives the second client the session of the first, which the pool then refuses.</summary>
    private async Task RequireSessionPoolingAsync(CancellationToken cancellationToken)
    {
        await using NpgsqlConnection first = await _pool.OpenAsync(cancellationToken);
        if (_pool.IsBehindPooler)
        {
            await using NpgsqlConnection second = await _unpooled.OpenAsync(cancellationToken);
        }
    }
}
