using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Trees;
using Quorate.Model.Resources;
using static Quorate.Tests.Integration.Agents.Infrastructure.AgentSandbox;

namespace Quorate.Tests.Integration.Agents.Infrastructure;

/// <summary>The types nfsclient and nfsserver. exportfs is real; the kernel's NFS server is simulated.</summary>
[Trait("Level", "2")]
public sealed class When_NFS_exports_are_managed : IDisposable
{
    private readonly AgentSandbox _node = new();

    public When_NFS_exports_are_managed()
    {
        _node.UsePrivateEtc();
        _node.Shell("""
            rm -rf /etc/exports.d; : >/etc/exports
            mount -t tmpfs tmpfs /var/lib/nfs; : >/var/lib/nfs/etab; mkdir /srv/a '/srv/b 1'
            mount -t tmpfs tmpfs /proc/fs; mkdir /proc/fs/nfsd; echo 8 >/proc/fs/nfsd/threads
            echo '192.0.2.7 yellow.example yellow' >/run/hosts; mount --bind /run/hosts /etc/hosts
            cp /bin/sleep /run/rpc.mountd; /run/rpc.mountd 600 &
            """);
        _node.Mock("rpc.nfsd", "echo ${1:-8} >/proc/fs/nfsd/threads");
    }

    [SandboxFact("/usr/sbin/exportfs")]
    public void A_client_of_two_exports_is_removed_from_each()
    {
        foreach (string target in new[] { "192.0.2.0/24", "192.0.2.0/255.255.255.0", "*", "@users", "yellow", "2001:db8::/64" })
        {
            ResourceNode first = Resource($"<nfsclient name='lan' target='{target}' path='/srv/a/'/>");
            ResourceNode second = Resource($"<nfsclient name='lan' target='{target}' path='/srv/b 1'/>");
            _node.Expect(0, first, "start");
            _node.Expect(0, second, "start");

            _node.Expect(0, first, "stop");
            _node.Expect(7, first, "monitor");
            _node.Expect(0, second, "monitor");
            _node.Expect(0, second, "stop");

            Assert.Empty(_node.Shell("exportfs"));
        }
    }

    [SandboxFact("/usr/sbin/exportfs")]
    public void An_export_to_an_alias_is_found_and_removed_when_the_name_no_longer_resolves()
    {
        ResourceNode client = Resource("<nfsclient name='c' target='backup' path='/srv/a'/>");
        _node.Shell("echo '192.0.2.8 green.example backup' >/run/hosts");
        _node.Expect(0, client, "start");
        _node.Shell(": >/run/hosts");

        _node.Expect(0, client, "monitor");
        _node.Expect(0, client, "stop");

        Assert.Empty(_node.Shell("cat /var/lib/nfs/etab"));
    }

    [SandboxFact("/usr/sbin/exportfs")]
    public void A_restart_of_the_server_keeps_an_export_until_it_is_stopped()
    {
        ResourceNode client = Resource("<nfsclient name='c' target='2001:db8::/64' path='/srv/b 1' options='rw,no_root_squash'/>");
        _node.Expect(0, client, "start");
        string before = _node.Shell("cat /var/lib/nfs/etab");

        Assert.Equal(before, _node.Shell("exportfs -au; exportfs -r; cat /var/lib/nfs/etab"));

        _node.Expect(0, client, "stop");
        Assert.Empty(_node.Shell("exportfs -r; exportfs; ls /etc/exports.d"));
    }

    [SandboxFact("/usr/sbin/exportfs")]
    public void A_boot_restores_no_export_of_a_service_and_all_others()
    {
        ResourceNode client = Resource("<nfsclient name='c' target='*' path='/srv/b 1'/>");
        _node.Expect(0, client, "start");

        _node.Shell("rm /run/nfsclient-*; : >/var/lib/nfs/etab; echo '/srv/a *(ro,no_subtree_check)' >/etc/exports.d/z.exports");
        _node.Shell("exportfs -r || true");

        Assert.Equal("/srv/a", _node.Shell("cut -f1 /var/lib/nfs/etab"));
        _node.Expect(7, client, "monitor");
        Assert.Equal("z.exports", _node.Shell("exportfs -r; ls /etc/exports.d"));
    }

    [SandboxFact("/usr/sbin/exportfs")]
    public void An_fsid_in_the_options_overrides_the_attribute()
    {
        _node.Expect(0, Resource("<nfsclient name='c' target='*' path='/srv/a' fsid='77' options='rw,fsid=0'/>"), "start");

        Assert.Contains(",fsid=0,", _node.Shell("exportfs -v"), StringComparison.Ordinal);
    }

    [SandboxFact("/usr/sbin/exportfs")]
    public void A_dead_nfsd_fails_the_check_and_is_started_unless_the_service_has_an_nfsserver()
    {
        const string Client = "<nfsclient name='c' target='*' path='/srv/a'/>";
        _node.Expect(0, WithHeartbeatAgent(Resource(Client)), "start");
        _node.Shell("rpc.nfsd 0");

        _node.Expect(0, StartPlan.Of(Tree($"<service name='s'>{Client}<nfsserver name='n'/></service>"))[0]);
        _node.Expect(1, Resource(Client), "monitor", "nfsd");

        _node.Expect(0, Resource(Client), "start");
        _node.Expect(0, Resource(Client), "monitor");
    }

    [SandboxFact("/usr/sbin/exportfs")]
    public void The_server_has_a_fixed_scope_and_fails_without_threads()
    {
        ResourceNode server = Resource("<nfsserver name='files' path='/srv/a' statdport='662'/>");
        _node.Mock("agent", "echo $OCF_RESKEY_nfs_server_scope $STATDARG");
        _node.Shell("mount --bind /run/bin/agent /usr/lib/ocf/resource.d/heartbeat/nfsserver");

        _node.Expect(0, server, "start", "files -p 662");
        _node.Expect(0, Resource("<nfsserver name='files' krbhost='nfs.example'/>"), "start", "nfs.example");
        _node.Shell("rpc.nfsd 0");

        _node.Expect(1, server, "monitor", "nfsd");
        AgentInvocation unsafeName = InvocationOf.Monitor(Resource("<nfsserver name='my files; x'/>"))!;
        Assert.Matches("^[0-9a-f-]+$", unsafeName.Environment["OCF_RESKEY_nfs_server_scope"]);
    }

    [SandboxFact("/usr/sbin/exportfs")]
    public void A_stop_leaves_the_mountd_of_a_container_running()
    {
        _node.Mock("agent", "$OCF_RESKEY_nfs_init_script $1");
        _node.Shell("""
            mount --bind /run/bin/agent /usr/lib/ocf/resource.d/heartbeat/nfsserver
            unshare --pid --net --fork sh -c '/run/rpc.mountd 601 & wait' &>/dev/null &
            until pgrep -fx '/run/rpc.mountd 601'; do sleep 0.02; done
            """);

        _node.Expect(0, Resource("<nfsserver name='files' path='/srv/a'/>"), "stop");

        _node.Shell("while pgrep -fx '/run/rpc.mountd 600'; do sleep 0.02; done; pgrep -fx '/run/rpc.mountd 601'");
    }

    public void Dispose() => _node.Dispose();
}
