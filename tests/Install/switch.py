"""Outages of the cluster network. The fence device stays reachable."""

import time
from functools import partial

import network
from faults import Fault
from layout import STEADY_SERVICES
from machine import Machine
from scene import Scene
from shell import say

LATE_SECONDS = 8
PRIMARY_KEPT_SECONDS = 10
RIDE_THROUGH_SECONDS = 120
REJOIN_SECONDS = 100  # a boot and a bus grace period


def outage(scene: Scene, seconds: int, is_one_late: bool = False) -> None:
    """Nobody may be fenced, and no service may stop before the ride-through time is over."""
    judge = scene.judge
    judge.expect("ride-through", lambda: _stopping_node(scene), judge.bounds.takeover_seconds)
    scene.expect_switched_off()
    if seconds <= PRIMARY_KEPT_SECONDS and not is_one_late:
        scene.expect_same_primary()
    late = scene.roles[scene.forced_role or scene.random.choice(scene.layout.server_roles)]
    broker = late.active_broker()
    scene.testbed.on_each(lambda machine: machine.set_carrier(False), scene.layout.members)
    judge.hold(min(seconds, RIDE_THROUGH_SECONDS))
    if seconds > RIDE_THROUGH_SECONDS:
        judge.touch(*scene.layout.members)
        judge.hold(seconds - RIDE_THROUGH_SECONDS)
        if running := [service for service in STEADY_SERVICES if judge.witness.node_of(service)]:
            judge.report(f"{', '.join(running)} still run after {seconds} s without a lease")

    def restore(machine: Machine) -> None:
        if is_one_late and machine is late:
            say(f"  the link of {late.name} returns {LATE_SECONDS} s later")
            time.sleep(LATE_SECONDS)
        machine.set_carrier(True)

    scene.testbed.on_each(restore, scene.layout.members)
    judge.expect_service()
    if not is_one_late and late.active_broker() != broker:
        judge.report(f"the working broker on {broker} was replaced, which strands its messages")


def servers_cut(scene: Scene) -> None:
    """The standby's node can take no operations, so the witness must not keep it online. Its return must disturb nothing."""
    standby = scene.victim("standby")
    fences = scene.testbed.fence_device.switched_off.count(standby.name)
    network.drop_between(standby.name, scene.peer(standby).name)
    scene.judge.expect_service([standby.name])
    scene.judge.touch()
    scene.judge.hold(REJOIN_SECONDS)
    scene.judge.expect_service([standby.name])
    if any(node["name"] == standby.name and node["state"] == "online" for node in scene.judge.api.get("/api/cluster")["nodes"]):
        scene.judge.report(f"{standby.name} is online, although it reaches only the witness")
    if scene.testbed.fence_device.switched_off.count(standby.name) > fences + 1:
        scene.judge.report(f"{standby.name} was fenced again, although it ran no service")
    scene.judge.touch(*scene.layout.servers)  # services fail back
    network.heal()


def _stopping_node(scene: Scene) -> str | None:
    nodes = scene.judge.api.get("/api/cluster")["nodes"]
    return next((f"{node['name']} would stop its services" for node in nodes if node.get("onLeaseLoss") != "keep"), None)


INCIDENTS: dict[str, Fault] = {
    "network-5s": partial(outage, seconds=5),
    "network-45s": partial(outage, seconds=45),
    "network-late-link": partial(outage, seconds=15, is_one_late=True),
}
