using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.EndToEnd.Labs;
using Quorate.Tests.Integration.Injection;

namespace Quorate.Tests.EndToEnd.Health;

/// <summary>One cluster goes through a database outage, a lost owner, failed fencing and lost quorum. Source: docs/status.md.</summary>
[Trait("Run", "long")]
[Trait("Story", "three/silent-node")]
public sealed class When_health_is_read_through_failures : IAsyncLifetime, IDisposable
{
    private static readonly string[] Replicas = ["quorum1", "quorum2", "scheduler1", "scheduler2"];

    private static readonly Dictionary<string, string?> Settings = new()
    {
        ["QUORATE_LAB_POSTGRES"] = null,
        ["QUORATE_LAB_SET_NODE"] = "Quorate__Urls=http://127.0.0.1:0",
    };

    private readonly HttpClient _http = new();
    private Lab _lab = null!; // InitializeAsync sets these
    private Outsider _bus = null!;
    private HealthReaders _readers = null!;
    private AlertRules _alerts = null!;

    public async Task InitializeAsync()
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("quorate-e2e-");
        string file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, Configuration(directory.FullName));
        _lab = await Lab.UpInAsync(directory, Settings, ["--config", file, "--ttl", $"{Lab.TtlMilliseconds}"]);
        File.Delete(file);
        string prefix = File.ReadLines(_lab.FileCalled("env")).Single(line => line.StartsWith("BUS_PREFIX=", StringComparison.Ordinal));
        _bus = await Outsider.ConnectAsync(_lab.Bus, prefix["BUS_PREFIX=".Length..]);
        _readers = new HealthReaders(_lab, _bus, _http);
        _alerts = new AlertRules(_lab, _http);
    }

    public async Task DisposeAsync()
    {
        await _bus.DisposeAsync();
        await _lab.DisposeAsync();
    }

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task All_interfaces_agree_and_the_alerts_follow()
    {
        await RunHealthyAsync();
        await LoseDatabaseAsync();
        await LoseOwnerAsync();
        await RecoverAsync();
        await LoseQuorumAsync();

        await _lab.RunAsync("kill", "scheduler2");
        await _lab.WaitAsync(
            "SQL reports unknown without a scheduler",
            async () => (await _readers.SqlAsync("spare")).Health == "unknown", LabStory.StepTimeout);
    }

    private async Task RunHealthyAsync()
    {
        (await _lab.QuorateAsync("wait", "web", "--node", "n1")).MustSucceed();
        await AgreeAsync("web", "ok", "n1");
        await AgreeAsync("spare", "off", "");
        await _alerts.AssertFiringAsync(await _alerts.ScrapeAsync([.. Replicas, "n1", "n2", "n3"]), ".+");
    }

    private async Task LoseDatabaseAsync()
    {
        await _lab.RunAsync("kill", "postgres");
        await AgreeAsync("web", "unknown", "the database is unavailable", hasDatabase: false);
        await _lab.WaitAsync(
            "the schedulers' confirmations have expired",
            async () => (await Task.WhenAll(Replicas[2..].Select(name => _http.GetStringAsync(new Uri($"{_lab.AddressOf(name)}/metrics")))))
                .All(page => page.Contains("quorate_status_freshness{state=\"stale\"} 1", StringComparison.Ordinal)),
            LabStory.StepTimeout);
        Assert.Equal(("n1", ""), (await _readers.BackendsAsync("web"), await _readers.BackendsAsync("spare")));
        IReadOnlyList<object> series = await _alerts.ScrapeAsync(Replicas);
        await _lab.RunAsync("start", "postgres");
        await _alerts.AssertFiringAsync(series, "Service.+|Status.+|Quorum.+", "StatusUnconfirmed", "QuorumUnknown");
        await AgreeAsync("web", "ok", "n1");
    }

    private async Task LoseOwnerAsync()
    {
        _lab.Touch("broken");
        await _lab.RunAsync("kill", "n1");
        await _lab.WaitForNodeAsync("n1", NodeState.Lost, LabStory.StepTimeout);
        await AgreeAsync("web", "unknown", "n1 is lost");
        Assert.Equal("", await _readers.BackendsAsync("web"));
        await _lab.WaitAsync("fencing has failed", async () => (await _lab.FencingAsync()).Count > 0, LabStory.StepTimeout);
        await AgreeAsync("web", "unknown", "n1 is lost");

        ProcessRun[] runs = await Task.WhenAll(
            _lab.QuorateAsync("status"), _lab.QuorateAsync("why", "web"), _lab.QuorateAsync("wait", "web", "--timeout", "0"));
        string manual = await File.ReadAllTextAsync(Path.Combine(Lab.Root, "docs", "queries.md"));
        string query = manual.Split("Services that should run and do not")[1].Split("```sql")[1].Split("```")[0];
        Assert.Matches("service:web +started +n1 +unknown .* n1 is lost", runs[0].Output);
        Assert.Matches("^Health: +unknown: n1 is lost", runs[1].Output);
        Assert.Equal(1, runs[2].ExitCode);
        Assert.Equal(["service:web"], (await _readers.QueryAsync(query)).Split('\n').Select(row => row.Split('|')[0]));

        // The second scheduler takes the findings of the first one round later.
        await Task.WhenAll(Replicas[2..].Select(scheduler => UntilFindingAsync(scheduler, "service-unknown\",severity=\"critical")));
        await _alerts.AssertFiringAsync(await _alerts.ScrapeAsync(Replicas), "Service.+|NodeLost.+", "ServiceDown", "NodeLostAndNotFenced");
    }

    /// <summary>The command line asks the first scheduler first.</summary>
    private async Task RecoverAsync()
    {
        Task<ProcessRun> wait = _lab.QuorateAsync("wait", "web", "--node", "n2");
        await _lab.RunAsync("kill", "scheduler1");
        (await _lab.QuorateAsync("fence", "ack", "n1")).MustSucceed();
        (await wait).MustSucceed();
        await AgreeAsync("web", "ok", "n2");
    }

    /// <summary>Only in maintenance does n2 keep its services without quorum. Otherwise it rejoins at once, and they are down.</summary>
    private async Task LoseQuorumAsync()
    {
        (await _lab.QuorateAsync("maintenance", "on")).MustSucceed();
        await _lab.RunAsync("stop", "n3");
        await _lab.WaitAsync("quorum is lost", async () => await _lab.ClusterAsync() is { IsQuorate: false }, LabStory.StepTimeout);
        await AgreeAsync("web", "unknown", "no quorum");
        Assert.Equal("", await _readers.BackendsAsync("web"));
        ClusterView? cluster = await _lab.ClusterAsync();
        Assert.Equal(ServiceState.Started, cluster?.Services.Single(service => service.Name.Name == "web").State);
        Assert.Equal("off", (await _readers.SqlAsync("spare")).Health);
        await UntilFindingAsync("scheduler2", "no-quorum");
        await _alerts.AssertFiringAsync(
            await _alerts.ScrapeAsync("quorum1", "quorum2", "scheduler2"), "Service.+|Cluster.+", "ClusterNotQuorate");
    }

    private Task UntilFindingAsync(string scheduler, string labels) => _lab.WaitAsync(
        $"the metrics have the finding {labels}",
        async () => (await _http.GetStringAsync($"{_lab.AddressOf(scheduler)}/metrics")).Contains(labels, StringComparison.Ordinal),
        LabStory.StepTimeout);

    /// <summary>Waits until every interface reports this health, and all that give a reason give the same one.</summary>
    private async Task AgreeAsync(string name, string health, string reason, bool hasDatabase = true)
    {
        long began = Lab.Now();
        IReadOnlyList<HealthReaders.Reading> readings;
        while (!Agree(readings = await _readers.ReadAllAsync(name, hasDatabase)))
        {
            Assert.True(
                Lab.Now() - began < LabStory.StepTimeout.TotalNanoseconds,
                $"{name} is not {health} ({reason}) everywhere:\n{string.Join('\n', readings)}");
        }

        bool Agree(IReadOnlyList<HealthReaders.Reading> all) => all.All(one => one.Health == health)
            && all.Select(one => one.Reason).OfType<string>().Distinct().ToList() is [var only]
            && only.Contains(reason, StringComparison.Ordinal);
    }

    private static string Configuration(string directory) => $"""
        <cluster name="health" config_version="1">
          <clusternodes>
            {string.Concat(Enumerable.Range(1, 3).Select(Node))}
          </clusternodes>
          <fence_daemon post_fail_delay="0" post_join_delay="3"/>
          <fencedevices><fencedevice name="board" agent="fence_lab" lab="{directory}" broken="{directory}/broken"/></fencedevices>
          <rm>
            <failoverdomains>
              <failoverdomain name="two" ordered="1" restricted="1">
                <failoverdomainnode name="n1" priority="1"/><failoverdomainnode name="n2" priority="2"/>
              </failoverdomain>
            </failoverdomains>
            <service name="web" domain="two"><ocf agent="quorate:Witness" name="web" directory="{directory}/witness"/></service>
            <service name="spare" autostart="0"/>
          </rm>
        </cluster>
        """;

    /// <summary>The node keeps its services during the database outage.</summary>
    private static string Node(int id) => $"""
        <clusternode name="n{id}" nodeid="{id}" on_lease_loss="keep">
          <fence><method name="1"><device name="board"/></method></fence>
        </clusternode>
        """;
}
