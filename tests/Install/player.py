"""Plays stories and suites within a time limit, and records each result with its evidence."""

import contextlib
import math
import os
import signal
import subprocess
import time
import traceback
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path

from lender import Lender
from results import Result, Results
from scene import Skipped
from shell import ROOT, Failure, say, transcript
from story import Needs, Story, Suite

SLACK_SECONDS = 3600  # covers builds and the installation
CLEANUP_SECONDS_MAX = 120


class Overdue(BaseException):
    """Not an Exception, so that no retry of a story catches it."""


def play_all(stories: Sequence[Story | Suite], lender: Lender, results: Results, stops_at_failure: bool = False,
             check_build: Callable[[Story | Suite], None] = lambda _: None, seconds: float = math.inf) -> None:
    """No story begins after `seconds`.

    An interrupted story gets no result. Nor do those whose cluster could not be installed for an earlier one.
    """
    deadline = time.monotonic() + seconds
    unavailable: set[Needs] = set()
    with contextlib.closing(lender):
        for number, story in enumerate(stories, 1):
            if time.monotonic() > deadline:
                say(f"the time is up, so {len(stories) - number + 1} stories are not played")
                return
            if isinstance(story, Story) and story.needs in unavailable:
                continue
            attempt = results.begin(story.name)
            with transcript(attempt / "transcript"):
                say(f"=== {story.name} ({number} of {len(stories)})")
                result = _play(story, lender, attempt, unavailable)
                say(f"=== {story.name} {result.outcome} after {result.seconds:.0f} s {result.reason}".rstrip())
                try:
                    check_build(story)
                    results.record(attempt, result)
                finally:
                    if result.outcome == "FAILED":
                        lender.save_evidence(attempt)
            if result.outcome == "FAILED" and stops_at_failure:
                return


def _play(story: Story | Suite, lender: Lender, attempt: Path, unavailable: set[Needs]) -> Result:
    began, phase = time.monotonic(), ""
    try:
        with _time_limit(3 * story.seconds + SLACK_SECONDS):
            if isinstance(story, Suite):
                lender.close()
                _run_suite(story, attempt)
            else:
                phase = "its cluster could not be installed: "
                unavailable.add(story.needs)
                lender.prepare(story.needs)
                unavailable.remove(story.needs)
                began, phase = time.monotonic(), ""
                lender.play(story)
    except Skipped as reason:
        return Result("skipped", time.monotonic() - began, str(reason))
    except (Failure, Overdue) as failure:
        return Result("FAILED", time.monotonic() - began, f"{phase}{failure}")
    except (Exception, SystemExit) as error:  # a defect in one story must not end a run of hours
        say(traceback.format_exc())
        return Result("FAILED", time.monotonic() - began, f"{phase}{error!r}")
    return Result("passed", time.monotonic() - began)


def _run_suite(suite: Suite, attempt: Path) -> None:
    environment, line = os.environ | {"QUORATE_TEST_RESULTS": str(attempt)}, ""
    command = "setpriv", "--pdeathsig", "TERM", "bash", "-c", suite.command  # it must not outlive a player that is killed
    with subprocess.Popen(command, cwd=ROOT, env=environment, start_new_session=True, stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace") as process:
        try:
            for line in process.stdout or ():
                say(line.rstrip())
        except BaseException:
            os.killpg(process.pid, signal.SIGTERM)
            try:
                process.communicate(timeout=CLEANUP_SECONDS_MAX)
            except subprocess.TimeoutExpired:
                os.killpg(process.pid, signal.SIGKILL)
            raise
    if process.returncode:
        raise Failure(f"{suite.command} exited with {process.returncode}: {line}")


@contextlib.contextmanager
def _time_limit(seconds: int) -> Iterator[None]:
    def expire(*_: object) -> None:
        raise Overdue(f"timed out after {seconds} s")

    signal.signal(signal.SIGALRM, expire)
    signal.alarm(seconds)
    try:
        yield
    finally:
        signal.alarm(0)
