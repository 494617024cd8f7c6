using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Trees;
using Quorate.Model.Resources;
using static Quorate.Tests.Integration.Agents.Infrastructure.AgentSandbox;

namespace Quorate.Tests.Integration.Agents.Infrastructure;

/// <summary>The types fs, clusterfs, netfs and bind-mount, with real mounts except for network file systems.</summary>
[Trait("Level", "2")]
public sealed class When_a_file_system_is_managed : IDisposable
{
    private readonly AgentSandbox _node = new();

    [SandboxFact]
    public void A_device_is_found_by_label_or_UUID()
    {
        string uuid = Guid.NewGuid().ToString();
        string device = Ext4($"-L {uuid[..8]} -U {uuid}");

        foreach (string name in new[] { $"LABEL={uuid[..8]}", $"UUID={uuid}", $"-L {uuid[..8]}" })
        {
            ResourceNode fs = Resource($"<fs name='f' device='{name}' mountpoint='/srv/my 1/'/>");
            _node.Expect(0, fs, "start");
            Assert.Equal(device, _node.Shell("findmnt -no SOURCE '/srv/my 1'"));
            _node.Expect(0, fs, "monitor", depth: 20);
            _node.Expect(0, fs, "stop");
            _node.Expect(7, fs, "monitor");
        }
    }

    [SandboxFact]
    public void A_full_file_system_passes_the_write_check_and_a_read_only_one_fails_it()
    {
        string device = Ext4();
        _node.Expect(0, WithHeartbeatAgent(Fs(device)), "start");

        _node.Shell("! cat /dev/zero >/srv/f/all; while echo x >/srv/f/$((n+=1)); do :; done");
        _node.Expect(0, Fs(device), "monitor", depth: 20);

        _node.Shell("mount -o remount,ro /srv/f");
        _node.Expect(1, Fs(device), "monitor", "Read-only", depth: 20);
        _node.Expect(0, Fs(device), "monitor", depth: 15);
        _node.Expect(0, Fs(device, "quick_status='1'"), "monitor", depth: 20);
    }

    [SandboxFact]
    public void A_mount_whose_device_link_is_gone_is_still_found_and_unmounted()
    {
        _node.Shell($"ln -s {Ext4()} /run/lun; mkdir /srv/real; ln -s real /srv/f");
        _node.Expect(0, Fs("/run/lun"), "start");

        _node.Shell("rm /run/lun");

        _node.Expect(0, Fs("/run/lun"), "monitor");
        _node.Expect(0, Fs("/run/lun"), "stop");
        _node.Shell("! mountpoint /srv/real");
    }

    [SandboxFact]
    public void A_device_is_stopped_only_when_all_its_mounts_are_gone()
    {
        string device = Ext4();
        _node.Expect(0, Fs(device), "start");
        _node.Shell("mkdir /srv/b; mount --bind /srv/f /srv/b");

        _node.Expect(0, Fs(device), "stop");

        _node.Shell($"! findmnt {device}");
        _node.Shell($"mount {device} /srv/b");
        _node.Expect(1, Fs(device), "monitor", "mounted on /srv/b");
    }

    [SandboxFact]
    public void Another_file_system_on_the_mount_point_is_neither_adopted_nor_unmounted()
    {
        ResourceNode fs = Fs(Ext4());
        _node.Shell($"mkdir /srv/f; mount {Ext4()} /srv/f");

        _node.Expect(1, fs, "start", "already mounted");
        _node.Expect(0, fs, "stop");

        _node.Shell("mountpoint /srv/f");
    }

    [SandboxFact]
    public void Fsck_runs_with_force_fsck_and_never_on_a_cluster_file_system()
    {
        string device = Ext4();
        _node.Mock("fsck", "exit 4");

        _node.Expect(1, Fs(device, "force_fsck='1'"), "start", "fsck of");
        _node.Expect(0, Resource($"<clusterfs name='f' device='{device}' mountpoint='/srv/f' options='ro'/>"), "start");
    }

    [SandboxFact]
    public void A_local_file_system_is_not_mounted_as_a_cluster_file_system()
    {
        _node.Expect(1, Resource($"<clusterfs name='f' device='{Ext4()}' mountpoint='/srv/f'/>"), "start", "use the type fs");

        _node.Shell("! mountpoint /srv/f");
    }

    [SandboxFact]
    public void A_boot_mounts_no_file_system_of_a_service()
    {
        string device = Ext4();
        string others = $"#{device} /srv/f ext4 defaults\n/dev/other /srv/ff ext4 defaults 0 2\n{device} /srv/g ext4 noauto";
        _node.UsePrivateEtc();
        _node.Shell($"""
            printf '%s\n' '{others}' 'LABEL=x  /srv/f/ ext4 ro 0 2' '{device} /srv/h auto' >/etc/fstab
            printf '{device} /srv/f ext4 x-systemd.automount,nofail' >>/etc/fstab
            """);

        _node.Expect(7, Fs(device), "monitor", "added noauto");

        Assert.Equal(
            $"{others}\nLABEL=x  /srv/f/ ext4 ro,noauto 0 2\n{device} /srv/h auto noauto\n{device} /srv/f ext4 nofail,noauto",
            _node.Shell("cat /etc/fstab"));
    }

    [SandboxFact]
    public void A_mounted_entry_of_fstab_is_changed_only_on_the_owner()
    {
        string device = Ext4();
        _node.UsePrivateEtc();
        _node.Shell($"echo '{device} /srv/f ext4 defaults' >/etc/fstab; mkdir /srv/f; mount /srv/f");

        _node.Expect(0, Fs(device), "monitor");
        _node.Expect(7, Fs(Ext4()), "monitor");
        _node.Shell("! grep noauto /etc/fstab");

        _node.Expect(0, InvocationOf.Action(Fs(device), "monitor", interval: TimeSpan.FromMinutes(1))!);
        _node.Shell("grep defaults,noauto /etc/fstab");
    }

    [SandboxFact]
    public void A_forced_unmount_of_a_bind_mount_spares_the_users_of_its_source()
    {
        ResourceNode bind = Resource("<bind-mount name='b' source='/srv/b2' mountpoint='/srv/b' force_unmount='1'/>");
        _node.Shell("mkdir /srv/b2");
        _node.Expect(0, bind, "start");
        string spared = _node.Shell("cd /srv/b; sleep 600 & cd /srv/b2; sleep 600 & echo $!");

        _node.Expect(0, bind, "stop");

        _node.Expect(7, bind, "monitor");
        Assert.Equal("/srv/b2", _node.Shell($"readlink /proc/{spared}/cwd"));
    }

    [SandboxFact]
    public void A_network_file_system_gets_the_source_and_default_options_of_its_type()
    {
        const string Netfs = "<netfs name='n' host='nas' export='/x' mountpoint='/srv/n'";
        _node.Mock("mount", "echo \"$*\" >>/run/calls");

        _node.Expect(0, Resource($"{Netfs}/>"), "start");
        _node.Expect(0, Resource($"{Netfs} fstype='cifs'/>"), "start");

        Assert.Equal(
            "-t nfs -o sync,hard,noac,nosharecache nas:/x /srv/n\n-t cifs -o guest //nas/x /srv/n", _node.Shell("cat /run/calls"));
        Assert.Empty(StopPlan.Of(Resource($"{Netfs} no_unmount='1'/>")));
    }

    private static ResourceNode Fs(string device, string more = "") =>
        Resource($"<fs name='f' device='{device}' mountpoint='/srv/f' fstype='ext4' {more}/>");

    private string Ext4(string options = "")
    {
        string device = _node.LoopDevice();
        _node.Shell($"mkfs.ext4 -q {options} {device}");
        return device;
    }

    public void Dispose() => _node.Dispose();
}
