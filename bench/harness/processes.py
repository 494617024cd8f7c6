"""Running, awaiting and measuring processes."""

import os
import subprocess
import time
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
HARNESS = ROOT / "bench/harness"


def run(*command: str | Path, **options: Any) -> str:
    """Returns the output of a command, or ends the benchmark with its error message."""
    result = subprocess.run(command, capture_output=True, text=True, timeout=600, check=False, **options)
    if result.returncode != 0:
        raise SystemExit(f"bench: {' '.join(map(str, command))} exited with {result.returncode}:\n{result.stdout}{result.stderr}")
    return str(result.stdout)


@contextmanager
def background(*command: str | Path, **options: Any) -> Iterator[subprocess.Popen[str]]:
    with subprocess.Popen(command, text=True, **options) as process:
        try:
            yield process
        finally:
            process.kill()


def wait_for(what: str, condition: Callable[[], object], seconds: float = 120, interval: float = 0.25) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise SystemExit(f"bench: timed out after {seconds} s waiting for {what}")
        time.sleep(interval)


def family(roots: Iterable[int]) -> list[int]:
    """The processes and all their descendants, parents first."""
    children = defaultdict(list)
    for line in run("ps", "-eo", "ppid=,pid=").splitlines():
        parent, child = map(int, line.split())
        children[parent].append(child)
    members = list(roots)
    for pid in members:
        members.extend(children.pop(pid, []))
    return list(dict.fromkeys(members))


def cpu_seconds(roots: Iterable[int]) -> dict[str, float]:
    """User and system time by program. The time of an agent that has exited counts for its parent."""
    return _by_program(roots, "stat", lambda text: sum(map(int, text.rpartition(")")[2].split()[11:15])) / os.sysconf("SC_CLK_TCK"))


def memory_mb(roots: Iterable[int], field: str = "Pss") -> dict[str, float]:
    """Proportional set size by program, or a part of it such as Pss_File."""
    return _by_program(roots, "smaps_rollup", lambda text: int(text.partition(f"\n{field}:")[2].split()[0]) / 1024)


def _by_program(roots: Iterable[int], file: str, parse: Callable[[str], float]) -> dict[str, float]:
    totals: dict[str, float] = defaultdict(float)
    for pid in family(roots):
        with suppress(FileNotFoundError, ProcessLookupError, IndexError):  # the process has exited
            totals[Path(f"/proc/{pid}/comm").read_text().strip()] += parse(Path(f"/proc/{pid}/{file}").read_text())
    return totals
