"""Stories with DRBD and SCSI reservations."""

import examples
from guest import Guest
from guests.cluster import PROBE_PORT, SCSI_DISK, Cluster, service
from layout import GUEST_ADDRESSES
from shell import check, parallel, wait

MIRROR_DEVICE = "/dev/drbd0"
DRBD_RESOURCE = f"""resource mirror {{
  device {MIRROR_DEVICE}; disk /dev/vdc; meta-disk internal;
  net {{ protocol C; ping-timeout 30; }}
  disk {{ c-plan-ahead 0; resync-rate 200M; }}
  on alpha {{ address {GUEST_ADDRESSES["alpha"]}:7789; }}
  on beta {{ address {GUEST_ADDRESSES["beta"]}:7789; }}
}}"""


def append_name(guest: Guest, path: str) -> list[str]:
    return guest.run(f"hostname >>{path}; sync {path}; cat {path}").split()


def create_mirror(cluster: Cluster) -> None:
    """Leaves an empty file system on DRBD, with both guests secondary."""

    def prepare(guest: Guest) -> None:
        guest.write("/etc/drbd.d/global_common.conf", "global { usage-count no; }")
        guest.write("/etc/drbd.d/mirror.res", DRBD_RESOURCE)
        guest.run("modprobe drbd; drbdadm down mirror; drbdadm create-md --force mirror; drbdadm up mirror")

    parallel(cluster.guests, prepare)
    # Right after the connection, --clear-bitmap can leave the peer UpToDate in its own view only, so that it gets no writes.
    cluster.alpha.run("drbdadm wait-connect mirror; drbdadm primary --force mirror")
    await_mirror(cluster)
    cluster.alpha.run(f"mkfs.ext4 -qF {MIRROR_DEVICE}; udevadm settle; drbdadm secondary mirror")


def await_mirror(cluster: Cluster) -> None:
    command = "grep 'cs:Connected .*ds:UpToDate/UpToDate' /proc/drbd"
    wait("both DRBD disks are up to date", lambda: all(guest.succeeds(command) for guest in cluster.guests), cluster.wait_seconds)


def drbd(cluster: Cluster) -> None:
    """A file system on DRBD keeps its data through a relocation and a power loss, and an outdated disk is not promoted."""
    alpha, beta = cluster.guests
    create_mirror(cluster)
    cluster.configure(service("mirror", f"""
        <drbd name="mirror" resource="mirror">
          <fs name="mirror" device="{MIRROR_DEVICE}" mountpoint="/srv/mirror" fstype="ext4"/>
        </drbd>"""))
    cluster.command("enable", "mirror", alpha)
    append_name(alpha, "/srv/mirror/owners")
    cluster.command("relocate", "mirror", beta)
    check("alpha is secondary", alpha.run("drbdadm role mirror") == "Secondary/Primary")
    append_name(beta, "/srv/mirror/owners")
    beta.switch_off()
    cluster.await_service("mirror", alpha)
    check("no write was lost", append_name(alpha, "/srv/mirror/owners") == ["alpha", "beta", "alpha"])
    cluster.await_nodes()
    await_mirror(cluster)

    alpha.run(f"ip route add blackhole {GUEST_ADDRESSES['beta']}")
    try:
        wait("beta is disconnected", lambda: "Connected" not in beta.run("drbdadm cstate mirror"))
        append_name(alpha, "/srv/mirror/owners")
        cluster.server.run("quorate relocate mirror --node beta --wait 300 || true", seconds=320)
        cluster.await_service("mirror", alpha)
        check("beta's outdated disk was refused", beta.succeeds("journalctl -u quorate-node | grep 'may be outdated'"))
    finally:
        alpha.run(f"ip route delete blackhole {GUEST_ADDRESSES['beta']}")
    await_mirror(cluster)
    alpha.switch_off()
    cluster.await_service("mirror", beta)
    check("the write without beta is kept", append_name(beta, "/srv/mirror/owners") == ["alpha", "beta", "alpha", "alpha", "beta"])


def drbdclone(cluster: Cluster) -> None:
    """linbit:drbd in a promotable clone keeps a file system's data through a power loss, and an outdated disk is not promoted."""
    alpha, beta = cluster.guests

    def add_handlers(guest: Guest) -> None:
        guest.run("drbdadm down mirror")
        guest.write("/etc/drbd.d/global_common.conf", f"""global {{ usage-count no; }}
            common {{ disk {{ fencing resource-only; }}
              {examples.DRBD_HANDLERS.text()} }}""")

    def is_claimed() -> bool:
        return "drbd-up-to-date-mirror" in cluster.server.run("quorate attributes")

    create_mirror(cluster)
    parallel(cluster.guests, add_handlers)
    cluster.configure(f"""
        <clone name="mirror" domain="guests" promotable="1"><ocf name="mirror" agent="linbit:drbd" drbd_resource="mirror"/></clone>
        <service name="data" depend="primary:mirror">
          <fs name="data" device="{MIRROR_DEVICE}" mountpoint="/srv/mirror" fstype="ext4"/>
        </service>""")
    wait("the file system is mounted", lambda: cluster.service("data")["state"] == "started", cluster.wait_seconds)
    if cluster.service("data")["owner"] == alpha.name:
        cluster.command("relocate", "primary:mirror", beta)
    cluster.await_service("data", beta)
    append_name(beta, "/srv/mirror/owners")
    beta.switch_off()
    cluster.await_service("data", alpha)
    check("no write was lost", append_name(alpha, "/srv/mirror/owners") == ["beta", "alpha"])
    cluster.await_nodes()
    await_mirror(cluster)
    wait("the resynchronization ends alpha's claim", lambda: not is_claimed())

    alpha.run(f"ip route add blackhole {GUEST_ADDRESSES['beta']}")
    try:
        wait("alpha claims the current data", is_claimed)
        append_name(alpha, "/srv/mirror/owners")
        cluster.command("disable", "clone:mirror@alpha")
        wait("beta's disk is refused", lambda: "beta: its disk is outdated" in cluster.service("primary:mirror")["reason"])
        check("beta is secondary", beta.run("drbdadm role mirror").startswith("Secondary"))
    finally:
        alpha.run(f"ip route delete blackhole {GUEST_ADDRESSES['beta']}")
    cluster.command("enable", "clone:mirror@alpha", alpha)
    cluster.await_service("data", alpha)
    check("the write without beta is kept", append_name(alpha, "/srv/mirror/owners") == ["beta", "alpha", "alpha", "alpha"])
    cluster.configure("")
    wait("the clone is removed", lambda: not cluster.status()["services"], cluster.wait_seconds)


def start_replica(cluster: Cluster, guest: Guest) -> None:
    """Adds a quorum replica on a node with the disk. The container's replica cannot run fence_scsi, and must leave that to this one."""
    for path in ("/etc/quorate/secrets/database", "/etc/quorate/secrets/quorum", "/etc/quorate/tokens"):
        guest.write(path, cluster.server.run(f"cat {path}").rstrip())
        guest.run(f"chown quorate {path}; chmod 600 {path}")
    # An emulated replica needs the whole processor for minutes. With the control plane's weight it would cost the node its lease.
    guest.write(
        "/etc/systemd/system/quorate-quorum.service.d/test.conf",
        "[Service]\nSlice=system.slice\nCPUWeight=50\nEnvironment=SSL_CERT_DIR=/etc/quorate/trust Quorate__Urls=http://127.0.0.1:8091",
    )
    guest.run("systemctl daemon-reload; systemctl start quorate-quorum", seconds=2 * cluster.wait_seconds)
    wait("the replica is ready", lambda: guest.succeeds(f"port=8091; {PROBE_PORT}"))


def scsi(cluster: Cluster) -> None:
    """fence_scsi cuts a partitioned node off from a kernel iSCSI target; the node unfences itself when it rejoins."""
    alpha, beta = cluster.guests

    def log_in(guest: Guest) -> None:
        guest.write("/etc/iscsi/initiatorname.iscsi", f"InitiatorName=iqn.2020-01.test:{guest.name}")
        guest.run(f"""test ! -e {SCSI_DISK} || exit 0
            systemctl restart iscsid; iscsiadm -m discovery -t sendtargets -p {GUEST_ADDRESSES["client"]}
            iscsiadm -m node -o update -n node.startup -v automatic; systemctl restart open-iscsi; udevadm settle; sync""")

    def count_keys() -> int:
        return cluster.client.run("cat /sys/kernel/config/target/core/*/disk/pr/res_pr_registered_i_pts").count("Key: ")

    # ext4 does not use the first sector.
    write = f"sg_turs {SCSI_DISK} || true; dd if=/dev/zero of={SCSI_DISK} count=1 oflag=direct conv=nocreat"
    cluster.client.run("/host/iscsi-target")
    parallel(cluster.guests, log_in)
    start_replica(cluster, alpha)
    cluster.configure(service("disk", f'<fs name="disk" device="{SCSI_DISK}" mountpoint="/srv/disk" fstype="ext4"/>'), "scsi")
    wait("both nodes have registered their keys", lambda: count_keys() == 2)
    cluster.command("enable", "disk", beta)
    beta.run(f"{write}; rm -f /srv/disk/owners")
    append_name(beta, "/srv/disk/owners")
    wait("only the replica without the disk reports a broken device", lambda: any(
        "of node beta, checked from quorum-gamma:" in warning["text"] for warning in cluster.status()["warnings"]))
    cluster.server.type(f"ip route add blackhole {GUEST_ADDRESSES['beta']}")
    try:
        cluster.await_service("disk", alpha)
        check("one key remains", count_keys() == 1)
        append_name(alpha, "/srv/disk/owners")
        beta.await_boot()
        result = beta.attempt(write)
        check("beta's write fails with a reservation conflict", result.returncode and "Invalid exchange" in result.stdout, result)
        cluster.server.type("quorate fence log beta")
    finally:
        cluster.server.type(f"ip route delete blackhole {GUEST_ADDRESSES['beta']}")
    cluster.await_nodes()
    wait("beta has registered again", lambda: count_keys() == 2)
    cluster.command("relocate", "disk", beta)
    check("beta writes again, and no write was lost", append_name(beta, "/srv/disk/owners") == ["beta", "alpha", "beta"])
    # An emulated guest cannot spare the CPU for a replica in later stories.
    alpha.run("systemctl stop quorate-quorum")
