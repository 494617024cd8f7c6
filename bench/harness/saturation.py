"""Saturates the cores and disks under an installed cluster, and measures how busy they are."""

import itertools
import multiprocessing
import os
import shutil
import time
from pathlib import Path

from layout import SHARED, SHARED_MOUNT, STATE

from .console import Figures
from .installed import Installed
from .pacemaker import Pacemaker
from .processes import HARNESS

SPINNERS_PER_CORE = 2
LOAD_FILES = "/var/lib/bench-load"


def start_load(cluster: Installed, nice: int, writers: int, write_kilobytes: int) -> None:
    """The load runs on the machines, as a busy service does. On the host, its share of the CPU would depend on Docker's cgroups."""
    shutil.copy(HARNESS / "load.py", SHARED)
    loads = [(0, f"write {LOAD_FILES}.{number} {write_kilobytes}") for number in range(writers)]
    loads += [(nice, "spin")] * (SPINNERS_PER_CORE * multiprocessing.cpu_count())
    for number, ((priority, arguments), machine) in enumerate(zip(loads, itertools.cycle(cluster.machines.values()))):
        machine.run(f"systemd-run --unit=bench-load-{number} --nice={priority} python3 {SHARED_MOUNT}/load.py {arguments}")


def start_backup(cluster: Installed | Pacemaker) -> None:
    """Each machine keeps writing 1.5 GB through the page cache."""
    loop = f"while dd if=/dev/zero of={LOAD_FILES}.0 bs=1M count=1500 conv=fsync status=none; do :; done; exit 1"
    for machine in cluster.machines.values():
        machine.run(f"systemd-run --unit=bench-load-0 sh -c '{loop}'")


def stop_load(cluster: Installed | Pacemaker, without: str | None = None) -> None:
    for machine in (machine for node, machine in cluster.machines.items() if node != without):
        failed = machine.run("systemctl list-units --failed --plain --no-legend 'bench-load-*'")
        if failed:
            raise SystemExit(f"bench: the load on {machine.name} ended early, so the run does not count:\n{failed}")
        machine.run(f"systemctl stop 'bench-load-*'; rm -f {LOAD_FILES}.*")


class Utilization:
    """The load of the whole host, and of the machines' disks, since this object was created."""

    def __init__(self, cluster: Installed) -> None:
        self._host_disk = _statistics_file(STATE)
        self._disks = [_statistics_file(machine.disk.directory) for machine in cluster.machines.values()]
        self._began, self._before = time.monotonic(), self._counters()

    def read(self) -> Figures:
        elapsed = time.monotonic() - self._began
        return {name: (value - self._before[name]) / elapsed for name, value in self._counters().items()}

    def _counters(self) -> Figures:
        user, nice, system, _, _, irq, softirq, steal = map(int, Path("/proc/stat").read_text().split()[1:9])
        scale = 100 / os.sysconf("SC_CLK_TCK") / multiprocessing.cpu_count()
        counters = {"CPU busy (%)": (user + nice + system + irq + softirq + steal) * scale, "of which niced (%)": nice * scale}
        counters["machines' disks busy (%)"] = sum(int(disk.read_text().split()[9]) for disk in self._disks) / 10 / len(self._disks)
        if self._host_disk.exists():  # not on overlayfs or Btrfs
            fields = self._host_disk.read_text().split()
            counters |= {"host disk busy (%)": int(fields[9]) / 10, "written (MB/s)": int(fields[6]) / 2048}
        return counters


def _statistics_file(directory: Path) -> Path:
    device = directory.stat().st_dev
    return Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat")
