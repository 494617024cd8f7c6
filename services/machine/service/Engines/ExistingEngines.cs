using System.Net;
using System.Net.Security;
using System.Text;
using System.Text.Json.Nodes;
using Npgsql;
using Quorate.Contracts;
using Quorate.Hosting.Access;
using Quorate.Machine.Service.Engines.Database;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Quorate.Machine.Service.Engines;

/// <summary>Access to a database or broker that the operator provides. The checks change nothing, and return a problem or null.</summary>
internal static class ExistingEngines
{
    /// <summary>The pools of one quorum replica and one scheduler.</summary>
    private const int ConnectionsPerServer = 75;

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(30);

    public static async Task<string?> CheckDatabaseAsync(string connectionString, int servers, LocalMachine machine)
    {
        try
        {
            object?[][] rows = await machine.QueryAsync(await FindPrimaryAsync(connectionString, machine), """
                SELECT current_setting('max_connections')::int, current_setting('server_version_num')::int / 10000,
                    EXISTS (SELECT FROM pg_tables WHERE schemaname NOT IN ('pg_catalog', 'information_schema')),
                    has_schema_privilege(current_schema(), 'CREATE'),
                    'off' IN (current_setting('fsync'), current_setting('full_page_writes'), current_setting('synchronous_commit')),
                    current_user::text, current_database()::text
                """);
            if (servers * ConnectionsPerServer is var needed && (int?)rows[0][0] < needed)
            {
                machine.Host.Log(LogEvent.Warning, $"the database can run out of connections; set max_connections above {needed}");
            }

            return rows[0][1..] switch
            {
                [int version and < DatabasePrograms.VersionMin, ..] =>
                    $"PostgreSQL {version} is too old; use {DatabasePrograms.VersionMin} or later",
                [_, true, .., var name] => $"database {name} is not empty; create a new database for this cluster",
                [_, _, not true, _, var user, var name] => $"{user} cannot create tables in database {name}; make that role its owner",
                [_, _, _, true, ..] => "PostgreSQL can lose commits; turn on fsync, full_page_writes and synchronous_commit",
                _ => null,
            };
        }
        catch (Exception failure) when (Failure.IsExpected(failure))
        {
            return $"cannot use the database: {failure.Message}";
        }
    }

    public static async Task<string?> CheckBrokerAsync(string url, string virtualHost, string? management, CancellationToken cancellation)
    {
        try
        {
            // The management API says nothing about the port and the certificate that the daemons use.
            AmqpTcpEndpoint endpoint = new ConnectionFactory { Uri = new Uri(url) }.Endpoint;
            if (await NetworkChecks.CheckPortAsync(endpoint.HostName, endpoint.Port, endpoint.Ssl.Enabled, cancellation) is { } problem)
            {
                return problem;
            }

            bool isUsed = management is null
                ? await HasClusterQueueAsync(url, virtualHost, cancellation)
                : await HasQueuesAsync(management, virtualHost, cancellation);
            return isUsed ? $"the broker's virtual host '{virtualHost}' is in use; name another in --broker" : null;
        }
        catch (Exception failure) when (Failure.IsExpected(failure) || failure is RabbitMQClientException or ArgumentException)
        {
            return $"cannot use the broker: {failure.GetBaseException().Message}";
        }
    }

    /// <summary>Calls RabbitMQ's management API; null if the object to read or delete does not exist.</summary>
    public static async Task<string?> ManageAsync(string url, HttpMethod method, string path, byte[]? body, CancellationToken cancellation)
    {
        Uri address = new(url);
        string plain = address.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped).TrimEnd('/');
        using HttpClient client = new(Outbound.CreateHandler()) { Timeout = ResponseTimeout };
        using HttpRequestMessage request = new(method, $"{plain}/api/{path}");
        request.Content = body is null ? null : new ByteArrayContent(body) { Headers = { ContentType = new("application/json") } };
        string credentials = Convert.ToBase64String(Encoding.UTF8.GetBytes(Uri.UnescapeDataString(address.UserInfo)));
        request.Headers.Authorization = new("Basic", credentials);
        using HttpResponseMessage response = await client.SendAsync(request, cancellation);
        return response.IsSuccessStatusCode ? await response.Content.ReadAsStringAsync(cancellation)
            : response.StatusCode == HttpStatusCode.NotFound && body is null ? null
            : throw new SetupException($"{plain}/api/{path} returned {(int)response.StatusCode}; the user must be an administrator");
    }

    /// <summary>Narrows a connection string to the host that first says that it is the primary. A silent host delays nothing.</summary>
    public static async Task<string> FindPrimaryAsync(string connectionString, LocalMachine machine)
    {
        NpgsqlConnectionStringBuilder settings = new(connectionString) { TargetSessionAttributes = null };
        Task<string>[] attempts = [.. (settings.Host ?? "").Split(',').Select(async host =>
            await machine.QueryAsync($"{settings};Host={host}", "SELECT pg_is_in_recovery()") is [[false]]
                ? $"{settings};Host={host}" : throw new IOException($"PostgreSQL on {host} is not the primary"))];
        return await (await Task.WhenEach(attempts).FirstOrDefaultAsync(attempt => attempt.IsCompletedSuccessfully) ?? attempts[0]);
    }

    private static async Task<bool> HasQueuesAsync(string management, string virtualHost, CancellationToken cancellation)
    {
        _ = await ManageAsync(management, HttpMethod.Get, "users", null, cancellation)
            ?? throw new SetupException("--management does not name a RabbitMQ management API");
        string? queues = await ManageAsync(management, HttpMethod.Get, "queues?columns=vhost", null, cancellation);
        return EngineApi.Items(JsonNode.Parse(queues ?? "[]")).Any(queue => (string?)queue["vhost"] == virtualHost);
    }

    private static async Task<bool> HasClusterQueueAsync(string url, string virtualHost, CancellationToken cancellation)
    {
        ConnectionFactory factory = new() { Uri = new Uri(url), VirtualHost = virtualHost, AutomaticRecoveryEnabled = false };
        factory.Ssl.ServerName = factory.HostName;
        factory.Ssl.AcceptablePolicyErrors = SslPolicyErrors.None;
        await using IConnection connection = await factory.CreateConnectionAsync(cancellation);
        await using IChannel channel = await connection.CreateChannelAsync(cancellationToken: cancellation);
        try
        {
            await channel.QueueDeclarePassiveAsync(QueueNames.Scheduler, cancellation);
            return true;
        }
        catch (OperationInterruptedException failure) when (failure.ShutdownReason?.ReplyCode == Constants.NotFound)
        {
            return false;
        }
    }
}
