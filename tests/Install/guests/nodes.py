"""Stories about the loss of a node, with a systemd unit as the service."""

import contextlib
import itertools
import socket
import threading
import time
from collections.abc import Iterator

from guest import Guest
from guests.cluster import Cluster, service
from guests.nfs import Export
from layout import GUEST_ADDRESSES
from shell import check, parallel, say, wait

BEACON_PORT = 7001
APPLICATION = service("app", '<systemd name="app" unit="app.service"><action name="status" interval="5"/></systemd>')
MONOPOLIZE_PROCESSOR = """cd /sys/fs/cgroup; mkdir -p busy; echo 10000 >busy/cpu.weight
    (echo 0 >busy/cgroup.procs; echo 1 >system.slice/cpu.weight
     end=$((SECONDS + 10)); while ((SECONDS < end)); do :; done
     echo 100 >system.slice/cpu.weight)
    rmdir busy"""


def install_application(guest: Guest) -> None:
    if not guest.succeeds("test -e /etc/systemd/system/app.service"):
        guest.write("/etc/systemd/system/app.service", "[Service]\nExecStart=/host/beacon")
        guest.run("systemctl daemon-reload")


def start_application(cluster: Cluster, fencing: str | None = "power", others: str = "") -> None:
    parallel(cluster.guests, install_application)
    cluster.configure(APPLICATION + others, fencing)
    cluster.command("enable", "app", cluster.alpha)


@contextlib.contextmanager
def moving(cluster: Cluster, source: Guest, target: Guest) -> Iterator[dict[str, float]]:
    """Expects the application to move once. Afterwards the result has the source's QEMU events, and the time of the "takeover"."""
    reports: list[tuple[str, float]] = []
    done = threading.Event()

    def listen() -> None:
        with socket.socket(type=socket.SOCK_DGRAM) as listener:
            listener.bind((GUEST_ADDRESSES["host"], BEACON_PORT))
            listener.settimeout(0.5)
            while not done.is_set():
                with contextlib.suppress(TimeoutError):
                    reports.append((listener.recv(100).decode().strip(), time.time()))

    thread = threading.Thread(target=listen)
    thread.start()
    try:
        wait(f"the application reports from {source.name}", lambda: reports)
        with source.record_events() as events:
            yield events
            cluster.await_service("app", target)
            wait(f"the application reports from {target.name}", lambda: sum(name == target.name for name, _ in reports) > 10)
    finally:
        done.set()
        thread.join()
    owners = [name for name, _ in itertools.groupby(name for name, _ in reports)]
    check("the application never ran twice", owners == [source.name, target.name], owners)
    events["takeover"] = min(moment for name, moment in reports if name == target.name)
    say(f"the application was down for {events['takeover'] - dict(reports)[source.name]:.1f} s")


def check_order(events: dict[str, float], first: str, second: str) -> None:
    check(f"{first} came before {second}", events.keys() >= {first, second} and events[first] < events[second], events)


def install(cluster: Cluster) -> None:
    """Two commands a machine and a service's definition give an address that fails over."""
    cluster.server.type("quorate service add shop domain=guests recovery=relocate autostart=0")
    cluster.server.type(f"quorate resource add shop ip address={GUEST_ADDRESSES['shop']}/24")
    cluster.command("enable", "shop", cluster.beta)
    cluster.beta.type("quorate status")
    cluster.client.type("ping -q -c 1 -w 20 shop")
    cluster.beta.switch_off()
    cluster.await_service("shop", cluster.alpha)
    cluster.client.type("ping -q -c 1 -w 20 shop")
    cluster.server.type("quorate status")


def unit(cluster: Cluster) -> None:
    """A systemd unit is relocated, and recovered after a crash."""
    start_application(cluster)
    with moving(cluster, cluster.alpha, cluster.beta):
        cluster.command("relocate", "app", cluster.beta)
    with moving(cluster, cluster.beta, cluster.alpha):
        cluster.beta.type("systemctl kill --signal=KILL app")


def reboot(cluster: Cluster) -> None:
    """A reboot hands over a unit and an NFS export, and the node is not fenced."""
    export = Export(cluster, "nfsserver")
    export.prepare()
    start_application(cluster, others=export.definition)
    export.start(cluster.alpha)
    with moving(cluster, cluster.alpha, cluster.beta) as events, export.moving("reboot", cluster.beta):
        cluster.alpha.type("touch /run/previous-boot; reboot")
        wait("alpha has restarted", lambda: cluster.alpha.succeeds("test ! -e /run/previous-boot"))
    check("neither the watchdog nor the fence device acted", not events.keys() & {"WATCHDOG", "STOP"}, events)
    check_order(events, "takeover", "RESET guest-reset")
    export.finish(cluster.beta)


def busy(cluster: Cluster) -> None:
    """Another cgroup takes the processor for longer than the watchdog's timeout, but not the lease's. The node keeps its service."""
    start_application(cluster)
    before = cluster.alpha.run("systemctl show --property=InvocationID app")
    with cluster.alpha.record_events() as events:
        say("alpha is busy for 10 s")
        result = cluster.alpha.attempt(MONOPOLIZE_PROCESSOR, seconds=60)
    check("the watchdog did not act", "WATCHDOG" not in events, events)
    check("the processor was taken", result.returncode == 0, result)
    check("the application was not restarted", cluster.alpha.run("systemctl show --property=InvocationID app") == before)
    cluster.await_service("app", cluster.alpha)


def watchdog(cluster: Cluster) -> None:
    """Without a fence device, a frozen guard ends in a watchdog reset before the takeover."""
    start_application(cluster, fencing=None)
    with moving(cluster, cluster.alpha, cluster.beta) as events:
        cluster.alpha.type("systemctl kill --kill-who=main --signal=STOP quorate-node")
    check_order(events, "WATCHDOG", "takeover")


def pause(cluster: Cluster) -> None:
    """A paused guest, whose watchdog is paused too, is fenced before the takeover."""
    start_application(cluster)
    with moving(cluster, cluster.alpha, cluster.beta) as events:
        say("alpha is paused")
        cluster.alpha.monitor("stop")
    check_order(events, "RESET host-qmp-system-reset", "takeover")
    check_order(events, "RESET host-qmp-system-reset", "RESUME")
