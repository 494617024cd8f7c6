"""What a cluster costs over an interval."""

import time
from dataclasses import dataclass

from .console import Figures, print_figures
from .installed import Installed
from .pacemaker import Pacemaker
from .processes import cpu_seconds, memory_mb
from .quorate import Quorate

Cluster = Installed | Quorate | Pacemaker
SECTORS_FIELD, FLUSHES_FIELD = 6, 15  # of /sys/block/*/stat


@dataclass(frozen=True)
class Usage:
    cpu: Figures  # by program, in percent of a core
    rates: Figures


class Meter:
    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self._cpu, self._counts, self._began = cpu_seconds(cluster.pids()), self._count(), time.monotonic()

    def read(self) -> Usage:
        """Since the meter was created."""
        cpu, counts, elapsed = cpu_seconds(self._cluster.pids()), self._count(), time.monotonic() - self._began
        return Usage(
            {program: 100 * (cpu.get(program, 0) - self._cpu.get(program, 0)) / elapsed for program in self._cpu | cpu},
            {name: (count - self._counts[name]) / elapsed for name, count in counts.items()},
        )

    def _count(self) -> Figures:
        counts: Figures = {"status checks per second": self._cluster.work.checks()}
        if isinstance(self._cluster, Installed):
            counts["disk flushes per second"] = self._cluster.disk_counter(FLUSHES_FIELD)
            counts["written (GB a day)"] = self._cluster.disk_counter(SECTORS_FIELD) * 512 * 86400 / 1e9
        return counts


def memory_totals(cluster: Cluster) -> Figures:
    """The share of a mapped file depends on how many other processes on this host map it, so there is also a total without files."""
    pids = cluster.pids()
    total = sum(memory_mb(pids).values())
    return {"memory (MB)": total, "memory without mapped files (MB)": total - sum(memory_mb(pids, "Pss_File").values())}


def print_programs(title: str, figures: Figures, least: float) -> None:
    print_figures(title, {program: value for program, value in sorted(figures.items(), key=lambda item: -item[1]) if value >= least})
