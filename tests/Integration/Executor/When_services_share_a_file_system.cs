using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Tests.Integration.Executor;

/// <summary>Two services of one node and one mount point. What the agent wrote says when it was mounted and unmounted. Source: rgmanager's reference count.</summary>
[Trait("Level", "2")]
public sealed class When_services_share_a_file_system : IAsyncLifetime, IAsyncDisposable
{
    private const string Netfs = """<netfs name="data" mountpoint="/d" host="nas" export="/x"/>""";
    private const string Clusterfs = """<clusterfs name="data" mountpoint="/d" device="/dev/d" fstype="gfs2"/>""";
    private static readonly ServiceName Mail = new("service:mail");

    private readonly ExecutingNode _node = new();

    private bool IsMounted => File.Exists(PathOf("mounted"));

    private string[] Done => File.ReadAllLines(PathOf("done"));

    public async Task InitializeAsync()
    {
        MountsBy($": > {PathOf("mounted")}", $"rm -f {PathOf("mounted")}", $"[ -e {PathOf("mounted")} ]");
        await _node.StartAsync();
    }

    async Task IAsyncLifetime.DisposeAsync() => await DisposeAsync();

    public async ValueTask DisposeAsync() => await _node.DisposeAsync();

    /// <summary>The other one would lose its files, or its users would keep this one from stopping. What it is called there does not matter.</summary>
    [Theory]
    [InlineData("""<netfs ref="data"/>""")]
    [InlineData("""<ocf name="files" agent="heartbeat:Filesystem" device="nas:/x" directory="/d/" fstype="nfs"/>""")]
    public async Task It_goes_with_the_last_of_them(string other)
    {
        string digest = await StartedAsync("""<netfs ref="data"/>""", other);

        OperationEnded first = await _node.OrderAsync(NodeAction.Stop, 2, digest);
        bool isMounted = IsMounted;
        OperationEnded probed = await _node.OrderAsync(NodeAction.Probe, 3, digest);
        OperationEnded last = await _node.OrderAsync(NodeAction.Stop, 2, digest, service: Mail);

        Assert.Equal((OperationOutcome.Succeeded, OperationOutcome.Succeeded), (first.Outcome, last.Outcome));
        Assert.True(isMounted);
        Assert.Equal((OperationOutcome.Succeeded, false), (probed.Outcome, probed.IsRunning));
        Assert.Equal(["start", "stop"], Done);
    }

    /// <summary>Each saw that the other had it, and both left it mounted for ever.</summary>
    [Fact]
    public async Task It_goes_although_both_stop_at_once()
    {
        // Whoever opens a pipe waits for the other end: neither stop is over before both have come to what is stopped after the file system.
        _node.Agent("pair", $"""
            case $1 in start) [ -p {PathOf("pair")} ] || mkfifo {PathOf("pair")} ;; monitor) exit 7 ;; esac
            case "$1 $OCF_RESKEY_name" in "stop web") : > {PathOf("pair")} ;; "stop mail") : < {PathOf("pair")} ;; esac
            """);
        string digest = await StartedAsync("""<ocf name="web" agent="test:pair"><netfs ref="data"/></ocf>""", """<ocf name="mail" agent="test:pair"><netfs ref="data"/></ocf>""");

        int before = _node.Answers.Count;
        await _node.SendOrderAsync(new ServiceName("service:web"), NodeAction.Stop, 2, digest);
        await _node.SendOrderAsync(Mail, NodeAction.Stop, 2, digest);
        await _node.UntilAsync(() => _node.Answers.Count == before + 2, "both have stopped");

        Assert.All(_node.Answers.Skip(before), answer => Assert.Equal((OperationOutcome.Succeeded, false), (answer.Outcome, answer.IsRunning)));
        Assert.False(IsMounted);
    }

    /// <summary>What is not proven stopped may still have files open there.</summary>
    [Fact]
    public async Task It_stays_for_one_whose_stop_failed_until_that_has_stopped()
    {
        _node.Agent("stuck", $"[ $1 != monitor ] || [ -e {PathOf("stuck")} ] || exit 7");
        File.WriteAllText(PathOf("stuck"), "");
        string digest = await StartedAsync(
            """<netfs ref="data"/><ocf name="stuck" agent="test:stuck"><action name="stop" timeout="2"/></ocf>""",
            """<netfs ref="data"/>""");

        OperationEnded failed = await _node.OrderAsync(NodeAction.Stop, 2, digest);
        OperationEnded other = await _node.OrderAsync(NodeAction.Stop, 2, digest, service: Mail);
        bool isMounted = IsMounted;
        File.Delete(PathOf("stuck"));
        OperationEnded stopped = await _node.OrderAsync(NodeAction.Stop, 3, digest);

        Assert.Equal((OperationOutcome.Failed, OperationOutcome.Succeeded, OperationOutcome.Succeeded), (failed.Outcome, other.Outcome, stopped.Outcome));
        Assert.True(isMounted);
        Assert.False(IsMounted);
    }

    /// <summary>It found the file system mounted that was just being unmounted, and ran without it.</summary>
    [Fact]
    public async Task A_start_during_the_unmount_mounts_it_again()
    {
        MountsBy($": > {PathOf("mounted")}", $"[ -e {PathOf("held")} ] || {{ mkfifo {PathOf("held")}; : < {PathOf("held")}; }}; rm -f {PathOf("mounted")}", $"[ -e {PathOf("mounted")} ]");
        string digest = Configured("""<netfs ref="data"/>""", """<netfs ref="data"/>""", """<service name="other"><ocf name="w" agent="test:other"/></service>""");
        _node.Agent("other", "[ $1 != monitor ] || exit 7");
        await _node.OrderAsync(NodeAction.Start, 1, digest);

        int before = _node.Answers.Count;
        await _node.SendOrderAsync(new ServiceName("service:web"), NodeAction.Stop, 2, digest);
        await _node.UntilAsync(() => File.Exists(PathOf("held")), "it is being unmounted");
        await _node.SendOrderAsync(Mail, NodeAction.Start, 1, digest);
        await _node.UntilAsync(() => _node.View.MayRun.Contains(Mail), "the other one starts");
        // Some runs of another agent: time enough for a start that does not wait to look whether it is mounted.
        await _node.OrderAsync(NodeAction.Start, 1, digest, service: new ServiceName("service:other"));
        await _node.OrderAsync(NodeAction.Stop, 2, digest, service: new ServiceName("service:other"));
        await File.WriteAllTextAsync(PathOf("held"), "");
        await _node.UntilAsync(() => _node.Answers.Count == before + 4, "one has stopped, the other has started");

        Assert.All(_node.Answers.Skip(before), answer => Assert.True(answer.Outcome == OperationOutcome.Succeeded, answer.Detail));
        Assert.True(IsMounted);
    }

    /// <summary>That it is mounted again says nothing about the service that had unmounted it.</summary>
    [Fact]
    public async Task A_start_after_the_unmount_does_not_fail_the_stop()
    {
        _node.Agent("outer", $"case $1 in stop) mkfifo {PathOf("held")}; : < {PathOf("held")} ;; monitor) exit 7 ;; esac");
        string digest = Configured("""<ocf name="outer" agent="test:outer"><netfs ref="data"/></ocf>""", """<netfs ref="data"/>""");
        await _node.OrderAsync(NodeAction.Start, 1, digest);

        await _node.SendOrderAsync(new ServiceName("service:web"), NodeAction.Stop, 2, digest);
        await _node.UntilAsync(() => File.Exists(PathOf("held")), "it is unmounted, and the rest is being stopped");
        OperationEnded started = await _node.OrderAsync(NodeAction.Start, 1, digest, service: Mail);
        int before = _node.Answers.Count;
        await File.WriteAllTextAsync(PathOf("held"), "");
        await _node.UntilAsync(() => _node.Answers.Count > before, "the other one has stopped");

        OperationEnded stopped = _node.Answers.Last();
        Assert.True((started.Outcome, stopped.Outcome) == (OperationOutcome.Succeeded, OperationOutcome.Succeeded), $"{started.Detail}; {stopped.Detail}");
        Assert.Equal(["start", "stop", "start"], Done);
    }

    /// <summary>A clusterfs too, which stays mounted when a whole service stops: it may have another device from now on.</summary>
    [Theory]
    [InlineData(Netfs)]
    [InlineData(Clusterfs)]
    public async Task Taken_out_of_both_by_a_newer_configuration_it_goes_with_the_last(string resource)
    {
        string shared = resource[1..resource.IndexOf(' ', StringComparison.Ordinal)];
        await StartedAsync($"""<{shared} ref="data"/>""", $"""<{shared} ref="data"/>""", resource: resource);
        string after = Configured("", "", resource: resource);

        OperationEnded first = await _node.OrderAsync(NodeAction.Condstop, 2, after);
        bool isMounted = IsMounted;
        OperationEnded last = await _node.OrderAsync(NodeAction.Condstop, 2, after, service: Mail);

        Assert.True((first.Outcome, last.Outcome) == (OperationOutcome.Succeeded, OperationOutcome.Succeeded), $"{first.Detail}; {last.Detail}");
        Assert.True(isMounted);
        Assert.Equal(["start", "stop"], Done);
    }

    [Fact]
    public async Task A_newer_configuration_that_gives_it_to_another_does_not_mount_it_again()
    {
        await StartedAsync("""<netfs ref="data"/>""", "");

        OperationEnded changed = await _node.OrderAsync(NodeAction.Condstart, 2, Configured("""<netfs ref="data"/>""", """<netfs ref="data"/>"""), service: Mail);

        Assert.True(changed.Outcome == OperationOutcome.Succeeded, changed.Detail);
        Assert.Equal(["start"], Done);
    }

    [Fact]
    public async Task It_stays_when_a_part_of_one_is_restarted()
    {
        _node.Agent("part", $"case $1 in start) echo >> {PathOf("starts")}; : > {PathOf("runs")} ;; stop) rm -f {PathOf("runs")} ;; monitor) [ -e {PathOf("runs")} ] || exit 7 ;; esac");
        string part = """<ocf name="part" agent="test:part" __independent_subtree="1"><action name="status" depth="*" interval="1"/><netfs ref="data"/></ocf>""";
        string digest = await StartedAsync(part, """<netfs ref="data"/>""");

        File.Delete(PathOf("runs"));
        await _node.UntilAsync(() => File.ReadAllLines(PathOf("starts")).Length == 2, "the part was restarted");
        OperationEnded stopped = await _node.OrderAsync(NodeAction.Stop, 2, digest);

        Assert.True(stopped.Outcome == OperationOutcome.Succeeded, stopped.Detail);
        Assert.Equal(["start"], Done);
        Assert.Empty(_node.Failures);
    }

    /// <summary>Some file systems (FUSE) are a process, which ended with the service that had mounted it.</summary>
    [Fact]
    public async Task One_that_is_a_process_outlives_the_service_that_mounted_it()
    {
        string process = $"/proc/$(cat {PathOf("process")})/exe";
        MountsBy($"setsid sleep 1000 > /dev/null 2>&1 & echo $! > {PathOf("process")}", $"kill $(cat {PathOf("process")}); while [ -e {process} ]; do :; done", $"[ -e {process} ]");
        string digest = await StartedAsync("""<netfs ref="data"/>""", """<netfs ref="data"/>""");

        await _node.OrderAsync(NodeAction.Stop, 2, digest);
        OperationEnded probed = await _node.OrderAsync(NodeAction.Probe, 2, digest, service: Mail);

        Assert.Equal((OperationOutcome.Succeeded, true), (probed.Outcome, probed.IsRunning));
    }

    private void MountsBy(string start, string stop, string isMounted) => _node.Agent(
        "Filesystem",
        $"""
        [ "$1" = monitor ] || echo "$1" >> {PathOf("done")}
        case $1 in start) {start} ;; stop) {stop} ;; monitor) {isMounted} || exit 7 ;; esac
        exit 0
        """,
        provider: "heartbeat");

    private async Task<string> StartedAsync(string web, string mail, string resource = Netfs)
    {
        string digest = Configured(web, mail, resource: resource);
        OperationEnded first = await _node.OrderAsync(NodeAction.Start, 1, digest);
        OperationEnded second = await _node.OrderAsync(NodeAction.Start, 1, digest, service: Mail);
        Assert.True((first.Outcome, second.Outcome) == (OperationOutcome.Succeeded, OperationOutcome.Succeeded), $"{first.Detail}; {second.Detail}");
        return digest;
    }

    private string Configured(string web, string mail, string more = "", string resource = Netfs) => _node.ConfigureServices(
        $"""<resources>{resource}</resources><service name="web">{web}</service><service name="mail">{mail}</service>{more}""");

    private string PathOf(string file) => Path.Combine(_node.Root, file);
}
