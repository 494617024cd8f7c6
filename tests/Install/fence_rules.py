"""Incidents in which fencing could make an outage worse."""

import contextlib
import json
import threading
from collections.abc import Iterator
from dataclasses import replace

import fencing
import network
from api import Unavailable
from fence_device import SLOW
from installation import add_local_service, operate
from layout import PAIR, THREE
from machine import Machine
from scene import Scene
from shell import Failure, say
from two_servers import UNFENCED_SECONDS, fence_race

NOTICE_SECONDS = 8  # until the others have missed a machine: more than two leases
SLOW_OFF_SECONDS = 8
BOOTED_SECONDS = 12  # until a machine that has booted could have fenced


def failed_first_attempt(scene: Scene) -> None:
    """A cut cable, and a slow device whose first command fails. Exactly one server must survive."""
    judge, switched_off = scene.judge, scene.watch_fence_device()
    scene.testbed.fence_device.quality = replace(SLOW, fails_first=True)
    scene.allow_one_loser()
    network.drop_between(*scene.layout.servers)
    judge.expect_service(scene.await_fencing(switched_off))
    network.heal()


def slow_device(scene: Scene) -> None:
    """The device needs longer than the default turn. Once a fence has shown that, a cut cable must leave one survivor."""
    judge, (first, second) = scene.judge, scene.testbed.servers
    scene.testbed.fence_device.quality = replace(SLOW, seconds=SLOW_OFF_SECONDS)
    judge.touch(second.name)
    switched_off = scene.watch_fence_device()
    first.type(f"quorate fence {second.name}")
    scene.await_fencing(switched_off)
    judge.expect_service([second.name])
    judge.expect_recovery()

    def too_short() -> str | None:
        turns = [json.loads(server.run("cat /var/lib/quorate-pair/state.json"))["turnSeconds"] for server in (first, second)]
        return None if turns[0] == turns[1] > SLOW_OFF_SECONDS else f"the turns last {turns} s"

    judge.expect("longer turns", too_short, judge.bounds.takeover_seconds)
    fence_race(scene)


def cut_in_maintenance(scene: Scene) -> None:
    """During maintenance, a machine that reaches only the fence device keeps its services, and so do the others."""
    victim = scene.server_victim()
    scene.judge.touch()
    scene.expect_switched_off()
    with maintenance(scene):
        for name in set(scene.layout.members) - {victim.name}:
            network.drop_between(victim.name, name)
        scene.judge.hold(UNFENCED_SECONDS)
        network.heal()


@contextlib.contextmanager
def maintenance(scene: Scene) -> Iterator[None]:
    """Ends when the engines are whole again. Until then, nobody may be switched off."""
    judge, machine, switched_off = scene.judge, scene.roles["primary"], scene.watch_fence_device()
    operate(machine, "quorate maintenance on")
    yield
    if not switched_off():
        judge.expect("engines", judge.redundancy.engines, judge.bounds.repair_seconds)
    if switched_off():
        raise Failure(f"maintenance: {sorted(switched_off())} were switched off")
    scene.insist(machine, "quorate maintenance off")


def lost_carrier(scene: Scene) -> None:
    """The server that the delay favors loses its carrier, but reaches the fence device. It must lose, and must not fence back."""
    judge, delays, switched_off = scene.judge, fencing.delays(scene.roles["primary"], scene.layout), scene.watch_fence_device()
    victim = scene.testbed.machines[max(delays, key=delays.__getitem__)]
    say(f"  on {victim.name}; the fence delays are {delays}")
    boots = victim.boots
    judge.touch(victim.name)
    scene.expect_switched_off(victim.name)
    victim.set_carrier(False)
    if scene.await_fencing(switched_off) != {victim.name}:
        raise Failure(f"{victim.name} has no carrier, but {sorted(switched_off())} were switched off")
    judge.expect_service([victim.name])
    _await_power_on(scene, victim, boots)
    judge.hold(BOOTED_SECONDS)
    victim.set_carrier(True)


def drained_race(scene: Scene) -> None:
    """The server that the delay favors is drained, and the cable is cut. No service may stop."""
    judge, delays, switched_off = scene.judge, fencing.delays(scene.roles["primary"], scene.layout), scene.watch_fence_device()
    drained = scene.testbed.machines[max(delays, key=delays.__getitem__)]
    judge.touch(drained.name)
    scene.expect_switched_off(drained.name)
    scene.insist(drained, f"quorate drain {drained.name}")
    judge.hold(2)
    judge.touch()
    network.drop_between(*scene.layout.servers)
    judge.expect_service(scene.await_fencing(switched_off))
    network.heal()
    scene.insist(scene.peer(drained), f"quorate undrain {drained.name}")


def forced_race(scene: Scene) -> None:
    """In a cut during maintenance, two operators force a fence at the same time. Exactly one server must survive."""
    judge, switched_off = scene.judge, scene.watch_fence_device()
    scene.testbed.fence_device.quality = SLOW
    scene.allow_one_loser()
    operate(scene.roles["primary"], "quorate maintenance on")
    network.drop_between(*scene.layout.servers)
    judge.hold(NOTICE_SECONDS)
    scene.testbed.on_each(lambda server: server.attempt(f"quorate fence {scene.peer(server).name} --force"))
    (loser,) = scene.await_fencing(switched_off)
    scene.insist(scene.peer(scene.testbed.machines[loser]), "quorate maintenance off")
    judge.expect_service([loser])
    network.heal()


def fence_needed_server(scene: Scene) -> None:
    """The third server or the witness is down. Fencing a server then needs --force, and must switch it on without the database."""
    judge, absent = scene.judge, scene.victim(scene.layout.roles[-1])
    target, console = scene.random.sample([scene.roles["primary"], scene.roles["standby"]], 2)
    boots = target.boots
    scene.expect_switched_off(target.name)
    if scene.layout == THREE:
        absent.shut_down()
    else:
        absent.lose_power()
        judge.hold(NOTICE_SECONDS)
    judge.expect_service([absent.name])
    expect_refusal(scene, console, target)
    judge.touch(*scene.layout.members)  # one machine of three cannot extend its lease
    operate(console, f"quorate fence {target.name} --force --no-wait")
    _await_power_on(scene, target, boots)
    judge.hold(BOOTED_SECONDS)  # until the leases that were lost have expired
    judge.expect_service([absent.name], judge.bounds.repair_seconds)
    judge.touch()
    absent.restore_power()


def fencer_loses_power(scene: Scene) -> None:
    """A server of a pair loses power just after it has sent an operator's fence. When it boots, it must switch its peer on."""
    judge, target, is_accepted = scene.judge, scene.server_victim(), threading.Event()
    fencer, boots = scene.peer(target), target.boots
    scene.testbed.fence_device.quality = SLOW
    scene.testbed.fence_device.on_off_command = lambda _: is_accepted.set()
    judge.touch(*scene.layout.servers)
    operate(fencer, f"quorate fence {target.name} --no-wait")
    judge.expect("fencing", lambda: None if is_accepted.is_set() else "the device has no command", judge.bounds.takeover_seconds, poll=0.1)
    fencer.lose_power()
    judge.hold(SLOW.seconds + 1)
    fencer.restore_power()
    _await_power_on(scene, target, boots)
    judge.expect_service(seconds=judge.bounds.repair_seconds)


def expect_refusal(scene: Scene, console: Machine, target: Machine) -> None:
    switched_off, command = scene.watch_fence_device(), f"quorate fence {target.name}"
    result = console.attempt(f"{command} 2>&1")
    say(f"root@{console.name}# {command}\n{result.stdout.rstrip()}")
    if result.returncode == 0 or "--force" not in result.stdout:
        raise Failure(f"{command} must be refused with a reason that names --force; it exits with {result.returncode}")
    scene.judge.hold(NOTICE_SECONDS)
    if target.name in switched_off():
        raise Failure(f"{command} was refused, but {target.name} was switched off")


def failed_stops(scene: Scene) -> None:
    """Stops fail on two servers at once, and no delay separates their fences. The second must wait until the first is in sync."""
    judge, device, console = scene.judge, scene.testbed.fence_device, scene.roles["primary"]
    names, delays = scene.random.sample(scene.layout.servers, 2), fencing.configured_delays(console)
    boots = {name: scene.testbed.machines[name].boots for name in names}
    ordered: list[Machine] = []

    def check_turn(machine: Machine) -> None:
        ordered.append(machine)
        if (first := ordered[0]) is machine:
            return
        try:
            if first.boots == boots.get(first.name):
                raise Unavailable(f"{first.name} has not booted")
            judge.redundancy.roles()
        except Unavailable as defect:
            judge.report(f"failed stops: {machine.name} is fenced after {first.name}, but {defect}")

    if scene.layout == PAIR:
        fencing.set_delays(console, {})
    for name in names:
        add_local_service(console, f"stuck-{name}", name, "on_stop_failure=fence", "fail_stop=1")
    device.on_off_command = check_turn
    judge.touch(*names)
    scene.expect_switched_off(*names)
    scene.testbed.on_each(lambda machine: operate(console, f"quorate disable stuck-{machine.name} --no-wait"), names)
    for name in names:
        _await_power_on(scene, scene.testbed.machines[name], boots[name], judge.bounds.repair_seconds)
    judge.expect_service()
    judge.expect_redundancy()
    for name in names:
        operate(console, f"quorate service remove stuck-{name}")
    if scene.layout == PAIR:
        fencing.set_delays(console, delays)


def _await_power_on(scene: Scene, machine: Machine, boots: int, seconds: float | None = None) -> None:
    scene.judge.expect(
        f"{machine.name} is switched off and on",
        lambda: None if machine.boots > boots else f"it is still {'on' if machine.is_switched_on else 'off'}",
        seconds or scene.judge.bounds.takeover_seconds, poll=0.5)
