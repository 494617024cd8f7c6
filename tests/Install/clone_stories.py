"""Clones with Debian's unchanged agents, judged by their clients."""

import statistics
import urllib.request
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

import clone_setup
import network
from clone_clusters import Cluster, PacemakerCluster
from clone_setup import DATABASES, LEDGER, Pgsql, Replicated
from databases import Load
from layout import ADDRESSES, NAMES, STATE
from machine import Machine
from shell import Failure, say
from story import Stage

Fault = Callable[[Cluster, Replicated, str], None]
DEPLOYED = STATE / "clones"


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
    old = cluster.machines[cluster.owner("service:relay")]
    rule = f"to {clone_setup.UPLINK_ADDRESS} ipproto icmp prohibit"
    old.run(f"ip rule add {rule}")
    try:
        cluster.wait("relay moves", lambda: cluster.owners().get("service:relay") not in (None, old.name))
    finally:
        old.run(f"ip rule delete {rule}")


def switchover(cluster: Cluster, database: Replicated, old: str) -> None:
    cluster.switch_over(database.client.clone, min(cluster.scored(database.resource) - {old}))


def kill(cluster: Cluster, database: Replicated, old: str, signal: str = "KILL") -> None:
    cluster.machines[old].run(f"""pid=$(head -n 1 {database.pid_file}); kill -STOP $pid
        pkill -{signal} --parent $pid || true; kill -{signal} $pid""")


def hang(cluster: Cluster, database: Replicated, old: str) -> None:
    """Most agents cannot stop such a process, so its machine is fenced."""
    kill(cluster, database, old, "STOP")


def partition(cluster: Cluster, database: Replicated, old: str) -> None:
    """The clients still reach the old primary until it is fenced. It boots after the failover, whose processors it would share."""
    cluster.machines[old].delay_next_boot()
    for peer in set(NAMES) - {old}:
        network.drop_between(old, peer)
    try:
        cluster.wait(f"{old} is fenced", lambda: not cluster.machines[old].is_running)
    finally:
        network.heal()


def shutdown(cluster: Cluster, database: Replicated, _: str) -> None:
    """All machines shut down at once, and boot."""
    cluster.bed.on_each(Machine.shut_down)
    cluster.bed.on_each(Machine.restore_power)
    cluster.bed.on_each(Machine.await_boot)
    _prepare(cluster, DATABASES)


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


def under_load(fault: Fault, databases: tuple[Replicated, ...], cluster: Cluster) -> float:
    """Returns the longest pause between two acknowledged writes."""
    old = cluster.owner(f"primary:{databases[0].client.clone}")
    cluster.asked = next(name for name in NAMES if name != old)
    if fault in (hang, partition):
        cluster.wait_for_doctor()
    loads = {database: Load(database.client) for database in databases}
    try:
        for database, load in loads.items():
            _await_replicas(cluster, database, load)
        fault(cluster, databases[0], old)
        for load in loads.values():
            _await_writes(cluster, load)
        if fault is not shutdown:
            _readmit(cluster, databases[0], cluster.machines[old], fault)
        cluster.wait_until_complete()
        for database, load in loads.items():
            _await_replicas(cluster, database, load)
    finally:
        for load in loads.values():
            load.stop()
    return max(_judge(fault, database, load) for database, load in loads.items())


def _judge(fault: Fault, database: Replicated, load: Load) -> float:
    lost, primaries = set(load.acknowledged) - database.client.numbers(database.client.address), load.primaries()
    say(f"  {database.agent}: longest pause {load.longest_pause():.1f} s; {len(load.acknowledged)} writes, {len(lost)} lost; "
        f"primaries: {primaries}")
    if load.has_overlap() or (len(primaries) > 2 and fault is not shutdown) or (len(primaries) < 2 and fault in (switchover, partition)):
        raise Failure(f"writable in this order: {primaries}")
    if lost and (database.is_synchronous or fault not in (partition, hang)):
        raise Failure(f"{len(lost)} acknowledged writes are lost")
    return load.longest_pause()


def _readmit(cluster: Cluster, database: Replicated, old: Machine, fault: Fault) -> None:
    """Does what the database asks of its operator after the primary was replaced."""
    if fault is partition:
        old.restore_power()
    cluster.wait(f"{old.name} is switched on", partial(_responds, old))
    old.await_boot()
    cluster.await_node(old.name)
    is_replaced = cluster.owner(f"primary:{database.client.clone}") != old.name
    if is_replaced and fault.__name__ in database.copied_after:
        cluster.command_instance("disable", database.client.clone, old.name)
        database.copy(old, database.client.address)
        cluster.command_instance("enable", database.client.clone, old.name)
    cluster.admit(old.name)


def _responds(machine: Machine) -> bool:
    return machine.attempt("true").returncode == 0


def _await_writes(cluster: Cluster, load: Load) -> None:
    wanted = len(load.acknowledged) + 10
    cluster.wait("writes are acknowledged", lambda: len(load.acknowledged) >= wanted)


def _await_replicas(cluster: Cluster, database: Replicated, load: Load) -> None:
    _await_writes(cluster, load)
    newest, candidates = max(load.acknowledged.copy()), 2 if database.agent == "pgsql" else len(NAMES)
    cluster.wait("all instances have the data", lambda: all(newest in database.client.numbers(host) for host in ADDRESSES.values()))
    cluster.wait("the replicas have scores", lambda: len(cluster.scored(database.resource)) >= candidates)


def _prepare(cluster: Cluster, databases: tuple[Replicated, ...]) -> None:
    for database in databases:
        if cluster.bed.servers[0].attempt(f"test -e {database.data}").returncode != 0:
            database.create(*cluster.bed.servers)
        if isinstance(database, Pgsql):
            cluster.bed.on_each(database.unlock)


@dataclass(frozen=True)
class Story:
    databases: tuple[Replicated, ...]
    play: Callable[[Cluster], float | None]
    timeout: int = 60  # of the agent's actions, in seconds; as in pacemaker.configure


STORIES = {
    "nginx": Story((), address_follows_nginx),
    "ping": Story((), service_follows_ping),
    "standby-power": Story((LEDGER,), standby_loses_power),
    **{f"{database.agent}-{fault.__name__}": Story((database,), partial(under_load, fault, (database,)), 15 if fault is hang else 60)
       for database in DATABASES for fault in list[Fault]([switchover, kill, hang, partition])},
    "shutdown": Story(DATABASES, partial(under_load, shutdown, DATABASES)),
}
COMPARED = [f"{agent}-{fault}" for agent in ("pgsqlms", "redis") for fault in ("switchover", "kill", "partition")]


def play(name: str, stage: Stage) -> None:
    with stage.judge.client.paused():  # the pauses are compared with those under Pacemaker, which gets no commands
        _play(Cluster(stage.bed), STORIES[name], stage.options.runs)
    stage.judge.expect_recovery()


def play_with_pacemaker(name: str, stage: Stage) -> None:
    _play(PacemakerCluster(stage.bed), STORIES[name], stage.options.runs)


def _play(cluster: Cluster, story: Story, runs: int) -> None:
    wanted = f"{[database.agent for database in story.databases]} {story.timeout}"
    if not DEPLOYED.exists() or DEPLOYED.read_text() != wanted:
        _prepare(cluster, story.databases)
        cluster.deploy(story.databases, story.timeout)
        DEPLOYED.write_text(wanted)
        cluster.owner(f"primary:{story.databases[-1].client.clone}" if story.databases else "service:site")
    cluster.wait_until_complete()
    if pauses := [pause for _ in range(runs) if (pause := story.play(cluster)) is not None]:
        say(f"  median {statistics.median(pauses):.1f} s, slowest {max(pauses):.1f} s")
    cluster.wait_for_doctor()
