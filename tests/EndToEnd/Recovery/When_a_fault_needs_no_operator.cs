using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Recovery;

/// <summary>Faults after which a service or a node comes back without a command.</summary>
[Collection(ReusedLabCollection.Name)]
[Trait("Level", "2")]
public sealed class When_a_fault_needs_no_operator(When_a_fault_needs_no_operator.Story story)
    : IClassFixture<When_a_fault_needs_no_operator.Story>
{
    /// <summary>EXT4_IOC_SHUTDOWN without a flush: every later access fails with an I/O error.</summary>
    private const string FailDisk = "open my $d, '<', $ARGV[0] or die $!; my $how = pack 'L', 2; ioctl $d, 0x8004587d, $how or die $!";

    private Lab Lab => story.Lab;

    [Fact]
    public async Task A_stop_that_hung_during_an_outage_is_repeated_and_the_service_moves()
    {
        (await Lab.QuorateAsync("enable", "share", "--node", "n1")).MustSucceed();
        await File.WriteAllTextAsync(story.PathOf("outage"), "");
        await UntilAsync("share", service => service.Flags.Contains("held")
            && service.Reason.Contains("the stop is repeated", StringComparison.Ordinal));

        File.Delete(story.PathOf("outage"));

        await UntilAsync("share", service => service is { State: ServiceState.Started, Owner.Value: not "n1" });
        Assert.False(File.Exists(story.PathOf("share.n1")));
    }

    [Fact]
    public async Task A_service_whose_script_is_on_its_failed_disk_moves_and_leaves_no_process()
    {
        (await Lab.QuorateAsync("enable", "ledger", "--node", "n1")).MustSucceed();
        string root = $"/proc/{(await File.ReadAllTextAsync(Lab.FileCalled("run/init-n1.pid"))).Split(' ')[0].Trim()}/root";
        string daemon = $"{root}/proc/{(await File.ReadAllTextAsync(story.PathOf("daemon.n1"))).Trim()}";
        Assert.True(Directory.Exists(daemon));

        await Story.RunAsync("perl", "-e", FailDisk, root + story.PathOf("mount"));

        await UntilAsync("ledger", service => service is { State: ServiceState.Started, Owner.Value: not "n1" });
        Assert.False(Directory.Exists(daemon));
        (await Lab.QuorateAsync("disable", "ledger")).MustSucceed();
    }

    [Fact, Trait("Message", "1382")]
    public async Task A_node_with_a_stale_lock_says_why_it_waits_and_joins_after_a_stop_that_outlasts_the_stop_deadline()
    {
        (await Lab.QuorateAsync("enable", "queue", "--node", "n3")).MustSucceed();
        await File.WriteAllTextAsync(story.PathOf("slow"), "");
        await Lab.RunAsync("kill", "n3");
        await UntilAsync("queue", service => service is { State: ServiceState.Started, Owner.Value: not "n3" });

        await Lab.RunAsync("start", "n3");
        await Lab.WaitAsync("status says why n3 cannot join", async () => await JoinWarningAsync() is not null, LabStory.StepTimeout);
        ProcessRun status = await Lab.QuorateAsync("status");
        File.Delete(story.PathOf("slow"));
        await Lab.WaitForNodeAsync("n3", NodeState.Online, LabStory.StepTimeout);

        Assert.Contains("#1382: Node n3 cannot join", status.Output, StringComparison.Ordinal);
        Assert.Contains("service:queue: waiting for script:queue to stop", status.Output, StringComparison.Ordinal);
        Assert.Single(await File.ReadAllLinesAsync(story.PathOf("stops.n3")));
        Assert.Null(await JoinWarningAsync());
    }

    [Fact]
    public async Task A_node_without_the_software_passes_the_service_on()
    {
        await Lab.QuorateAsync("enable", "report", "--node", "n2");

        await UntilAsync("report", service => service is { State: ServiceState.Started, Owner.Value: not "n2" });
    }

    private async Task<WarningView?> JoinWarningAsync() =>
        (await Lab.ClusterAsync())?.Warnings?.SingleOrDefault(warning => warning is { Kind: "join", Subject: "n3" });

    private Task UntilAsync(string name, Func<ServiceView, bool> condition) => Lab.WaitAsync(
        $"{name} reaches the expected state",
        async () => (await Lab.ClusterAsync())?.Services.Any(service => service.Name.Name == name && condition(service)) == true,
        LabStory.StepTimeout);

    public sealed class Story(ReusedLab reused) : IAsyncLifetime
    {
        private const string Checks = """<action name="status" depth="*" interval="1" timeout="2"/>""";

        private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("quorate-faults-");
        private string _device = "";

        public Lab Lab { get; private set; } = null!; // Set by InitializeAsync.

        public static async Task<string> RunAsync(string program, params string[] arguments)
        {
            ProcessRun run = await ProcessRun.RunAsync(program, arguments, new Dictionary<string, string?>(), LabStory.StepTimeout);
            run.MustSucceed();
            return run.Output.Trim();
        }

        public string PathOf(string name) => Path.Combine(_directory.FullName, name);

        public async Task InitializeAsync()
        {
            string content = Directory.CreateDirectory(PathOf("content")).FullName;
            Script("content/ledger", before: "[ $1 != start ] || { sleep 1000 & echo $! >daemon.$node; }");
            Script("share", before: "while [ -e outage ] && [ $1 != start ]; do sleep 0.2; done");
            Script("queue", before: "[ $1 != stop ] || { echo >>stops.$node; sleep 4; while [ -e slow ]; do sleep 0.2; done; }");
            Script("report", before: "[ $node != n2 ] || exit 5");
            await RunAsync("mkfs.ext4", "-q", "-d", content, PathOf("disk"), "16M");
            _device = await RunAsync("losetup", "--find", "--show", PathOf("disk"));
            await File.WriteAllTextAsync(PathOf("cluster.conf"), $"""
                <cluster name="lab" config_version="1">
                  <clusternodes>
                    <clusternode name="n1" nodeid="1"/><clusternode name="n2" nodeid="2"/><clusternode name="n3" nodeid="3"/>
                  </clusternodes>
                  <rm status_poll_interval="1">
                    <failoverdomains>
                      <failoverdomain name="two" restricted="1">
                        <failoverdomainnode name="n1"/><failoverdomainnode name="n2"/>
                      </failoverdomain>
                    </failoverdomains>
                    <service name="share" autostart="0" recovery="relocate" domain="two">
                      <script name="share" file="{PathOf("share")}">{Checks}<action name="stop" timeout="2"/></script>
                    </service>
                    <service name="ledger" autostart="0" recovery="relocate" domain="two">
                      <fs name="ledger" device="{_device}" mountpoint="{PathOf("mount")}" fstype="ext4" force_unmount="1">{Checks}</fs>
                      <script name="ledger" file="{PathOf("mount/ledger")}">{Checks}</script>
                    </service>
                    <service name="queue" autostart="0"><script name="queue" file="{PathOf("queue")}"/></service>
                    <service name="report" autostart="0" domain="two"><script name="report" file="{PathOf("report")}"/></service>
                  </rm>
                </cluster>
                """);
            Lab = await reused.BorrowAsync(PathOf("cluster.conf"));
        }

        public async Task DisposeAsync()
        {
            await reused.ReturnAsync();
            await RunAsync("losetup", "--detach", _device);
            _directory.Delete(recursive: true);
        }

        /// <summary>An init script whose status goes by a lock file, which survives a power loss.</summary>
        private void Script(string name, string before)
        {
            File.WriteAllText(PathOf(name), $"""
                #!/bin/sh
                cd {_directory.FullName}
                node=$(uname -n)
                lock=$OCF_RESKEY_name.$node
                {before}
                case $1 in
                  start) : >$lock ;;
                  stop) rm -f $lock ;;
                  status) [ -e $lock ] || exit 3 ;;
                esac
                """);
            File.SetUnixFileMode(PathOf(name), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }
    }
}
