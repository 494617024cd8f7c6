using Quorate.Model.Resources;
using static Quorate.Tests.Integration.Agents.Infrastructure.AgentSandbox;

namespace Quorate.Tests.Integration.Agents.Infrastructure;

/// <summary>Mounts and processes are real. A file that is mounted over <c>/proc/PID/cgroup</c> stands for a cgroup.</summary>
[Trait("Level", "2")]
public sealed class When_a_file_system_is_busy : IDisposable
{
    private const string Timeout = "<action name='stop' timeout='2'/>";

    private static readonly ResourceNode Fs = Resource($"<fs name='f' device='tmpfs' fstype='tmpfs' mountpoint='/srv/f'>{Timeout}</fs>");

    private readonly AgentSandbox _node = new();

    [SandboxFact]
    public void A_shell_that_ignores_SIGTERM_is_killed()
    {
        _node.Expect(0, Fs, "start");
        Hold("/srv/f", "/user.slice/user-0.slice/user@0.service/app.slice/terminal.service", "env --ignore-signal=TERM sleep");

        _node.Expect(0, Fs, "stop");

        _node.Expect(7, Fs, "monitor");
    }

    [SandboxFact]
    public void Nothing_is_killed_while_the_system_or_another_service_uses_it()
    {
        (string Group, string Command)[] cases =
        [
            ("/system.slice/backup.service", "sleep"), ("/system.slice/ssh.service", "sleep"),
            ($"/system.slice/docker-{new string('a', 64)}.scope", "sleep"), ("/quorate-1/services/other/run1", "sleep"),
            ("/", "env QUORATE_GROUP=1/services/other/run1 sleep"), ("/", "/run/quorate-rmtab"),
        ];
        _node.Expect(0, Fs, "start");
        _node.Shell("cp /bin/sleep /run/quorate-rmtab");
        string shell = Hold("/srv/f");

        foreach ((string group, string command) in cases)
        {
            string holder = Hold("/srv/f", group, command);
            _node.Expect(1, Fs, "stop", $"{holder} (");
            _node.Shell($"test -e /proc/{shell}/cwd; test -e /proc/{holder}/cwd; kill {holder}");
        }
    }

    [SandboxFact]
    public void The_users_of_other_mounts_of_the_device_and_of_mounts_below_it_are_spared()
    {
        ResourceNode fs = Ext4();
        _node.Expect(0, fs, "start");

        foreach ((string source, string directory) in new[] { ("--bind /srv/f", "/srv/var"), ("-t tmpfs none", "/srv/f/below") })
        {
            _node.Shell($"mkdir {directory}; mount {source} {directory}");
            string holder = Hold(directory);
            _node.Expect(1, fs, "stop", $"cannot unmount {directory}");
            _node.Shell($"test -e /proc/{holder}/cwd; kill {holder}");
        }
    }

    [SandboxFact]
    public void Other_types_kill_nothing()
    {
        _node.Shell("mkdir /srv/f; mount -t tmpfs none /srv/f");
        string holder = Hold("/srv/f");

        _node.Expect(1, Resource($"<netfs name='n' host='h' export='/x' mountpoint='/srv/f'>{Timeout}</netfs>"), "stop", "busy");
        _node.Expect(1, Resource($"<bind-mount name='b' source='/srv' mountpoint='/srv/f'>{Timeout}</bind-mount>"), "stop", "busy");

        _node.Shell($"test -e /proc/{holder}/cwd");
    }

    [SandboxFact]
    [Trait("Rule", "S9")]
    public void A_lazy_unmount_is_no_stop_until_its_last_user_has_ended()
    {
        ResourceNode fs = Ext4();
        _node.Expect(0, fs, "start");
        string job = Hold("/srv/f", "/system.slice/backup.service");
        Hold("/srv/f");

        _node.Shell("umount --lazy /srv/f");

        _node.Expect(1, fs, "monitor", "lazy unmount");
        _node.Expect(1, fs, "stop", "lazy unmount");
        _node.Shell($"kill {job}");
        _node.Expect(0, fs, "stop");
        _node.Expect(7, fs, "monitor");
    }

    /// <summary>The nodes of a lab share one kernel and its devices.</summary>
    [SandboxFact]
    public void A_mount_of_another_node_on_the_same_kernel_is_no_copy()
    {
        ResourceNode fs = Ext4();
        using AgentSandbox other = new();

        _node.Expect(0, fs, "start");

        other.Expect(7, fs, "monitor");
    }

    public void Dispose() => _node.Dispose();

    private ResourceNode Ext4()
    {
        string device = _node.LoopDevice();
        _node.Shell($"mkfs.ext4 -q {device}");
        return Resource($"<fs name='f' device='{device}' fstype='ext4' mountpoint='/srv/f'>{Timeout}</fs>");
    }

    private string Hold(string directory, string group = "/", string command = "sleep") => _node.Shell($"""
        cd {directory}; {command} 600 & cd /
        until grep -qE 'sleep|quorate' /proc/$!/comm; do sleep 0.01; done
        echo 0::{group} >/run/cgroup.$!; mount --bind /run/cgroup.$! /proc/$!/cgroup; echo $!
        """);
}
