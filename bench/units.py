#!/usr/bin/env python3
"""Measures an installed cluster whose services are systemd units: idle CPU, and the time from a crash to the next start."""

import argparse
import statistics
import time
from functools import partial
from pathlib import Path

from harness.console import Figures, add_release, begin, parser_for, positive, print_medians, run_main
from harness.installed import Installed, installed
from harness.processes import cpu_seconds, wait_for
from harness.quorate import cluster_conf
from harness.usage import print_programs

CRASHES = 3
UNIT = "[Service]\nExecStart=/bin/sleep infinity\n"
# Prints the seconds from the kill until systemd has started the unit again.
CRASH = """show() { systemctl show --value --property="$1" UNIT; }
old=$(show MainPID); began=$(date +%s.%N); kill -9 "$old"
until new=$(show MainPID); [ "$new" != 0 ] && [ "$new" != "$old" ]; do sleep 0.05; done
echo "$began $(date +%s.%N)"
"""


def add_units(cluster: Installed, count: int) -> None:
    """The attribute `reserved` is unknown to 0.5.0, which only warns of it."""
    for machine in cluster.machines.values():
        machine.run("cat >/etc/systemd/system/idle@.service; systemctl daemon-reload", stdin=UNIT)
    services = "".join(f'<service name="u{n}"><systemd name="u{n}" unit="idle@{n}" reserved="1"/></service>' for n in range(count))
    configuration = cluster_conf(cluster.work, 1, None, has_services=False).replace("</rm>", f"{services}</rm>")
    first = next(iter(cluster.machines.values()))
    first.run("quorate config apply - --auto-version --force --wait", stdin=configuration, seconds=900)


def measure_idle(cluster: Installed, seconds: int) -> Figures:
    """Counts whole machines, because systemd does a part of the work."""
    read = partial(cpu_seconds, [machine.pid for machine in cluster.machines.values()])
    before, began = read(), time.monotonic()
    time.sleep(seconds)
    cpu = {program: 100 * (used - before.get(program, 0)) / (time.monotonic() - began) for program, used in read().items()}
    print_programs("% of a core", cpu, least=0.2)
    nodes = sum(used for program, used in cpu.items() if program.startswith(("quorate-guard", "quorate-exec", "systemd", "dbus")))
    return {"idle CPU of all machines (% of a core)": sum(cpu.values()), "of which executors, guards and systemd": nodes}


def measure_crash(cluster: Installed, number: int) -> float:
    path = f"/api/services/u{number}"
    wait_for("an owner", lambda: cluster.api.get(path)["state"] == "started")
    began, ended = cluster.machines[cluster.api.get(path)["owner"]].run(CRASH.replace("UNIT", f"idle@{number}")).split()
    return float(ended) - float(began)


def measure(options: argparse.Namespace) -> list[Figures]:
    with installed(options) as cluster:
        add_units(cluster, options.services)
        time.sleep(options.warm_up)
        runs = [measure_idle(cluster, options.idle) for _ in range(options.runs)]
        crash = statistics.median(measure_crash(cluster, number) for number in range(min(CRASHES, options.services)))
    return [run | {"from a crash to the next start (s)": crash} for run in runs]


def main() -> None:
    parser = parser_for(__doc__, services=100, accepts_package=True)
    parser.add_argument("--against", type=Path, help="the packages of another build, which is measured afterwards")
    parser.add_argument("--warm-up", type=positive, default=45, help="seconds before the idle measurement")
    parser.add_argument("--idle", type=positive, default=30, help="seconds of each idle measurement")
    parser.add_argument("--runs", type=positive, default=3, help="idle measurements on each cluster")
    add_release(parser)
    options = begin(parser, accepts_package=True)
    results = {"This build": measure(options)}
    if options.against:
        results["The other"] = measure(argparse.Namespace(**vars(options) | {"programs": options.against.resolve()}))
    print_medians(results)


if __name__ == "__main__":
    run_main(main)
