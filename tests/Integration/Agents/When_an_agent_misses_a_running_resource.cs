using Quorate.Contracts.V1;

namespace Quorate.Tests.Integration.Agents;

/// <summary>Debian's heartbeat agents against the real kernel and exportfs. libvirt and device-mapper are mocks.</summary>
[Trait("Rule", "S9")]
[Trait("Level", "2")]
public sealed class When_an_agent_misses_a_running_resource : IAsyncLifetime, IAsyncDisposable
{
    private readonly SecludedNode _node = new(ttlMilliseconds: 3_000);

    private string Root => _node.Node.Root;

    private string Guest => $"""
        <ocf name='g' agent='heartbeat:VirtualDomain' config='{Root}/definition.xml' autoset_utilization_cpu='0'
          autoset_utilization_host_memory='0' autoset_utilization_hv_memory='0'/>
        """;

    public async Task InitializeAsync()
    {
        Directory.CreateDirectory($"{Root}/bin");
        await File.WriteAllTextAsync($"{Root}/definition.xml", "<domain>\n<name>mail</name>\n</domain>\n");
        _node.Script("bin/virsh", $$"""
            cd {{Root}}
            while [ "${1#-}" != "$1" ]; do shift; done
            [ ! -e libvirt-down ] || { echo 'error: failed to connect to the hypervisor' >&2; exit 1; }
            case "$1 $2" in
            list*) [ ! -e lookup-fails ] || echo mail ;;
            uri*) echo qemu:///system ;;
            create* | start*) touch guest ;;
            domstate*) [ $2 = mail ] && [ -e guest ] && echo running || { echo "error: failed to get domain '$2'" >&2; exit 1; } ;;
            'shutdown mail') echo $1 >>log; [ -e slow ] || rm guest ;;
            'destroy mail') echo $1 >>log; rm guest ;;
            esac
            """);
        await _node.Node.StartAsync();
        await _node.InsideAsync("mount", "--bind", $"{Root}/bin", "/usr/local/sbin");
    }

    async Task IAsyncLifetime.DisposeAsync() => await DisposeAsync();

    public async ValueTask DisposeAsync() => await _node.DisposeAsync();

    [DebianAgentsFact]
    public async Task An_address_on_a_link_that_is_down_is_found_and_removed()
    {
        StopScenario service = await StartAsync("<ocf name='a' agent='heartbeat:IPaddr2' ip='10.77.0.50' cidr_netmask='24'/>");
        await _node.InsideAsync("ip", "link", "set", "q0", "down");

        OperationEnded probe = await service.RunAsync(NodeAction.Probe);
        await service.SucceedAsync(NodeAction.Stop);

        Assert.Contains("10.77.0.50 is still on q0", probe.Detail, StringComparison.Ordinal);
        Assert.Matches(@"DOWN +10.77.0.1/24\s*$", await _node.InsideAsync("ip", "-4", "-br", "addr", "show", "q0"));
    }

    [DebianAgentsFact]
    public async Task An_export_whose_state_file_is_gone_is_removed_and_other_clients_keep_theirs()
    {
        // The agent's exportfs reads /etc/exports and /etc/exports.d, and fails if anything in them is wrong.
        await _node.InsideAsync("sh", "-ec", $"""
            mount -t tmpfs none /var/lib/nfs; cd /var/lib/nfs; mkdir etc; : >etab; : >etc/exports
            cp -a /etc/alternatives /etc/passwd /etc/ld.so.cache etc; mount --bind etc /etc
            exportfs -i 10.77.0.9:{Root}
            """);
        StopScenario service = await StartAsync(
            $"<ocf name='a' agent='heartbeat:exportfs' clientspec='10.77.0.0/24' directory='{Root}/' fsid='7'/>");
        File.Delete(Assert.Single(Directory.GetFiles($"{Root}/state/tmp", "*ocf_a*")));

        await service.SucceedAsync(NodeAction.Stop);

        Assert.Matches(@"^\S+\s+10.77.0.9\s*$", await _node.InsideAsync("exportfs"));
    }

    [DebianAgentsFact]
    public async Task A_mount_is_removed_unless_it_is_busy()
    {
        _node.Node.Agent("Filesystem", "[ $1 != monitor ] || exit 7", "heartbeat");
        File.CreateSymbolicLink($"{Root}/link", _node.MountPoint);
        StopScenario service = await StartAsync(
            $"<ocf name='a' agent='heartbeat:Filesystem' directory='{Root}/link'><action name='stop' timeout='2'/></ocf>");
        await _node.InsideAsync("sh", "-ec", "mount -t tmpfs a $0; mkdir $0/b; mount -t tmpfs b $0/b", _node.MountPoint);

        OperationEnded busy = await service.RunAsync(NodeAction.Stop);
        await _node.InsideAsync("umount", $"{_node.MountPoint}/b");
        await service.SucceedAsync(NodeAction.Stop);

        Assert.Equal(OperationOutcome.Failed, busy.Outcome);
        Assert.False(_node.IsMounted);
    }

    [DebianAgentsFact]
    public async Task A_lazily_unmounted_file_system_is_not_stopped_until_the_kernel_releases_its_device()
    {
        _node.Node.Agent("Filesystem", "[ $1 != monitor ] || exit 7", "heartbeat");
        string device = await _node.LoopDeviceAsync();
        StopScenario service = await StartAsync($"""
            <ocf name='a' agent='heartbeat:Filesystem' device='{device}' directory='{_node.MountPoint}'>
              <action name='stop' timeout='2'/>
            </ocf>
            """);
        await _node.InsideAsync("mount", device, _node.MountPoint);
        int writer = await _node.UseFileSystemAsync();
        await _node.InsideAsync("umount", "--lazy", _node.MountPoint);

        OperationEnded busy = await service.RunAsync(NodeAction.Stop);
        await _node.InsideAsync("kill", "-KILL", $"{writer}");
        await service.SucceedAsync(NodeAction.Stop);

        Assert.Equal(OperationOutcome.Failed, busy.Outcome);
        Assert.Contains($"lazy unmount. It is used by {writer}", busy.Detail, StringComparison.Ordinal);
    }

    /// <summary>The script stands for a daemon that cannot end until its requests to the server are aborted.</summary>
    [DebianAgentsFact]
    public async Task A_silent_NFS_server_does_not_hold_up_a_lease_loss_even_if_the_mount_stays()
    {
        _node.Node.Agent("Filesystem", $"[ $1 != abort ] || rm {Root}/daemon", "heartbeat");
        string script = _node.Script("app", $"""
            case $1 in start) touch {Root}/daemon ;; stop) while [ -e {Root}/daemon ]; do sleep 0.05; done ;; esac
            [ $1 != status ] || [ -e {Root}/daemon ] || exit 3
            """);
        StopScenario service = await StartAsync(
            $"<netfs name='n' host='nas' export='/x' mountpoint='/n' no_unmount='1'><script name='app' file='{script}'/></netfs>");

        await service.LoseLeaseAsync();

        Assert.False(File.Exists($"{Root}/daemon"));
    }

    [DebianAgentsFact]
    public async Task A_mount_in_another_namespace_is_removed_unless_it_is_busy()
    {
        StopScenario service = await StartAsync(
            $"<fs name='a' device='{await _node.LoopDeviceAsync()}' mountpoint='{_node.MountPoint}'><action name='stop' timeout='4'/></fs>");
        int idle = await _node.UseFileSystemAsync("unshare --mount --wd=/");
        int writer = await _node.UseFileSystemAsync("unshare --mount");

        OperationEnded busy = await service.RunAsync(NodeAction.Stop);
        await _node.InsideAsync("kill", "-KILL", $"{writer}");
        await service.SucceedAsync(NodeAction.Stop);

        Assert.Equal(OperationOutcome.Failed, busy.Outcome);
        Assert.Contains($"in the namespace of process {writer}", busy.Detail, StringComparison.Ordinal);
        Assert.DoesNotContain(_node.MountPoint, await File.ReadAllTextAsync($"/proc/{idle}/mounts"), StringComparison.Ordinal);
    }

    [DebianAgentsFact]
    public async Task An_active_volume_is_deactivated_and_missing_tools_hold_nothing()
    {
        _node.Node.Agent("LVM-activate", "[ $1 = start ] || exit 5", "heartbeat");
        _node.Script("bin/lvchange", $"echo \"$*\" >>{Root}/log; rm -r /sys/block/dm-0");
        await _node.InsideAsync("sh", "-ec", """
            mount -t tmpfs none /sys/block; cd /sys/block; mkdir -p dm-0/dm dm-1/dm
            echo my--vg-data >dm-0/dm/name; echo my--vg-data--2 >dm-1/dm/name
            """);
        StopScenario service = await StartAsync("<ocf name='a' agent='heartbeat:LVM-activate' vgname='my-vg' lvname='data'/>");

        await service.SucceedAsync(NodeAction.Stop);

        Assert.Equal(["-an -- my-vg/data"], _node.Written);
    }

    [DebianAgentsFact]
    public async Task A_guest_without_its_definition_is_shut_down_by_name_once_libvirt_responds()
    {
        StopScenario service = await StartAsync(Guest);
        File.Move($"{Root}/definition.xml", $"{Root}/libvirt-down");

        OperationEnded probe = await service.RunAsync(NodeAction.Probe);
        File.Delete($"{Root}/libvirt-down");
        await service.SucceedAsync(NodeAction.Stop);

        Assert.Null(probe.IsRunning);
        Assert.Equal(["shutdown"], _node.Written);
    }

    [DebianAgentsFact]
    public async Task A_failed_lookup_of_a_listed_guest_verifies_nothing()
    {
        StopScenario service = await StartAsync(Guest);
        File.Delete($"{Root}/definition.xml");
        File.Move($"{Root}/guest", $"{Root}/lookup-fails");

        OperationEnded probe = await service.RunAsync(NodeAction.Probe);
        File.Delete($"{Root}/lookup-fails");

        Assert.Null(probe.IsRunning);
    }

    /// <summary>Receive journals the tree without running its agents, so no name is recorded, as with an older guard.</summary>
    [DebianAgentsFact]
    public async Task A_guest_without_a_recorded_name_is_found_by_its_file_name()
    {
        StopScenario service = StopScenario.Of(_node.Node, $"<ocf name='g' agent='heartbeat:VirtualDomain' config='{Root}/mail.xml'/>");
        await service.SucceedAsync(NodeAction.Receive);
        await File.WriteAllTextAsync($"{Root}/guest", "");

        await service.LoseLeaseAsync();

        Assert.False(File.Exists($"{Root}/guest"));
    }

    [DebianAgentsFact]
    public Task A_slow_ocf_guest_is_destroyed_on_lease_loss() => AssertDestroyedAsync(StopScenario.Of(_node.Node, Guest));

    [DebianAgentsFact]
    public Task A_slow_vm_is_destroyed_on_lease_loss() =>
        AssertDestroyedAsync(new StopScenario(_node.Node, $"<vm name='mail' xmlfile='{Root}/definition.xml'/>") { Service = "vm:mail" });

    private async Task AssertDestroyedAsync(StopScenario service)
    {
        await service.SucceedAsync(NodeAction.Start);
        await File.WriteAllTextAsync($"{Root}/slow", "");

        await service.LoseLeaseAsync();

        Assert.Equal(["shutdown", "destroy"], _node.Written);
    }

    private async Task<StopScenario> StartAsync(string resources)
    {
        StopScenario service = StopScenario.Of(_node.Node, resources);
        await service.SucceedAsync(NodeAction.Start);
        return service;
    }
}
