"""When a story is played: for every change, for every release, or in the rotation. The gate includes the tier ci."""

from fnmatch import fnmatchcase
from typing import Literal

Tier = Literal["ci", "gate", "rotation"]

GATE_SECONDS_MAX = 4 * 3600

CI = (
    "suite/lint", "suite/unit", "suite/conformance", "suite/api", "suite/integration",
    "three/accounts", "three/power-loss", "pair/accounts", "pair/power-loss",
)

# Each of these exposed a defect, or was written for one that was found on a cluster. The commit is the fix, where there is a single one.
FOUND_A_DEFECT = (
    "three/leader-loss",  # 498a1184: a lost standby that led etcd blocked commits for longer than a lease
    "three/stalled-etcd-12s",  # a stalled etcd stopped a healthy primary
    "three/stalled-etcd-50s",  # the repair restarted etcd, and the standbys were dropped
    "three/network-5s",  # commands paused for 28 s after the network had returned
    "three/pause-quorum",  # ca211a92: healthy services stopped
    "three/broken-agent",  # a failed fence counted as a success
    "three/closed-port",  # a8e22d4e: nothing replaced a primary that the other servers could not use
    "three/deaf-primary",  # dd0c9656: one replica dissolved the quorum
    "pair/interrupted-rewind",  # 446994dd: a damaged copy of the database was promoted
    "pair/loss-during-rejoin",  # causes the damage that the next story exposed
    "pair/other-loss-during-rejoin",  # 446994dd: 134 acknowledged commands were lost
    "pair/stopping-standby",  # e5b37058: commits were blocked while Patroni stopped
    "pair/rollback-undecidable",  # fceb80cd: a forced start was undone
    "pair/rewritten-hosts",  # de121f79: a fenced server could not rejoin
    "witness/servers-cut",  # the witness renewed the lease of a node without a bus for ever
    "witness/replace-witness",  # 892cd8b3: the new replica refused all HTTPS
    "witness/two-histories",  # cdf4f897: an abandoned database stopped the survivor's services
    "witness/restore-running",  # dfca22e7: adopted services moved
    "replicated/broker-loss",  # causes the damage that separate-brokers exposed
    "replicated/emptied-settings",  # ae76589e: classic queues crashed after a power loss
    "replicated/separate-brokers",  # ae76589e, 7327d594: a subscriber's message was lost
    "layouts/changes",  # 9b93a520: a witness that nobody could reach joined
    "clones/pgsqlms-partition",  # b972cfde: a machine was fenced twice
    "clones/redis-hang",  # e7e1d5b8: an instance was refused on a node that had just joined
    "debian/daemons",  # 72813117: crashes and broken configurations of packaged daemons
    "guests/busy",  # 4ca56ee6: the watchdog reset a healthy node
    "guests/nfsexport",  # 436b083a: the kernel stopped using nfsdcld
)

# CI leaves these suites to the gate. Each lab of suite/labs that repeats a story names it in its trait Story.
LEFT_BY_CI = (
    "suite/labs", "suite/compose", "suite/clone-cases",
    "three/worker", "three/failed-stops", "three/loss-in-maintenance", "three/cut", "three/disk-full", "three/kill-scheduler",
    "three/pause-executor", "three/pause-machine", "three/process-storm", "three/broken-drill", "three/silent-node",
    "clones/pgsqlms-switchover",
)

# No other story of the gate covers the rolling upgrade, a roll, the race of a pair's fences, or an installation on container hosts.
ESSENTIAL = ("upgrade-*/three", "upgrade-*/pair", "roll/three", "pair/fence-race", "hosts/power-loss")

GATE = (*FOUND_A_DEFECT, *LEFT_BY_CI, *ESSENTIAL)


def tier_of(story: str) -> Tier:
    return "ci" if story in CI else "gate" if any(fnmatchcase(story, pattern) for pattern in GATE) else "rotation"
