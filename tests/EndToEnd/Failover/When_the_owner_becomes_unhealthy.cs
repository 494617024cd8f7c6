using Quorate.Contracts;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Failover;

/// <summary>Source: docs/recovery.md and docs/lease.md. The steps share one lab because starting it takes longest.</summary>
[Trait("Run", "long")]
[Trait("Story", "three/disk-full")]
public sealed class When_the_owner_becomes_unhealthy : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-health-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task The_service_survives_a_full_disk_a_failed_heuristic_and_the_loss_of_all_other_nodes()
    {
        await File.WriteAllTextAsync($"{_directory}/cluster.conf", Configuration());
        await File.WriteAllTextAsync($"{_directory}/app", $"""
            #!/bin/sh
            running={_directory}/running.$(uname -n)
            case $1 in start) touch "$running" ;; stop) rm -f "$running" ;; status) [ -e "$running" ] || exit 3 ;; esac
            """);
        await using Lab lab = await Lab.UpInAsync(
            Directory.CreateTempSubdirectory("quorate-e2e-"), new Dictionary<string, string?>(),
            ["--config", $"{_directory}/cluster.conf", "--ttl", $"{Lab.TtlMilliseconds}"]);
        (await lab.ProgramAsync("/bin/chmod", "+x", $"{_directory}/app")).MustSucceed();
        string state = lab.FileCalled("nodes/n1/state");
        await lab.RunAsync("stop", "n1");
        (await lab.ProgramAsync("/bin/mount", "-t", "tmpfs", "-o", "size=2m", "state", state)).MustSucceed();
        try
        {
            await lab.RunAsync("start", "n1");
            (await lab.QuorateAsync("enable", "app")).MustSucceed();
            await AssertRunsOnlyOnAsync(lab, "n1");

            await Assert.ThrowsAsync<IOException>(() => File.AppendAllBytesAsync($"{state}/filler", new byte[4 << 20]));
            File.Delete($"{_directory}/running.n1");
            await AssertRunsOnlyOnAsync(lab, "n2");
            await WaitForStatusAsync(lab, "Warning: Node n1: the state disk is full");

            File.Delete($"{state}/filler");
            await AssertRunsOnlyOnAsync(lab, "n1");

            await File.WriteAllTextAsync($"{_directory}/down.n1", "");
            await AssertRunsOnlyOnAsync(lab, "n2");
            await WaitForStatusAsync(lab, "Warning: Node n1: quorumd heuristic score 0 is below min_score 1");

            await lab.RunAsync("stop", "n1");
            await lab.RunAsync("stop", "n2");
            await AssertRunsOnlyOnAsync(lab, "n3");
            await WaitForStatusAsync(lab, "votes 3 (needs 3)");
        }
        finally
        {
            await lab.TryAsync("kill", "n1");
            await lab.ProgramAsync("/bin/umount", "--lazy", state);
        }
    }

    private static Task WaitForStatusAsync(Lab lab, string text) => lab.WaitAsync(
        $"status shows '{text}'", async () => (await lab.QuorateAsync("status")).Output.Contains(text, StringComparison.Ordinal),
        LabStory.StepTimeout);

    private async Task AssertRunsOnlyOnAsync(Lab lab, string node)
    {
        await lab.WaitAsync(
            $"app is started on {node}",
            async () => (await lab.ClusterAsync())?.Services is [{ State: ServiceState.Started, Owner: { } owner }] && owner.Value == node,
            LabStory.StepTimeout);
        Assert.Equal([$"{_directory}/running.{node}"], Directory.GetFiles(_directory, "running.*"));
    }

    private string Configuration() => $"""
        <cluster name="health" config_version="1">
          <clusternodes>
            <clusternode name="n1" nodeid="1"/><clusternode name="n2" nodeid="2"/><clusternode name="n3" nodeid="3"/>
          </clusternodes>
          <quorumd><heuristic program="test ! -e {_directory}/down.$(uname -n)" interval="1" tko="2"/></quorumd>
          <rm status_poll_interval="1">
            <failoverdomains>
              <failoverdomain name="order" ordered="1">
                <failoverdomainnode name="n1" priority="1"/><failoverdomainnode name="n2" priority="2"/>
              </failoverdomain>
            </failoverdomains>
            <service name="app" domain="order" autostart="0">
              <script name="app" file="{_directory}/app"><action name="status" depth="*" interval="1"/></script>
            </service>
          </rm>
        </cluster>
        """;
}
