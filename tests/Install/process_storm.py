"""A minute of overlapping faults of processes, agents and one machine, under random commands for services and a promotable clone."""

import contextlib
import itertools
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager
from functools import partial
from random import Random
from typing import Any

import fencing
import network
from api import Unavailable
from engines import ENGINES
from installation import AGENT
from layout import SHARED, SHARED_MOUNT
from machine import Machine
from process_faults import DAEMONS, IMPAIRMENTS, Impairment, frozen, paused, send
from scene import Scene
from shell import ROOT, Failure, say

SECONDS = 60
FAULTS = SHARED / "faults"
PRIMARY, FOLLOWER = "primary:db", "service:address"
POLICIES = {
    "restarted": 'recovery="restart"', "batch": 'recovery="disable"', "ledger": 'recovery="relocate" on_stop_failure="fence"',
    "address": f'depend="{PRIMARY}"',
}
WITNESSES = {PRIMARY: "primary-db", **{f"service:{name}": name for name in POLICIES}}
VERBS = ("enable", "relocate") * 3 + ("restart", "restart", "disable", "stop")  # a service that is off cannot have two owners
Troubles = dict[str, Callable[[], AbstractContextManager[object]]]


def process_storm(scene: Scene) -> None:
    judge, console = scene.judge, scene.testbed.servers[0]
    _deploy(scene, console)
    judge.touch(*scene.layout.members)
    deadline = time.monotonic() + SECONDS
    with ThreadPoolExecutor() as pool:
        lanes = [pool.submit(_inject, troubles, Random(scene.random.random()), deadline) for troubles in _troubles(scene)]
        while time.monotonic() < deadline:
            service, verb = scene.random.choice(list(WITNESSES)), scene.random.choice(VERBS)
            node = scene.random.choice((None, *scene.layout.nodes)) if verb in ("enable", "relocate") else None
            judge.client.submit(verb, service, node, scene.random.choice((None, *scene.testbed.servers)))
            judge.hold(scene.random.uniform(0.2, 1.6))
        if not all(lane.result() for lane in lanes):
            raise Failure("one kind of fault could never be injected")
    judge.expect_redundancy()
    judge.expect_results()
    judge.expect("its services", partial(_heal, scene, console), judge.bounds.repair_seconds, poll=2)
    for service in WITNESSES:
        for violation in history_violations(judge.api.get(f"/api/services/{service}/history?last=1000")):
            judge.report(f"{service}: {violation}")
    fencing.set_services(console, "")


def history_violations(history: list[dict[str, Any]]) -> Iterator[str]:
    for before, after in itertools.pairwise(history):
        if after["epoch"] < before["epoch"]:
            yield f"its epoch went back from {before['epoch']} to {after['epoch']}"
        if before["to"] == "started" and after["to"] in ("started", "starting") and before["owner"] != after["owner"]:
            yield f"it went from {before['owner']} to {after['owner']} without a stop"


def _deploy(scene: Scene, console: Machine) -> None:
    def resource(name: str, agent: str) -> str:
        return f"""<ocf agent="quorate:{agent}" name="{name}" directory="{SHARED_MOUNT}/witness" faults="{SHARED_MOUNT}/faults">
            {"".join(f'<action name="{action}" timeout="5"/>' for action in ("start", "stop", "promote", "demote"))}
            <action name="monitor" depth="*" timeout="5" interval="2"/></ocf>"""

    FAULTS.mkdir(exist_ok=True)
    for machine, agent in itertools.product(scene.testbed.servers, (ROOT / "tests/Install/agents").iterdir()):
        machine.run(f"install /dev/stdin $(dirname {AGENT})/{agent.name}", stdin=agent.read_text())
    services = "".join(f'<service name="{name}" {policy}>{resource(name, "Faulty")}</service>' for name, policy in POLICIES.items())
    fencing.set_services(console, f'<clone name="db" promotable="1">{resource("db", "Replica")}</clone>{services}')
    scene.judge.expect("its services", partial(_heal, scene, console), scene.judge.bounds.takeover_seconds)


def _troubles(scene: Scene) -> list[Troubles]:
    """One fault of each group can be active at a time."""
    victim = scene.random.choice(scene.testbed.servers)
    impairments: dict[str, Impairment] = {**IMPAIRMENTS, "pause-executor": partial(paused, "executor")}
    daemons: Troubles = {}
    for server in scene.testbed.servers:
        daemons |= {f"{name} on {server.name}": partial(impairment, server) for name, impairment in impairments.items()}
        daemons |= {f"kill-{name} on {server.name}": partial(_between, partial(send, server, name, "KILL")) for name in DAEMONS}
    agents: Troubles = {
        f"{fault} {file.name}": partial(_between, partial(file.write_text, f"{fault}\n"), file.unlink)
        for file in (FAULTS / f"{name}.{action}" for name in WITNESSES.values() for action in ("start", "stop", "monitor"))
        for fault in ("fail", "hang")
    }
    machine: Troubles = {
        "power loss": partial(_between, victim.lose_power, victim.restore_power),
        "reboot": partial(_between, victim.begin_reboot),
        **{name: partial(_between, partial(network.drop, victim.name, sent=name != "deaf", received=name != "mute"), network.heal)
           for name in ("cut", "deaf", "mute")},
        **{f"kill-{name}": partial(_between, partial(ENGINES[name].signal, victim, "KILL")) for name in ("postgres", "rabbitmq")},
        "pause-postgres": partial(_between, *(partial(ENGINES["postgres"].signal, victim, name) for name in ("STOP", "CONT"))),
    }
    if "<device " in victim.run("quorate config show"):
        machine["pause-machine"] = partial(frozen, victim)
    return [daemons, agents, {f"{name} on {victim.name}": trouble for name, trouble in machine.items()}]


@contextlib.contextmanager
def _between(begin: Callable[[], object], end: Callable[[], object] = lambda: None) -> Iterator[None]:
    if begin() is False:
        raise Failure("it does not run")
    try:
        yield
    finally:
        end()


def _inject(troubles: Troubles, random: Random, deadline: float) -> int:
    """Returns the number of faults."""
    count = 0
    while time.monotonic() + (calm := random.uniform(0.3, 8)) < deadline:
        time.sleep(calm)
        name, seconds = random.choice(list(troubles)), random.uniform(0.5, 8)
        try:
            with troubles[name]():
                say(f"  {name}, for {seconds:.1f} s")
                time.sleep(seconds)
            count += 1
        except Failure as failure:  # another fault has hit its target
            say(f"  {name} is not possible: {failure}")
    return count


def _heal(scene: Scene, console: Machine) -> str | None:
    """Acts as the operator for services that have failed or were turned off. The others must start by themselves."""
    try:
        services = {service["name"]: service for service in scene.judge.api.get("/api/cluster")["services"]}
    except Unavailable as error:
        return str(error)
    defects = [f"{name} is unknown" for name in WITNESSES if name not in services]
    for name, service in services.items():
        if name not in WITNESSES and not name.startswith("clone:db"):
            continue
        state, owner = service["state"], service.get("owner")
        if state == "failed" or (state == "disabled" and name == FOLLOWER and "held" in service["flags"]):
            console.attempt(f"quorate disable {name} --wait 10")
        elif state == "disabled" or (state == "stopped" and service["health"] == "off"):
            console.attempt(f"quorate enable {name} --wait 10")
        if state != "started":
            defects.append(f"{name} is {state}: {service['reason']}")
        elif name in WITNESSES and (seen := scene.judge.witness.node_of(WITNESSES[name])) != owner:
            defects.append(f"{name} is started on {owner}, but runs on {seen}")
        elif name == FOLLOWER and owner != services[PRIMARY].get("owner"):
            defects.append(f"{name} runs on {owner}, away from {PRIMARY}")
    return "; ".join(defects) or None
