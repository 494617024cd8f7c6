#!/usr/bin/env python3
"""Measures the real control plane, broker and database with simulated executors. See docs/development/benchmarks.md."""

import argparse
import statistics
import subprocess
import time
from collections import Counter
from contextlib import ExitStack
from functools import partial

from harness.console import Figures, begin, parser_for, positive, print_figures, print_medians
from harness.processes import ROOT, background, cpu_seconds, memory_mb, wait_for
from harness.quorate import Quorate
from harness.workload import MOVED, workload

SIMULATOR = ROOT / "bench/bin/Release/net11.0/Quorate.Bench"
BASELINE_SERVICES = 100
RELOCATIONS = 15
IDLE_SECONDS = 3


def relocate(cluster: Quorate) -> float:
    """Seconds until the API confirms that the service runs on the other node."""
    owner = cluster.work.owners()[MOVED]
    target = next(node for node in cluster.work.nodes if node != owner)
    began = time.monotonic()
    result = cluster.request(f"services/{MOVED}/relocate?wait=60", {"node": target})
    if (result.get("result"), result.get("owner")) != ("Success", target):
        raise SystemExit(f"bench: the relocation to {target} failed: {result}")
    return time.monotonic() - began


def measure(cluster: Quorate, simulator: subprocess.Popen[str]) -> Figures:
    wait_for("all services to run", lambda: all(s["state"] == "started" for s in cluster.request("cluster")["services"]), 600, 2)
    used, began = sum(cpu_seconds(cluster.pids()).values()), time.monotonic()
    time.sleep(IDLE_SECONDS)
    figures = {"idle CPU (% of a core)": 100 * (sum(cpu_seconds(cluster.pids()).values()) - used) / (time.monotonic() - began)}
    figures["relocate (s)"] = statistics.median(relocate(cluster) for _ in range(RELOCATIONS))
    owners = cluster.work.owners()
    victim = next(node for node, _ in Counter(owners.values()).most_common() if node not in cluster.work.nodes[:2])
    lost = [service for service, node in owners.items() if node == victim]
    failover = cluster.work.time_starts(lost, partial(print, victim, file=simulator.stdin, flush=True))
    figures |= {"services on the lost node": len(lost), "first start (s)": min(failover), "last start (s)": max(failover)}
    for name in "scheduler", "quorum", "rabbitmq", "postgres":
        figures[f"{name} (MB)"] = sum(memory_mb(cluster.pids(f"{name}*")).values())
    if simulator.poll() is not None:
        raise SystemExit("bench: the simulated executors failed, so the run does not count")
    print_figures(f"{len(cluster.work.services)} services", figures)
    return figures


def run_cluster(options: argparse.Namespace, services: int) -> list[Figures]:
    with workload(options.nodes, services, options.token, options.keep) as work, ExitStack() as cleanup:
        cluster = Quorate(cleanup, work, options.programs, simulated_nodes=True)
        urls = ",".join(f"http://127.0.0.1:{cluster.setting(f'PORT_QUORUM{number}')}" for number in (1, 2))
        starts = cleanup.enter_context((work.directory / "starts").open("a"))
        arguments = ["--executors", cluster.setting("BUS"), urls, *work.nodes]
        simulator = cleanup.enter_context(background(SIMULATOR, *arguments, stdin=subprocess.PIPE, stdout=starts))
        wait_for("the first placement", lambda: len(work.owners()) > services or simulator.poll() is not None, seconds=900, interval=1)
        if simulator.poll() is not None:
            raise SystemExit("bench: the simulated executors failed during the first placement")
        print(f"{services} services started within {work.starts()[-1][0] - work.starts()[0][0]:.1f} s", flush=True)
        runs = [measure(cluster, simulator) for _ in range(options.runs)]
    return runs


def main() -> None:
    parser = parser_for(__doc__, services=10_000)
    parser.add_argument("--nodes", type=positive, default=100, help="simulated executors")
    parser.add_argument("--runs", type=positive, default=3, help="runs on each cluster; every run kills another node")
    options = begin(parser)
    if options.nodes <= 2 * options.runs:
        parser.error("--nodes must be more than twice --runs, or the cluster loses quorum")
    if not SIMULATOR.exists():
        parser.error("the simulated executors are not built; run dotnet build bench -c Release")
    print_medians({f"{count} services": run_cluster(options, count) for count in dict.fromkeys([options.services, BASELINE_SERVICES])})


if __name__ == "__main__":
    main()
