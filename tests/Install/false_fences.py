"""Incidents in which a fence agent, a device or an operator says that a running machine is off."""

import re
import shlex

import fencing
import network
from faults import Fault
from layout import MOVED_SERVICE, PAIR, TOGGLED_SERVICE
from machine import Machine
from scene import Scene
from shell import Failure, say

AGENT = "/usr/sbin/fence_docker"
CUT_SECONDS = 25  # several rounds of fencing
DRILL_SECONDS = 300
REPORT_SECONDS = 45


def broken_agent(scene: Scene) -> None:
    """The agent has a syntax error, so the shell exits with 2 for every action. A cut cable must start nothing twice."""
    victim, _ = _choose(scene)
    scene.expect_switched_off()
    scene.judge.hold(5)  # until the nodes ride through
    scene.testbed.on_each(lambda machine: machine.run(f"cp -p {AGENT} /root/agent; cat >{AGENT}", stdin="#!/bin/sh\nif then\n"))
    try:
        _cut(scene, victim)
        scene.judge.hold(CUT_SECONDS)
        network.heal()
        scene.judge.expect_redundancy()
    finally:
        scene.testbed.on_each(lambda machine: machine.run(f"cp -p /root/agent {AGENT}"))
    # Each replica checks its devices after an edit.
    fencing.set_delays(victim, fencing.configured_delays(victim))


def spare_outlet(scene: Scene) -> None:
    """The device switches a spare outlet. The drill must fail, and the device must fence nothing until a drill passes."""
    victim, console = _choose(scene)
    _miswire(scene, victim)

    _drill(scene, console, victim, must_pass=False)

    _expect_refutation(scene, console, victim)
    scene.judge.expect_redundancy()
    network.drop(victim.name, dns=False)
    scene.judge.hold(CUT_SECONDS)
    network.heal()
    _repair(scene, console, victim)


def survived_fence(scene: Scene) -> None:
    """No drill has found the spare outlet, so a cut cable starts a service twice. The first contact must end that and raise the alert."""
    judge, (victim, console) = scene.judge, _choose(scene)
    _miswire(scene, victim)
    if scene.layout == PAIR:
        judge.touch(*scene.layout.servers)  # the victim fences in turn
    judge.overlaps = []

    _cut(scene, victim)
    judge.expect("the false fence", lambda: None if judge.overlaps else "no service starts twice", judge.bounds.takeover_seconds)
    judge.hold(CUT_SECONDS)
    network.heal()

    _expect_refutation(scene, console, victim)
    judge.overlaps = None
    if scene.layout == PAIR:
        judge.accept_loss(were_seen=False)
    _repair(scene, console, victim)


def early_acknowledgement(scene: Scene) -> None:
    """A node is cut off with its device. The operator must learn that it rides through, and a terminal must ask."""
    judge, (victim, console) = scene.judge, _choose(scene)
    service = next(name for name, home in scene.layout.homes.items() if home == victim.name)
    risk = f"{victim.name} rides through: if it still has power, it keeps its services running"
    judge.hold(5)  # until the nodes ride through
    network.drop_fence_device()
    _cut(scene, victim)
    judge.hold(CUT_SECONDS)

    result = console.attempt(f"script -qec {shlex.quote(f'quorate fence ack {victim.name}')} /dev/null", stdin="n\n")

    say(result.stdout.strip())
    if result.returncode == 0 or risk not in result.stdout:
        raise Failure(f"fence ack must state the risk and accept a refusal; it exits with {result.returncode}")
    if scene.layout == PAIR:
        judge.expect_text(console, "quorate status", f"{risk} without a time limit")
    else:
        until = f"{risk} until 2"
        judge.expect_text(console, f"quorate why {service}", until)
        _expect_alert(scene, f"{victim.name} is lost and not yet fenced", until)
    network.heal()


def _choose(scene: Scene) -> tuple[Machine, Machine]:
    """The victim and another server. In a pair, the victim is the one that is fenced first."""
    role = None
    if scene.layout == PAIR:
        delays = fencing.delays(scene.roles["primary"], scene.layout)
        role = min(scene.layout.server_roles, key=lambda each: delays[scene.roles[each].name])
    victim = scene.server_victim(role)
    return victim, scene.testbed.machines[scene.others(victim)[0]]


def _cut(scene: Scene, victim: Machine) -> None:
    for name in set(scene.layout.members) - {victim.name}:
        network.drop_between(victim.name, name)


def _miswire(scene: Scene, victim: Machine) -> None:
    scene.testbed.webhook.alerts.clear()
    scene.testbed.fence_device.spare_outlets[victim.name] = True


def _drill(scene: Scene, console: Machine, victim: Machine, must_pass: bool) -> None:
    scene.judge.client.relocation_targets = scene.others(victim)
    with scene.judge.excusing(*scene.layout.homes):
        result = console.attempt(f"quorate drill --yes --fence {victim.name} 2>&1", seconds=DRILL_SECONDS)
    scene.judge.client.relocation_targets = ()
    say(result.stdout.rstrip())
    # The test's client keeps sending commands for two services, so the drill may be unable to put those back.
    failed = re.findall(rf"^FAILED: (?!restore service:(?:{MOVED_SERVICE}|{TOGGLED_SERVICE}) )([^:]*)", result.stdout, re.MULTILINE)
    step = f"check that {victim.name} lost power"
    if not (f"OK: {step}" in result.stdout and not failed if must_pass else failed == [step] and result.returncode == 1):
        raise Failure(f"the drill must {'pass' if must_pass else 'find that the machine kept running'}; it exits with {result.returncode}")


def _expect_alert(scene: Scene, *phrases: str) -> None:
    def missing() -> str | None:
        texts = [alert["text"] for alert in list(scene.testbed.webhook.alerts) if alert["severity"] == "critical"]
        return None if any(all(phrase in text for phrase in phrases) for text in texts) else f"none says {phrases}"

    scene.judge.expect("a critical alert", missing, scene.judge.bounds.takeover_seconds)


def _expect_refutation(scene: Scene, console: Machine, victim: Machine) -> None:
    _expect_alert(scene, f"#1124: Node {victim.name}", "device power")
    scene.judge.expect_text(console, "quorate doctor", f"but {victim.name} kept running", must_fail=True)


def _repair(scene: Scene, console: Machine, victim: Machine) -> None:
    scene.judge.expect_redundancy()
    scene.testbed.fence_device.spare_outlets.clear()
    _drill(scene, console, victim, must_pass=True)
    scene.judge.expect_text(console, "quorate doctor --json", f"power of {victim.name} last switched it off", seconds=REPORT_SECONDS)


INCIDENTS: dict[str, Fault] = {
    "broken-agent": broken_agent,
    "spare-outlet": spare_outlet,
    "survived-fence": survived_fence,
    "early-acknowledgement": early_acknowledgement,
}
