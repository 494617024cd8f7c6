using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Editing;

/// <summary>A service with an ext4 disk runs on n3, where the planner would not put it, and is renamed with all its resources.</summary>
[Collection(ReusedLabCollection.Name)]
[Trait("Level", "2")]
public sealed class When_a_service_with_a_disk_is_renamed(ReusedLab reused) : IAsyncLifetime
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("quorate-rename-");
    private Lab _lab = null!; // Set by InitializeAsync.
    private string _device = "";

    private string[] Record => File.ReadAllLines(PathOf("record"));

    public async Task InitializeAsync()
    {
        string disk = PathOf("disk");
        _device = await ShellAsync($"truncate -s 16M {disk} && mkfs.ext4 -q {disk} && losetup --find --show {disk}");
        File.CreateSymbolicLink(PathOf("lun"), _device);
        await File.WriteAllTextAsync(PathOf("app"), $"""
            #!/bin/sh
            node=$(uname -n)
            case $1 in
              start) : >$0.$node; echo "start $node" >>{PathOf("record")} ;;
              stop) [ -e $0.$node ] || exit 0; sleep 2; rm $0.$node; echo "stop $node" >>{PathOf("record")} ;;
              status) [ -e $0.$node ] || exit 3 ;;
            esac
            """);
        File.SetUnixFileMode(PathOf("app"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        _lab = await reused.BorrowAsync(Write("web", PathOf("lun")));
    }

    public async Task DisposeAsync()
    {
        await reused.ReturnAsync();
        await ShellAsync($"losetup --detach {_device}");
        _directory.Delete(recursive: true);
    }

    [Fact]
    public async Task It_keeps_running_and_the_disk_is_never_used_on_two_nodes()
    {
        await UntilAsync("web", service => service.State == ServiceState.Started);
        await RunAsync("relocate", "web", "--node", "n3");
        string[] before = Record;

        await RunAsync("config", "apply", "--auto-version", Write("shop", PathOf("lun")));
        await UntilAsync("shop", service => service is { State: ServiceState.Started, Owner.Value: "n3" });
        await RunAsync("freeze", "shop");
        await RunAsync("config", "apply", "--auto-version", Write("store", PathOf("lun")));
        await UntilAsync(
            "store", service => service is { State: ServiceState.Started, Owner.Value: "n3" } && service.Flags.Contains("frozen"));
        string[] renamed = Record;

        // The scheduler cannot know that the link and the device are one disk, so this is a removal and an addition.
        await RunAsync("config", "apply", "--auto-version", Write("market", _device));
        await UntilAsync(
            "market", service => service.Reason.Contains("until service:store has stopped fs:store", StringComparison.Ordinal));
        await RunAsync("unfreeze", "store");
        await UntilAsync("market", service => service.State == ServiceState.Started);

        Assert.Equal(before, renamed);
        Assert.Equal(["stop n3", "start n1"], Record[before.Length..]);
    }

    private static async Task<string> ShellAsync(string command)
    {
        ProcessRun run = await ProcessRun.RunAsync("/bin/sh", ["-c", command], new Dictionary<string, string?>(), LabStory.StepTimeout);
        run.MustSucceed();
        return run.Output.Trim();
    }

    private string PathOf(string name) => Path.Combine(_directory.FullName, name);

    private async Task RunAsync(params string[] arguments) => (await _lab.QuorateAsync(arguments)).MustSucceed();

    private Task UntilAsync(string name, Func<ServiceView, bool> condition) => _lab.WaitAsync(
        $"{name} reaches the expected state",
        async () => (await _lab.ClusterAsync())?.Services.Any(service => service.Name.Name == name && condition(service)) == true,
        LabStory.StepTimeout);

    private string Write(string name, string device)
    {
        File.WriteAllText(PathOf("cluster.conf"), $"""
            <cluster name="lab" config_version="1">
              <clusternodes>
                <clusternode name="n1" nodeid="1"/><clusternode name="n2" nodeid="2"/><clusternode name="n3" nodeid="3"/>
              </clusternodes>
              <rm>
                <service name="{name}">
                  <fs name="{name}" device="{device}" mountpoint="{PathOf("mount")}" fstype="ext4"/>
                  <script name="{name}" file="{PathOf("app")}"/>
                </service>
              </rm>
            </cluster>
            """);
        return PathOf("cluster.conf");
    }
}
