"""The layouts on which an incident is a story: three servers, and those others in which its mechanism differs.

./test --installed incident and the storm can still play it on any layout.
"""

from incidents import incidents_of
from layout import PAIR, THREE, WITNESS, Layout

# Two servers have one standby and two brokers, and their machines return, are replaced and are restored by other rules.
WITH_TWO_SERVERS = (
    "power-loss", "leader-loss", "cut", "blocked-path", "long-absence", "blackout", "two-return", "returning-primary", "stale-standby",
    "interrupted-rewind", "crashing-primary", "delete-etcd", "delete-postgres", "kill-rabbitmq", "pause-quorum", "network-45s",
    "planned-reboot", "failed-stops", "command-during-takeover", "other-loss-during-rejoin", "loss-during-handover", "rotation",
    "replace", "restore", "restore-running", "restore-beside-cluster", "left-over", "rollback-of-primary", "rollback-after-shutdown",
    "rollback-after-blackout",
)

# A pair has no majority. It continues only after a fence or a resignation, and then changes the members of etcd.
IN_A_PAIR = (
    "one-way-loss", "flapping-link", "network-5s", "network-late-link", "blocked-port", "small-mtu", "slow-peer", "dns-silent",
    "rewritten-hosts", "stalled-etcd-12s", "stalled-etcd-50s", "kill-etcd", "pause-etcd", "freeze-etcd", "corrupt-etcd", "kill-patroni",
    "pause-patroni", "freeze-postgres", "disk-full", "pause-machine", "starved-machine", "hung-replicas", "overloaded-boot",
    "process-storm", "broken-agent", "spare-outlet", "survived-fence", "early-acknowledgement", "fence-during-outage",
    "crash-during-outage", "loss-during-rejoin", "loss-during-fencing", "loss-in-maintenance", "cut-in-maintenance", "planned-drain",
    "planned-refresh", "replace-address", "old-disk-returns", "rollback", "running-copy", "roll-no-return",
)

_DIFFERING = {PAIR: (*WITH_TWO_SERVERS, *IN_A_PAIR), WITNESS: WITH_TWO_SERVERS}


def titles_on(layout: Layout) -> list[str]:
    """An incident that not all layouts have was written for those that have it."""
    common = set.intersection(*(set(incidents_of(each)) for each in (THREE, PAIR, WITNESS)))
    return [title for title in incidents_of(layout) if layout == THREE or title not in common or title in _DIFFERING[layout]]
