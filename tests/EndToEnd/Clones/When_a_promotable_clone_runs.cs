using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Clones;

/// <summary>The steps share one lab. Real agents run in <c>./test --installed clones</c>.</summary>
[Trait("Run", "long")]
[Trait("Story", "clones/pgsqlms-switchover")]
public sealed class When_a_promotable_clone_runs : IDisposable
{
    /// <summary>Keeps its role in a file. Its promotion needs an attribute that each other instance writes when it is notified.</summary>
    private const string Agent = """
        #!/bin/sh
        node=$OCF_RESKEY_CRM_meta_on_node
        state=$OCF_RESKEY_directory/$node.state
        record() { echo "$node $1" >>"$OCF_RESKEY_directory/record"; }
        case $1 in
          start) echo 0 >"$state"; crm_master -l reboot -v "${node#n}" ;;
          stop) rm -f "$state"; record stop ;;
          monitor) exit "$(cat "$state" 2>/dev/null || echo 7)" ;;
          notify)
            if [ "$OCF_RESKEY_CRM_meta_notify_type-$OCF_RESKEY_CRM_meta_notify_operation" = pre-promote ]; then
              attrd_updater -n vote -v "$OCF_RESKEY_CRM_meta_notify_promote_uname"
            fi ;;
          promote)
            for other in $OCF_RESKEY_CRM_meta_notify_active_uname; do
              attrd_updater -Q -n vote -N "$other" | grep -q "value=\"$node\"" || { record "no vote of $other"; exit 1; }
            done
            echo 8 >"$state"; record promote ;;
          demote) echo 0 >"$state"; record demote; [ "$node" != n3 ] || stonith_admin --history || true ;;
          *) exit 3 ;;
        esac
        """;

    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-clone-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task It_switches_over_demotes_a_stray_primary_and_fails_over()
    {
        await using Lab lab = await UpAsync();
        (await lab.QuorateAsync("enable", "clone:db@n3")).MustSucceed();
        await PrimaryAsync(lab, "n3");
        await lab.WaitAsync(
            "all instances run", async () => (await lab.QuorateAsync("enable", "clone:db")).ExitCode == 0, LabStory.StepTimeout);

        (await lab.QuorateAsync("relocate", "clone:db", "--node", "n1")).MustSucceed();
        await PrimaryAsync(lab, "n1");
        Assert.Equal(["n3 promote", "n3 demote", "n1 promote"], TakeRecord());
        Assert.Contains("stonith_admin --history", (await lab.QuorateAsync("status")).Output, StringComparison.Ordinal);

        await File.WriteAllTextAsync($"{_directory}/stray", "8");
        File.Move($"{_directory}/stray", $"{_directory}/n2.state", overwrite: true);
        await lab.WaitAsync(
            "the stray primary is restarted",
            async () => (await lab.HistoryAsync("clone:db@n2"))?.Count(step => step.To == ServiceState.Started) == 2, LabStory.StepTimeout);
        Assert.Equal(["n2 demote", "n2 stop"], TakeRecord());

        (await lab.QuorateAsync("attributes", "set", "n2", "master-r", "9", "--until-reboot")).MustSucceed();
        await lab.RunAsync("pause", "n1");
        await PrimaryAsync(lab, "n2");
        Assert.Equal(["n1 demote", "n1 stop", "n2 promote"], TakeRecord());

        await lab.WaitAsync(
            "the instance of n1 is back",
            async () => (await lab.HistoryAsync("clone:db@n1"))?.Count(step => step.To == ServiceState.Started) == 2, LabStory.StepTimeout);
        (await lab.QuorateAsync("freeze", "clone:db")).MustSucceed();
        Assert.Equal(4, (await lab.ClusterAsync())!.Services.Count(service => service.Flags.Contains("frozen")));

        (await lab.QuorateAsync("enable", "plain", "--node", "n3")).MustSucceed();
        Assert.Contains("master-alone", (await lab.QuorateAsync("attributes")).Output, StringComparison.Ordinal);
    }

    private static Task PrimaryAsync(Lab lab, string node) => lab.WaitAsync(
        $"the primary and its follower run on {node}",
        async () => await lab.ClusterAsync() is ClusterView cluster && cluster.Services.Count(service =>
            service is { Name.Type: not "clone", State: ServiceState.Started } && service.Owner?.Value == node) == 2,
        LabStory.StepTimeout);

    private string[] TakeRecord()
    {
        string[] lines = File.ReadAllLines($"{_directory}/record");
        File.Delete($"{_directory}/record");
        return lines;
    }

    private async Task<Lab> UpAsync()
    {
        Directory.CreateDirectory($"{_directory}/test");
        await File.WriteAllTextAsync($"{_directory}/agent", Agent);
        string[] files = [$"{_directory}/agent", $"{_directory}/test/Replica"];
        (await ProcessRun.RunAsync("install", files, new Dictionary<string, string?>(), LabStory.StepTimeout)).MustSucceed();
        string nodes = string.Concat(Enumerable.Range(1, 3).Select(id => $"<clusternode name='n{id}' nodeid='{id}'/>"));
        await File.WriteAllTextAsync($"{_directory}/cluster.conf", $"""
            <cluster name="lab" config_version="1"><clusternodes>{nodes}</clusternodes><rm status_poll_interval="1">
              <clone name="db" promotable="1" autostart="0">
                <ocf name="r" agent="test:Replica" directory="{_directory}"><action name="monitor" interval="1s"/></ocf>
              </clone>
              <service name="address" depend="primary:db"/>
              <service name="plain" autostart="0">
                <ocf name="alone" agent="test:Replica" ocf_environment="pacemaker" directory="{_directory}/test"/>
              </service>
            </rm></cluster>
            """);
        return await Lab.UpInAsync(
            Directory.CreateTempSubdirectory("quorate-e2e-"), new Dictionary<string, string?> { ["QUORATE_LAB_AGENTS"] = _directory },
            ["--config", $"{_directory}/cluster.conf", "--ttl", $"{Lab.TtlMilliseconds}"]);
    }
}
