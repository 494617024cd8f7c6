"""Three servers are shut down one by one, and the last does not boot with the others."""

from machine import Machine
from scene import Scene
from shell import say


def last_stays_off(scene: Scene) -> None:
    """One server must print the way back. Two must start by themselves with every commit, and the third must join them later."""
    judge = scene.judge
    first, second, last = _shut_down_in_turn(scene)
    first.restore_power()
    first.await_boot()
    way_back = f"quorate fence ack {' '.join(scene.others(first))} --start-alone"
    for command in ("quorate status", "quorate doctor"):
        judge.expect_text(first, command, way_back, must_fail=True)
    second.restore_power()
    judge.expect_service([last.name], judge.bounds.repair_seconds)
    judge.touch(last.name)
    last.restore_power()


def last_boots_late(scene: Scene) -> None:
    """The third server returns while the other two are starting without it."""
    first, second, last = _shut_down_in_turn(scene)
    first.restore_power()
    second.restore_power()
    scene.hold(20, 80)
    last.restore_power()


def _shut_down_in_turn(scene: Scene) -> list[Machine]:
    """The order is random. A forced role goes last."""
    roles = scene.random.sample(list(scene.roles), len(scene.roles))
    roles.sort(key=lambda role: role == scene.forced_role)
    scene.judge.touch(*scene.layout.members)
    say(f"  in the order {', '.join(roles)}")
    for role in roles:
        scene.roles[role].shut_down()
        scene.judge.hold(3)
    return [scene.roles[role] for role in roles]
