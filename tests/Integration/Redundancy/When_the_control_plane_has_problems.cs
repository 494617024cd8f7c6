using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text.Json;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Quorum.Service;
using Quorate.Tests.Integration.Alerts;
using Quorate.Tests.Integration.Cli;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Scheduler;

namespace Quorate.Tests.Integration.Redundancy;

/// <summary>Source: docs/status.md and docs/monitoring.md. The test takes the part of quorate-repair.</summary>
[Trait("Level", "2")]
public sealed class When_the_control_plane_has_problems(RealEngines engines) : IClassFixture<RealEngines>, IDisposable
{
    private const string Stale = "PostgreSQL on n3 does not replicate";

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("quorate-reports-");
    private readonly Dictionary<string, ProblemView[]> _reports = new() { ["n1"] = [], ["n2"] = [], ["n3"] = [] };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Every_scheduler_shows_a_reported_problem_and_one_alerts_it(bool isPostgreSql)
    {
        await using WebhookReceiver receiver = await WebhookReceiver.StartAsync();
        await using SchedulerCluster cluster = await StartAsync(isPostgreSql ? engines : null, receiver);
        await cluster.FormAsync();

        _reports["n3"] = [new() { Kind = "database", Severity = "down", Text = Stale, Remedy = "Wait." }];
        await PassAsync(cluster, "the alert", () => Alerts(receiver, "database") is [_, ..]);
        SchedulerReplica first = cluster.Replicas[1];
        CommandEnd status = await CommandProcess.RunAsync(
            new Dictionary<string, string> { ["QUORATE_API"] = $"{first.Http.BaseAddress}" }, ["status"]);
        DoctorView doctor = await GetAsync<DoctorView>(first, "/api/doctor");
        string metrics = await first.Http.GetStringAsync("/metrics");
        _reports["n3"] = [];
        await PassAsync(cluster, "the end", () => Alerts(receiver, "database") is [_, _, ..]);
        DateTimeOffset end = cluster.Time.GetUtcNow().AddSeconds(30);
        await PassAsync(cluster, "every scheduler had its turn", () => cluster.Time.GetUtcNow() > end);

        Assert.Matches(@"Servers: .*n3 degraded \(database", status.Output);
        Assert.Contains($"Warning: {Stale}. Wait.", status.Output, StringComparison.Ordinal);
        Assert.Contains(doctor.Findings, finding => finding is { Severity: "warning", Check: "node-loss", Node.Value: "n1" }
            && finding.Text.Contains(Stale, StringComparison.Ordinal));
        Assert.Contains("""quorate_server_problem{kind="database",server="n3",severity="down"} 1""", metrics, StringComparison.Ordinal);
        Assert.Equal([$"degraded n3: {Stale}. Wait.", $"restored n3: Resolved: {Stale}."], Alerts(receiver, "database"));
    }

    [Fact]
    public async Task A_stopped_scheduler_and_a_missing_file_are_alerted()
    {
        await using WebhookReceiver receiver = await WebhookReceiver.StartAsync();
        await using SchedulerCluster cluster = await StartAsync(null, receiver);

        await cluster.RemoveReplicaAsync(cluster.Replicas[3]);
        _reports.Remove("n2");
        File.Delete(PathOf("n2"));
        await PassAsync(cluster, "the alerts", () => Alerts(receiver, "silent") is [_, ..] && Alerts(receiver, "repair") is [_, ..]);

        Assert.StartsWith("degraded n3: Server n3 does not report", Assert.Single(Alerts(receiver, "silent")), StringComparison.Ordinal);
        Assert.Matches("^degraded n2: quorate-repair does not run on n2 .* is missing", Assert.Single(Alerts(receiver, "repair")));
    }

    [Fact]
    public async Task Its_alerts_have_their_own_cursor()
    {
        await using WebhookReceiver receiver = await WebhookReceiver.StartAsync();
        await using SchedulerCluster cluster = await StartAsync(null, receiver);
        await PassAsync(cluster, "the cursors", async () => await cluster.ScalarAsync<int>("SELECT COUNT(*) FROM scheduler_alert") == 3);
        await cluster.ExecuteAsync("UPDATE scheduler_alert SET last_event = '9999-9999', version = version + 1 WHERE target = 'a'");

        _reports["n3"] = [new() { Kind = "disk", Severity = "warning", Text = "n3 has 30 MB free" }];
        await PassAsync(cluster, "the alert", () => Alerts(receiver, "disk") is [_, ..]);

        Assert.Equal(["degraded n3: n3 has 30 MB free."], Alerts(receiver, "disk"));
    }

    [Fact]
    public async Task Without_reports_a_missing_standby_is_alerted()
    {
        await using WebhookReceiver receiver = await WebhookReceiver.StartAsync();
        await using SchedulerCluster cluster = await SchedulerCluster.StartAsync(engines, SchedulerCluster.Rm());
        using Socket refusing = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        refusing.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Npgsql.NpgsqlConnectionStringBuilder database = new(cluster.Engines.Options.Database);
        database.Host += $",{refusing.LocalEndPoint}";
        Dictionary<string, string?> settings = new(SettingsOf("s", receiver)) { ["Quorate:Database"] = database.ConnectionString };
        settings.Remove("Quorate:ServerReportFile");

        SchedulerReplica replica = await cluster.AddReplicaAsync(settings: settings);
        await PassAsync(cluster, "the alert", () => Alerts(receiver, "database") is [_, ..]);

        Assert.Contains("0 of 1 standbys streaming", Assert.Single(Alerts(receiver, "database")), StringComparison.Ordinal);
        Assert.Contains((await GetAsync<ClusterView>(replica, "/api/status")).Warnings ?? [], warning => warning.Kind == "redundancy");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_broker_that_is_down_or_blocked_is_alerted_and_so_is_a_lost_node(bool isBlocked)
    {
        await using RabbitMqServer? blocked =
            isBlocked ? await RabbitMqServer.StartOwnAsync(configuration: "disk_free_limit.absolute = 1000000GB") : null;
        using Socket refusing = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        refusing.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        await using WebhookReceiver receiver = await WebhookReceiver.StartAsync();
        await using SchedulerCluster cluster = await SchedulerCluster.StartAsync(null, SchedulerCluster.Rm());
        await cluster.FormAsync();
        await PassAsync(cluster, "the membership", async () => (await GetAsync<ClusterView>(cluster.First, "/api/cluster")).IsQuorate);
        await RecordLossAsync(cluster);
        Dictionary<string, string?> settings = SettingsOf("s", receiver);
        settings["Quorate:Bus"] = blocked?.Address ?? $"amqp://u:p@{refusing.LocalEndPoint}/";
        settings.Remove("Quorate:ServerReportFile");

        Task<SchedulerReplica> starting = SchedulerReplica.StartAsync(
            cluster.Engines.Options, cluster.Time, null, cluster.Engines.SharedDatabase, new QuorumDouble(), settings: settings);
        await PassAsync(cluster, "the start", () => starting.IsCompleted);
        await using SchedulerReplica replica = await starting;
        await PassAsync(cluster, "the alerts", () => Alerts(receiver, "bus") is [_, ..] && Alerts(receiver, "node") is [_, ..]);
        DoctorView doctor = await GetAsync<DoctorView>(replica, "/api/doctor");

        Assert.Matches("^degraded : Messages of .* do not pass through the broker", Assert.Single(Alerts(receiver, "bus")));
        Assert.StartsWith("lost n1: Node n1 is lost", Assert.Single(Alerts(receiver, "node")), StringComparison.Ordinal);
        Assert.Contains((await GetAsync<ClusterView>(replica, "/api/status")).Warnings ?? [], warning => warning.Kind == "bus");
        Assert.Equal("critical", doctor.Status);
        Assert.Equal(["warning"], doctor.Findings.Where(one => one.Check == "node-loss").Select(one => one.Severity).Distinct());
    }

    [Fact]
    public async Task Without_the_database_the_outage_is_alerted_and_the_local_report_is_shown()
    {
        await using WebhookReceiver receiver = await WebhookReceiver.StartAsync();
        await using SchedulerCluster cluster = await SchedulerCluster.StartAsync(engines, SchedulerCluster.Rm());
        WriteReports(cluster);
        SchedulerReplica replica = await cluster.AddReplicaAsync(settings: SettingsOf("n1", receiver));
        await GetAsync<ClusterView>(replica, "/api/status");
        string? database = new Npgsql.NpgsqlConnectionStringBuilder(cluster.Engines.Options.Database).Database;

        await engines.ExecuteOnPostgresAsync($"ALTER DATABASE {database} ALLOW_CONNECTIONS false");
        await engines.ExecuteOnPostgresAsync($"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '{database}'");
        _reports["n1"] = [new() { Kind = "disk", Severity = "warning", Text = "n1 has 0 MB free" }];
        await PassAsync(cluster, "the alert", () => Alerts(receiver, "database") is [_, ..]);
        ClusterView status = await GetAsync<ClusterView>(replica, "/api/status");
        await engines.ExecuteOnPostgresAsync($"ALTER DATABASE {database} ALLOW_CONNECTIONS true");
        await PassAsync(cluster, "the end", () => Alerts(receiver, "database") is [_, _, ..]);

        Assert.Contains(status.Warnings ?? [], warning => warning is { Kind: "redundancy", Subject: "n1", Text: "n1 has 0 MB free." });
        Assert.Equal(
            ["finding critical database-1", "resolved info database-1"],
            receiver.Received.Where(alert => alert.Problem == "database").Select(one => $"{one.Event} {one.Severity} {one.Incident}"));
    }

    public void Dispose() => _directory.Delete(recursive: true);

    private static string[] Alerts(WebhookReceiver receiver, string problem) =>
        [.. receiver.Received.Where(alert => alert.Problem == problem).Select(alert => $"{alert.Event} {alert.Node}: {alert.Text}")];

    private static async Task<T> GetAsync<T>(SchedulerReplica replica, string path) =>
        Assert.IsType<T>(await replica.Http.GetFromJsonAsync<T>(path));

    /// <summary>Stores the loss of n1 as a quorum replica does, without publishing it.</summary>
    private static async Task RecordLossAsync(SchedulerCluster cluster)
    {
        MembershipChanged known = Assert.IsType<MembershipChanged>(JsonSerializer.Deserialize<MembershipChanged>(
            await cluster.ScalarAsync<string>("SELECT document FROM scheduler_membership WHERE id = 1"), JsonSerializerOptions.Web));
        MembershipChanged next = known with
        {
            Generation = known.Generation + 1,
            Nodes = [known.Nodes[0] with { State = NodeState.Lost }, .. known.Nodes.Skip(1)],
        };
        await cluster.Engines.SharedDatabase!.MigrateAsync(QuorumTables.Prefix, QuorumTables.Migrations); // set for SQLite
        await cluster.ExecuteAsync(
            "UPDATE quorum_state SET membership = @json", new { json = JsonSerializer.Serialize(next, JsonSerializerOptions.Web) });
    }

    /// <summary>Starts a scheduler for each server, after one without a report that serves the doubles.</summary>
    private async Task<SchedulerCluster> StartAsync(RealEngines? servers, WebhookReceiver receiver)
    {
        SchedulerCluster cluster = await SchedulerCluster.StartAsync(servers, SchedulerCluster.Rm());
        WriteReports(cluster);
        foreach (string server in _reports.Keys.Order(StringComparer.Ordinal))
        {
            await cluster.AddReplicaAsync(settings: SettingsOf(server, receiver));
        }

        return cluster;
    }

    private Dictionary<string, string?> SettingsOf(string server, WebhookReceiver receiver) => new()
    {
        ["Quorate:Replica"] = $"scheduler-{server}",
        ["Quorate:ServerReportFile"] = PathOf(server),
        ["Quorate:Alerts:a:Url"] = receiver.Url,
        ["Quorate:Alerts:a:Severity"] = "info",
        ["Quorate:Alerts:a:TimeoutSeconds"] = "300",
    };

    private string PathOf(string server) => Path.Combine(_directory.FullName, $"{server}.json");

    private Task PassAsync(SchedulerCluster cluster, string what, Func<bool> condition) =>
        PassAsync(cluster, what, () => Task.FromResult(condition()));

    private Task PassAsync(SchedulerCluster cluster, string what, Func<Task<bool>> condition) => cluster.PassUntilAsync(what, () =>
    {
        WriteReports(cluster);
        return condition();
    });

    private void WriteReports(SchedulerCluster cluster)
    {
        string[] servers = ["n1", "n2", "n3"], kinds = ["etcd", "database", "broker"];
        foreach ((string server, ProblemView[] problems) in _reports)
        {
            var report = new { server, servers, engines = kinds, at = cluster.Time.GetUtcNow(), problems };
            File.WriteAllText($"{PathOf(server)}.new", JsonSerializer.Serialize(report, JsonSerializerOptions.Web));
            File.Move($"{PathOf(server)}.new", PathOf(server), overwrite: true);
        }
    }
}
