"""The incidents that can be played by name. Those defined here are ones that a cluster of release 0.2.0 did not survive."""

import re
from collections.abc import Iterable
from dataclasses import replace
from functools import partial

import brokers
import crowd
import etcd_stalls
import false_fences
import faults
import fence_rules
import honesty
import identities
import interrupted_copies
import network
import partial_faults
import planned
import process_faults
import replacements
import rollbacks
import rolls
import server_stories
import shutdowns
import split_pair
import standby_brokers
import starvation
import successors
import survivors
import switch
import two_servers
import upkeep
from engines import PSQL
from faults import Fault
from layout import MOVED_SERVICE, PAIR, STEADY_SERVICES, THREE, WITNESS, Layout
from overlaps import OVERLAPS
from process_storm import process_storm
from scene import Scene

DISK_CHECK_SECONDS = 20  # RabbitMQ checks its disk at least every 10 s
RETURN_SECONDS = 10
RETURN_ROUNDS = 3  # the outcome depends on timing, and on which etcd member the primary uses


def returning_primary(scene: Scene) -> None:
    """The primary is cut off, and returns just after its successor has acknowledged commands."""
    for number in range(RETURN_ROUNDS):
        if number > 0:
            scene.judge.expect_recovery()
        _cut_primary_until_replaced(replace(scene, roles=scene.judge.redundancy.roles()))


def _cut_primary_until_replaced(scene: Scene) -> None:
    judge, victim = scene.judge, scene.victim("primary")
    network.drop(victim.name, dns=False)  # waiting for DNS would keep Patroni busy until the cut heals
    judge.expect(
        "promotion", lambda: None if judge.redundancy.primary(scene.others(victim)) else "no standby is promoted",
        judge.bounds.takeover_seconds, poll=0.25)
    count = len(judge.client.acknowledged)
    judge.expect(
        "acknowledgement", lambda: None if len(judge.client.acknowledged) > count else "no command is acknowledged",
        judge.bounds.takeover_seconds, poll=0.1)
    network.heal()
    judge.hold(RETURN_SECONDS)


def stale_standby(scene: Scene) -> None:
    """A standby misses more WAL than the primary keeps. It must replicate again, and the next failover must work."""
    faults.long_absence(scene, scene.layout.server_roles[-1])
    scene.judge.expect_recovery()
    faults.power_loss(replace(scene, roles=scene.judge.redundancy.roles()), "primary")


def brief_standby(scene: Scene) -> None:
    """A standby returns, and fails again before Patroni has recorded it as synchronous. Commits must continue."""
    victim, primary = scene.victim(scene.layout.server_roles[-1]), scene.roles["primary"]
    scene.forbid_fencing()
    is_awaited = f"{PSQL} -c 'show synchronous_standby_names' | grep -qw {victim.name}"
    victim.run("systemctl stop quorate-postgresql")
    primary.run(f"cd /; while {is_awaited}; do sleep 0.1; done")
    victim.run("systemctl start --no-block quorate-postgresql")
    primary.run(f"cd /; until {is_awaited}; do :; done")
    victim.run("systemctl kill --signal=KILL quorate-postgresql; systemctl stop quorate-postgresql")
    scene.judge.hold(5)
    scene.judge.expect_service()
    victim.run("systemctl start --no-block quorate-postgresql")


def two_return(scene: Scene) -> None:
    """All machines lose power. The services must run when two have returned."""
    faults.blackout(scene, returning=2)


def low_disk(scene: Scene) -> None:
    """A machine without services has 30 MB free. Commands and recovery must continue, and the operator must be told."""
    judge, victim = scene.judge, scene.victim(scene.layout.server_roles[-1])
    scene.forbid_fencing()
    healthy = scene.roles["primary"]
    judge.client.relocation_targets = scene.others(victim)
    for service in (*STEADY_SERVICES, MOVED_SERVICE):
        if judge.witness.node_of(service) == victim.name:
            healthy.run(f"quorate relocate {service} --node {healthy.name}")
    judge.hold(1)
    judge.touch()
    alerts = scene.testbed.webhook.alerts
    alerts.clear()
    victim.disk.fill(faults.LOW_DISK_BYTES)
    judge.hold(DISK_CHECK_SECONDS)
    judge.expect_service([victim.name])
    scene.crash_service(next(iter(STEADY_SERVICES)))

    def unreported(lines: Iterable[str]) -> str | None:
        is_reported = any(victim.name in line and re.search(r"\bdisk\b", line, re.IGNORECASE) for line in lines)
        return None if is_reported else f"nothing names the disk of {victim.name}"

    bound = judge.bounds.takeover_seconds
    judge.expect("status names it", lambda: unreported(healthy.attempt("quorate status").stdout.splitlines()), bound, poll=3)
    judge.expect("doctor names it", lambda: unreported(healthy.attempt("quorate doctor").stdout.splitlines()), bound, poll=3)
    judge.expect("an alert names it", lambda: unreported(f"{alert['node']} {alert['text']}" for alert in list(alerts)), bound)
    victim.free_disk()
    judge.client.relocation_targets = ()


def damaged_certificates(scene: Scene) -> None:
    """Each engine must get a whole certificate again, without an operator."""
    server = scene.server_victim()
    scene.judge.touch()
    server.run("cd /etc/quorate; rm rabbitmq/server.pem; : >etcd/server.pem; echo text >setup/postgresql.pem")
    check = """cd /etc/quorate; for name in etcd postgresql rabbitmq; do
        cmp setup/$name.pem $name/server.pem && runuser -u quorate-$name -- openssl x509 -noout -in $name/server.pem || exit; done"""
    scene.judge.expect("certificates", lambda: "one is damaged" if server.attempt(check).returncode else None, DISK_CHECK_SECONDS)


def first_export(scene: Scene) -> None:
    """The rmtab service runs on no node before a configuration has an export, and then on all."""
    nodes = [scene.testbed.machines[name] for name in scene.layout.nodes]

    def stopped() -> list[str]:
        return [node.name for node in nodes if node.attempt("systemctl is-active quorate-rmtab").returncode]

    if len(stopped()) < len(nodes):
        scene.judge.report("quorate-rmtab runs without an export")
    nodes[0].run("quorate service add export autostart=0")
    nodes[0].run("quorate resource add export heartbeat:exportfs directory=/srv clientspec=127.0.0.1 fsid=1")
    scene.judge.expect("rmtab", lambda: f"it does not run on {stopped()}" if stopped() else None, scene.judge.bounds.takeover_seconds)
    nodes[0].run("quorate service remove export")


_TWO_SERVERS: dict[str, Fault] = {"fence-race": two_servers.fence_race, "lost-fence-device": two_servers.lost_fence_device}
_OWN_INCIDENTS: dict[Layout, dict[str, Fault]] = {
    THREE: {
        "broker-loss": brokers.broker_loss,
        "tool-without-broker": brokers.tool_without_broker,
        "emptied-settings": standby_brokers.emptied_settings,
        "active-broker-loss": standby_brokers.active_broker_loss,
        "slow-broker": standby_brokers.slow_broker,
        "separate-brokers": standby_brokers.separate,
        "brief-standby": brief_standby,
        "interrupted-copy": interrupted_copies.copy,
        "drain-without-etcd": etcd_stalls.drain_without_etcd,
        "fence-needed-server": fence_rules.fence_needed_server,
        "network-135s": partial(switch.outage, seconds=135),
        "pause-quorum-fenced": partial(process_faults.impair_replica, process_faults.IMPAIRMENTS["pause-quorum"]),
        "last-stays-off": shutdowns.last_stays_off,
        "last-boots-late": shutdowns.last_boots_late,
        **partial_faults.OF_THREE_SERVERS,
        "roll-other-loss": rolls.other_loss,
        "hung-engines": successors.hung_engines,
        "failback-100": partial(crowd.fail_back, count=100),
        "failback-1000": partial(crowd.fail_back, count=1000),
    },
    PAIR: {
        **_TWO_SERVERS,
        "stopping-standby": two_servers.stopping_standby,
        "stale-boot": two_servers.stale_boot,
        "stale-boot-peer-off": partial(two_servers.stale_boot, is_peer_on=False),
        "survivor-reboot": two_servers.survivor_reboot,
        "survivor-reboot-peer-on": partial(two_servers.survivor_reboot, is_peer_on=True),
        "cold-start": two_servers.cold_start,
        "repaired-boot": split_pair.repaired_boot,
        "both-forced": split_pair.both_forced,
        "failed-first-attempt": fence_rules.failed_first_attempt,
        "slow-device": fence_rules.slow_device,
        "fencer-loses-power": fence_rules.fencer_loses_power,
        "alone-in-maintenance": split_pair.alone_in_maintenance,
        "drained-race": fence_rules.drained_race,
        "forced-race": fence_rules.forced_race,
        "lost-carrier": fence_rules.lost_carrier,
        "rollback-undecidable": rollbacks.undecidable,
    },
    WITNESS: {
        **_TWO_SERVERS,
        "brief-standby": brief_standby,
        "fence-needed-server": fence_rules.fence_needed_server,
        "servers-cut": switch.servers_cut,
        "replace-witness": partial(replacements.replace, role="witness"),
        "roll": rolls.reboots,
        "witness-files": identities.witness_files,
        "witness-loss": two_servers.witness_loss,
        "witness-size": two_servers.witness_size,
    },
}
NEED_FENCE_DEVICES = (
    "lost-fence-device", "fence-needed-server", "failed-stops", "fence-during-outage", "loss-during-fencing", "network-135s",
    "pause-machine", "hang-node", "starved-machine", "replace", "replace-address", "pause-quorum-fenced", "hung-engines",
    *switch.INCIDENTS, *false_fences.INCIDENTS,
)
_NOT_IN_STORMS = ("witness-files", "witness-size", "both-forced", "slow-device", "roll")

_FAMILIES: tuple[dict[str, Fault], ...] = (
    *faults.FAMILIES, *process_faults.FAMILIES, {"process-storm": process_storm}, replacements.FAMILY, rollbacks.FAMILY,
    *starvation.FAMILIES, honesty.FAMILY,
)
_COMMON_INCIDENTS: dict[str, Fault] = {
    "returning-primary": returning_primary,
    "stale-standby": stale_standby,
    "interrupted-rewind": interrupted_copies.rewind,
    "two-return": two_return,
    "low-disk": low_disk,
    "damaged-certificates": damaged_certificates,
    "first-export": first_export,
    "rewritten-hosts": server_stories.rewritten_hosts,
    "leader-loss": partial(faults.power_loss, has_leaders=True),
    "planned-reboot": planned.reboot,
    "planned-drain": planned.drain,
    "planned-refresh": planned.refresh,
    "roll-failed-command": rolls.failed_command,
    "roll-no-return": rolls.no_return,
    "rotation": upkeep.rotation,
    "restore": partial(upkeep.restore, keeps_services=False),
    "restore-running": partial(upkeep.restore, keeps_services=True),
    "left-over": replacements.left_over,
    "replace-address": partial(replacements.replace, has_new_address=True),
    "old-disk-returns": rollbacks.old_disk_returns,
    "rollback-of-primary": partial(rollbacks.after_blackout, role="primary"),
    "rollback-after-shutdown": rollbacks.after_shutdown,
    **starvation.INCIDENTS,
    "report": upkeep.report,
    "forgotten-ban": upkeep.forgotten_ban,
    "failed-stops": fence_rules.failed_stops,
    **etcd_stalls.INCIDENTS,
    **false_fences.INCIDENTS,
    **switch.INCIDENTS,
    **OVERLAPS,
    **partial_faults.RANDOM,
    "full-subscriber": partial_faults.full_subscriber,
    "wrong-clock": partial_faults.wrong_clock,
    **{name: fault for family in _FAMILIES for name, fault in family.items()},
}
INCIDENTS = {
    name: fault for group in (_COMMON_INCIDENTS, *_OWN_INCIDENTS.values(), *survivors.INCIDENTS.values()) for name, fault in group.items()
}


def incidents_of(layout: Layout) -> list[str]:
    return [*_COMMON_INCIDENTS, *_OWN_INCIDENTS.get(layout, {}), *survivors.INCIDENTS.get(layout, {})]


def families_of(layout: Layout) -> list[list[str]]:
    own = [*_OWN_INCIDENTS[layout], "planned-reboot"] if layout.has_two_servers else []
    return [list(family) for family in _FAMILIES] + [[name] for name in own if name not in _NOT_IN_STORMS]
