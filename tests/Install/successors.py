"""Takeovers by successors, while the database and the broker do nothing."""

import time
from datetime import datetime

import witness
from api import SCHEDULER_PORT, Unavailable
from engines import ENGINES
from layout import STEADY_SERVICES
from machine import Machine
from scene import Scene

HANG_LEAD_SECONDS = 5
HISTORY_ERROR_SECONDS_MAX = 2


def await_successors(scene: Scene) -> dict[str, str]:
    """The prepared successor of each steady service."""
    found: dict[str, str] = {}

    def defect() -> str | None:
        services = {service: scene.judge.api.get(f"/api/services/{service}") for service in STEADY_SERVICES}
        found.update({service: view["successor"] for service, view in services.items() if view.get("successor")})
        reasons = [f"{service}: {view.get('noSuccessorReason')}" for service, view in services.items() if not view.get("successor")]
        return "; ".join(reasons) or None

    scene.judge.expect("successors", defect, scene.judge.bounds.takeover_seconds)
    return found


def hung_engines(scene: Scene) -> None:
    """Every engine hangs, and then a machine loses power. Its services must move before any engine continues."""
    judge, successors, victim = scene.judge, await_successors(scene), scene.server_victim()
    moving = {service: node for service, node in successors.items() if judge.witness.node_of(service) == victim.name}
    _signal_engines(scene, "STOP", list(scene.layout.servers))
    judge.hold(HANG_LEAD_SECONDS)
    lost_at = witness.now()
    victim.lose_power()
    judge.expect(
        "takeover", lambda: ", ".join(name for name, node in moving.items() if judge.witness.node_of(name) != node) or None,
        judge.bounds.takeover_seconds, poll=0.1)
    started_at = time.time()
    judge.check_first_start(lost_at, 0)
    survivor = scene.testbed.machines[scene.others(victim)[0]]
    for service, node in moving.items():
        _expect_route(scene, survivor, service, {node: 200, victim.name: 503})
    judge.hold(HANG_LEAD_SECONDS)
    _signal_engines(scene, "CONT", scene.others(victim))
    judge.expect_service([victim.name])
    victim.restore_power()
    scene.final_checks.append(lambda: next(filter(None, (_misdated(scene, service, started_at) for service in moving)), None))


def _signal_engines(scene: Scene, signal: str, names: list[str]) -> None:
    scene.testbed.on_each(lambda machine: [engine.signal(machine, signal) for engine in ENGINES.values()], names)


def _expect_route(scene: Scene, scheduler: Machine, service: str, expected: dict[str, int]) -> None:
    def defect() -> str | None:
        try:
            found = {
                node: scene.judge.api.request(scheduler, SCHEDULER_PORT, f"/api/services/{service}/health?node={node}")[0]
                for node in expected
            }
        except Unavailable as error:
            return str(error)
        return None if found == expected else f"it returns {found}"

    scene.judge.expect("the route for load balancers", defect, HANG_LEAD_SECONDS)


def _misdated(scene: Scene, service: str, started_at: float) -> str | None:
    history = scene.judge.api.get(f"/api/services/{service}/history")
    times = [datetime.fromisoformat(row["at"]).timestamp() for row in history if row["to"] == "started"]
    is_dated = any(abs(at - started_at) <= HISTORY_ERROR_SECONDS_MAX for at in times)
    return None if is_dated else f"the history of {service} has no start at the time of the takeover"
