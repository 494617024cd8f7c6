using System.Data.Common;
using System.Text;
using Dapper;
using Quorate.Contracts;
using Quorate.Tests.Integration.Engines;
using RabbitMQ.Client;

namespace Quorate.Tests.Integration.Scheduler;

/// <summary>What only real servers do: a database that takes no connections, and bodies that are no messages.</summary>
public sealed class When_an_engine_refuses(RealEngines servers) : A_scheduler(servers), IClassFixture<RealEngines>
{
    private readonly RealEngines _servers = servers;

    [Fact]
    public async Task Without_a_database_the_API_says_so_and_the_command_goes_through_when_it_is_back()
    {
        await StartAsync("""<service name="off" autostart="0"/>""");
        await Cluster.FormAsync();
        await Cluster.UntilAsync("off", ServiceState.Disabled);
        string database = new Npgsql.NpgsqlConnectionStringBuilder(Cluster.Engines.Options.Database).Database!; // RealEngines names it
        await _servers.ExecuteOnPostgresAsync($"ALTER DATABASE {database} ALLOW_CONNECTIONS false");
        await _servers.ExecuteOnPostgresAsync($"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '{database}'");

        Reply away = await Cluster.PostAsync("off", "enable", requestId: "my-id", wait: 20);
        using HttpResponseMessage status = await Cluster.First.Http.GetAsync("/api/cluster");
        await _servers.ExecuteOnPostgresAsync($"ALTER DATABASE {database} ALLOW_CONNECTIONS true");

        Assert.Equal([System.Net.HttpStatusCode.ServiceUnavailable, System.Net.HttpStatusCode.ServiceUnavailable], new[] { away.Status, status.StatusCode });
        Assert.Contains("same requestId", away.Body.GetProperty("detail").GetString(), StringComparison.Ordinal);
        // Without a wait: the cluster's time passes here, and not while a request waits for it.
        await Cluster.PassUntilAsync("the same command is carried out", async () =>
        {
            await Cluster.PostAsync("off", "enable", requestId: "my-id");
            return Cluster.Answers.Any(answer => answer is { RequestId: "my-id", Result: ResultCode.Success });
        });
    }

    [Fact]
    public async Task A_query_outlasts_the_end_of_its_session()
    {
        await StartAsync("""<service name="off" autostart="0"/>""");
        await Cluster.FormAsync();
        await using DbConnection blocker = await Cluster.OpenAsync();
        await using DbTransaction held = await blocker.BeginTransactionAsync();
        await blocker.ExecuteAsync("LOCK TABLE scheduler_history", transaction: held);
        const string Readers = "FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock' "
            + "AND query LIKE 'SELECT id, at, from_state%'";

        Task<HttpResponseMessage> query = Cluster.First.Http.GetAsync("/api/services/off/history");
        await Eventually.HoldsAsync("its session is ended", async () =>
            await Cluster.ScalarAsync<long>($"SELECT count(pg_terminate_backend(pid)) {Readers}") > 0);
        await held.RollbackAsync();

        using HttpResponseMessage response = await query;
        Assert.Equal(System.Net.HttpStatusCode.OK, response.StatusCode);
    }

    [Fact, Trait("Message", "37"), Trait("Message", "39")]
    public async Task A_malformed_message_goes_to_the_error_queue_and_those_behind_it_go_on()
    {
        await StartAsync("""<service name="web" domain="order"/>""");
        await Cluster.FormAsync();
        await Cluster.UntilAsync("web", ServiceState.Started, "n1");
        await using IConnection connection = await new ConnectionFactory { Uri = new Uri(await _servers.RabbitMqAsync()) }.CreateConnectionAsync();
        await using IChannel channel = await connection.CreateChannelAsync();
        string prefix = Cluster.Engines.Options.BusPrefix;

        await PublishAsync("{{{ no JSON");
        await PublishAsync("""{"requestId": "no service"}""");
        await PublishAsync("""{"requestId": "plain", "service": "web"}""");

        await Eventually.HoldsAsync("the sound one is answered", () => Cluster.Answers.Any(answer => answer.RequestId == "plain"));
        await Eventually.HoldsAsync("the others are put aside", async () =>
        {
            // The first failed message creates the queue. Counting a missing queue closes the channel.
            await using IChannel counting = await connection.CreateChannelAsync();
            try
            {
                return await counting.MessageCountAsync($"{prefix}scheduler.v1_error") == 2;
            }
            catch (RabbitMQ.Client.Exceptions.OperationInterruptedException missing) when (missing.ShutdownReason?.ReplyCode == 404)
            {
                return false;
            }
        });
        Assert.Equal(ResultCode.Success, Cluster.Answers.Single(answer => answer.RequestId == "plain").Result);
        await Cluster.UntilRaisedAsync(37);
        await Cluster.UntilRaisedAsync(39);

        async Task PublishAsync(string body) => await channel.BasicPublishAsync(
            $"{prefix}RestartService", "", Encoding.UTF8.GetBytes(body));
    }
}
