"""Commands on the host, and the transcript."""

import contextlib
import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from multiprocessing.pool import ThreadPool
from pathlib import Path
from typing import TypeVar

from layout import DEFAULT_PROJECT, PROJECT

ROOT = Path(__file__).resolve().parents[2]
OUTPUT = ROOT / ".build/install" / ("" if PROJECT == DEFAULT_PROJECT else PROJECT)
COMMAND_SECONDS_MAX = 120
WAIT_SECONDS_MAX = 180
T = TypeVar("T")
_transcripts: list[Path] = []


class Failure(Exception):
    """The run cannot continue."""


def say(text: str) -> None:
    line = f"{time.strftime('%H:%M:%S')} {text}\n"
    for path in _transcripts:
        with path.open("a") as file:
            file.write(line)
    with contextlib.suppress(OSError):  # the cleanup must continue after the terminal has closed
        print(line, end="", flush=True)


@contextlib.contextmanager
def transcript(path: Path) -> Iterator[None]:
    _transcripts.append(path)
    try:
        yield
    finally:
        _transcripts.remove(path)


def run_main(main: Callable[[], bool]) -> None:
    """The first Ctrl-C, SIGTERM or SIGHUP starts the cleanup, and later ones do not interrupt it."""
    numbers = signal.SIGINT, signal.SIGTERM, signal.SIGHUP

    def interrupt(*_: object) -> None:
        for number in numbers:
            signal.signal(number, signal.SIG_IGN)
        raise KeyboardInterrupt

    for number in numbers:
        if number != signal.SIGHUP or signal.getsignal(number) != signal.SIG_IGN:  # nohup
            signal.signal(number, interrupt)
    try:
        sys.exit(0 if main() else 1)
    except Failure as failure:
        sys.exit(f"FAILED: {failure}")
    except BrokenPipeError:
        os._exit(128 + signal.SIGPIPE)
    except KeyboardInterrupt:
        sys.exit(130)


def check(claim: str, holds: object, detail: object = "") -> None:
    if not holds:
        raise Failure(f"expected: {claim}: {detail}")
    say(f"  ok: {claim}")


def wait(goal: str, is_met: Callable[[], object], seconds: float = WAIT_SECONDS_MAX, interval: float = 0) -> None:
    """Without an interval, it checks less often as time passes."""
    began = time.monotonic()
    while not is_met():
        if (waited := time.monotonic() - began) > seconds:
            raise Failure(f"not within {seconds:.0f} s: {goal}")
        time.sleep(interval or min(5, 0.5 + waited / 10))
    say(f"  after {time.monotonic() - began:.1f} s: {goal}")


def parallel(items: Sequence[T], action: Callable[[T], object]) -> None:
    # Unlike an executor's threads, these do not delay the cleanup after an interrupt.
    with ThreadPool(len(items) or 1) as pool:
        pool.map(action, items)


def attempt(*command: str | Path, stdin: str = "", seconds: float = COMMAND_SECONDS_MAX) -> subprocess.CompletedProcess[str]:
    """Runs a command. A timeout gives the exit status 124."""
    try:
        return subprocess.run(command, input=stdin, capture_output=True, text=True, errors="replace", timeout=seconds)
    except subprocess.TimeoutExpired:
        return subprocess.CompletedProcess(command, 124, "", f"timed out after {seconds} s")


def output_of(result: subprocess.CompletedProcess[str]) -> str:
    if result.returncode != 0:
        command = " ".join(map(str, result.args))
        raise Failure(f"{command}: exit status {result.returncode}\n{result.stdout[-3000:]}{result.stderr[-3000:]}")
    return result.stdout


def run(*command: str | Path, stdin: str = "", seconds: float = COMMAND_SECONDS_MAX) -> str:
    return output_of(attempt(*command, stdin=stdin, seconds=seconds))
