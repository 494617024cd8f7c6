using Quorate.Executor.Core.Exports;
using Quorate.Executor.Core.Trees;
using Quorate.Model.Resources;
using static Quorate.Tests.Integration.Agents.Infrastructure.AgentSandbox;

namespace Quorate.Tests.Integration.Agents.Infrastructure;

/// <summary>Mounts, exportfs and nfsdcld are real. systemd and an nfsd that runs from the boot are simulated.</summary>
[Trait("Level", "2")]
public sealed class When_an_NFS_server_moves : IDisposable
{
    private const string Client = "<nfsclient name='c' target='*' path='/srv/a'/>";

    private static readonly ResourceNode Server = Resource("<nfsserver name='files' path='/srv/a'/>");

    private readonly AgentSandbox _node = new();

    public When_an_NFS_server_moves()
    {
        _node.UsePrivateEtc();
        _node.Shell("""
            mount -t tmpfs tmpfs /var/lib/nfs; : >/var/lib/nfs/etab; mkdir -p /srv/a /srv/b /run/systemd/system /run/pipes/nfsd
            mount -t tmpfs tmpfs /proc/fs; mkdir /proc/fs/nfsd; echo 8 >/proc/fs/nfsd/threads; echo +3 +4 >/proc/fs/nfsd/versions
            cp /bin/sleep /run/rpc.mountd; /run/rpc.mountd 600 &
            """);

        // Like the kernel, it gives up on an nfsdcld that does not open the pipe, here because it is not watching yet.
        _node.Mock("rpc.nfsd", """
            echo ${1:-8} >/proc/fs/nfsd/threads; rm -f /run/pipes/nfsd/cld
            [[ $1 != 0 ]] || exit 0
            hostname >>/run/scopes
            has() { ls -l /proc/$(pgrep -x -r R,S,D nfsdcld)/fd 2>/dev/null | grep -q "$1"; }
            if has inotify; then mkfifo /run/pipes/nfsd/cld; until has 'nfsd/cld$'; do sleep 0.02; done; fi
            """);
        _node.Mock("systemctl", """
            case $* in
              'start nfsdcld.service') nfsdcld --pipefsdir /run/pipes ;;
              'stop --job-mode=ignore-dependencies nfsdcld.service') while pkill -KILL -x -r R,S,D nfsdcld; do sleep 0.02; done ;;
              'start nfs-server.service'*) exportfs -au ;;
              'stop nfsdcld.service') echo 'deadlocks at shutdown'; exit 1 ;;
            esac
            """);
    }

    [SandboxFact("/usr/sbin/nfsdcld")]
    public void A_server_that_was_started_at_boot_is_not_the_resource()
    {
        _node.Expect(7, Server, "monitor");
        _node.Expect(0, Server, "stop");

        Assert.Equal("8", _node.Shell("cat /proc/fs/nfsd/threads"));
    }

    [SandboxFact("/usr/sbin/nfsdcld")]
    public void The_server_is_restarted_once_with_the_shared_scope_and_client_database()
    {
        _node.Expect(0, Server, "start");
        _node.Expect(0, Server, "start");
        _node.Expect(0, Server, "monitor");
        _node.Expect(1, Resource("<nfsserver name='second' path='/srv/b'/>"), "start", "only one nfsserver");
        _node.Expect(0, Server, "stop");

        _node.Expect(7, Server, "monitor");
        Assert.Equal("files", _node.Shell("cat /run/scopes"));
        Assert.Equal("/srv/a/.clumanager/nfs/nfsdcld/main.sqlite", _node.Shell("find /srv /var/lib/nfs -name main.sqlite"));
    }

    [SandboxFact("/usr/sbin/nfsdcld")]
    public void The_server_waits_for_an_nfsdcld_that_is_slow_to_create_its_database()
    {
        // With a new database, nfsdcld reads this file before it watches for the pipe.
        _node.Shell("""
            mkfifo /proc/fs/nfsd/nfsv4recoverydir
            { until pgrep -x nfsdcld; do sleep 0.1; done; sleep 1; echo /none >/proc/fs/nfsd/nfsv4recoverydir; } &>/dev/null &
            """);

        _node.Expect(0, Server, "start");
        _node.Expect(0, Server, "monitor");
    }

    [SandboxFact("/usr/sbin/nfsdcld")]
    public void A_server_that_does_not_use_nfsdcld_is_degraded()
    {
        _node.Expect(0, Server, "start");
        _node.Shell("rm /run/pipes/nfsd/cld");

        _node.Expect(190, Server, "monitor", "NFSv4 clients lose their locks when the service moves or restarts; restart it");
    }

    [SandboxFact("/usr/sbin/nfsdcld")]
    public void The_daemons_of_a_container_do_not_count()
    {
        _node.Expect(0, Server, "start");
        _node.Shell("""
            mkdir -p /run/container/nfsd; cp /bin/sleep /run/container/nfsdcld
            unshare --pid --net --fork sh -c '/run/container/nfsdcld 600 3>/run/container/nfsd/cld & exec /run/rpc.mountd 601' &>/dev/null &
            until pgrep -fx '/run/container/nfsdcld 600' && pgrep -fx '/run/rpc.mountd 601'; do sleep 0.02; done
            rm /run/pipes/nfsd/cld
            """);
        _node.Expect(190, Server, "monitor", "does not use nfsdcld");

        _node.Shell("pkill -KILL -fx '/run/rpc.mountd 600'; while pgrep -fx '/run/rpc.mountd 600'; do sleep 0.02; done");

        _node.Expect(1, Server, "monitor", "rpc.mountd is not running");
    }

    [SandboxFact("/usr/sbin/nfsdcld")]
    public void Other_exports_of_the_node_remain()
    {
        _node.Expect(0, Resource(Client), "start");

        _node.Expect(0, Server, "start");
        _node.Expect(0, Server, "stop");

        _node.Expect(0, Resource(Client), "monitor");
    }

    [SandboxFact("/usr/sbin/nfsdcld")]
    public void An_nfsserver_implies_nfslock() =>
        Assert.True(ExportedTree.Of(Tree($"<service name='s'><nfsserver name='n'>{Client}</nfsserver></service>")).KeepsLocks);

    [SandboxFact("/usr/sbin/nfsdcld")]
    public void With_nfslock_only_the_first_export_of_the_node_begins_a_grace_period()
    {
        ResourceNode tree = Tree($"<service name='s' nfslock='1'>{Client}<nfsclient name='d' target='*' path='/srv/b'/></service>");

        Assert.All(StartPlan.Of(tree), start => _node.Expect(0, start));

        Assert.Equal("1", _node.Shell("wc -l </run/scopes"));
    }

    [SandboxFact("/usr/sbin/nfsdcld")]
    public void A_client_that_keeps_a_file_system_busy_is_expired_unless_it_has_locks_elsewhere()
    {
        ResourceNode fs = Resource("<fs name='f' device='tmpfs' fstype='tmpfs' mountpoint='/srv/a'/>");
        _node.Expect(0, fs, "start");
        _node.Shell("""
            mkdir -p /proc/fs/nfsd/clients/{1,2,3}; cd /proc/fs/nfsd/clients
            printf -- '- 0x1: { type: lock, superblock: "00:%02x:12" }\n' $(mountpoint -d /srv/a | cut -d: -f2) | tee {1,2}/states
            echo '- 0x2: { type: lock, superblock: "fd:07:12" }' >>2/states
            echo '- 0x3: { type: open, superblock: "fd:07:12" }' | tee -a {1,3}/states
            """);
        _node.Mock("umount", "test -e /proc/fs/nfsd/clients/1/ctl && /bin/umount $1");

        _node.Expect(0, fs, "stop");

        Assert.Equal("1/ctl:expire", _node.Shell("cd /proc/fs/nfsd/clients; grep -H . */ctl"));
    }

    public void Dispose() => _node.Dispose();
}
