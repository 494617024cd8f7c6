"""Commands on the host, and the transcript."""

import subprocess
import time
from pathlib import Path

from layout import DEFAULT_PROJECT, PROJECT

ROOT = Path(__file__).resolve().parents[2]
OUTPUT = ROOT / ".build/install" / ("" if PROJECT == DEFAULT_PROJECT else PROJECT)
COMMAND_SECONDS_MAX = 120


class Failure(Exception):
    """The run cannot continue."""


def say(text: str) -> None:
    print(f"{time.strftime('%H:%M:%S')} {text}", flush=True)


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
