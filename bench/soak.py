#!/usr/bin/env python3
"""Saturates all cores and the disk beside a cluster. Exits with 1 if a node loses its lease or a service restarts."""

import mmap
import multiprocessing
import os
import re
import time
from collections.abc import Callable
from contextlib import ExitStack, suppress
from functools import partial
from pathlib import Path

from harness.console import Figures, begin, parser_for, positive, print_figures
from harness.processes import wait_for
from harness.quorate import Quorate
from harness.workload import workload

FILE_BYTES_MAX = 256 << 20
SPINNERS_PER_CORE = 2
LEASE_EXPIRED = 1404
FAILSAFE_ACTIVE = 1180


def spin() -> None:
    while True:
        pass


def write(path: Path, kilobytes: int) -> None:
    """Direct I/O: copying to the page cache needs so much CPU that the disk would be idle most of the time."""
    block = mmap.mmap(-1, kilobytes * 1024)
    block.write(os.urandom(len(block)))
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_DIRECT, 0o600), "wb", buffering=0) as file:
        while True:
            file.write(block)
            os.fsync(file)
            if file.tell() >= FILE_BYTES_MAX:
                file.seek(0)


def start_load(cleanup: ExitStack, load: Callable[[], None], nice: int) -> None:
    def run() -> None:
        # With autogrouping, Linux divides the CPU between sessions, and each of the lab's processes has its own.
        os.setsid()
        os.nice(nice)
        with suppress(FileNotFoundError):
            Path("/proc/self/autogroup").write_text(str(nice))
        load()

    process = multiprocessing.get_context("fork").Process(target=run, daemon=True)
    process.start()
    cleanup.callback(process.kill)


class Utilization:
    """The load of the whole machine since this object was created."""

    def __init__(self, directory: Path) -> None:
        device = directory.stat().st_dev
        self._disk = Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat")
        self._began, self._before = time.monotonic(), self._counters()

    def read(self) -> Figures:
        elapsed = time.monotonic() - self._began
        return {name: (value - self._before[name]) / elapsed for name, value in self._counters().items()}

    def _counters(self) -> Figures:
        user, nice, system, _, _, irq, softirq, steal = map(int, Path("/proc/stat").read_text().split()[1:9])
        scale = 100 / os.sysconf("SC_CLK_TCK") / multiprocessing.cpu_count()
        counters = {"CPU busy (%)": (user + nice + system + irq + softirq + steal) * scale, "of which niced (%)": nice * scale}
        if self._disk.exists():  # not on overlayfs or Btrfs
            fields = self._disk.read_text().split()
            counters |= {"disk busy (%)": int(fields[9]) / 10, "written (MB/s)": int(fields[6]) / 2048}
        return counters


def count_events(cluster: Quorate, event: int) -> int:
    return sum(len(re.findall(rf"\[{event}\]", log.read_text(errors="replace"))) for log in cluster.lab.glob("log/*.log"))


def incarnations(cluster: Quorate) -> set[str]:
    return {node["incarnation"] for node in cluster.request("cluster")["nodes"] if node["state"] == "online"}


def main() -> None:
    parser = parser_for(__doc__, services=100)
    parser.add_argument("--minutes", type=positive, default=30, help="duration")
    parser.add_argument("--nice", type=int, default=0, help="nice value of the CPU load; the cluster runs at 0")
    parser.add_argument("--write-kb", type=positive, default=65536, help="kilobytes written before each fsync, a multiple of 4")
    parser.add_argument("--writers", type=positive, default=2, help="processes that write to the cluster's disk")
    options = begin(parser)
    with workload(3, options.services, options.token, options.keep) as work, ExitStack() as cleanup:
        cluster = Quorate(cleanup, work, options.programs)
        wait_for("all services to start", lambda: len(work.owners()) > options.services)
        members, starts = incarnations(cluster), len(work.starts())
        for _ in range(SPINNERS_PER_CORE * multiprocessing.cpu_count()):
            start_load(cleanup, spin, options.nice)
        for number in range(options.writers):
            file = work.directory / f"load{number}"
            cleanup.callback(file.unlink, missing_ok=True)
            start_load(cleanup, partial(write, file, options.write_kb), 0)
        overall = Utilization(work.directory)
        for minute in range(options.minutes):
            recent = Utilization(work.directory)
            time.sleep(60)
            print_figures(f"Minute {minute + 1}", recent.read() | {"expired leases": count_events(cluster, LEASE_EXPIRED)})
        faults: Figures = {
            "expired leases": count_events(cluster, LEASE_EXPIRED),
            "lost nodes": len(work.nodes) - len(members & incarnations(cluster)),
            "restarted services": len(work.starts()) - starts,
        }
        print_figures("Total", overall.read() | faults | {"failsafe periods": count_events(cluster, FAILSAFE_ACTIVE)})
        if any(faults.values()):
            raise SystemExit(f"bench: the cluster did not withstand the load; see {cluster.lab}/log")


if __name__ == "__main__":
    main()
