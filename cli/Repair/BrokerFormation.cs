using Dapper;
using Npgsql;
using Quorate.Cli.Setup;
using Quorate.Hosting.Database;

namespace Quorate.Cli.Repair;

/// <summary>
/// One founding of the broker cluster. Each has its own Erlang cookie, so brokers of different formations cannot connect.
/// </summary>
/// <param name="Number">0 for the cluster that init created.</param>
/// <param name="Founder">The server whose broker starts alone, and which the others join.</param>
internal sealed record BrokerFormation(long Number, string Founder)
{
    /// <summary>Chooses among the servers that ask for a new formation; null unless they are a majority.</summary>
    /// <remarks>
    /// The newest RabbitMQ is preferred, since all servers will have it. Equal servers take turns, in case one cannot found.
    /// </remarks>
    public BrokerFormation? Next(IReadOnlyList<(string Server, int Version)> requests, int servers)
    {
        if (requests.Count <= servers / 2)
        {
            return null;
        }

        int newest = requests.Max(request => request.Version);
        string[] candidates =
            [.. requests.Where(request => request.Version == newest).Select(request => request.Server).Order(StringComparer.Ordinal)];
        return new(Number + 1, candidates[(Array.IndexOf(candidates, Founder) + 1) % candidates.Length]);
    }
}

/// <summary>Stores the formations in the cluster database, whose primary key decides between concurrent attempts.</summary>
internal sealed class BrokerFormations(string connectionString, CancellationToken cancellation)
{
    private const string Tables = """
        CREATE TABLE IF NOT EXISTS setup_broker_formation (number bigint PRIMARY KEY, founder text NOT NULL);
        CREATE TABLE IF NOT EXISTS setup_broker_request (
            server text PRIMARY KEY, number bigint NOT NULL, version integer NOT NULL, requested_at timestamptz NOT NULL)
        """;

    private const string Insert = "INSERT INTO setup_broker_formation VALUES (@Number, @Founder) ON CONFLICT DO NOTHING";

    public static BrokerFormations Of(ClusterRecord cluster, CancellationToken cancellation) =>
        new(PatroniCluster.WriterConnection(cluster), cancellation);

    /// <param name="own">This server's formation. It is stored again if a restore of the database has lost it.</param>
    public async Task<BrokerFormation> ReadAsync(long own)
    {
        await using NpgsqlConnection connection = await OpenAsync();
        BrokerFormation stored = await ReadAsync(connection);
        if (stored.Number >= own)
        {
            return stored;
        }

        await connection.ExecuteAsync($"{Tables}; {Insert}", new BrokerFormation(own, ""));
        return await ReadAsync(connection);
    }

    /// <summary>
    /// Records that no broker works for a server, and begins a formation if a majority has said so in the last half minute.
    /// </summary>
    public async Task<BrokerFormation> RequestAsync(BrokerFormation current, string server, int version, string[] servers)
    {
        await using NpgsqlConnection connection = await OpenAsync();
        await connection.ExecuteAsync(
            $"""
            {Tables};
            INSERT INTO setup_broker_request VALUES (@server, @Number, @version, now())
            ON CONFLICT (server) DO UPDATE SET number = @Number, version = @version, requested_at = now()
            """,
            new { server, current.Number, version });
        IEnumerable<(string, int)> requests = await connection.QueryAsync<(string, int)>(
            """
            SELECT server, version FROM setup_broker_request
            WHERE number = @Number AND server = ANY(@servers) AND requested_at > now() - interval '30 seconds'
            """,
            new { current.Number, servers });
        if (current.Next([.. requests], servers.Length) is { } next)
        {
            await connection.ExecuteAsync(Insert, next);
        }

        return await ReadAsync(connection);
    }

    private static async Task<BrokerFormation> ReadAsync(NpgsqlConnection connection) =>
        (await connection.ExecuteScalarAsync<bool>("SELECT to_regclass('setup_broker_formation') IS NOT NULL")
            ? await connection.QuerySingleOrDefaultAsync<BrokerFormation>(
                "SELECT number, founder FROM setup_broker_formation ORDER BY number DESC LIMIT 1")
            : null) ?? new(0, "");

    private async Task<NpgsqlConnection> OpenAsync()
    {
        NpgsqlConnectionStringBuilder settings = new(connectionString + EngineApi.DatabaseTimeouts);
        await using PrimaryLocator locator = new(settings.ConnectionString, TimeProvider.System, logger: null);
        (settings.Host, settings.TargetSessionAttributes) = (await locator.FindAsync(cancellation), null);
        NpgsqlConnection connection = new(settings.ConnectionString);
        await connection.OpenAsync(cancellation);
        return connection;
    }
}
