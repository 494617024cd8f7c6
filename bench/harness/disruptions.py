"""Counts what happens to an installed cluster that should be left undisturbed."""

import time
from contextlib import suppress

import journal
from api import ETCD_PORT, PATRONI_PORT, Unavailable

from .console import Figures
from .installed import Installed

FAILSAFE_ACTIVE, FENCED_BY_DEVICE = "[1180]", ("FencingWorker[1120]", "FenceRecorder[1120]")
HARMFUL = "stopped services", "restarted services", "expired leases", "lost nodes", "fenced nodes"


class Disruptions:
    def __init__(self, cluster: Installed) -> None:
        self._cluster = cluster
        self._excused: Figures = {}
        self._victim: str | None = None
        self._began = time.time()
        self._stops, self._starts = cluster.work.stops(), len(cluster.work.starts())
        self._first_timeline, self._first_term = self._read_engines()

    def excuse(self, counts: Figures) -> None:
        """Leaves out what the benchmark has caused on purpose."""
        self._excused |= {name: self._excused.get(name, 0) + count for name, count in counts.items()}

    def excuse_loss(self, node: str) -> None:
        """A node that the replicas fence by vote may never count as lost."""
        self._victim = node
        self.excuse({"fenced nodes": 1})

    def count(self) -> Figures:
        """Since this object was created."""
        return {name: count - self._excused.get(name, 0) for name, count in self._count_all().items()}

    def _count_all(self) -> Figures:
        work = self._cluster.work
        log = journal.read(self._cluster.machines.values(), self._began, "quorate-quorum", "quorate-node")
        timeline, term = self._read_engines()
        lost = journal.ended_nodes(log, "lost")
        return {
            "stopped services": work.stops() - self._stops,
            "restarted services": len(work.starts()) - self._starts,
            "expired leases": log.count(journal.LEASE_EXPIRED),
            "lost nodes": len(lost) - (self._victim in lost),
            "fenced nodes": len(journal.ended_nodes(log, "fenced")) + sum(map(log.count, FENCED_BY_DEVICE)),
            "database failovers": timeline - self._first_timeline,
            "etcd elections": term - self._first_term,
            "failsafe entries": log.count(FAILSAFE_ACTIVE),
        }

    def _read_engines(self) -> tuple[float, float]:
        """PostgreSQL's timeline and etcd's term; not a number if no machine responds."""
        api, timelines, terms = self._cluster.api, [], []
        for machine in self._cluster.machines.values():
            with suppress(Unavailable, KeyError):
                timelines.append(float(api.request(machine, PATRONI_PORT, "/patroni")[1]["timeline"]))
            with suppress(Unavailable, KeyError):
                terms.append(float(api.request(machine, ETCD_PORT, "/v3/maintenance/status", {})[1]["raftTerm"]))
        return max(timelines, default=float("nan")), max(terms, default=float("nan"))
