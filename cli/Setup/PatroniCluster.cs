using System.Globalization;
using System.Text.Json.Nodes;
using Dapper;
using Npgsql;
using Quorate.Cli.Api;

namespace Quorate.Cli.Setup;

/// <summary>Sets up the private PostgreSQL cluster.</summary>
internal sealed class PatroniCluster(ClusterRecord cluster, string node, CancellationToken cancellation)
{
    public const int VersionMin = 15;

    /// <summary>Links to the version that created the data, so that installing a newer PostgreSQL changes nothing.</summary>
    public const string ProgramsLink = "/etc/quorate/postgresql/bin";

    public const string ConfigurationFile = "/etc/quorate/postgresql/patroni.yaml";

    public const string SocketDirectory = "/run/quorate-postgresql";

    private const string Writer = "quorate_writer";
    private const int VersionsSearched = 30;

    public static string WriterConnection(ClusterRecord cluster, string? server = null) =>
        cluster.RequireSecrets().Database ?? Connection(cluster, server ?? string.Join(',', cluster.Servers), "quorate", Writer);

    public static string SuperuserConnection(ClusterRecord cluster, string server) => Connection(cluster, server, "postgres", "postgres");

    public static string Url(string server, string path) => $"https://{server}:{Ports.Patroni}/{path}";

    /// <summary>Finds a major version of PostgreSQL (null: the newest) in Debian's, PGDG's or Red Hat's layout.</summary>
    public static async Task<(string Directory, int Version)?> FindProgramsAsync(int? wanted, CancellationToken cancellation)
    {
        string? directory = Enumerable.Range(wanted ?? VersionMin, wanted is null ? VersionsSearched : 1).Reverse()
            .SelectMany(version => new[] { $"/usr/lib/postgresql/{version}/bin", $"/usr/pgsql-{version}/bin" }).Append("/usr/bin")
            .FirstOrDefault(candidate => File.Exists($"{candidate}/postgres"));
        return directory is not null
            && (await SystemProgram.RunAsync([$"{directory}/postgres", "--version"], cancellation)).Split(' ', '.') is [_, _, var major, ..]
            && int.TryParse(major, CultureInfo.InvariantCulture, out int number) && number >= VersionMin && number == (wanted ?? number)
                ? (directory, number) : null;
    }

    public async Task StartAsync()
    {
        if (!Directory.Exists(ProgramsLink))
        {
            await DatabasePrograms.SelectAsync(await DatabasePrograms.RequireAsync(cluster.PostgresVersion, cancellation), cancellation);
        }

        await SystemProgram.EnableAsync(["quorate-postgresql"], cancellation);
        if (cluster.Get(node).Sponsor is null)
        {
            await Retry.UntilAsync("PostgreSQL to start", TryCreateDatabaseAsync, cancellation);
        }
        else
        {
            await Retry.UntilAsync("PostgreSQL to replicate", TryRequireStandbyAsync, cancellation);
        }
    }

    /// <summary>Brings the dynamic configuration up to date, which restarts nothing. A value that an operator has set is kept.</summary>
    public async Task UpdateSettingsAsync(EngineSettings settings)
    {
        if (PatroniSettings.Changes(await CallAsync(HttpMethod.Get, "config", null), settings) is { } changes)
        {
            await CallAsync(HttpMethod.Patch, "config", changes);
        }
    }

    /// <summary>Switches over to a synchronous standby. False if this server is not the primary, or has no such standby.</summary>
    /// <remarks>For a primary with a full disk. Planned work uses a faster way, which needs a checkpoint and three servers.</remarks>
    public async Task<bool> TryHandOverAsync()
    {
        JsonNode[] members = EngineApi.Items((await CallAsync(HttpMethod.Get, "cluster", null))["members"]);
        string? WithRole(string role) => (string?)members.FirstOrDefault(member => (string?)member["role"] == role)?["name"];
        if (WithRole("leader") != node || WithRole("sync_standby") is not { } standby)
        {
            return false;
        }

        await EngineApi.PostAsync(Url(node, "switchover"), new() { ["leader"] = node, ["candidate"] = standby }, cancellation);
        return true;
    }

    /// <summary>Sets the password of the current term. Fails until this server is the primary, and can commit.</summary>
    public async Task<bool> TryChangeWriterPasswordAsync()
    {
        await CallAsync(HttpMethod.Get, "primary", null);
        await using NpgsqlConnection connection = new(SuperuserConnection(cluster, node) + EngineApi.DatabaseTimeouts);
        await connection.OpenAsync(cancellation);
        await connection.ExecuteAsync($"ALTER ROLE {Writer} PASSWORD '{Password(cluster, Writer)}'");
        return true;
    }

    /// <summary>The writer's password changes with the term, so that no process uses the primary of another term.</summary>
    private static string Password(ClusterRecord cluster, string user) =>
        cluster.RequireSecrets().For(user == Writer && cluster.Term > 0 ? $"{user} {cluster.Term}" : user);

    private static string Connection(ClusterRecord cluster, string hosts, string database, string user) =>
        $"Host={hosts};Port={Ports.Postgres};Database={database};Username={user};Password={Password(cluster, user)};"
        + $"SSL Mode=VerifyFull;Root Certificate={InstalledCluster.AuthorityFile};GSS Encryption Mode=Disable";

    private async Task<bool> TryCreateDatabaseAsync()
    {
        await CallAsync(HttpMethod.Get, "primary", null);
        await using NpgsqlConnection connection = new(SuperuserConnection(cluster, node) + ";Pooling=false");
        await connection.OpenAsync(cancellation);
        string[] existing =
            [.. await connection.QueryAsync<string>("SELECT rolname::text FROM pg_roles UNION SELECT datname::text FROM pg_database")];
        // CREATE ROLE takes no parameters. The password consists of hexadecimal digits.
        (string Name, string Statement)[] wanted =
        [
            ("quorate_reader", "CREATE ROLE quorate_reader NOLOGIN"),
            (Writer, $"CREATE ROLE {Writer} LOGIN PASSWORD '{Password(cluster, Writer)}'"),
            ("quorate", $"CREATE DATABASE quorate OWNER {Writer}"),
        ];
        foreach ((_, string statement) in wanted.Where(entry => !existing.Contains(entry.Name)))
        {
            await connection.ExecuteAsync(statement);
        }

        await connection.ExecuteAsync("REVOKE ALL ON DATABASE quorate FROM PUBLIC; GRANT CONNECT ON DATABASE quorate TO quorate_reader");
        return true;
    }

    /// <summary>Turns strict mode on. False until there is a synchronous standby.</summary>
    public async Task<bool> TryRequireStandbyAsync()
    {
        await CallAsync(HttpMethod.Get, "health", null);
        JsonNode[] members = EngineApi.Items((await CallAsync(HttpMethod.Get, "cluster", null))["members"]);
        if (!members.Any(member => (string?)member["role"] == "sync_standby"))
        {
            return false;
        }

        // In a pair, quorate-pair decides.
        await (cluster.IsPair ? Task.CompletedTask : CallAsync(HttpMethod.Patch, "config", new() { ["synchronous_mode_strict"] = true }));
        return true;
    }

    private Task<JsonNode> CallAsync(HttpMethod method, string path, JsonObject? body) =>
        EngineApi.SendAsync(method, Url(node, path), body, cancellation);
}
