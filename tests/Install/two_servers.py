"""Incidents of the layouts with two servers."""

import contextlib
from collections.abc import Collection
from pathlib import Path

import fencing
import network
import witness
from api import PATRONI_PORT
from installation import operate
from layout import PAIR, STEADY_SERVICES, WITNESS_ROLE, WITNESS_SERVICES
from machine import Machine
from scene import Scene
from shell import Failure, say

OFF_SECONDS = 3  # until the records of a machine's services are too old to count
UNFENCED_SECONDS = 20  # longer than a takeover with a fence delay
STALE_SECONDS = 25
WITNESS_ABSENCE_SECONDS = 25  # Patroni's ttl and a loop
WITNESS_MB_MAX = 80
SLOW_STOP = Path("/run/systemd/system/quorate-postgresql.service.d/slow-stop.conf")
NOT_ON_A_WITNESS = "quorate-{node,scheduler,rmtab,postgresql,rabbitmq,repair,pair}.service"


def fence_race(scene: Scene) -> None:
    """The servers lose each other, but both reach the fence device and the witness."""
    judge, switched_off = scene.judge, scene.watch_fence_device()
    losers = []
    if scene.layout == PAIR and not scene.testbed.fence_device.quality.failure_rate:  # a failed attempt can lose the race
        delays = fencing.delays(scene.roles["primary"], scene.layout)
        losers = [min(delays, key=delays.__getitem__)]
        say(f"  the fence delays are {delays}, so {losers[0]} must lose")
        judge.touch(*losers)
        scene.expect_switched_off(*losers)
    else:
        scene.allow_one_loser()
    network.drop_between(scene.roles["primary"].name, scene.roles["standby"].name)
    if scene.layout == PAIR:
        losers = sorted(scene.await_fencing(switched_off))
    else:
        judge.hold(UNFENCED_SECONDS)
    judge.expect_service(losers)
    scene.hold(5, 20)  # the loser boots, and must not fence back
    judge.expect_service(losers)
    network.heal()


def stopping_standby(scene: Scene) -> None:
    """The stop of the standby's Patroni is slow, as it is without etcd. Commits need the resignation, which must not wait for it."""
    standby = scene.roles["standby"]
    scene.forbid_fencing()
    standby.run(f"""mkdir -p {SLOW_STOP.parent}; printf '[Service]\\nExecStopPost=/bin/sleep 600\\nTimeoutStopSec=600\\n' >{SLOW_STOP}
        systemctl daemon-reload; systemctl stop --no-block quorate-postgresql
        until [[ $(systemctl show --value --property SubState quorate-postgresql) == stop-post ]]; do sleep 0.1; done""")
    try:
        scene.judge.expect_service()
    finally:
        standby.run(f"""rm {SLOW_STOP}; systemctl kill quorate-postgresql; systemctl daemon-reload
            systemctl restart --no-block quorate-postgresql""")


def lost_fence_device(scene: Scene) -> None:
    """Nothing may move until the device returns or an operator confirms that the lost server is off."""
    judge, victim = scene.judge, scene.server_victim()
    survivor = scene.peer(victim)
    own_services = [service for service in STEADY_SERVICES if judge.witness.node_of(service) == survivor.name]
    network.drop_fence_device()
    lost_at = witness.now()
    victim.lose_power()
    judge.hold(UNFENCED_SECONDS)
    _forbid_starts(scene, lost_at, STEADY_SERVICES, "start without fencing")
    if stopped := [service for service in own_services if judge.witness.node_of(service) != survivor.name]:
        judge.report(f"needless stop: {', '.join(stopped)} stopped on {survivor.name} while the fence device was unreachable")
    if scene.random.choice((True, False)):
        say("  the fence device returns")
        network.heal()
    else:
        operate(survivor, f"quorate fence ack {victim.name}")
    judge.expect_service([victim.name])
    network.heal()
    victim.restore_power()


def stale_boot(scene: Scene, is_peer_on: bool = True) -> None:
    """The server that missed commits boots alone. It must wait for its peer, whatever the peer's device reports."""
    judge = scene.judge
    stale, survivor = _lose_one(scene)
    judge.touch(*scene.layout.servers)
    survivor.lose_power()
    if is_peer_on:
        survivor.switch_on()  # it stays down, but an agent switches off only what the device reports as on
    booted_at = witness.now()
    scene.expect_switched_off()
    stale.restore_power()
    expect_waiting(scene, stale, booted_at, STALE_SECONDS)
    survivor.restore_power()
    judge.expect_service(seconds=judge.bounds.repair_seconds)
    judge.touch()


def survivor_reboot(scene: Scene, is_peer_on: bool = False) -> None:
    """A server that is alone loses power. It continues by itself if its peer's device reports off, and otherwise on a command."""
    judge = scene.judge
    victim, survivor = _lose_one(scene)
    for command in ("quorate status", "quorate doctor"):
        judge.expect_text(survivor, command, "one copy")
    judge.expect(
        "end of the fence", lambda: None if victim.is_switched_on else f"{victim.name} is not switched on", judge.bounds.takeover_seconds)
    judge.hold(OFF_SECONDS)  # until the agent has seen that
    judge.touch(survivor.name)
    survivor.lose_power()
    judge.hold(OFF_SECONDS)
    if not is_peer_on:
        victim.switch_off()
    booted_at, switched_off = witness.now(), scene.watch_fence_device()
    survivor.restore_power()
    if is_peer_on:
        expect_waiting(scene, survivor, booted_at, STALE_SECONDS)
        if switched_off():
            judge.report(f"{survivor.name} booted alone, and switched off {sorted(switched_off())}")
        start_alone(scene, survivor)
    judge.expect_service([victim.name], judge.bounds.repair_seconds)
    judge.touch()
    victim.restore_power()


def cold_start(scene: Scene) -> None:
    """Both servers lose power, and only one returns. It starts on an operator's command."""
    judge, first = scene.judge, scene.server_victim()
    late = scene.peer(first)
    judge.touch(*scene.layout.servers)
    scene.testbed.on_each(Machine.lose_power, scene.layout.servers)
    lost_at = witness.now()
    judge.hold(OFF_SECONDS)
    first.restore_power()
    expect_waiting(scene, first, lost_at, 0)
    start_alone(scene, first)
    judge.expect_service([late.name], judge.bounds.repair_seconds)
    judge.touch()
    late.restore_power()


def expect_waiting(scene: Scene, server: Machine, since: int, seconds: float) -> None:
    """A server that has booted without its peer starts nothing, and names the command that would start it."""
    server.await_boot()
    scene.judge.hold(seconds)
    _await_advice(scene, server)
    scene.judge.hold(0.1)  # reads the newest records
    if started := [start.service for start in scene.judge.witness.starts_after(since, WITNESS_SERVICES) if start.node == server.name]:
        raise Failure(f"{server.name} must wait for its peer, but started {', '.join(started)}")
    if scene.judge.redundancy.primary([server.name]):
        raise Failure(f"{server.name} must wait for its peer, but runs a primary")


def start_alone(scene: Scene, server: Machine) -> None:
    operate(server, _await_advice(scene, server))


def _await_advice(scene: Scene, server: Machine) -> str:
    command = f"quorate fence ack {scene.peer(server).name} --start-alone"
    scene.judge.expect_text(server, "quorate status", command, must_fail=True)
    return command


def witness_loss(scene: Scene) -> None:
    """Losing the witness alone must change nothing."""
    judge, victim, primary = scene.judge, scene.victim(WITNESS_ROLE), scene.roles["primary"]
    _measure_footprint(scene, victim)

    def database() -> tuple[bool, object]:
        return judge.redundancy.primary() is primary, judge.api.request(primary, PATRONI_PORT, "/patroni")[1].get("timeline")

    before = database()
    scene.final_checks.append(lambda: None if database() == before else "witness loss: the database failed over")
    scene.forbid_fencing()
    victim.lose_power()
    judge.expect_service()
    judge.hold(WITNESS_ABSENCE_SECONDS)
    judge.expect_text(primary, "quorate doctor", victim.name, must_fail=True)
    judge.expect_service()
    victim.restore_power()


def witness_size(scene: Scene) -> None:
    """Compares the witness's memory with its target. It injects no fault, so the storm does not choose it."""
    if not 0 < (megabytes := _measure_footprint(scene, scene.victim(WITNESS_ROLE))) < WITNESS_MB_MAX:
        scene.judge.report(f"the witness uses {megabytes:.0f} MB; the limit is {WITNESS_MB_MAX} MB")


def _measure_footprint(scene: Scene, machine: Machine) -> float:
    kilobytes = 0
    for pid in machine.unit_pids():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError, IndexError):  # the process has exited
            kilobytes += int(Path(f"/proc/{pid}/smaps_rollup").read_text().partition("\nPss:")[2].split()[0])
    say(f"  its units have a proportional set size of {kilobytes / 1024:.0f} MB")
    if units := machine.run(f'for unit in {NOT_ON_A_WITNESS}; do if systemctl is-active -q "$unit"; then echo "$unit"; fi; done').split():
        scene.judge.report(f"the witness runs {', '.join(units)}")
    return kilobytes / 1024


def _lose_one(scene: Scene) -> tuple[Machine, Machine]:
    """Returns the lost server and the survivor, once that has acknowledged a command alone."""
    victim = scene.server_victim()
    victim.lose_power()
    scene.judge.expect_service([victim.name])
    return victim, scene.peer(victim)


def _forbid_starts(scene: Scene, since: int, services: Collection[str], rule: str) -> None:
    scene.judge.hold(0.1)  # reads the newest records
    for start in scene.judge.witness.starts_after(since, services):
        scene.judge.report(f"{rule}: {start.service} started on {start.node}")
