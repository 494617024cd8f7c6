#!/usr/bin/env python3
"""Runs Quorate and Pacemaker on the same workload: idle cost, status, relocation and failover. See docs/performance.md."""

import argparse
import random
import statistics
import time
import timeit
from collections import defaultdict
from contextlib import ExitStack
from functools import partial

from harness.console import Figures, begin, parser_for, positive, print_figures, print_medians
from harness.pacemaker import Pacemaker
from harness.processes import HARNESS, cpu_seconds, memory_mb, run, wait_for
from harness.quorate import Quorate
from harness.workload import CHECK_SECONDS, MOVED, workload

Cluster = Quorate | Pacemaker
COMMAND_SAMPLES = 7


def is_placed(cluster: Cluster) -> bool:
    owners = cluster.work.owners()
    return MOVED in owners and all(owners.get(service) == cluster.victim for service in cluster.work.services)


def measure_idle(clusters: dict[str, Cluster], seconds: int) -> dict[str, Figures]:
    """All clusters share one interval, so that other activity on the machine affects them equally."""
    before = {name: (cpu_seconds(cluster.pids()), cluster.work.checks(), time.monotonic()) for name, cluster in clusters.items()}
    time.sleep(seconds)
    figures = {}
    for name, cluster in clusters.items():
        used, checks, began = before[name]
        after, elapsed = cpu_seconds(cluster.pids()), time.monotonic() - began
        cpu = {program: 100 * (total - used.get(program, 0)) / elapsed for program, total in after.items()}
        memory = memory_mb(cluster.pids())
        print_figures(f"{name}, % of a core", {program: share for program, share in cpu.items() if share > 0})
        print_figures(f"{name}, MB", {program: size for program, size in memory.items() if size > 5})
        figures[name] = {
            "idle CPU (% of a core)": sum(cpu.values()),
            "memory (MB)": sum(memory.values()),
            "status checks per second": (cluster.work.checks() - checks) / elapsed,
        }
    return figures


def measure_operations(cluster: Cluster, placed_at: float) -> Figures:
    work = cluster.work
    status = timeit.repeat(cluster.status, number=1, repeat=COMMAND_SAMPLES)
    relocations = []
    for _ in range(COMMAND_SAMPLES):
        target = next(node for node in work.nodes if node not in (cluster.victim, work.owners()[MOVED]))
        relocations += work.time_starts([MOVED], partial(cluster.relocate, target))
        time.sleep(0.5)
    if any(at > placed_at and service != MOVED for at, _, service in work.starts()):
        raise SystemExit("bench: a healthy service was restarted, so the run does not count")
    time.sleep(random.uniform(0, work.token / 5000))  # a node can die at any point between two heartbeats
    failover = work.time_starts(work.services, cluster.kill_victim)
    return {
        "status (s)": statistics.median(status),
        "relocate (s)": statistics.median(relocations),
        "node killed to first start (s)": min(failover),
        "node killed to last start (s)": max(failover),
    }


def run_once(options: argparse.Namespace) -> dict[str, Figures]:
    new_workload = partial(workload, 3, options.services, options.token, options.keep)
    with ExitStack() as peer, ExitStack() as own:
        clusters: dict[str, Cluster] = {}
        if options.only != "pacemaker":
            clusters["Quorate"] = Quorate(own, own.enter_context(new_workload()), options.programs)
        warm_at = time.monotonic() + options.warm_up
        if options.only != "quorate":
            run(HARNESS / "install")
            clusters["Pacemaker"] = Pacemaker(peer, peer.enter_context(new_workload()))
        wait_for("the initial placement", lambda: all(map(is_placed, clusters.values())), seconds=600)
        placed_at = time.time()
        time.sleep(max(warm_at - time.monotonic(), min(options.warm_up, CHECK_SECONDS)))
        figures = measure_idle(clusters, options.idle)
        for name, cluster in clusters.items():
            figures[name] |= measure_operations(cluster, placed_at)
            print_figures(name, figures[name])
            own.close()  # Pacemaker is timed with the machine to itself
    return figures


def main() -> None:
    parser = parser_for(__doc__, services=100)
    parser.add_argument("--runs", type=positive, default=3, help="runs, each on new clusters")
    parser.add_argument("--warm-up", type=positive, default=45, help="seconds before the idle measurement")
    parser.add_argument("--idle", type=positive, default=2 * CHECK_SECONDS, help="seconds of the idle measurement")
    parser.add_argument("--only", choices=["quorate", "pacemaker"], help="measure one of the two")
    options = begin(parser)
    results = defaultdict(list)
    for _ in range(options.runs):
        for name, figures in run_once(options).items():
            results[name].append(figures)
    print_medians(results)


if __name__ == "__main__":
    main()
