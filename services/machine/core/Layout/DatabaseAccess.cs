namespace Quorate.Machine.Core.Layout;

/// <summary>The connection strings and passwords of the cluster database.</summary>
internal static class DatabaseAccess
{
    public const string Writer = "quorate_writer";

    /// <summary>The roles whose passwords are generated.</summary>
    public static readonly string[] Users = ["postgres", "replicator", Writer];

    /// <summary>Root needs no password on this server's socket.</summary>
    public static string LocalConnection => $"Host={EngineFiles.SocketDirectory};Port={Ports.Postgres};Username=postgres;Database=postgres";

    public static string WriterConnection(ClusterRecord cluster, string? server = null) =>
        cluster.RequireSecrets().Database ?? Connection(cluster, server ?? string.Join(',', cluster.Servers), "quorate", Writer);

    public static string SuperuserConnection(ClusterRecord cluster, string server) => Connection(cluster, server, "postgres", "postgres");

    /// <summary>True if the connection string names a loopback address or a Unix socket.</summary>
    public static bool IsLocal(string? connectionString) =>
        new System.Data.Common.DbConnectionStringBuilder { ConnectionString = connectionString } is var settings
        && (settings.TryGetValue("Host", out object? hosts) || settings.TryGetValue("Server", out hosts))
        && $"{hosts}".Split(',', StringSplitOptions.TrimEntries).Any(host =>
            host is ['/' or '@', ..] or "::1" || (Uri.TryCreate($"http://{host}", UriKind.Absolute, out Uri? url) && url.IsLoopback));

    /// <summary>The writer's password changes with the term, so that no process uses the primary of another term.</summary>
    public static string Password(ClusterRecord cluster, string user) =>
        cluster.InternalPassword(user == Writer && cluster.Term > 0 ? $"{user} {cluster.Term}" : user);

    /// <summary>A name can come from etcd, where a witness can make itself the leader to be sent the password.</summary>
    private static string RequireServers(ClusterRecord cluster, string hosts) =>
        hosts.Split(',').All(cluster.Servers.Contains) ? hosts : throw new SetupException("etcd names a database server that is unknown");

    private static string Connection(ClusterRecord cluster, string hosts, string database, string user) =>
        $"Host={RequireServers(cluster, hosts)};Port={Ports.Postgres};Database={database};Username={user};"
        + $"Password={Password(cluster, user)};"
        + $"SSL Mode=VerifyFull;Root Certificate={MachinePaths.AuthorityFile};GSS Encryption Mode=Disable"
        // A running process takes over a rotated password, but with this difference not that of another term.
        + (user == Writer && cluster.Term > 0 ? $";Application Name=quorate-{cluster.Term}" : "");
}
