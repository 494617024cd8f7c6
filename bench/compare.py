#!/usr/bin/env python3
"""Runs Quorate and Pacemaker on the same workload: idle cost, status, relocation and failover. See docs/performance.md."""

import argparse
import os
import random
import statistics
import time
import timeit
from collections import defaultdict
from contextlib import ExitStack
from functools import partial

from harness.console import Figures, add_release, begin, parser_for, positive, print_figures, print_medians, run_main
from harness.installed import Installed, installed
from harness.pacemaker import Pacemaker
from harness.processes import HARNESS, memory_mb, run
from harness.quorate import Quorate
from harness.usage import Cluster, Meter, memory_totals, print_programs
from harness.workload import CHECK_SECONDS, MOVED, workload

COMMAND_SAMPLES = 7
SETTLE_SECONDS = 2
# The Pacemaker node that is compared with each of Quorate's.
PACEMAKER_ROLES = {"primary": "coordinator", "standby": "member", "other": "member", "node": "member"}
LOSSES = {"primary": "primary lost", "standby": "first standby lost", "other": "second standby lost", "node": "node lost"}


def measure_idle(name: str, cluster: Cluster, seconds: int) -> Figures:
    meter = Meter(cluster)
    time.sleep(seconds)
    usage = meter.read()
    figures = {"idle CPU (% of a core)": sum(usage.cpu.values())} | memory_totals(cluster) | usage.rates
    print_figures(name, figures)
    print_programs("  % of a core", usage.cpu, least=0.05)
    print_programs("  MB", memory_mb(cluster.pids()), least=2)
    return figures


def measure_commands(cluster: Cluster) -> Figures:
    work = cluster.work
    status = timeit.repeat(cluster.status, number=1, repeat=COMMAND_SAMPLES)
    relocations = []
    for _ in range(COMMAND_SAMPLES):
        target = next(node for node in work.nodes if node not in (cluster.victim, work.owners()[MOVED]))
        relocations += work.time_starts([MOVED], partial(cluster.relocate, target))
        time.sleep(0.5)
    return {"status (s)": statistics.median(status), "relocate (s)": statistics.median(relocations)}


def measure_loss(name: str, cluster: Cluster, role: str) -> list[float]:
    work = cluster.work
    cluster.prepare_loss(role)
    time.sleep(SETTLE_SECONDS + random.uniform(0, work.token / 5000))  # a node can die at any point between two heartbeats
    if not work.is_placed(cluster.victim):
        raise SystemExit(f"bench: a healthy service left {cluster.victim}, so the run does not count")
    load = os.getloadavg()[0]
    starts = work.time_starts(work.services, cluster.lose_victim)
    figures = {"first start (s)": min(starts), "last start (s)": max(starts), "load average before": load}
    print_figures(f"{name} loses {cluster.victim} ({role})", figures)
    return starts


def measure_losses(name: str, cluster: Cluster, roles: list[str], results: list[Figures]) -> None:
    """Adds the figures of every role to each of the runs."""
    own_roles = {role: PACEMAKER_ROLES[role] if isinstance(cluster, Pacemaker) else role for role in roles}
    is_whole = True
    for figures in results:
        for own_role in dict.fromkeys(own_roles.values()):
            if not is_whole and not isinstance(cluster, Quorate):
                cluster.restore_victim()
            starts, is_whole = measure_loss(name, cluster, own_role), False
            for role in (role for role in roles if own_roles[role] == own_role):
                figures |= {f"{LOSSES[role]}, first start (s)": min(starts), f"{LOSSES[role]}, last start (s)": max(starts)}


def start_cluster(name: str, stack: ExitStack, options: argparse.Namespace, role: str) -> Cluster:
    """The services run on the machine that has the role."""
    if name == "Quorate" and options.layout == "installed":
        machines = stack.enter_context(installed(options))
        machines.choose_victim(role)
        return machines
    work = stack.enter_context(workload(3, options.services, options.token, options.keep))
    if name == "Quorate":
        lab = Quorate(stack, work, options.programs)
        lab.prepare_loss(role)
        return lab
    run(HARNESS / "install")
    peer = Pacemaker(stack, work)
    peer.prepare_loss(PACEMAKER_ROLES[role])
    return peer


def measure_cluster(name: str, options: argparse.Namespace, runs: int) -> list[Figures]:
    """All runs use the same cluster. It has the host to itself, because the start of Corosync can stall other processes for seconds."""
    roles = options.lose if options.layout == "installed" else ["node"]
    with ExitStack() as stack:
        cluster = start_cluster(name, stack, options, roles[0])
        placed_at = time.time()
        time.sleep(options.warm_up)
        results = [measure_idle(name, cluster, options.idle) for _ in range(runs)]
        for figures in results:
            commands = measure_commands(cluster)
            print_figures(name, commands)
            figures |= commands
        if any(at > placed_at and service != MOVED for at, _, service in cluster.work.starts()):
            raise SystemExit("bench: a healthy service was restarted, so the run does not count")
        measure_losses(name, cluster, roles, results)
    return results


def main() -> None:
    parser = parser_for(__doc__, services=100, accepts_package=True)
    parser.add_argument("--layout", choices=["installed", "lab"], default="installed", help="lab: nodes that run no engine")
    add_release(parser)
    parser.add_argument("--runs", type=positive, default=3, help="runs; in the lab, each has new clusters")
    parser.add_argument("--lose", nargs="+", choices=Installed.roles, default=list(Installed.roles), help="the machines that a run loses")
    parser.add_argument("--warm-up", type=positive, default=45, help="seconds before the idle measurement")
    parser.add_argument("--idle", type=positive, default=2 * CHECK_SECONDS, help="seconds of each idle measurement")
    parser.add_argument("--only", choices=["quorate", "pacemaker"], help="measure one of the two")
    options = begin(parser, accepts_package=parser.parse_args().layout == "installed")
    results: dict[str, list[Figures]] = defaultdict(list)
    for runs in [options.runs] if options.layout == "installed" else [1] * options.runs:
        for name in (name for name in ("Quorate", "Pacemaker") if options.only in (None, name.lower())):
            results[name] += measure_cluster(name, options, runs)
    print_medians(results)


if __name__ == "__main__":
    run_main(main)
