#!/usr/bin/env python3
"""Leaves an installed cluster idle, saturates all cores and its disks, and leaves it idle again.

It relocates a service every minute, and loses a machine under the load. Exits with 1 if either fails, another service stops, another
node is lost or fenced, or memory grows by more than 10%. See docs/development/benchmarks.md.
"""

import argparse
import statistics
import time

from harness.console import Figures, add_release, begin, parser_for, positive, print_figures, run_main
from harness.disruptions import HARMFUL, Disruptions
from harness.installed import Installed, installed
from harness.processes import memory_mb
from harness.saturation import Utilization, start_load, stop_load
from harness.usage import Meter, memory_totals, print_programs

BASELINE_MINUTE = 10
SATURATE_MINUTES = 30
MEMORY_SAMPLES = 4
GROWTH_MAX = 0.1
SMALL_PROGRAM_MB = 10  # agents and helpers that come and go; they count only in the total
TOTAL = "total"


def sleep_until(instant: float) -> None:
    time.sleep(max(0, instant - time.monotonic()))


def measure_minute(cluster: Installed, minute: int, ends_at: float) -> Figures:
    """Prints the cost of a minute, and returns its mean memory by program."""
    meter, samples = Meter(cluster), []
    for left in reversed(range(MEMORY_SAMPLES)):
        sleep_until(ends_at - left * 60 / MEMORY_SAMPLES)
        samples.append(memory_mb(cluster.pids()))
    usage = meter.read()
    memory = {program: statistics.mean(sample.get(program, 0) for sample in samples) for program in set().union(*samples)}
    print_programs(f"Minute {minute}, % of a core", usage.cpu | {TOTAL: sum(usage.cpu.values())}, least=0.05)
    print_figures(f"Minute {minute}", usage.rates)
    memory[TOTAL] = sum(memory.values())
    print_programs(f"Minute {minute}, MB", memory, least=2)
    return memory


def compare_memory(first: Figures, last: Figures, minutes: tuple[int, int]) -> list[str]:
    """Prints a table, and returns the programs that grew too much."""
    print(f"\n| Memory (MB) | Minute {minutes[0]} | Minute {minutes[1]} | Change |\n|---|---|---|---|")
    grown = []
    for program in sorted(first | last, key=lambda program: -last.get(program, 0)):
        before, after = first.get(program, 0), last.get(program, 0)
        if max(before, after) >= SMALL_PROGRAM_MB:
            print(f"| {program} | {before:.0f} | {after:.0f} | {f'{after / before - 1:+.1%}' if before else 'new'} |")
            if after > before * (1 + GROWTH_MAX):
                grown.append(program)
    return grown


def lose_machine(cluster: Installed, disruptions: Disruptions, options: argparse.Namespace) -> None:
    """The load pauses after the takeover, while the machine boots and copies the database."""
    starts = cluster.time_takeover()
    print_figures(f"Lost {cluster.victim} under load", {"first start (s)": min(starts), "last start (s)": max(starts)})
    disruptions.excuse({"restarted services": len(starts)})
    disruptions.excuse_loss(cluster.victim)
    stop_load(cluster, without=cluster.victim)
    cluster.restore_victim(fails_back=False)
    start_load(cluster, options.nice, options.writers, options.write_kb)


def soak(cluster: Installed, options: argparse.Namespace) -> list[str]:
    """Returns the failures."""
    baseline = min(BASELINE_MINUTE, options.minutes - options.saturate_minutes - 1)
    saturated = range(baseline + 2, baseline + 2 + options.saturate_minutes)
    disruptions, began = Disruptions(cluster), time.monotonic()
    memory: dict[int, Figures] = {}
    loads: list[Figures] = []
    for minute in range(1, options.minutes + 1):
        if saturated and minute == saturated[0]:
            cluster.gather_leaders()
            start_load(cluster, options.nice, options.writers, options.write_kb)
        if saturated and minute == saturated[len(saturated) // 2]:
            lose_machine(cluster, disruptions, options)
            began = time.monotonic() - 60 * (minute - 1)
        utilization = Utilization(cluster)
        relocation = cluster.time_relocation()
        disruptions.excuse({"stopped services": 1, "restarted services": 1})
        if minute in (baseline, options.minutes):
            memory[minute] = measure_minute(cluster, minute, began + 60 * minute)
        sleep_until(began + 60 * minute)
        load = utilization.read() | {"relocation (s)": relocation}
        if minute in saturated:
            loads.append(load)
            if minute == saturated[-1]:
                stop_load(cluster)
        counts = disruptions.count()
        print_figures(f"Minute {minute}, {'saturated' if minute in saturated else 'idle'}", load | memory_totals(cluster) | counts)
    grown = compare_memory(memory[baseline], memory[options.minutes], (baseline, options.minutes))
    if loads:
        print_figures(f"\n{len(loads)} saturated minutes", {name: statistics.mean(load[name] for load in loads) for name in loads[0]})
    print_figures("Total", counts)
    failures = [f"{counts[name]:.0f} {name}" for name in HARMFUL if counts[name]]
    return failures + [f"memory grew by more than {GROWTH_MAX:.0%}: {program}" for program in grown]


def main() -> None:
    parser = parser_for(__doc__, services=100, accepts_package=True)
    add_release(parser)
    parser.add_argument("--minutes", type=positive, default=60, help="duration")
    parser.add_argument("--saturate-minutes", type=int, help=f"minutes of load; if not given, half of the run, up to {SATURATE_MINUTES}")
    parser.add_argument("--nice", type=int, default=0, help="nice value of the CPU load; the cluster runs at 0")
    parser.add_argument("--write-kb", type=positive, default=65536, help="kilobytes written before each fsync, a multiple of 4")
    parser.add_argument("--writers", type=positive, default=9, help="processes that write to the machines' disks")
    options = begin(parser, accepts_package=True)
    if options.saturate_minutes is None:
        options.saturate_minutes = max(0, min(SATURATE_MINUTES, options.minutes // 2, options.minutes - 2))
    if not 0 <= options.saturate_minutes <= options.minutes - 2:
        parser.error("a run begins with at least two idle minutes; raise --minutes or lower --saturate-minutes")
    with installed(options) as cluster:
        cluster.start_services(None)
        if failures := soak(cluster, options):
            raise SystemExit("bench: " + "; ".join(failures))


if __name__ == "__main__":
    run_main(main)
