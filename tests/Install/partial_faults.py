"""Faults that leave every machine alive: one port, one path, one reader, one clock."""

import base64
import contextlib
import shutil
import time
from collections.abc import Iterator
from pathlib import Path

import network
from api import AMQP_DIRECT_PORT, AMQP_PORT, ETCD_PORT, PATRONI_PORT, SCHEDULER_PORT
from doctor import DOCTOR_SECONDS_MAX
from faults import Fault
from guest import SLOW_CLOCK
from layout import STEADY_SERVICES
from machine import Machine
from scene import Scene
from shell import Failure, run, say
from standby_brokers import observer_channel

DATABASE_PORT, QUORUM_PORT, ETCD_PEER_PORT, PAIR_PORT = 5442, 8081, 2390, 8085
RECOVERY_SECONDS_MAX = 30
DOCTOR_SECONDS = 10
FULL_QUEUE = "observer.full"
EVENTS = ("ServiceTransitioned", "MembershipChanged", "CommandAnswered", "MessageRaised", "FenceAttempted")
LARGE_PACKETS = "meta length gt 1000"
CLOCK_DROP_IN = "/run/systemd/system/quorate-scheduler.service.d/clock.conf"


@contextlib.contextmanager
def _healed_afterwards() -> Iterator[None]:
    try:
        yield
    finally:
        network.heal()


def _service_off(scene: Scene, machine: Machine) -> str:
    return next(service for service in STEADY_SERVICES if scene.judge.witness.node_of(service) != machine.name)


def _allow_switchover(scene: Scene) -> None:
    """An earlier story may have used the one switchover in ten minutes."""
    key = base64.b64encode(b"/service/quorate/quorate_resigned").decode()
    scene.judge.api.request(scene.roles["primary"], ETCD_PORT, "/v3/kv/deleterange", {"key": key})


def _expect_finding(scene: Scene, console: Machine, *texts: str) -> None:
    """One run of doctor must print the texts, and fail."""
    began = time.monotonic()
    result = console.attempt("quorate doctor", seconds=DOCTOR_SECONDS_MAX)
    seconds, output = time.monotonic() - began, " ".join(result.stdout.split())
    scene.judge.times.append(f"doctor {seconds:.0f} s")
    if not result.returncode or seconds > DOCTOR_SECONDS or any(text not in output for text in texts):
        raise Failure(f"doctor exits with {result.returncode} after {seconds:.0f} s, and should say {texts}:\n{result.stdout}")


def closed_port(scene: Scene) -> None:
    """The primary's machine drops what comes to the database's port. A service on another node crashes, and must be recovered."""
    primary = scene.roles["primary"]
    _allow_switchover(scene)
    with _healed_afterwards():
        network.drop_port(primary.name, DATABASE_PORT, scene.others(primary))
        scene.crash_service(_service_off(scene, primary), RECOVERY_SECONDS_MAX)
        scene.judge.expect_text(primary, "quorate doctor", f"to port {DATABASE_PORT} of {primary.name}", must_fail=True)


def reloaded_firewall(scene: Scene) -> None:
    """Both standbys refuse new connections to the database. doctor must say so before a failover needs them."""
    primary, standbys = scene.roles["primary"], scene.others(scene.roles["primary"])
    scene.expect_same_primary()
    with _healed_afterwards():
        for standby in standbys:
            network.drop_port(standby, DATABASE_PORT, set(scene.layout.servers) - {standby}, is_only_new=True)
        _expect_finding(scene, primary, *(
            f"{source} cannot open a new connection to port {DATABASE_PORT} of {standby}"
            for standby in standbys for source in scene.layout.servers if source != standby))
        scene.judge.expect_text(primary, "quorate status", f"cannot open a new connection to port {DATABASE_PORT}")


def closed_broker(scene: Scene) -> None:
    """The active broker's machine refuses new connections to it. Another broker must become active."""
    active = scene.testbed.machines[scene.testbed.servers[0].active_broker() or ""]
    with _healed_afterwards():
        network.drop_port(active.name, AMQP_DIRECT_PORT, scene.others(active), is_only_new=True)
        scene.judge.expect("another broker", lambda: "it is active" if active.active_broker() == active.name else None, 60)
        scene.crash_service(_service_off(scene, active), RECOVERY_SECONDS_MAX)


def blocked_standby(scene: Scene) -> None:
    """Only one server cannot reach the database. Nothing moves, and its scheduler must not keep the others' commands."""
    primary, standby = scene.roles["primary"], scene.roles["standby"]
    scene.expect_same_primary()
    with _healed_afterwards():
        network.drop_port(primary.name, DATABASE_PORT, [standby.name])
        scene.judge.hold(20)
        for _ in range(9):
            primary.run("quorate unfreeze web --wait 5")
        scene.crash_service(_service_off(scene, primary), RECOVERY_SECONDS_MAX)


def full_subscriber(scene: Scene) -> None:
    """An observer's queue is full and rejects events. Commands must not wait for it, and the operator must learn its name."""
    console, service = scene.testbed.servers[0], next(iter(STEADY_SERVICES))
    broker = next(server for server in scene.testbed.servers if server.succeeds(f"ss -Hltn sport = {AMQP_PORT} | grep ."))
    with observer_channel(broker) as channel:
        channel.queue_declare(FULL_QUEUE, durable=True, arguments={"x-max-length": 5, "x-overflow": "reject-publish"})
        for event in EVENTS:
            channel.queue_bind(FULL_QUEUE, event)
    try:
        with scene.judge.excusing(service):
            for _ in range(3):
                console.run(f"quorate restart {service} --wait 10")
        scene.crash_service(service, RECOVERY_SECONDS_MAX)
        scene.judge.expect_text(console, "quorate status", f"{FULL_QUEUE} is full")
        _expect_finding(scene, console, f"{FULL_QUEUE} is full")
        policies = (server.run("quorate-rabbitmqctl list_operator_policies") for server in scene.testbed.servers)
        if not any("quorate-subscribers" in names for names in policies):
            raise Failure("no policy bounds the queue")
    finally:
        with observer_channel(broker) as channel:
            channel.queue_delete(FULL_QUEUE)


def wrong_clock(scene: Scene) -> None:
    """One scheduler's time of day is an hour off. No command may fail, and the clock must get a finding."""
    judge, victim = scene.judge, scene.testbed.machines[scene.random.choice(scene.layout.servers)]
    library = Path(SLOW_CLOCK["LD_PRELOAD"])
    if not library.exists():
        run("apt-get", "install", "--yes", "libfaketime")
    shutil.copy(library, victim.root / "usr/local/lib")
    restart = "systemctl daemon-reload; systemctl restart quorate-scheduler"
    try:
        for offset in ("+1h", "-1h"):
            say(f"  the scheduler on {victim.name} has the time {offset}")
            victim.run(f"install -D -m 644 /dev/stdin {CLOCK_DROP_IN}; {restart}", stdin=(
                f"[Service]\nEnvironment=LD_PRELOAD=/usr/local/lib/{library.name} FAKETIME={offset}\n"
                "Environment=FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1\n"))
            before = set(judge.client.acknowledged)
            for scheduler in scene.layout.servers:
                with judge.client.hurrying([scheduler]):
                    judge.hold(30 / len(scene.layout.servers))
            codes = [code for request, code in dict(judge.client.acknowledged).items() if request not in before]
            say(f"  {codes.count(0)} of {len(codes)} commands succeeded")
            if failed := [code for code in codes if code]:
                raise Failure(f"{len(failed)} commands failed with the codes {set(failed)}")
            judge.expect_text(scene.testbed.servers[0], "quorate status", f"The clock of scheduler-{victim.name} is 3")
    finally:
        victim.run(f"rm -f {CLOCK_DROP_IN}; {restart}")


def _endure(scene: Scene) -> None:
    """Three servers must keep working during the fault. Two servers may settle it by fencing one."""
    if scene.layout.has_two_servers:
        scene.allow_one_loser()
    scene.hold(10, 25)
    if not scene.layout.has_two_servers:
        scene.judge.expect_service()


def blocked_port(scene: Scene) -> None:
    """One machine drops one port, for one other machine or for all."""
    own = (PAIR_PORT, AMQP_PORT) if scene.layout.has_two_servers else (AMQP_DIRECT_PORT,)
    port = scene.random.choice((DATABASE_PORT, DATABASE_PORT, QUORUM_PORT, ETCD_PEER_PORT, PATRONI_PORT, SCHEDULER_PORT, *own))
    target = scene.roles[scene.random.choice(("primary", *scene.layout.server_roles))]
    sources = scene.random.sample(others := scene.others(target), scene.random.randint(1, len(others)))
    is_only_new = scene.random.choice((True, False, False))
    say(f"  {target.name} drops {'new' if is_only_new else 'all'} connections to port {port} from {' and '.join(sources)}")
    _allow_switchover(scene)
    with _healed_afterwards():
        network.drop_port(target.name, port, sources, is_only_new=is_only_new)
        _endure(scene)


def blocked_path(scene: Scene) -> None:
    """Two machines lose each other, in one direction or both. Either may lose its services."""
    one, other = scene.random.sample(scene.layout.members, 2)
    is_one_way = scene.random.choice((True, False))
    say(f"  dropping what {one} sends to {other}{'' if is_one_way else ', and back'}")
    scene.judge.touch(one, other)
    with _healed_afterwards():
        network.drop_between(one, other, received=not is_one_way)
        _endure(scene)


def _impair(scene: Scene, condition: str, role: str | None = None, direction: str | None = None) -> None:
    victim, direction = scene.victim(role), direction or scene.random.choice(("sent", "received", "sent or received"))
    say(f"  dropping packets that are {direction}")
    _allow_switchover(scene)
    with _healed_afterwards():
        network.drop_some(victim.name, condition, sent="sent" in direction, received="received" in direction)
        _endure(scene)


def deaf_primary(scene: Scene) -> None:
    """The primary's machine receives no heartbeats, which are large, but its commits are confirmed. The others must keep their services."""
    _impair(scene, LARGE_PACKETS, "primary", "received")


def small_mtu(scene: Scene) -> None:
    """Large packets are lost on one machine's link, so that connections open and data does not flow."""
    _impair(scene, LARGE_PACKETS)


def slow_peer(scene: Scene) -> None:
    """One machine's link loses some packets."""
    percent = scene.random.choice((2, 5, 10))
    say(f"  losing {percent}% of the packets")
    _impair(scene, f"numgen random mod 100 lt {percent}")


OF_THREE_SERVERS: dict[str, Fault] = {
    "closed-port": closed_port, "reloaded-firewall": reloaded_firewall, "closed-broker": closed_broker, "blocked-standby": blocked_standby,
    "deaf-primary": deaf_primary,
}
RANDOM: dict[str, Fault] = {"blocked-port": blocked_port, "blocked-path": blocked_path, "small-mtu": small_mtu, "slow-peer": slow_peer}
