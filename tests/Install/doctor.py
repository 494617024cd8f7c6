"""Checks in the background that `quorate doctor` does not report a healthy cluster while redundancy is lost."""

import itertools
import re
import threading
import time
from collections.abc import Callable

from redundancy import Redundancy
from testbed import Testbed

SAMPLE_SECONDS = 4
GRACE_SECONDS = 45
CLOSE_SAMPLE_SECONDS = 1
CLOSE_WATCH_SECONDS = 35
REPEAT_SECONDS = 15
DOCTOR_SECONDS_MAX = 45
PLANNED_ABSENCE = re.compile(r"^NOTE +\S+ is (offline|draining|drained)\.", re.MULTILINE)


class DoctorWatch:
    def __init__(self, testbed: Testbed, redundancy: Redundancy, report: Callable[[str], None]) -> None:
        self.is_enabled = True
        self.checks = 0
        self._machines = itertools.cycle(testbed.servers)
        self._redundancy = redundancy
        self._report = report
        self._due = time.monotonic() + GRACE_SECONDS
        self._is_stopped = threading.Event()
        threading.Thread(target=self._watch, daemon=True).start()

    def stop(self) -> None:
        self._is_stopped.set()

    def note_redundancy(self) -> None:
        # The loss can begin at any time up to the next sample.
        self._due = time.monotonic() + SAMPLE_SECONDS + GRACE_SECONDS

    def _pause(self) -> float:
        """A rolling restart restores redundancy for only a few seconds after each server. Missing that would join separate losses."""
        return CLOSE_SAMPLE_SECONDS if self._due - time.monotonic() < CLOSE_WATCH_SECONDS else SAMPLE_SECONDS

    def _watch(self) -> None:
        while not self._is_stopped.wait(self._pause()):
            if not self.is_enabled or self._redundancy.engines() is None:
                self.note_redundancy()
            elif time.monotonic() > self._due and (machine := next(self._machines)).is_running:
                self._due = time.monotonic() + REPEAT_SECONDS
                self.checks += 1
                result = machine.attempt("quorate doctor", seconds=DOCTOR_SECONDS_MAX)
                if result.returncode == 0 and not PLANNED_ABSENCE.search(result.stdout) and (defect := self._redundancy.engines()):
                    self._report(f"silent loss of redundancy: doctor on {machine.name} exits with 0, but {defect}")
