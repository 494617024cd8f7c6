#!/usr/bin/env python3
"""Measures an installed cluster while it is idle, without its network, and during a backup. See docs/performance.md."""

import statistics
import time

from harness.console import Figures, add_release, begin, parser_for, positive, print_figures, print_medians, run_main
from harness.installed import INSTALLED_LAYOUTS, Installed, installed
from harness.processes import memory_mb, wait_for
from harness.saturation import start_backup, stop_load
from harness.usage import Meter, memory_totals, print_programs

PARTS = "idle", "network", "backup"
OUTAGE_SECONDS = 5, 45
IDLE_SECONDS = 40
BACKUP_LEAD_SECONDS = 15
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


def measure_backup(cluster: Installed) -> Figures:
    cluster.choose_victim("primary")
    cluster.gather_leaders()
    start_backup(cluster)
    time.sleep(BACKUP_LEAD_SECONDS)
    flushes = list(map(float, cluster.machines[cluster.victim].run("python3 -", stdin=FLUSH_PROBE).split()))
    commands = [cluster.time_relocation() for _ in range(COMMAND_SAMPLES)]
    takeover = max(cluster.time_takeover())
    stop_load(cluster, without=cluster.victim)
    cluster.restore_victim(fails_back=False)
    return {
        "backup, median command (s)": statistics.median(commands), "backup, slowest command (s)": max(commands),
        "backup, mean flush (s)": statistics.mean(flushes), "backup, slowest flush (s)": max(flushes),
        "backup, takeover (s)": takeover,
    }


def main() -> None:
    parser = parser_for(__doc__, services=2, accepts_package=True)
    parser.add_argument("--layout", choices=["installed", "pair"], default="installed", help="three servers, or two")
    parser.add_argument("--warm-up", type=positive, default=90, help="seconds before the idle measurement")
    parser.add_argument("--only", choices=PARTS, nargs="+", default=PARTS, help="what to measure")
    add_release(parser)
    options = begin(parser, accepts_package=True)
    layout = INSTALLED_LAYOUTS[options.layout]
    with installed(options, layout, FENCE_DELAY_SECONDS * layout.has_two_servers) as cluster:
        cluster.start_services(None)
        time.sleep(options.warm_up if "idle" in options.only else 0)
        figures = measure_idle(cluster) if "idle" in options.only else {}
        for seconds in OUTAGE_SECONDS if "network" in options.only else ():
            figures |= measure_outage(cluster, seconds)
        print_figures("So far", figures)
        print_medians({"Quorate": [figures | (measure_backup(cluster) if "backup" in options.only else {})]})


if __name__ == "__main__":
    run_main(main)
