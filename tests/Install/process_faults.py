"""Faults of Quorate's own processes, on machines that keep running."""

import contextlib
import re
import signal
import threading
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager
from functools import partial

import witness
from api import AMQP_PORT
from faults import Fault
from installation import AGENT
from layout import SHARED_MOUNT, STEADY_SERVICES, THREE
from machine import Machine
from scene import Scene
from shell import Failure, attempt, say

Impairment = Callable[[Machine], AbstractContextManager[None]]
REPLICAS = ("quorum", "scheduler")
DAEMONS = (*REPLICAS, "executor")
DELAY_SECONDS_MAX = 10  # of a takeover, by one impaired replica


def send(machine: Machine, daemon: str, name: str) -> bool:
    """Returns false if the daemon is not running. The kernel keeps 15 characters of a program's name."""
    return machine.succeeds(f"pkill -{name} -x {f'quorate-{daemon}'[:15]}")


@contextlib.contextmanager
def paused(daemon: str, machine: Machine) -> Iterator[None]:
    if not send(machine, daemon, "STOP"):
        raise Failure(f"quorate-{daemon} does not run on {machine.name}")
    try:
        yield
    finally:
        send(machine, daemon, "CONT")


@contextlib.contextmanager
def frozen(machine: Machine) -> Iterator[None]:
    """Safe only with a fence device, because the guard stands still too."""
    if not machine.is_running:
        raise Failure(f"{machine.name} is off")
    machine.signal_all(signal.SIGSTOP)
    try:
        yield
    finally:
        with contextlib.suppress(FileNotFoundError):  # it has been fenced
            machine.signal_all(signal.SIGCONT)


@contextlib.contextmanager
def without_bus(daemon: str, is_deaf: bool, machine: Machine) -> Iterator[None]:
    """Drops one direction of the daemon's connections to the broker. A new connection works for up to half a second."""
    inside, is_over = ("nsenter", f"--target={machine.pid}", "--net"), threading.Event()
    own, broker = ("dport", "sport") if is_deaf else ("sport", "dport")

    def drop() -> bool:
        sockets = attempt(*inside, "ss", "-Htnp", "dport", f"{AMQP_PORT}").stdout
        ports = re.findall(rf':(\d+) +\S+ +users:\(\("{f"quorate-{daemon}"[:15]}"', sockets)
        return bool(ports) and not attempt(*inside, "nft", "--file", "-", stdin=f"""table inet bus {{
            set ports {{ type inet_service; elements = {{ {", ".join(ports)} }}; }}
            chain drops {{ type filter hook {"input" if is_deaf else "output"} priority 0; }}
            }}
            flush chain inet bus drops
            add rule inet bus drops tcp {own} @ports tcp {broker} {AMQP_PORT} drop
            """).returncode

    def follow() -> None:
        while not is_over.wait(0.5):
            drop()

    if not drop():
        raise Failure(f"cannot cut a connection of quorate-{daemon} on {machine.name} to a broker")
    follower = threading.Thread(target=follow, daemon=True)
    follower.start()
    try:
        yield
    finally:
        is_over.set()
        follower.join()
        attempt(*inside, "nft", "delete", "table", "inet", "bus")


IMPAIRMENTS: dict[str, Impairment] = {
    **{f"pause-{daemon}": partial(paused, daemon) for daemon in REPLICAS},
    **{f"{kind}-{daemon}": partial(without_bus, daemon, kind == "deaf") for kind in ("deaf", "mute") for daemon in REPLICAS},
}


def kill(daemon: str, scene: Scene) -> None:
    victim = scene.server_victim()
    if daemon in REPLICAS:
        scene.judge.touch()
    if not send(victim, daemon, "KILL"):
        raise Failure(f"quorate-{daemon} does not run on {victim.name}")
    scene.hold(5, 10)
    scene.judge.expect_service()


def impair_node(impairment: Impairment, scene: Scene) -> None:
    with impairment(scene.server_victim()):
        scene.hold(5, 30)
    scene.judge.expect_service()


def impair_replica(impairment: Impairment, scene: Scene) -> None:
    """No service stops. With three servers, a standby's machine is lost with and without the fault, which must hardly delay that."""
    judge, victim = scene.judge, scene.server_victim()
    lost = [scene.roles[role] for role in THREE.roles[1:] if scene.layout == THREE and scene.roles[role] is not victim][:1]
    usual = [time_takeover(scene, machine) for machine in lost]
    judge.expect_redundancy()
    judge.spread_services()
    judge.touch()
    with impairment(victim):
        for machine, seconds in zip(lost, usual, strict=True):
            if (delay := time_takeover(scene, machine) - seconds) > DELAY_SECONDS_MAX:
                judge.report(f"one impaired replica delayed a takeover by {delay:.1f} s")
        scene.hold(20, 60)
        judge.expect_service()


def time_takeover(scene: Scene, machine: Machine) -> float:
    scene.judge.touch(machine.name)
    lost_at = witness.now()
    machine.lose_power()
    scene.judge.expect_service([machine.name])
    machine.restore_power()
    if (seconds := scene.judge.witness.first_start_after(lost_at)) is None:
        raise Failure(f"{machine.name} had no service to take over")
    say(f"  the takeover of {machine.name} took {seconds:.1f} s")
    return seconds


def second_owner(scene: Scene) -> None:
    """Breaks the first rule on purpose, to show that the judge notices."""
    service, home = next(iter(STEADY_SERVICES.items()))
    other = next(server for server in scene.testbed.servers if server.name != home)
    other.attempt(f"OCF_RESKEY_name={service} OCF_RESKEY_directory={SHARED_MOUNT}/witness {AGENT} start")


FAMILIES: tuple[dict[str, Fault], ...] = (
    {f"kill-{daemon}": partial(kill, daemon) for daemon in DAEMONS},
    {"pause-executor": partial(impair_node, partial(paused, "executor")), "pause-machine": partial(impair_node, frozen)},
    {name: partial(impair_replica, impairment) for name, impairment in IMPAIRMENTS.items()},
)
