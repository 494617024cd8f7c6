#!/usr/bin/env python3
"""Measures an installed cluster while it is idle, without its network or its engines, and during a backup. See docs/performance.md."""

import argparse
import statistics
import time
from contextlib import ExitStack
from functools import partial

from harness.console import Figures, add_release, begin, parser_for, positive, print_figures, print_medians, run_main
from harness.installed import INSTALLED_LAYOUTS, Installed, installed
from harness.pacemaker import Pacemaker
from harness.processes import memory_mb, wait_for
from harness.saturation import start_backup, stop_load
from harness.usage import Meter, memory_totals, print_programs
from harness.workload import MOVED, workload

PARTS = "idle", "network", "hang", "backup"
OUTAGE_SECONDS = 5, 45
IDLE_SECONDS = 40
BACKUP_LEAD_SECONDS = 15
HANG_LEAD_SECONDS = 5
COMMAND_SAMPLES = 7
FENCE_DELAY_SECONDS = 5
FLUSH_PROBE = """
import os, time, timeit
file = os.open("/var/lib/bench-flush", os.O_CREAT | os.O_WRONLY | os.O_DSYNC)
for _ in range(20):
    time.sleep(0.3)
    print(timeit.timeit(lambda: os.pwrite(file, bytes(4096), 0), number=1))
"""


def measure_idle(cluster: Installed) -> Figures:
    meter = Meter(cluster)
    time.sleep(IDLE_SECONDS)
    usage = meter.read()
    print_programs("All machines, % of a core", usage.cpu, least=0.05)
    print_programs("All machines, MB", memory_mb(cluster.pids()), least=2)
    totals = {"CPU (% of a core)": sum(usage.cpu.values())} | memory_totals(cluster) | usage.rates
    return {f"one idle machine, {name}": total / len(cluster.machines) for name, total in totals.items()}


def measure_outage(cluster: Installed, seconds: int) -> Figures:
    stops = cluster.work.stops()
    for has_carrier in False, True:
        time.sleep(seconds * has_carrier)
        for machine in cluster.machines.values():
            machine.set_carrier(has_carrier)
    began = time.monotonic()
    wait_for("a healthy cluster", cluster.is_healthy, seconds=300, interval=1)
    title = f"network down for {seconds} s"
    return {f"{title}, stops": cluster.work.stops() - stops, f"{title}, until healthy (s)": time.monotonic() - began}


def measure_hang(cluster: Installed) -> Figures:
    """Stops PostgreSQL, Patroni, etcd and RabbitMQ on every server with SIGSTOP, and then loses the primary's machine."""
    def hang() -> None:
        cluster.signal_engines("STOP")
        time.sleep(HANG_LEAD_SECONDS)

    cluster.prepare_loss("primary")
    figures = {"hung engines, takeover (s)": max(cluster.time_takeover(hang))}
    print_figures("This run", figures)
    cluster.signal_engines("CONT", without=cluster.victim)
    cluster.restore_victim(fails_back=False)
    return figures


def measure_backup(cluster: Installed | Pacemaker) -> Figures:
    """Loses the machine with Quorate's primary database, or Pacemaker's designated controller."""
    work = cluster.work
    cluster.prepare_loss("primary" if isinstance(cluster, Installed) else "coordinator")
    start_backup(cluster)
    time.sleep(BACKUP_LEAD_SECONDS)
    flushes = list(map(float, cluster.machines[cluster.victim].run("python3 -", stdin=FLUSH_PROBE).split()))
    moves = []
    for _ in range(COMMAND_SAMPLES):
        moves += work.time_starts([MOVED], partial(cluster.relocate, next(node for node in work.nodes if node != work.owners()[MOVED])))
    takeover = max(cluster.time_takeover())
    stop_load(cluster, without=cluster.victim)
    figures = {
        "backup, median relocation (s)": statistics.median(moves), "backup, slowest relocation (s)": max(moves),
        "backup, mean flush (s)": statistics.mean(flushes), "backup, slowest flush (s)": max(flushes),
        "backup, takeover (s)": takeover,
    }
    print_figures("This run", figures)
    if isinstance(cluster, Installed):
        cluster.restore_victim(fails_back=False)
    else:
        cluster.restore_victim()
    return figures


def measure_pacemaker(options: argparse.Namespace, nodes: int, fence_delay: int) -> list[Figures]:
    with ExitStack() as stack:
        cluster = Pacemaker(stack, stack.enter_context(workload(nodes, options.services, options.token, options.keep, fence_delay)))
        if len(set(cluster.machines[cluster.victim].run("stat --format %d /var/lib /var/lib/{pacemaker/cib,corosync}").split())) > 1:
            raise SystemExit("bench: Pacemaker's state is not on the disk that the backup loads")
        runs = [measure_backup(cluster) for _ in range(options.runs)]
    return runs


def main() -> None:
    parser = parser_for(__doc__, services=2, accepts_package=True)
    parser.add_argument("--layout", choices=["installed", "pair"], default="installed", help="three servers, or two")
    parser.add_argument("--warm-up", type=positive, default=90, help="seconds before the idle measurement")
    parser.add_argument("--only", choices=PARTS, nargs="+", default=PARTS, help="what to measure")
    parser.add_argument("--runs", type=positive, default=3, help="runs of the hang and of the backup")
    parser.add_argument("--skip-pacemaker", action="store_true", help="do not repeat the backup under Pacemaker")
    add_release(parser)
    options = begin(parser, accepts_package=True)
    layout = INSTALLED_LAYOUTS[options.layout]
    fence_delay = FENCE_DELAY_SECONDS * layout.has_two_servers
    with installed(options, layout, fence_delay) as cluster:
        cluster.start_services(None)
        time.sleep(options.warm_up if "idle" in options.only else 0)
        figures = measure_idle(cluster) if "idle" in options.only else {}
        for seconds in OUTAGE_SECONDS if "network" in options.only else ():
            figures |= measure_outage(cluster, seconds)
        if figures:
            print_figures("Quorate", figures)
        if "hang" in options.only:
            print_medians({"Quorate": [measure_hang(cluster) for _ in range(options.runs)]})
        if "backup" not in options.only:
            return
        results = {"Quorate": [measure_backup(cluster) for _ in range(options.runs)]}
    if not options.skip_pacemaker:
        results["Pacemaker"] = measure_pacemaker(options, len(layout.nodes), fence_delay)
    print_medians(results)


if __name__ == "__main__":
    run_main(main)
