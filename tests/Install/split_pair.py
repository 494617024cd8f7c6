"""Incidents in which each server of a pair has reason to believe that it is the survivor."""

import network
import witness
from installation import LOCAL_WITNESS, add_local_service, operate
from layout import WITNESS_SERVICES
from machine import Machine
from scene import Scene
from two_servers import UNFENCED_SECONDS, expect_waiting, start_alone

SPLIT_SERVICE = "split"


def repaired_boot(scene: Scene) -> None:
    """The server that ran last is repaired, and boots without its link after the other was started alone. It must wait."""
    judge = scene.judge
    with judge.client.paused():
        repaired, survivor = _start_the_older(scene)
    judge.expect_service([repaired.name])
    judge.touch()
    scene.expect_switched_off()
    booted_at = witness.now()
    network.drop_between(repaired.name, survivor.name)
    repaired.set_carrier(False)
    repaired.restore_power()
    expect_waiting(scene, repaired, booted_at, 0)
    repaired.set_carrier(True)  # the servers still do not hear each other
    expect_waiting(scene, repaired, booted_at, UNFENCED_SECONDS)
    network.heal()


def both_forced(scene: Scene) -> None:
    """An operator wrongly starts both servers alone. When they meet, one must give up its services and rejoin."""
    judge, console = scene.judge, scene.roles["primary"]

    def expect_owners(count: int) -> None:
        def defect() -> str | None:
            is_held = f"flock --nonblock {LOCAL_WITNESS}/{SPLIT_SERVICE}.lock true || echo $?"
            owners = [machine.name for machine in scene.testbed.servers if machine.attempt(is_held).stdout.strip() == "1"]
            return None if len(owners) == count else f"it runs on {owners}"

        judge.expect(f"{SPLIT_SERVICE} runs on {count} of the servers", defect, judge.bounds.takeover_seconds)

    judge.touch(*scene.layout.servers)
    with judge.client.paused():
        for service in WITNESS_SERVICES:  # their agent refuses to run twice
            scene.insist(console, f"quorate disable {service}")
        add_local_service(console, SPLIT_SERVICE, console.name)
        repaired, survivor = _start_the_older(scene)
        network.drop_between(repaired.name, survivor.name)
        repaired.restore_power()
        start_alone(scene, repaired)
        expect_owners(2)
        network.heal()
        expect_owners(1)
        judge.expect("engines", judge.redundancy.engines, judge.bounds.repair_seconds)
    for service in WITNESS_SERVICES:
        scene.insist(console, f"quorate enable {service}")
    judge.expect_redundancy()
    judge.accept_loss(were_seen=False)  # the loser's commits
    judge.touch()
    expect_owners(1)
    operate(console, f"quorate service remove {SPLIT_SERVICE}")
    expect_owners(0)


def alone_in_maintenance(scene: Scene) -> None:
    """Both servers lose power in maintenance, and one is started alone. The other counts as fenced, and is not switched on."""
    judge, survivor = scene.judge, scene.server_victim()
    absent = scene.peer(survivor)
    judge.touch(*scene.layout.servers)
    operate(survivor, "quorate maintenance on")
    scene.testbed.on_each(Machine.lose_power)
    survivor.restore_power()
    start_alone(scene, survivor)
    scene.insist(survivor, "quorate maintenance off")
    judge.expect_service([absent.name])
    judge.hold(5)
    if absent.is_switched_on:
        judge.report(f"{absent.name} was switched on, although an operator had confirmed it as off")
    absent.restore_power()


def _start_the_older(scene: Scene) -> tuple[Machine, Machine]:
    """Shuts both servers down, and starts the one that left first. Returns the other one, which is off, and that one."""
    last = scene.server_victim()
    first = scene.peer(last)
    scene.judge.touch(*scene.layout.servers)
    first.shut_down()
    scene.judge.expect_text(last, "quorate status", "one copy")
    last.shut_down()
    first.restore_power()
    start_alone(scene, first)
    return last, first
