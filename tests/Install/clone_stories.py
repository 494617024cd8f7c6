"""Clones with Debian's unchanged agents, judged by their clients."""

import json
import time
import urllib.request
from collections.abc import Callable
from functools import partial

import clone_setup
import network
import pacemaker
from databases import Database, Load, Postgres, Redis
from layout import ADDRESSES, NAMES
from machine import Machine
from shell import Failure, say
from testbed import Testbed

WAIT_SECONDS_MAX = 240


class Cluster:
    def __init__(self, bed: Testbed) -> None:
        self.machines = bed.machines
        self.asked = NAMES[0]

    def quorate(self, arguments: str) -> str:
        return self.machines[self.asked].run(f"quorate {arguments}")

    def owners(self) -> dict[str, str | None]:
        """The node of each service that is started; empty while the status is unavailable."""
        result = self.machines[self.asked].attempt("quorate status --json")
        services = json.loads(result.stdout)["services"] if result.stdout.startswith("{") else []
        return {service["name"]: service.get("owner") if service["state"] == "started" else None for service in services}

    def report(self) -> str:
        return self.machines[self.asked].attempt("quorate status").stdout

    def switch_over(self, clone: str, node: str) -> None:
        self.quorate(f"relocate clone:{clone} --node {node}")

    def scored(self, resource: str) -> set[str]:
        """The nodes with a positive promotion score."""
        rows = json.loads(self.quorate("attributes --json"))
        return {row["node"] for row in rows if row["name"] == f"master-{resource}" and int(row["value"]) > 0}

    def admit(self, node: str) -> None:
        """Lets a fenced node rejoin, which Quorate does by itself."""

    def owner(self, service: str) -> str:
        self.wait(f"{service} runs", lambda: bool(self.owners().get(service)))
        return str(self.owners()[service])

    def wait(self, goal: str, is_met: Callable[[], bool]) -> None:
        deadline = time.monotonic() + WAIT_SECONDS_MAX
        while not _holds(is_met):
            if time.monotonic() > deadline:
                raise Failure(f"not within {WAIT_SECONDS_MAX} s: {goal}\n{self.report()}")
            time.sleep(0.5)

    def wait_for_doctor(self) -> None:
        try:
            self.wait("doctor finds nothing", lambda: self.machines[self.asked].attempt("quorate doctor").returncode == 0)
        except Failure as failure:
            raise Failure(f"{failure}{self.machines[self.asked].attempt('quorate doctor').stdout}") from None

    def wait_until_complete(self) -> None:
        self.wait("every service runs", lambda: bool(owners := self.owners()) and all(owners.values()))


class PacemakerCluster(Cluster):
    """The same machines under Pacemaker, which does not start at boot."""

    def form(self, *parts: tuple[str, str]) -> None:
        members = list(self.machines.values())
        for machine in members:
            pacemaker.prepare(machine, members)
            self.admit(machine.name)
        self.wait("Pacemaker's nodes are online", lambda: pacemaker.online(members[0]) == set(self.machines))
        pacemaker.configure(members[0], members, *parts)

    def owners(self) -> dict[str, str | None]:
        return pacemaker.owners(self.machines[self.asked])

    def report(self) -> str:
        return self.machines[self.asked].attempt("crm_mon --one-shot --inactive --show-node-attributes").stdout

    def switch_over(self, clone: str, node: str) -> None:
        resource = f"crm_resource --resource {clone}"
        self.machines[self.asked].run(f"{resource} --move --promoted --node {node}; crm_resource --wait; {resource} --clear")

    def scored(self, resource: str) -> set[str]:
        nodes = pacemaker.status(self.machines[self.asked]).iterfind("node_attributes/node")
        return {node.attrib["name"] for node in nodes
                for score in node.iterfind(f"attribute[@name='master-{resource}']") if int(score.attrib["value"]) > 0}

    def admit(self, node: str) -> None:
        self.machines[node].run("systemctl start pacemaker")


def _holds(condition: Callable[[], bool]) -> bool:
    try:
        return condition()
    except OSError:
        return False


def responds() -> bool:
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{clone_setup.SITE_ADDRESS}/", timeout=1) as page:
        return bool(page.status == 200)


def address_follows_nginx(cluster: Cluster) -> None:
    old = cluster.machines[cluster.owner("service:site")]
    cluster.wait("the site responds", responds)
    old.run("systemctl mask --runtime nginx; systemctl kill --signal KILL nginx")
    cluster.wait("the address moves", lambda: cluster.owners().get("service:site") not in (None, old.name) and responds())
    old.run("systemctl unmask --runtime nginx")
    cluster.wait_until_complete()
    cluster.quorate("disable clone:proxy")
    if running := [name for name, owner in cluster.owners().items() if owner and ("proxy" in name or "site" in name)]:
        raise Failure(f"still running after the clone was disabled: {running}")
    cluster.quorate("enable clone:proxy")
    cluster.wait("the site responds", responds)


def service_follows_ping(cluster: Cluster) -> None:
    old = cluster.machines[cluster.owner("service:mail")]
    rule = f"to {clone_setup.UPLINK_ADDRESS} ipproto icmp prohibit"
    old.run(f"ip rule add {rule}")
    try:
        cluster.wait("mail moves", lambda: cluster.owners().get("service:mail") not in (None, old.name))
    finally:
        old.run(f"ip rule delete {rule}")


def switchover(cluster: Cluster, database: Database, old: str) -> None:
    cluster.switch_over(database.clone, next(name for name in NAMES if name != old))


def kill(cluster: Cluster, database: Database, old: str) -> None:
    pid_file = f"{clone_setup.DATA}/postmaster.pid" if isinstance(database, Postgres) else "/run/redis/redis-server.pid"
    cluster.machines[old].run(f"pid=$(head -n 1 {pid_file}); kill -KILL $pid $(pgrep --parent $pid)")


def partition(cluster: Cluster, database: Database, old: str) -> None:
    """The clients still reach the old primary until it is fenced. A PostgreSQL primary that crashed must be copied again."""
    has_ledger = cluster.owner("primary:ledger") == old
    peers = [name for name in NAMES if name != old]
    cluster.asked = peers[0]
    for peer in peers:
        network.drop_between(old, peer)
    try:
        cluster.wait("another instance is promoted", lambda: cluster.owners().get(f"primary:{database.clone}") in peers)
    finally:
        network.heal()
    cluster.wait(f"{old} is switched on", lambda: cluster.machines[old].attempt("true").returncode == 0)
    cluster.machines[old].await_boot()
    cluster.wait("PostgreSQL has a primary", lambda: cluster.owners().get("service:ledger-ip") in peers)
    if has_ledger or isinstance(cluster, PacemakerCluster):
        say(f"  copying the ledger to {old}")
        clone_setup.copy_database(cluster.machines[old], Postgres.address)
    cluster.admit(old)


def standby_loses_power(cluster: Cluster) -> None:
    """Its agent refuses to stop the crashed standby, and yet the node must join without help."""
    cluster.asked = cluster.owner("primary:ledger")
    victim = next(machine for name, machine in cluster.machines.items() if name != cluster.asked)
    boots = victim.boots
    victim.lose_power()
    cluster.wait("its instance is down", lambda: cluster.owners().get(f"clone:ledger@{victim.name}", "") is None)
    victim.restore_power()
    cluster.wait_until_complete()
    if victim.boots > boots + 1:
        raise Failure(f"{victim.name} rebooted itself")


def under_load(fault: Callable[[Cluster, Database, str], None], database: Database, cluster: Cluster) -> None:
    old, load = cluster.owner(f"primary:{database.clone}"), Load(database)
    try:
        _await_writes(cluster, load)
        _await_replicas(cluster, database, load)
        cluster.wait("each instance has a score", lambda: cluster.scored("pg" if isinstance(database, Postgres) else "redis") == set(NAMES))
        fault(cluster, database, old)
        _await_writes(cluster, load)
        cluster.wait_until_complete()
        _await_writes(cluster, load)
        _await_replicas(cluster, database, load)
    finally:
        load.stop()
    lost, primaries = set(load.acknowledged) - database.numbers(database.address), load.primaries()
    say(f"  longest pause {load.longest_pause():.1f} s; {len(load.acknowledged)} writes, {len(lost)} lost; primaries: {primaries}")
    if len(primaries) > 2 or (fault is not kill and len(primaries) < 2):
        raise Failure(f"writable in this order: {primaries}")
    if lost and (isinstance(database, Postgres) or fault is not partition):  # Redis replicates asynchronously
        raise Failure(f"{len(lost)} acknowledged writes are lost")


def _await_writes(cluster: Cluster, load: Load) -> None:
    wanted = len(load.acknowledged) + 10
    cluster.wait("writes are acknowledged", lambda: len(load.acknowledged) >= wanted)


def _await_replicas(cluster: Cluster, database: Database, load: Load) -> None:
    newest = max(load.acknowledged.copy())
    cluster.wait("all instances have the data", lambda: all(newest in database.numbers(address) for address in ADDRESSES.values()))


STORIES: dict[str, Callable[[Cluster], None]] = {
    "nginx": address_follows_nginx,
    "ping": service_follows_ping,
    **{
        f"{name}-{fault.__name__}": partial(under_load, fault, database)
        for fault in (switchover, kill, partition) for name, database in (("postgres", Postgres()), ("redis", Redis()))
    },
    "standby-power": standby_loses_power,
}


def play(bed: Testbed, names: list[str]) -> None:
    clone_setup.set_up(bed)
    cluster = Cluster(bed)
    _play(cluster, names)
    cluster.wait_for_doctor()
    say(f"{len(names)} stories passed")


def play_with_pacemaker(bed: Testbed, names: list[str]) -> None:
    """The stories of the databases, to compare the pauses."""
    cluster = PacemakerCluster(bed)
    bed.on_each(Machine.await_boot)
    if not cluster.owners():
        clone_setup.create_databases(*bed.servers)
        cluster.form(pacemaker.LEDGER, pacemaker.CACHE)
    _play(cluster, [name for name in names if name.startswith(("postgres", "redis"))])


def _play(cluster: Cluster, names: list[str]) -> None:
    for name in names:
        cluster.wait_until_complete()
        say(f"story {name}")
        STORIES[name](cluster)
