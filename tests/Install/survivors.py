"""Incidents in which servers continue without a majority: after `fence ack --start-alone`, or after a hand-over."""

from collections.abc import Sequence
from functools import partial

import network
import witness
from faults import Fault
from installation import operate
from layout import THREE, WITNESS, WITNESS_ROLE, WITNESS_SERVICES, Layout
from machine import Machine
from scene import Scene

OUTAGE_SECONDS = 12  # until the survivor has stopped its services
WAITING_SECONDS = 20  # longer than a lone server needs to start its database
DEPARTURE_SECONDS_MAX = 60
PATRONICTL = "patronictl --config-file /etc/quorate/postgresql/patroni.yaml"


def lone_survivor(scene: Scene) -> None:
    """One server outlives the two other machines. They return together, as a majority of the old cluster."""
    judge, survivor = scene.judge, scene.server_victim()
    absent = _lose_others(scene, survivor)
    judge.expect_text(survivor, f"quorate fence ack {survivor.name} --start-alone", "name it too", must_fail=True)
    _start_alone(scene, survivor, absent)
    judge.expect_text(survivor, "quorate status", "one copy")
    for machine in absent:
        machine.restore_power()


def lone_reboot(scene: Scene) -> None:
    """A server that was started alone reboots. It must wait until one of the others has returned."""
    survivor = scene.server_victim()
    absent = _lose_others(scene, survivor)
    _start_alone(scene, survivor, absent)
    _reboot_alone(scene, survivor, absent)


def _reboot_alone(scene: Scene, survivor: Machine, absent: Sequence[Machine]) -> None:
    judge, (first, last) = scene.judge, absent
    judge.touch(survivor.name)
    survivor.lose_power()
    booted_at = witness.now()
    survivor.restore_power()
    judge.hold(WAITING_SECONDS)
    if judge.redundancy.primary([survivor.name]) or judge.witness.starts_after(booted_at, WITNESS_SERVICES):
        judge.report(f"start without a confirmation: {survivor.name} continued after its reboot")
    first.restore_power()
    judge.expect_service([last.name], judge.bounds.repair_seconds)
    judge.touch()
    last.restore_power()


def two_histories(scene: Scene) -> None:
    """A server that missed commits is started alone, and the others continue without a link to it. Its history must win."""
    judge, survivor = scene.judge, scene.server_victim()
    survivor.lose_power()
    judge.expect_service([survivor.name])
    judge.touch(*scene.layout.members)
    # Only the others know this, so they run no second copy when they continue.
    for service in WITNESS_SERVICES:
        judge.expect_text(scene.testbed.machines[scene.others(survivor)[0]], f"quorate disable {service}", "Success")
    absent = _lose_others(scene, survivor, seconds=0)
    survivor.restore_power()
    survivor.await_boot()
    _start_alone(scene, survivor, absent)
    for machine in absent:
        network.drop_between(survivor.name, machine.name)
        machine.restore_power()
    judge.expect_text(scene.testbed.machines[scene.others(survivor)[0]], f"quorate disable {WITNESS_SERVICES[0]}", "Success",
                      seconds=judge.bounds.repair_seconds)  # as in any start without one server
    network.heal()
    judge.expect_redundancy()
    judge.accept_abandoned_database(absent)


def stale_survivors(scene: Scene) -> None:
    """The primary commits without its standbys, and is lost. The two others cannot start by themselves."""
    judge, lost = scene.judge, scene.victim("primary")
    survivors = [scene.testbed.machines[name] for name in scene.others(lost)]
    judge.touch(*scene.layout.members)
    lost.run(f"{PATRONICTL} edit-config --force --quiet --set synchronous_mode_strict=false")
    judge.hold(3)
    scene.testbed.on_each(lambda machine: machine.run("systemctl stop quorate-postgresql"), scene.others(lost))
    judge.expect_service()
    lost.lose_power()
    for machine in survivors:
        machine.run("systemctl start quorate-postgresql")
    judge.hold(OUTAGE_SECONDS)
    command = f"quorate fence ack {lost.name} --start-alone"
    if "run the command there" in operate(survivors[0], f"{command} 2>&1 || true"):
        operate(survivors[1], command)
    judge.expect_service([lost.name], judge.bounds.repair_seconds)
    judge.accept_loss()
    judge.touch()
    lost.restore_power()


def departure(scene: Scene, role: str) -> None:
    """A server shuts down while the witness is off. Both return in a random order, at first without a link to the survivor."""
    judge, (survivor, absent) = scene.judge, _depart(scene, role)
    scene.expect_switched_off()
    for machine in absent:
        network.drop_between(survivor.name, machine.name)
        machine.restore_power()
        machine.await_boot()
    judge.hold(2 * WAITING_SECONDS)
    if judge.redundancy.primary(scene.others(survivor)):
        judge.report(f"two primaries: the machines that left have continued without {survivor.name}")
    judge.expect_service(scene.others(survivor))
    network.heal()


def reboot_after_departure(scene: Scene) -> None:
    """The server that got the only vote reboots. It must wait until one of the others has returned."""
    _reboot_alone(scene, *_depart(scene, None))


def _depart(scene: Scene, role: str | None) -> tuple[Machine, list[Machine]]:
    """Returns the survivor, and the machines that are off."""
    leaver, third = scene.server_victim(role), scene.roles[WITNESS_ROLE]
    third.lose_power()
    scene.judge.hold(WAITING_SECONDS)
    leaver.shut_down(DEPARTURE_SECONDS_MAX)
    scene.judge.touch()
    scene.judge.expect_service([leaver.name])
    scene.judge.expect_text(scene.peer(leaver), "quorate status", "one copy")
    return scene.peer(leaver), scene.random.sample([leaver, third], 2)


def _lose_others(scene: Scene, survivor: Machine, seconds: float = OUTAGE_SECONDS) -> list[Machine]:
    names = [name for name in scene.layout.voters if name != survivor.name]
    scene.judge.touch(*scene.layout.members)
    scene.testbed.on_each(Machine.lose_power, names)
    scene.judge.hold(seconds)
    return [scene.testbed.machines[name] for name in scene.random.sample(names, len(names))]


def _start_alone(scene: Scene, survivor: Machine, absent: Sequence[Machine]) -> None:
    """Afterwards no service may stop anywhere."""
    output = operate(survivor, f"quorate fence ack {' '.join(scene.others(survivor))} --start-alone 2>&1")
    if "are lost" not in output:
        scene.judge.report(f"the command did not say what may be lost: {output}")
    scene.judge.expect_service([machine.name for machine in absent])
    scene.judge.touch()


_SHARED: dict[str, Fault] = {"lone-survivor": lone_survivor, "lone-reboot": lone_reboot, "two-histories": two_histories}
INCIDENTS: dict[Layout, dict[str, Fault]] = {
    THREE: {**_SHARED, "stale-survivors": stale_survivors},
    WITNESS: {
        **_SHARED,
        "primary-departs": partial(departure, role="primary"),
        "standby-departs": partial(departure, role="standby"),
        "reboot-after-departure": reboot_after_departure,
    },
}
