using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Recovery;

/// <summary>Failed stops and repeated failures, from the agent through the guard to the scheduler.</summary>
[Trait("Run", "long")]
[Trait("Story", "three/failed-stops")]
public sealed class When_a_stop_fails_on_a_node(When_a_stop_fails_on_a_node.Story story) : IClassFixture<When_a_stop_fails_on_a_node.Story>
{
    private Lab Lab => story.Lab;

    [Fact]
    public async Task Recovery_continues_after_status_stops_timing_out()
    {
        (await Lab.QuorateAsync("enable", "slow", "--node", "n1")).MustSucceed();
        await File.WriteAllTextAsync(story.PathOf("slow.load"), "");
        await UntilAsync("slow", service => service.Flags.Contains("held"));

        File.Delete(story.PathOf("slow.load"));

        await UntilAsync("slow", service => service.State == ServiceState.Started);
        Assert.True(File.Exists(story.PathOf("slow.n1")));
    }

    [Fact]
    public async Task A_confirmed_stop_does_not_reboot_the_node()
    {
        (await Lab.QuorateAsync("enable", "hook", "--node", "n2")).MustSucceed();
        await Lab.QuorateAsync("relocate", "hook", "--node", "n1");
        await UntilAsync("hook", service => service.Flags.Contains("held"));

        (await Lab.QuorateAsync("disable", "hook", "--confirm-stopped", "n2")).MustSucceed();
        (await Lab.QuorateAsync("enable", "hook", "--node", "n1")).MustSucceed();
        await Lab.RunAsync("stop", "n2");
        string log = await File.ReadAllTextAsync(Lab.FileCalled("log/n2.log"));
        await RestartAsync("n2");

        Assert.Contains("[1309]", log, StringComparison.Ordinal);
        Assert.DoesNotContain("[1409]", log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_busy_file_system_with_self_fence_reboots_the_node_and_moves()
    {
        (await Lab.QuorateAsync("enable", "busy", "--node", "n3")).MustSucceed();

        (await Lab.QuorateAsync("relocate", "busy", "--node", "n1")).MustSucceed();
        string log = await File.ReadAllTextAsync(Lab.FileCalled("log/n3.log"));
        // The guard does not wait for its log before a reboot. The lab starts only a node whose system is down.
        ProcessRun poweredOn = await Lab.TryAsync("start", "n3");

        poweredOn.MustSucceed();
        await Lab.WaitForNodeAsync("n3", NodeState.Online, LabStory.StepTimeout);
        await UntilAsync("busy", service => service is { State: ServiceState.Started, Owner.Value: "n1" });
        Assert.Contains("self_fence: cannot stop service:busy", log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_flapping_service_is_flagged_and_starts_after_the_delay()
    {
        await UntilAsync("flaps", service => service.State == ServiceState.Recovering && service.Flags.Contains("flapping"));
        await UntilAsync("flaps", service => service.Restarts >= 5);
    }

    private async Task RestartAsync(string node)
    {
        await Lab.RunAsync("start", node);
        await Lab.WaitForNodeAsync(node, NodeState.Online, LabStory.StepTimeout);
    }

    private Task UntilAsync(string name, Func<ServiceView, bool> condition) => Lab.WaitAsync(
        $"{name} reaches the expected state",
        async () => (await Lab.ClusterAsync())?.Services.Any(service => service.Name.Name == name && condition(service)) == true,
        LabStory.StepTimeout);

    public sealed class Story : IAsyncLifetime
    {
        private const string Timeouts = """<action name="status" depth="*" interval="1" timeout="2"/><action name="stop" timeout="2"/>""";

        private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("quorate-stops-");
        private string _device = "";

        public Lab Lab { get; private set; } = null!; // Set by InitializeAsync.

        public string PathOf(string name) => Path.Combine(_directory.FullName, name);

        public async Task InitializeAsync()
        {
            string disk = PathOf("disk");
            _device = await ShellAsync($"truncate -s 16M {disk} && mkfs.ext4 -q {disk} && losetup --find --show {disk}");
            string mount = Directory.CreateDirectory(PathOf("mount")).FullName;
            // A loop device backed by a file on the mount keeps it busy even after every process is killed.
            string pin = $"[ $(uname -n) != n3 ] || {{ cd {mount} && truncate -s 2M pin && mkfs.ext2 -q pin && mount -o loop pin {PathOf("pin")}; }}";
            Directory.CreateDirectory(PathOf("pin"));
            await File.WriteAllTextAsync(PathOf("cluster.conf"), $"""
                <cluster name="stops" config_version="1">
                  <clusternodes>
                    <clusternode name="n1" nodeid="1"/><clusternode name="n2" nodeid="2"/><clusternode name="n3" nodeid="3"/>
                  </clusternodes>
                  <rm status_poll_interval="1">
                    <service name="slow" autostart="0">{Script("slow", status: "[ ! -e $0.load ] || sleep 9")}</service>
                    <service name="hook" autostart="0">{Script("hook", status: "[ ! -e $0.used ] || exit 0", start: ": >$0.used")}</service>
                    <service name="flaps">{Script("flaps", status: "exit 3")}</service>
                    <service name="busy" autostart="0">
                      <fs name="busy" device="{_device}" mountpoint="{mount}" fstype="ext4" self_fence="1">
                        <action name="stop" timeout="3"/>{Script("pins", start: pin)}
                      </fs>
                    </service>
                  </rm>
                </cluster>
                """);
            Lab = await Lab.UpInAsync(
                new(PathOf("lab")), new Dictionary<string, string?>(), ["--config", PathOf("cluster.conf"), "--ttl", "4000"]);
        }

        public async Task DisposeAsync()
        {
            await (Lab?.DisposeAsync() ?? ValueTask.CompletedTask);
            await ShellAsync($"losetup --detach {_device}");
            _directory.Delete(recursive: true);
        }

        private static async Task<string> ShellAsync(string command)
        {
            ProcessRun run = await ProcessRun.RunAsync("/bin/sh", ["-c", command], new Dictionary<string, string?>(), LabStory.StepTimeout);
            run.MustSucceed();
            return run.Output.Trim();
        }

        private string Script(string name, string status = ":", string start = ":")
        {
            File.WriteAllText(PathOf(name), $"""
                #!/bin/sh
                case $1 in
                  start) {start}; : >$0.$(uname -n) ;;
                  stop) rm -f $0.$(uname -n) ;;
                  status) {status}; [ -e $0.$(uname -n) ] || exit 3 ;;
                esac
                """);
            File.SetUnixFileMode(PathOf(name), UnixFileMode.UserRead | UnixFileMode.UserExecute);
            return $"""<script name="{name}" file="{PathOf(name)}">{Timeouts}</script>""";
        }
    }
}
