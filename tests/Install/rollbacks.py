"""A machine boots from an earlier image of its disk."""

import contextlib
import time

from engines import LOCAL_PSQL
from faults import Fault
from installation import operate
from layout import CLIENT, WITNESS
from machine import Machine
from replacements import expect_exclusion, take_place
from scene import Scene


def _change(scene: Scene, machine: Machine) -> str:
    """Makes a change, which every database must have after the recovery. Returns a command that finds it."""
    mark = f"mark-{time.time():.0f}"
    operate(machine, f"quorate domain add {mark} --nodes {machine.name}")
    scene.judge.hold(2)
    search = f"""{LOCAL_PSQL} quorate -c "SELECT count(*) > 0 FROM scheduler_configuration WHERE text LIKE '%{mark}%'" | grep -x t"""
    machine.run(search)

    def check() -> str | None:
        if lacking := [each.name for each in scene.testbed.servers if not each.succeeds(search)]:
            return f"{lacking[0]} lacks an acknowledged change"
        machine.run(f"quorate domain remove {mark}")  # it would keep a later story from removing the node
        return None

    scene.final_checks.append(check)
    return search


def _boot(scene: Scene, first: Machine) -> None:
    """The machine with the image gets a head start."""
    first.restore_power()
    for name in (*scene.layout.witnesses, *scene.others(first)):
        scene.hold(0, 25 * (name not in scene.layout.witnesses))
        scene.testbed.machines[name].restore_power()


def while_running(scene: Scene) -> None:
    victim = scene.victim()
    victim.take_image()
    _change(scene, scene.roles["primary"])
    victim.lose_power()
    victim.disk.use_image()
    scene.hold(0, 15)
    victim.restore_power()
    scene.judge.expect_service()


def after_blackout(scene: Scene, role: str | None = None) -> None:
    """etcd still names the same primary and standbys."""
    victim = scene.server_victim(role)
    victim.take_image()
    _change(scene, victim)
    scene.judge.touch(*scene.layout.members)
    scene.testbed.on_each(Machine.lose_power, scene.layout.members)
    victim.disk.use_image()
    _boot(scene, victim)


def after_shutdown(scene: Scene) -> None:
    """The primary is shut down last. Of two servers, it then commits alone, and those commits go with its disk."""
    judge, victim = scene.judge, scene.victim("primary")
    victim.take_image()
    _change(scene, victim)
    judge.touch(*scene.layout.members)
    with judge.client.paused() if scene.layout.has_two_servers else contextlib.nullcontext():
        for name in (*scene.others(victim), victim.name):
            scene.testbed.machines[name].shut_down()
        victim.disk.use_image()
        _boot(scene, victim)
        if scene.layout == WITNESS:  # the witness has seen them
            judge.expect_text(victim, "quorate status", "quorate arbiter", seconds=judge.bounds.repair_seconds)
            scene.insist(victim, "quorate arbiter accept --yes")
            judge.expect_redundancy()
            judge.expect_commands_kept()


def undecidable(scene: Scene) -> None:
    """The image is of a server that was alone, and the other is off when it boots. Neither copy may be discarded unasked."""
    judge, victim = scene.judge, scene.victim("primary")
    peer = scene.peer(victim)
    judge.touch(*scene.layout.members)
    peer.shut_down()
    judge.expect_service([peer.name])
    victim.take_image()
    peer.restore_power()
    judge.expect_recovery()
    search = _change(scene, victim)
    with judge.client.paused():
        scene.testbed.on_each(Machine.lose_power)
        victim.disk.use_image()
        victim.restore_power()
        judge.expect_text(victim, "quorate wait web --timeout 5 && echo runs", "runs", seconds=judge.bounds.repair_seconds)
        peer.restore_power()
        expect_exclusion(scene, peer, f"{victim.name} has continued from an older copy")
        command = f"quorate node resume; quorate fence ack {victim.name} --start-alone"
        judge.expect_text(victim, "quorate status", command)
        victim.lose_power()
        operate(peer, f"{command}; {search}")
        victim.restore_power()
        judge.expect_redundancy()


def old_disk_returns(scene: Scene) -> None:
    """A machine that was replaced boots in the place of its successor."""
    judge, victim = scene.judge, scene.server_victim()
    sponsor = scene.testbed.machines[scene.others(victim)[0]]
    victim.take_image()
    operate(victim, f"quorate node remove {victim.name} --force")
    judge.expect_service([victim.name])
    take_place(scene, victim, sponsor)
    judge.expect_redundancy()
    victim.shut_down()
    victim.disk.use_image()
    victim.restore_power()
    expect_exclusion(scene, victim, "another machine has replaced it")
    take_place(scene, victim, sponsor)


def running_copy(scene: Scene) -> None:
    """A copy of a server boots with another address, and is then reset. The cluster must not notice."""
    original, copy = scene.server_victim(), Machine(CLIENT)
    scene.judge.touch()
    scene.expect_switched_off()
    scene.expect_same_primary()
    with copy.booted_from(original):
        expect_exclusion(scene, copy, "it is a copy")
        operate(copy, f"quorate node remove {original.name}")
    scene.judge.expect_service()


FAMILY: dict[str, Fault] = {"rollback": while_running, "rollback-after-blackout": after_blackout, "running-copy": running_copy}
