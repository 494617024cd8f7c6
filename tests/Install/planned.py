"""Planned work on one server. No node may be lost or fenced, and commands must continue."""

import contextlib
import time
from collections.abc import Iterator

import faults
import journal
from installation import operate, restart_engines
from machine import Machine
from scene import Scene

DRAIN_SECONDS_MAX = 120
QUEUE_HANDOVER_SECONDS = 5


def reboot(scene: Scene) -> None:
    with _planned_work(scene, scene.victim()) as server:
        faults.reboot(scene, server)


def drain(scene: Scene) -> None:
    judge = scene.judge
    with _planned_work(scene, scene.server_victim()) as server:
        operate(server, f"quorate drain {server.name} --wait {DRAIN_SECONDS_MAX}")
        judge.expect_service([server.name])
        if scene.layout.has_two_servers:
            scene.expect_same_primary()  # only three servers hand over their leading roles
        else:
            judge.expect(
                "hand-over", lambda: None if judge.redundancy.primary(scene.others(server)) else f"{server.name} still has the primary",
                judge.bounds.takeover_seconds, poll=0.5)
        judge.hold(QUEUE_HANDOVER_SECONDS)
        operate(server, f"quorate undrain {server.name}")


def refresh(scene: Scene) -> None:
    with _planned_work(scene, scene.server_victim()) as server:
        restart_engines(server)


@contextlib.contextmanager
def _planned_work(scene: Scene, server: Machine) -> Iterator[Machine]:
    """The pause is measured until redundancy is back, because a returning engine can also block commands."""
    judge = scene.judge
    with without_loss(scene):
        scene.gather_leaders(server)
        with judge.client.hurrying(scene.others(server)) as successes:
            yield server
            judge.expect_service()
            judge.expect_redundancy()
        judge.check_pause(successes)


@contextlib.contextmanager
def without_loss(scene: Scene) -> Iterator[None]:
    judge, began, switched_off = scene.judge, time.time(), scene.watch_fence_device()
    yield
    log = journal.read(scene.testbed.machines.values(), began, "quorate-quorum")
    if nodes := journal.ended_nodes(log, "lost", "fenced"):
        judge.report(f"planned work: {', '.join(nodes)} was lost or fenced")
    if switched_off():
        judge.report("planned work: the fence device switched a machine off")
