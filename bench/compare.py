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
from harness.installed import INSTALLED_LAYOUTS, Installed, installed
from harness.pacemaker import Pacemaker
from harness.processes import memory_mb
from harness.quorate import Quorate
from harness.usage import Cluster, Meter, memory_totals, print_programs
from harness.workload import CHECK_SECONDS, MOVED, workload

COMMAND_SAMPLES = 7
SETTLE_SECONDS = 2
THREE = INSTALLED_LAYOUTS["installed"]
# The Pacemaker node that is compared with each of Quorate's.
PACEMAKER_ROLES = {"primary": "coordinator", "standby": "member", "other": "member", "node": "member"}
LOSSES = {"primary": "primary lost", "standby": "first standby lost", "other": "second standby lost", "node": "node lost"}
TWO_NODE_LOSSES = LOSSES | {"standby": "standby lost"}


def measure_idle(name: str, cluster: Cluster, seconds: int) -> Figures:
    meter = Meter(cluster)
    time.sleep(seconds)
    usage = meter.read()
    figures = {"idle CPU (% of a core)": sum(usage.cpu.values())} | memory_totals(cluster) | usage.rates
    print_figures(name, figures)
    print_programs("  % of a core", usage.cpu, least=0.05)
    print_programs("  MB", memory_mb(cluster.pids()), least=2)
    return figures


def time_status(cluster: Cluster) -> float:
    return statistics.median(timeit.repeat(cluster.status, number=1, repeat=COMMAND_SAMPLES))


def measure_commands(cluster: Cluster) -> Figures:
    work = cluster.work
    status = time_status(cluster)
    relocations = []
    for _ in range(COMMAND_SAMPLES):
        avoided = [work.owners()[MOVED], *([cluster.victim] if len(work.nodes) > 2 else [])]
        target = next(node for node in work.nodes if node not in avoided)
        relocations += work.time_starts([MOVED], partial(cluster.relocate, target))
        time.sleep(0.5)
    return {"status (s)": status, "relocate (s)": statistics.median(relocations)}


def measure_loss(name: str, cluster: Cluster, role: str) -> Figures:
    """With two nodes, MOVED is the survivor's own service."""
    work = cluster.work
    cluster.prepare_loss(role)
    survivor = next(node for node in work.nodes if node != cluster.victim) if len(work.nodes) == 2 else None
    if survivor and work.owners()[MOVED] != survivor:
        work.time_starts([MOVED], partial(cluster.relocate, survivor))
    time.sleep(SETTLE_SECONDS + random.uniform(0, work.token / 5000))  # a node can die at any point between two heartbeats
    if not work.is_placed(cluster.victim):
        raise SystemExit(f"bench: a healthy service left {cluster.victim}, so the run does not count")
    load, lost_at = os.getloadavg()[0], time.time()
    starts = work.time_starts(work.services, cluster.lose_victim)
    figures, title = {"first start (s)": min(starts), "last start (s)": max(starts)}, role
    if survivor:
        delay = work.fence_delay_of(cluster.victim)
        title += f", {'with' if delay else 'without'} the fence delay"
        figures |= {"fence delay (s)": delay, "first start minus the delay (s)": min(starts) - delay}
        figures |= {"last start minus the delay (s)": max(starts) - delay}
    print_figures(f"{name} loses {cluster.victim} ({title})", figures | {"load average before": load})
    if survivor:
        time.sleep(SETTLE_SECONDS)
        if not work.has_kept_running(MOVED, survivor, lost_at):
            raise SystemExit(f"bench: {name} interrupted the service of the survivor, {survivor}")
    return figures


def measure_losses(name: str, cluster: Cluster, roles: list[str], results: list[Figures], refresh_every: int | None) -> None:
    """Adds the figures of every role to each of the runs."""
    own_roles = {role: PACEMAKER_ROLES[role] if isinstance(cluster, Pacemaker) else role for role in roles}
    is_whole, titles = True, TWO_NODE_LOSSES if len(cluster.work.nodes) == 2 else LOSSES
    for number, figures in enumerate(results, start=1):
        for own_role in dict.fromkeys(own_roles.values()):
            if not is_whole and not isinstance(cluster, Quorate):
                cluster.restore_victim()
            if refresh_every and number % refresh_every == 0 and isinstance(cluster, Installed):
                cluster.restart_engines()
            loss, is_whole = measure_loss(name, cluster, own_role), False
            for role in (role for role in roles if own_roles[role] == own_role):
                figures |= {f"{titles[role]}, {figure}": value for figure, value in loss.items()}


def start_cluster(name: str, stack: ExitStack, options: argparse.Namespace, role: str) -> Cluster:
    """The services run on the machine that has the role."""
    layout = INSTALLED_LAYOUTS.get(options.layout, THREE)
    fence_delay = options.fence_delay if layout.has_two_servers else 0
    if name == "Quorate" and options.layout != "lab":
        machines = stack.enter_context(installed(options, layout, fence_delay))
        machines.choose_victim(role)
        return machines
    work = stack.enter_context(workload(len(layout.nodes), options.services, options.token, options.keep, fence_delay))
    if name == "Quorate":
        lab = Quorate(stack, work, options.programs)
        lab.prepare_loss(role)
        return lab
    peer = Pacemaker(stack, work)
    peer.prepare_loss(PACEMAKER_ROLES[role])
    return peer


def measure_cluster(name: str, options: argparse.Namespace, runs: int) -> list[Figures]:
    """All runs use the same cluster. It has the host to itself, because the start of Corosync can stall other processes for seconds."""
    roles = ["node"] if options.layout == "lab" else options.lose or list(INSTALLED_LAYOUTS[options.layout].server_roles)
    with ExitStack() as stack:
        cluster = start_cluster(name, stack, options, roles[0])
        placed_at = time.time()
        early = {} if options.skip_commands else {"status just after the start (s)": time_status(cluster)}
        time.sleep(0 if options.skip_idle else options.warm_up)
        results = [{} if options.skip_idle else measure_idle(name, cluster, options.idle) for _ in range(runs)]
        for figures in [] if options.skip_commands else results:
            commands = early | measure_commands(cluster)
            print_figures(name, commands)
            figures |= commands
        if any(at > placed_at and service != MOVED for at, _, service in cluster.work.starts()):
            raise SystemExit("bench: a healthy service was restarted, so the run does not count")
        if not options.skip_losses:
            measure_losses(name, cluster, roles, results, options.refresh_every)
    return results


def main() -> None:
    parser = parser_for(__doc__, services=100, accepts_package=True)
    layouts = "installed: three servers; pair, witness: two servers, beside two Pacemaker nodes; lab: nodes that run no engine"
    parser.add_argument("--layout", choices=[*INSTALLED_LAYOUTS, "lab"], default="installed", help=layouts)
    parser.add_argument("--fence-delay", type=positive, default=5, help="with two servers, seconds before the first node is fenced")
    add_release(parser)
    parser.add_argument("--runs", type=positive, default=3, help="runs; in the lab, each has new clusters")
    parser.add_argument("--lose", nargs="+", choices=THREE.server_roles, help="the machines that a run loses; if not given, each server")
    parser.add_argument("--refresh-every", type=positive, metavar="N", help="restart a server's engines before the losses of each Nth run")
    parser.add_argument("--warm-up", type=positive, default=75, help="seconds before the idle measurement")
    parser.add_argument("--idle", type=positive, default=3 * CHECK_SECONDS, help="seconds of each idle measurement")
    parser.add_argument("--skip-idle", action="store_true", help="skip the warm-up and the idle measurement")
    parser.add_argument("--skip-commands", action="store_true", help="skip the measurement of status and relocation")
    parser.add_argument("--skip-losses", action="store_true", help="lose no machine")
    parser.add_argument("--only", choices=["quorate", "pacemaker"], help="measure one of the two")
    options = begin(parser, accepts_package=parser.parse_args().layout != "lab")
    if not set(options.lose or ()) <= set(INSTALLED_LAYOUTS.get(options.layout, THREE).server_roles):
        parser.error("two servers have only the roles primary and standby")
    results: dict[str, list[Figures]] = defaultdict(list)
    for runs in [options.runs] if options.layout != "lab" else [1] * options.runs:
        for name in (name for name in ("Quorate", "Pacemaker") if options.only in (None, name.lower())):
            results[name] += measure_cluster(name, options, runs)
    print_medians(results)


if __name__ == "__main__":
    run_main(main)
