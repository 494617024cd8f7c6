"""The results of the stories, by build. Each attempt has a directory, with its transcript and, once it has ended, its result."""

import json
import time
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Literal

Outcome = Literal["passed", "FAILED", "skipped", "not run"]
NOT_RUN: Outcome = "not run"
REASON_COLUMNS = 160


@dataclass(frozen=True)
class Result:
    outcome: Outcome
    seconds: float
    reason: str = ""


class Results:
    def __init__(self, directory: Path, build_of: Callable[[str], str]) -> None:
        """Only the attempts on a story's current build count. The directory also has those on other builds."""
        self._directory = directory
        self._build_of = build_of
        self._read: dict[tuple[str, str], list[tuple[Path, Result]]] = {}

    def begin(self, story: str) -> Path:
        seconds, nanoseconds = divmod(time.time_ns(), 10**9)
        began = f"{time.strftime('%Y%m%dT%H%M%S', time.gmtime(seconds))}.{nanoseconds:09}"
        attempt = self._directory / self._build_of(story) / story / began
        attempt.mkdir(parents=True)
        return attempt

    def record(self, attempt: Path, result: Result) -> None:
        (attempt / "result.new").write_text(json.dumps(asdict(result)))
        (attempt / "result.new").replace(attempt / "result.json")
        self._read.clear()

    def withdraw(self, story: str) -> None:
        """A pass no longer counts, so that a run which is interrupted before it repeats the story does not report it."""
        if self.outcome(story) == "passed":
            self.record(self.begin(story), Result(NOT_RUN, 0))

    def outcome(self, story: str) -> str:
        attempts = self._attempts(story, self._build_of(story))
        return attempts[-1][1].outcome if attempts else NOT_RUN

    def usual_seconds(self, story: str) -> float | None:
        """Of its last pass on any build."""
        return next((result.seconds for _, result in reversed(self._attempts(story, "*")) if result.outcome == "passed"), None)

    def last_played(self, story: str) -> str:
        """The time of its last result on any build, in a form that sorts. It is empty if there is none."""
        return next((path.name for path, result in reversed(self._attempts(story, "*")) if result.outcome != NOT_RUN), "")

    def table(self, stories: Sequence[str]) -> str:
        """Failures come last, where a reader sees them first."""
        outcomes = {story: self.outcome(story) for story in stories}
        order, width, counts = (NOT_RUN, "passed", "skipped", "FAILED"), max(map(len, stories)), Counter(outcomes.values())
        rows = [f"{story:{width}}  {outcomes[story]:7}  {self._detail(story)}".rstrip()
                for story in sorted(stories, key=lambda story: order.index(outcomes[story]))]
        return "\n".join([*rows, f"{counts['passed']} passed, {counts['FAILED']} failed, {counts[NOT_RUN] + counts['skipped']} not run"])

    def _detail(self, story: str) -> str:
        if not (attempts := self._attempts(story, self._build_of(story))):
            return "".join(f"{result.outcome.lower()} on {path.parents[2].name}" for path, result in self._attempts(story, "*")[-1:])
        path, result = attempts[-1]
        if result.outcome == NOT_RUN:
            return "is to be played again"
        if result.outcome != "passed":
            return f"{result.seconds:4.0f} s  {' '.join(result.reason.split())[:REASON_COLUMNS]}\n    see {path}"
        played = [earlier.outcome for _, earlier in attempts if earlier.outcome != NOT_RUN]
        failures = played.count("FAILED")
        return f"{result.seconds:4.0f} s" + (f"  but failed in {failures} of {len(played)} attempts" if failures else "")

    def _attempts(self, story: str, build: str) -> list[tuple[Path, Result]]:
        if (story, build) not in self._read:
            self._read[story, build] = self._read_attempts(story, build)
        return self._read[story, build]

    def _read_attempts(self, story: str, build: str) -> list[tuple[Path, Result]]:
        attempts = []
        for file in sorted(self._directory.glob(f"{build}/{story}/*/result.json"), key=lambda file: file.parent.name):
            try:
                attempts.append((file.parent, Result(**json.loads(file.read_text()))))
            except (ValueError, TypeError):
                continue  # damaged by a crash of the host, so it counts as interrupted
        return attempts
