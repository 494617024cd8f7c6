"""etcd writes or stalls while PostgreSQL is healthy, as on a busy disk."""

import time
from functools import partial

import journal
from api import ETCD_PORT
from engines import ENGINES
from faults import Fault
from scene import Scene

QUIET_SECONDS = 20
QUIET_WRITES_MAX = 6  # each member and the status key, when the log enters a new segment
COMMAND_AGE_SECONDS_MAX = 5
HAND_OVER_SECONDS = 10


def quiet(scene: Scene) -> None:
    """An etcd that keeps writing would lose its leader during a backup."""
    def revision() -> int:
        return int(scene.judge.api.request(scene.roles["primary"], ETCD_PORT, "/v3/maintenance/status", {})[1]["header"]["revision"])

    before = revision()
    scene.judge.hold(QUIET_SECONDS)
    if (writes := revision() - before) > QUIET_WRITES_MAX:
        scene.judge.report(f"etcd had {writes} writes in {QUIET_SECONDS} s without a fault")


def stall(scene: Scene, seconds: int) -> None:
    """No member responds. The primary must keep running, and commands must succeed meanwhile."""
    judge, etcd = scene.judge, ENGINES["etcd"]
    judge.touch()
    scene.expect_switched_off()
    scene.expect_same_primary()
    if not scene.layout.has_two_servers:  # a pair rebuilds a stalled etcd
        _expect_same_standbys(scene)
    scene.testbed.on_each(lambda machine: etcd.signal(machine, "STOP"), scene.layout.members)
    judge.hold(seconds)
    if (age := time.monotonic() - judge.client.last_success_sent_at) > COMMAND_AGE_SECONDS_MAX:
        judge.report(f"no command has succeeded for {age:.0f} s while etcd was stalled")
    scene.testbed.on_each(lambda machine: etcd.signal(machine, "CONT"), scene.layout.members)
    judge.expect_service()


def drain_without_etcd(scene: Scene) -> None:
    """The standbys could hold no election, so the drain must leave the primary where it is."""
    primary = scene.victim("primary")
    scene.expect_same_primary()
    scene.testbed.on_each(lambda machine: machine.run("systemctl stop quorate-etcd"), scene.others(primary))
    scene.insist(primary, f"quorate drain {primary.name} --force")
    scene.judge.hold(HAND_OVER_SECONDS)
    scene.insist(primary, f"quorate undrain {primary.name}")
    scene.testbed.on_each(lambda machine: machine.run("systemctl start quorate-etcd"), scene.others(primary))


def _expect_same_standbys(scene: Scene) -> None:
    """Without a synchronous standby, the loss of the primary would wait for quorate-repair."""
    began = time.time()
    scene.final_checks.append(
        lambda: "the primary dropped a healthy standby"
        if '"synchronous_standby_names" changed' in journal.read([scene.roles["primary"]], began, "quorate-postgresql") else None)
    scene.final_checks.append(
        lambda: "a standby left the running primary"
        if 'parameter "primary_conninfo"' in journal.read(scene.testbed.servers, began, "quorate-postgresql") else None)


INCIDENTS: dict[str, Fault] = {
    "quiet-etcd": quiet,
    "stalled-etcd-12s": partial(stall, seconds=12),
    "stalled-etcd-25s": partial(stall, seconds=25),  # the leader key expires
    "stalled-etcd-50s": partial(stall, seconds=50),  # quorate-repair would have restarted a single member
}
