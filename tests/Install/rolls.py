"""`quorate roll` with real reboots, and with the faults that must pause it."""

import shlex
import time
from collections.abc import Sequence
from typing import Any

import planned
from api import Unavailable
from installation import operate
from layout import SHARED, SHARED_MOUNT, STEADY_SERVICES
from machine import Machine
from scene import Scene
from shell import Failure, say

ROLL_SECONDS_MAX = 900
RETURN_SECONDS_MAX = 45
QUIET_SECONDS = 10  # in which a roll that wrongly continued would act
MOVES_MAX = 2
RUNS = "roll-runs"
RECORD = f"uname -n >>{SHARED_MOUNT}/{RUNS}"


def reboots(scene: Scene, daemons: Sequence[str] = ()) -> None:
    """The roll is typed on the machine that reboots first."""
    machines, services = _order(scene), [*STEADY_SERVICES, *daemons]
    boots, before = [machine.boots for machine in machines], {service: _starts(scene, service) for service in services}
    scene.judge.touch(*scene.layout.nodes)
    with planned.without_loss(scene):
        for machine in machines:
            machine.expect_reboot()
        began = time.monotonic()
        _start(machines[0], RECORD, machines, "--reboot")
        await_roll(scene, "completed")
        say(f"  the roll took {time.monotonic() - began:.0f} s")
    _expect_runs(machines)
    if [machine.boots - 1 for machine in machines] != boots:
        raise Failure("not every machine has rebooted once")
    for service, earlier in before.items():
        owners = [start["owner"] for start in _starts(scene, service) if start["id"] >= earlier[-1]["id"]]
        say(f"  {service} ran on {', '.join(owners)}")
        if len(owners) > 1 + MOVES_MAX or owners[0] != owners[-1]:
            scene.judge.report(f"{service} has moved more than twice, or has not returned")


def failed_command(scene: Scene) -> None:
    first, second = _order(scene)[:2]
    scene.judge.touch(first.name)
    with planned.without_loss(scene):
        _start(first, f"{RECORD}; echo no mirror; test $(uname -n) != {first.name}", [first, second])
        _expect_pause(scene, first, f"failed on {first.name} with exit status 1")
        scene.judge.expect_text(second, "quorate roll status", "no mirror", must_fail=True)
        _expect_runs([first])
        scene.judge.touch(*scene.layout.nodes)
        operate(second, "quorate roll resume")
    _expect_runs([first, second])


def no_return(scene: Scene) -> None:
    """The operator cancels the roll, and completes the turn by hand."""
    first, console = _order(scene)[:2]
    judge, homes = scene.judge, {service: scene.judge.witness.node_of(service) for service in STEADY_SERVICES}
    judge.touch(first.name)
    with planned.without_loss(scene):
        first.expect_reboot()
        first.delay_next_boot()
        _start(console, RECORD, [first, console], f"--reboot --time-limit {RETURN_SECONDS_MAX}s")
        _expect_pause(scene, first, f"{first.name} has not returned")
        operate(console, "quorate roll cancel")
        judge.expect_text(console, f"quorate drain {console.name}", first.name, must_fail=True)
        first.restore_power()
        operate(console, f"quorate node wait {first.name}")
        if defect := judge.redundancy.engines():
            judge.report(f"node wait has ended too early: {defect}")
        with judge.excusing(*(service for service, home in homes.items() if home == first.name)):
            operate(console, f"quorate undrain {first.name} --return")
            judge.hold(1)
    if homes != {service: judge.witness.node_of(service) for service in STEADY_SERVICES}:
        judge.report("undrain --return has not brought the services back")
    _expect_runs([first])


def other_loss(scene: Scene) -> None:
    """The primary's machine is lost while the command runs on another. That one must not reboot before it is back."""
    first, console, victim = _order(scene)
    judge, boots, gate = scene.judge, first.boots, SHARED / "roll-continues"
    judge.touch(first.name, victim.name)
    gate.unlink(missing_ok=True)
    _start(console, f"{RECORD}; until test -e {SHARED_MOUNT}/{gate.name}; do sleep 1; done", [first], "--reboot")
    judge.expect("the command", lambda: None if (SHARED / RUNS).exists() else "it has not begun", judge.bounds.takeover_seconds)
    victim.lose_power()
    gate.touch()
    _expect_pause(scene, first, f"{victim.name} is not online")
    judge.expect_service([first.name, victim.name])
    operate(console, "quorate roll resume --no-wait")
    judge.expect_text(console, "quorate roll status", f"{victim.name} must return first")
    if first.boots != boots:
        raise Failure(f"{first.name} has rebooted while {victim.name} was lost")
    first.expect_reboot()
    with judge.excusing(*(service for service, home in scene.layout.homes.items() if home == first.name)):
        victim.restore_power()
        await_roll(scene, "completed")
    _expect_runs([first])


def _order(scene: Scene) -> list[Machine]:
    """The stories name this order with --nodes, because the moves of the judge's client can change the plan."""
    names = [node["name"] for node in scene.judge.api.get("/api/roll/plan")["nodes"]]
    if names[-1] != scene.roles["primary"].name:
        raise Failure(f"the primary's machine is not the last of {names}")
    return [scene.testbed.machines[name] for name in names]


def _start(console: Machine, command: str, machines: Sequence[Machine], options: str = "") -> None:
    (SHARED / RUNS).unlink(missing_ok=True)
    console.type(f"quorate roll --run {shlex.quote(command)} --nodes {','.join(each.name for each in machines)} {options} --no-wait")


def await_roll(scene: Scene, state: str) -> dict[str, Any]:
    roll: dict[str, Any] = {}
    steps: set[str] = set()

    def defect() -> str | None:
        try:
            roll.update(scene.judge.api.get("/api/roll"))
        except Unavailable as error:
            return str(error)
        step = next((f"{node['name']}: {node['step']}" for node in roll["nodes"] if node["step"] != "done"), "done")
        if step not in steps:
            steps.add(step)
            say(f"  {step}")
        if roll["state"] not in (state, "running"):
            raise Failure(f"the roll is {roll['state']}: {roll['reason']}")
        return None if roll["state"] == state else f"{step}: {roll['reason']}"

    scene.judge.expect(f"a {state} roll", defect, ROLL_SECONDS_MAX)
    return roll


def _expect_pause(scene: Scene, machine: Machine, reason: str) -> None:
    if reason not in (found := await_roll(scene, "paused")["reason"]):
        raise Failure(f"the roll has paused for another reason: {found}")
    scene.judge.hold(QUIET_SECONDS)
    if (drained := [node["name"] for node in scene.judge.api.get("/api/nodes") if node["isDrained"]]) != [machine.name]:
        raise Failure(f"{drained} are drained during the turn of {machine.name}")


def _expect_runs(machines: Sequence[Machine]) -> None:
    if (runs := (SHARED / RUNS).read_text().split()) != [machine.name for machine in machines]:
        raise Failure(f"the command ran on {runs}")


def _starts(scene: Scene, service: str) -> list[dict[str, Any]]:
    history = scene.judge.api.get(f"/api/services/{service}/history?last=100")
    return [entry for entry in history if entry["to"] == "started" and entry["from"] != "started"]
