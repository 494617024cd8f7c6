using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Failover;

/// <summary>Source: docs/placement.md, docs/maintenance.md and docs/requirements.md. The steps share one lab.</summary>
[Trait("Level", "2")]
public sealed class When_services_stop_and_start_in_order : IDisposable
{
    private const string Guest = "vm:guest";

    private static readonly string[] Urgent = ["store1", "store2", "store3"];
    private static readonly string[] Batch = [.. Enumerable.Range(10, 13).Select(number => $"batch{number}")];

    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-order-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Dependents_stop_first_a_drain_spares_a_guest_and_priority_orders_a_failover()
    {
        await WriteAgentsAsync();
        await WriteConfigurationAsync();
        await using Lab lab = await Lab.UpInAsync(
            Directory.CreateTempSubdirectory("quorate-e2e-"),
            new Dictionary<string, string?>
            {
                ["QUORATE_LAB_AGENTS"] = _directory,
                ["QUORATE_LAB_SET_NODE"] = "Quorate__ConcurrentStarts=2 Quorate__ConcurrentSlowOperations=0",
            },
            ["--config", $"{_directory}/cluster.conf", "--ttl", $"{Lab.TtlMilliseconds}"]);
        await RunsAsync(lab, "n1", [.. Urgent, .. Batch, "app"]);

        await DisableTheDependencyAsync(lab);
        await DrainTheGuestsNodeAsync(lab);
        await ShutDownTheDependencysNodeAsync(lab);
        await FailOverAsync(lab);
    }

    private async Task DisableTheDependencyAsync(Lab lab)
    {
        File.Delete($"{_directory}/record");

        (await lab.QuorateAsync("disable", "db")).MustSucceed();

        Assert.Equal(["app stopping", "app stopped", "db stopping", "db stopped"], Record());
    }

    private async Task DrainTheGuestsNodeAsync(Lab lab)
    {
        (await lab.QuorateAsync("enable", Guest, "--node", "n3")).MustSucceed();

        ProcessRun drain = await lab.QuorateAsync("drain", "n3", "--wait", "30");

        Assert.Equal(1, drain.ExitCode);
        Assert.Matches($"(?s){Guest}.*host key verification failed.*quorate drain n3 --allow-restart", drain.Error);
        Assert.Equal(["guest boots"], Record().Where(line => line.StartsWith("guest", StringComparison.Ordinal)));
        Assert.Contains("migration-failed", (await lab.QuorateAsync("status")).Output, StringComparison.Ordinal);
        Assert.Contains("--allow-restart", (await lab.QuorateAsync("why", Guest)).Output, StringComparison.Ordinal);

        (await lab.QuorateAsync("drain", "n3", "--allow-restart", "--wait", "30")).MustSucceed();
        await RunsAsync(lab, "n2", Guest);
        (await lab.QuorateAsync("undrain", "n3")).MustSucceed();
    }

    /// <summary>The dependent's stop takes longer than an idle node waits before it leaves.</summary>
    private async Task ShutDownTheDependencysNodeAsync(Lab lab)
    {
        await lab.WaitAsync(
            "db is enabled", async () => (await lab.QuorateAsync("enable", "db", "--node", "n3")).ExitCode == 0, LabStory.StepTimeout);
        await RunsAsync(lab, "n1", "app");
        File.Delete($"{_directory}/record");

        await lab.RunAsync("stop", "n3");
        await RunsAsync(lab, "n2", "db");
        await RunsAsync(lab, "n1", "app");

        Assert.Equal(["app stopping", "app stopped", "db stopping", "db stopped", "db starting", "app starting"], Record());
        await lab.RunAsync("start", "n3");
        await lab.WaitForNodeAsync("n3", NodeState.Online, LabStory.StepTimeout);
    }

    private async Task FailOverAsync(Lab lab)
    {
        await File.WriteAllTextAsync($"{_directory}/slow-starts", "");
        File.Delete($"{_directory}/record");

        await lab.RunAsync("kill", "n1");
        await RunsAsync(lab, "n2", Urgent);

        Assert.Superset(Urgent.Select(name => $"{name} starting").ToHashSet(), Record().Take(6).ToHashSet());
    }

    private static Task RunsAsync(Lab lab, string node, params string[] services) => lab.WaitAsync(
        $"{string.Join(", ", services)} run on {node}",
        async () => await lab.ClusterAsync() is ClusterView cluster && services.All(name => cluster.Services.Any(service =>
            service.Name == ServiceName.Parse(name) && service.State == ServiceState.Started && service.Owner?.Value == node)),
        LabStory.StepTimeout);

    private string[] Record() => File.ReadAllLines($"{_directory}/record");

    private async Task WriteAgentsAsync()
    {
        await WriteProgramAsync("daemon", $"""
            cd {_directory}; running=$1.$(uname -n)
            case $2 in
              start) echo "$1 starting" >>record; [ ! -e slow-starts ] || sleep 2; touch "$running" ;;
              stop) [ -e "$running" ] || exit 0
                echo "$1 stopping" >>record; [ "$1" != app ] || sleep 3; rm "$running"; echo "$1 stopped" >>record ;;
              status) [ -e "$running" ] || exit 3 ;;
            esac
            """);
        await WriteProgramAsync("virsh", $"""
            cd {_directory}; running=guest.$(uname -n)
            for word; do
              case $word in
                domstate) if [ -e "$running" ]; then echo running; else echo 'shut off'; fi ;;
                create | start) echo 'guest boots' >>record; touch "$running" ;;
                shutdown | destroy) echo 'guest halts' >>record; rm -f "$running" ;;
                migrate) echo 'error: host key verification failed' >&2; exit 1 ;;
              esac
            done
            """);
        Directory.CreateDirectory($"{_directory}/heartbeat");
        await WriteProgramAsync(
            "heartbeat/VirtualDomain", $"""PATH={_directory}:$PATH exec {Lab.Root}/libraries/agents/quorate/vm "$@" """);
    }

    private async Task WriteProgramAsync(string name, string body)
    {
        await File.WriteAllTextAsync($"{_directory}/{name}", $"#!/bin/sh\n{body}\n");
        (await ProcessRun.RunAsync("/bin/chmod", ["+x", $"{_directory}/{name}"], new Dictionary<string, string?>(), LabStory.StepTimeout))
            .MustSucceed();
    }

    /// <summary>The guard verifies stops with the machine's own virsh, which needs no daemon for a <c>test:</c> URI.</summary>
    private Task WriteConfigurationAsync() => File.WriteAllTextAsync($"{_directory}/cluster.conf", $"""
        <cluster name="order" config_version="1">
          <clusternodes>
            <clusternode name="n1" nodeid="1"/><clusternode name="n2" nodeid="2"/><clusternode name="n3" nodeid="3"/>
          </clusternodes>
          <rm>
            <failoverdomains>
              <failoverdomain name="front" ordered="1" restricted="1">
                <failoverdomainnode name="n1" priority="1"/><failoverdomainnode name="n2" priority="2"/>
              </failoverdomain>
              <failoverdomain name="back" restricted="1"><failoverdomainnode name="n2"/><failoverdomainnode name="n3"/></failoverdomain>
            </failoverdomains>
            {string.Concat(Batch.Select(name => Service(name, "domain='front' priority='50'")))}
            {string.Concat(Urgent.Select(name => Service(name, "domain='front' priority='1'")))}
            {Service("db", "domain='back'")}{Service("app", "domain='front' priority='50' depend='service:db' depend_mode='hard'")}
            <vm name="guest" domain="back" autostart="0" hypervisor_uri="test:///default"/>
          </rm>
        </cluster>
        """);

    private string Service(string name, string attributes) =>
        $"""<service name="{name}" {attributes}><script name="{name}" file="{_directory}/daemon {name}"/></service>""";
}
