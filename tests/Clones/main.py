"""Runs one recording agent under Pacemaker and under Quorate, and fails on a difference that docs/development/compatibility.md lacks."""

import argparse
import json
import shutil
import sys
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from dataclasses import asdict
from pathlib import Path

from harness.processes import ROOT
from harness.workload import Workload, workload

import comparison
from cases import CASES, play_case
from managers import OnPacemaker, OnQuorate
from sequences import Sequence, Step
from store import NODES, Call

RECORDS = ROOT / ".build/clones"
TOKEN_MILLISECONDS = 5000


@contextmanager
def machines() -> Iterator[tuple[ExitStack, Workload]]:
    with workload(len(NODES), 0, TOKEN_MILLISECONDS, keep=False) as work, ExitStack() as cleanup:
        for agent in "Recorder", "Follower":
            shutil.copy(Path(__file__).with_name(agent), work.directory / "ocf/bench")
        yield cleanup, work


def record(manager: OnPacemaker | OnQuorate, name: str, seeds: list[int]) -> None:
    manager.prepare()
    for seed in seeds:
        (RECORDS / f"{name}-{seed}.json").write_text(json.dumps([asdict(step) for step in Sequence(manager, seed).play()]))
        print(f"{name}: sequence {seed}", flush=True)


def on_pacemaker(seeds: list[int]) -> None:
    if seeds:
        with machines() as (cleanup, work):
            record(OnPacemaker(cleanup, work), "pacemaker", seeds)


def on_quorate(seeds: list[int], programs: Path, cases: list[str]) -> None:
    if seeds or cases:
        with machines() as (cleanup, work):
            record(lab := OnQuorate(cleanup, work, programs), "quorate", seeds)
            for case in cases:
                play_case(lab, case)


def read(name: str, seed: int) -> list[Step]:
    steps = json.loads((RECORDS / f"{name}-{seed}.json").read_text())
    return [Step(step["event"], [Call(**call) for call in step["calls"]], step["roles"]) for step in steps]


def compare(seeds: range) -> bool:
    listed, failures, events = Counter[str](), 0, 0
    for seed in seeds:
        for theirs, ours in zip(read("pacemaker", seed), read("quorate", seed), strict=True):
            events += 1
            for difference in comparison.differences(theirs, ours, listed):
                failures += 1
                print(f"sequence {seed}, {theirs.event}: {difference}")
    print(f"{len(seeds)} sequences, {events} events, {failures} unlisted differences; listed: {dict(sorted(listed.items()))}")
    return failures == 0


def main() -> int:
    parser = argparse.ArgumentParser(prog="./test --clones", description=__doc__)
    parser.add_argument("--programs", type=Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument("--seeds", type=int, default=3, help="the number of sequences (default: 3)")
    parser.add_argument("--from", dest="first", type=int, default=1, metavar="SEED")
    parser.add_argument("--cases", nargs="*", choices=CASES, default=list(CASES), metavar="NAME",
                        help=f"also play these under Quorate (default: all): {', '.join(CASES)}")
    parser.add_argument("--resume", action="store_true", help="play only the sequences that have no record in .build/clones")
    options = parser.parse_args()
    seeds = range(options.first, options.first + options.seeds)
    RECORDS.mkdir(parents=True, exist_ok=True)

    def due(name: str) -> list[int]:
        return [seed for seed in seeds if not (options.resume and (RECORDS / f"{name}-{seed}.json").exists())]

    with ThreadPoolExecutor() as pool:
        peer = pool.submit(on_pacemaker, due("pacemaker"))
        on_quorate(due("quorate"), options.programs, options.cases)
        peer.result()
    return 0 if compare(seeds) else 1


if __name__ == "__main__":
    sys.exit(main())
