"""Stories with a service that is the client of an NFS server."""

import contextlib
from collections.abc import Iterator

from guest import Guest
from guests.cluster import Cluster, service
from layout import GUEST_ADDRESSES, NETWORK
from shell import check, parallel, wait

WRITER = r"""#!/bin/bash
is_running() { [[ -s /run/writer.pid && -e /proc/$(</run/writer.pid)/cwd ]]; }
case $1 in
  start) (while echo record; do sleep 0.2; done) >>/srv/data/records 2>/dev/null & echo $! >/run/writer.pid ;;
  stop) while is_running; do kill "$(</run/writer.pid)"; sleep 0.2; done ;;
  status) is_running || exit 3 ;;
esac"""
APPLICATION = service("writer", """
    <netfs name="data" host="client" export="/srv/export" mountpoint="/srv/data">
      <action name="status" depth="*" interval="10" timeout="20"/><script name="writer" file="/usr/local/bin/writer"/>
    </netfs>""")


@contextlib.contextmanager
def cut(source: Guest, *others: str) -> Iterator[None]:
    source.run("; ".join(f"ip route add blackhole {GUEST_ADDRESSES[name]}" for name in others))
    try:
        yield
    finally:
        source.await_boot()
        source.run("ip route flush type blackhole")


def netfs(cluster: Cluster) -> None:
    """A writer on a hard mount whose server is silent is stopped after a failed check and at a lease loss, and no node reboots."""
    alpha, beta = cluster.guests

    def await_records() -> None:
        cluster.client.run(": >/srv/export/records")
        wait("the writer makes progress", lambda: cluster.client.succeeds("test -s /srv/export/records"))

    def install(guest: Guest) -> None:
        guest.write("/usr/local/bin/writer", WRITER)
        guest.run("chmod +x /usr/local/bin/writer; touch /run/same-boot")

    cluster.client.run(f"""mkdir -p /srv/export; systemctl start nfs-server; exportfs -o rw,no_root_squash {NETWORK}:/srv/export
        grep Y /proc/fs/nfsd/v4_end_grace || echo Y >/proc/fs/nfsd/v4_end_grace""")
    parallel(cluster.guests, install)
    cluster.configure(APPLICATION, fencing=None)
    cluster.command("enable", "writer", alpha)
    check("the mount is hard", ",hard," in alpha.run("grep /srv/data /proc/mounts"))
    await_records()

    with cut(cluster.client, "alpha"):
        cluster.await_service("writer", beta)
    await_records()

    with cut(cluster.client, "beta"), cut(beta, "alpha", "gamma"):
        cluster.await_service("writer", alpha)
        beta.type("journalctl --boot --unit quorate-node --output short-precise | grep -B 12 'all services verified stopped'")
    await_records()

    for guest in cluster.guests:
        check(f"{guest.name} has not rebooted", guest.succeeds("test -e /run/same-boot"))
    cluster.await_nodes()
    cluster.command("disable", "writer")
    cluster.client.run(f"exportfs -u {NETWORK}:/srv/export")
