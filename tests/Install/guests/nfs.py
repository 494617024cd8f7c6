"""Stories with a kernel NFS client."""

import contextlib
import itertools
from collections.abc import Iterator

import guide
from guest import Guest
from guests.cluster import INSTALL_SECONDS, Cluster, service
from layout import GUEST_ADDRESSES, NETWORK
from shell import Failure, check, parallel, say, wait

VERSIONS = ("3", "4.2")
ANY_VOLUME = """--config 'activation{volume_list=["shared"]}'"""


class Export:
    """A service that exports a logical volume, and a writer on the client for each NFS version."""

    device = "/dev/shared/files"
    activate = f"vgchange {ANY_VOLUME} -ay shared"
    deactivate = "vgchange -an shared"
    grace_seconds = 60

    def __init__(self, cluster: Cluster, kind: str) -> None:
        self.cluster, self.client = cluster, cluster.client
        self.locking = VERSIONS if kind == "nfsserver" else ("3",)
        self.definition = service("files", self.on_device(f"""
            <fs name="files" device="{self.device}" mountpoint="/srv/files" fstype="ext4">
              <{kind} name="files"><nfsclient name="lan" target="{NETWORK}" options="rw,no_root_squash"/></{kind}>
            </fs>
            <ip address="{GUEST_ADDRESSES["files"]}/24"/>"""))
        if kind == "nfsexport":
            self.definition = self.definition.replace("<service ", '<service nfslock="1" ')

    def on_device(self, resources: str) -> str:
        return f'<lvm name="shared" vg_name="shared"/>{resources}'

    def create_file_system(self) -> None:
        for guest in self.cluster.guests:
            guest.write("/etc/lvm/lvmlocal.conf", f'activation {{ volume_list = ["@{guest.name}"] }}')
        self.cluster.alpha.run(f"""
            vgs shared || {{ vgcreate shared /dev/vdb; lvcreate {ANY_VOLUME} --name files --size 64M shared; }}
            {self.activate}; mkfs.ext4 -qF {self.device}; udevadm settle; {self.deactivate}""")

    def prepare(self) -> None:
        settings = f"[nfsd]\ngrace-time={self.grace_seconds}\nlease-time=15"
        if self.client.succeeds("grep /mnt/ /proc/mounts"):
            self.client.monitor("system_reset")
        parallel(self.cluster.guests, lambda guest: guest.write("/etc/nfs.conf.d/test.conf", settings))
        self.create_file_system()
        self.client.await_boot()

    def start(self, owner: Guest) -> None:
        self.cluster.await_rmtab()
        self.cluster.command("enable", "files", owner)
        # The first locks need not wait, because there is nothing to reclaim yet.
        owner.run("echo Y >/proc/fs/lockd/nlm_end_grace; grep Y /proc/fs/nfsd/v4_end_grace || echo Y >/proc/fs/nfsd/v4_end_grace")
        for version in VERSIONS:
            self.client.run(f"""
                mkdir -p /mnt/{version}; mount -t nfs -o vers={version},hard,timeo=50 files:/srv/files /mnt/{version}
                python3 /host/writer.py /mnt/{version}/records-{version} {"lock" if version in self.locking else "nolock"} \\
                    &>/run/writer-{version} &
                echo $! >/run/writer-{version}.pid""")
        self.await_writers(owner)

    def acknowledged(self, version: str) -> list[float]:
        """Returns the time of each acknowledged record."""
        output = self.client.run(f"cat /run/writer-{version}")
        if "Traceback" in output:
            raise Failure(f"the NFS {version} writer failed: {output[output.index('Traceback'):]}")
        return [float(line.split()[1]) for line in output.splitlines()]

    def await_writers(self, owner: Guest) -> None:
        counts = {version: len(self.acknowledged(version)) for version in VERSIONS}
        wait("both writers make progress", lambda: all(len(self.acknowledged(version)) > counts[version] + 15 for version in VERSIONS),
             self.cluster.wait_seconds)
        locks = "; ".join(f'grep -E "POSIX.*WRITE.*:$(stat -c %i /srv/files/records-{version}) " /proc/locks' for version in self.locking)
        wait(f"the kernel of {owner.name} has the locks of NFS {' and '.join(self.locking)}", lambda: owner.succeeds(locks),
             self.cluster.wait_seconds // 4)

    @contextlib.contextmanager
    def moving(self, event: str, target: Guest) -> Iterator[None]:
        counts = {version: len(self.acknowledged(version)) for version in VERSIONS}
        yield
        self.cluster.await_service("files", target)
        self.await_writers(target)
        for version, count in counts.items():
            pause = max(later - earlier for earlier, later in itertools.pairwise(self.acknowledged(version)[count - 1 :]))
            say(f"{event}: the NFS {version} writer paused for {pause:.1f} s")

    def finish(self, owner: Guest) -> None:
        self.client.run("kill $(cat /run/writer-*.pid)")
        wait("the client unmounts", lambda: self.client.succeeds("umount --all --types nfs,nfs4"))
        self.cluster.command("disable", "files")
        owner.run(self.activate)
        try:
            owner.type(f"e2fsck -fn {self.device}")
            for version in VERSIONS:
                records = owner.run(f"debugfs -R 'cat records-{version}' {self.device} 2>/dev/null").splitlines()
                expected = [str(number + 1) for number in range(len(self.acknowledged(version)))]
                check(f"the disk has all {len(expected)} acknowledged records of NFS {version}", records[: len(expected)] == expected)
        finally:
            owner.run(self.deactivate)


def check_client_tracking(guest: Guest) -> None:
    line = guest.run("dmesg | grep 'NFSD: Using' | tail -n 1")
    check(f"the kernel of {guest.name} records its clients through nfsdcld", "Using nfsdcld" in line, line)


def fail_over(cluster: Cluster, kind: str) -> None:
    export = Export(cluster, kind)
    export.prepare()
    cluster.configure(export.definition)
    export.start(cluster.alpha)
    check("rpc.statd has the callout", cluster.alpha.succeeds("nfsconf --get statd ha-callout | grep statd-callout"))
    with export.moving("relocation", cluster.beta):
        cluster.command("relocate", "files", cluster.beta)
    check_client_tracking(cluster.beta)
    with export.moving("power loss", cluster.alpha):
        cluster.beta.switch_off()
    check_client_tracking(cluster.alpha)
    export.finish(cluster.alpha)


def nfsserver(cluster: Cluster) -> None:
    """NFS 3 and 4.2 clients keep their files, records and locks through a relocation and a power loss."""
    fail_over(cluster, "nfsserver")


def nfsexport(cluster: Cluster) -> None:
    """The same with nfsexport and nfslock, where only NFS 3 holds a lock."""
    fail_over(cluster, "nfsexport")


def nfsguide(cluster: Cluster) -> None:
    """The commands of docs/nfs.md lead from empty disks to a client that outlasts a power loss."""
    machines = {guest.name: guest for guest in (*cluster.guests, cluster.client)}
    cluster.configure("")
    values = "ALPHA={alpha} BETA={beta} ADDRESS={files} CLIENTS=".format(**GUEST_ADDRESSES) + NETWORK
    output = guide.follow(
        "nfs.md", values, lambda name, script: machines[name].run(script, seconds=INSTALL_SECONDS),
        lambda name: machines[name].switch_off())
    check("the client reads both lines", "written on beta\nwritten on alpha" in output)
    cluster.await_service("files", cluster.alpha)
    cluster.client.run("umount /mnt")
    cluster.configure("")
    wait("the clone is removed", lambda: not cluster.status()["services"], cluster.wait_seconds)
