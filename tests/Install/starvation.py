"""What hangs is restarted, and what is slow or has files of the wrong owner keeps its data."""

import contextlib
import subprocess
import time
from functools import partial

import faults
from engines import ENGINES
from machine import Machine
from process_faults import time_takeover
from scene import Scene
from shell import run

RESTART_SECONDS_MAX = 150  # the node's WatchdogSec, and a start
TAKEOVER_RATIO_MAX = 2.5  # leaves room for the fence delay, which only one server of a pair has
BURNERS_PER_PROCESSOR = 6
OVERLOAD_SECONDS = 180
OUTAGE_SECONDS = 300  # longer than a round of the daemons may last
DISCARDS, RESTARTS = "replacing the data of", "Watchdog timeout"


def _forbid(scene: Scene, *texts: str) -> None:
    search = f"journalctl --merge --since=@{time.time():.0f} | grep -E '{'|'.join(texts)}'"
    scene.final_checks.append(lambda: "".join(server.attempt(search).stdout for server in scene.testbed.servers) or None)


def _hang(scene: Scene, machine: Machine, *units: str) -> None:
    show = f"systemctl show --value --property=MainPID {' '.join(f'quorate-{unit}' for unit in units)}"
    hung = set(machine.run(show).split()) - {"0"}
    boots = machine.boots
    machine.run(f"kill -STOP {' '.join(hung)}")
    scene.judge.expect(
        f"restart of {', '.join(units)}",
        lambda: "one still hangs" if machine.boots == boots and hung & set(machine.attempt(show).stdout.split()) else None,
        RESTART_SECONDS_MAX)


def hung_replicas(scene: Scene) -> None:
    """The replicas of a standby hang. When the primary's machine fails later, the takeover takes the usual time."""
    judge = scene.judge
    usual = time_takeover(scene, scene.roles["primary"])
    judge.expect_recovery()
    _hang(scene, judge.redundancy.roles()["standby"], "quorum", "scheduler")
    judge.expect_recovery()
    judge.spread_services()
    if (seconds := time_takeover(scene, judge.redundancy.roles()["primary"])) > TAKEOVER_RATIO_MAX * usual:
        judge.report(f"the takeover took {seconds:.1f} s, and {usual:.1f} s before the replicas hung")


def hang(unit: str, scene: Scene) -> None:
    victim = scene.server_victim()
    if unit == "proxy":
        unit = "pair" if scene.layout.has_two_servers else "repair" if scene.testbed.has_broker_cluster() else "amqp"
    if unit not in ("node", "pair"):
        scene.judge.touch()
    _hang(scene, victim, unit)


def long_outage(scene: Scene) -> None:
    """No daemon is restarted while the database and the brokers hang."""
    _forbid(scene, RESTARTS)
    engines = "quorate-postgresql quorate-rabbitmq"
    scene.testbed.on_each(lambda each: each.run(f"systemctl stop quorate-repair; systemctl kill -s STOP {engines}"), scene.layout.servers)
    scene.judge.hold(OUTAGE_SECONDS)
    scene.testbed.on_each(lambda each: each.run(f"systemctl kill -s CONT {engines}; systemctl start quorate-repair"), scene.layout.servers)


def overloaded_boot(scene: Scene) -> None:
    """All machines boot while other processes take most of the processor time."""
    scene.judge.touch(*scene.layout.members)
    scene.testbed.on_each(Machine.lose_power, scene.layout.members)
    _forbid(scene, DISCARDS, RESTARTS)
    scene.testbed.on_each(Machine.restore_power, scene.layout.members)
    with contextlib.ExitStack() as burners:
        for _ in range(BURNERS_PER_PROCESSOR * int(run("nproc"))):
            command = "timeout", f"{OVERLOAD_SECONDS}", "sha256sum", "/dev/zero"
            burners.callback(burners.enter_context(subprocess.Popen(command, start_new_session=True)).terminate)
        scene.judge.hold(OVERLOAD_SECONDS)


def starved_machine(scene: Scene) -> None:
    victim = scene.server_victim()
    _forbid(scene, f"{DISCARDS} RabbitMQ")
    victim.set_starved(True)
    try:
        scene.hold(45, 120)
    finally:
        victim.set_starved(False)


def wrong_owner(scene: Scene) -> None:
    """As after root has copied the files."""
    victim = scene.victim("standby")
    scene.judge.touch()
    _forbid(scene, DISCARDS)
    for engine in (ENGINES["postgres"], ENGINES["rabbitmq"]):
        victim.run(f"systemctl stop {engine.unit}; chown -R root: {engine.data}; systemctl start --no-block {engine.unit}")


FAMILIES: tuple[dict[str, faults.Fault], ...] = (
    {f"hang-{unit}": partial(hang, unit) for unit in ("quorum", "scheduler", "repair", "proxy", "node")},
    {"starved-machine": starved_machine},
)
INCIDENTS = {"hung-replicas": hung_replicas, "long-outage": long_outage, "overloaded-boot": overloaded_boot, "wrong-owner": wrong_owner}
