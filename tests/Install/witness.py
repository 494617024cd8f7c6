"""Reads the files of the Witness agent, which show where each service ran."""

import time
from collections import defaultdict
from collections.abc import Collection, Iterator
from pathlib import Path
from typing import NamedTuple

from layout import SHARED, STEADY_SERVICES

SILENCE_NANOSECONDS_MAX = 2_000_000_000


class Record(NamedTuple):
    at: int
    node: str
    event: str
    service: str


def now() -> int:
    """The clock of the records, in nanoseconds."""
    return time.clock_gettime_ns(time.CLOCK_BOOTTIME)


class Witness:
    def __init__(self, directory: Path = SHARED / "witness") -> None:
        self._directory = directory
        self.interrupted: list[str] = []  # the node of each interruption of a steady service
        self.longest_gaps: dict[str, float] = {}  # seconds between two signs of life of each steady service
        self._offsets: dict[str, int] = {}
        self._owners: dict[str, str] = {}
        self._starts: dict[str, list[Record]] = defaultdict(list)
        self._claims: dict[str, list[Record]] = defaultdict(list)  # also the starts that have only begun
        self._last_alive: dict[str, Record] = {}

    def node_of(self, service: str) -> str | None:
        """Where the service ran at the last `read`."""
        record = self._last_alive.get(service)
        if record is None or now() - record.at > SILENCE_NANOSECONDS_MAX:
            return None
        return record.node if self._owners.get(service) == record.node else None

    def first_start_after(self, instant: int) -> float | None:
        """Seconds until one of the steady services started, as of the last `read`."""
        starts = [start.at for start in self.starts_after(instant, STEADY_SERVICES)]
        return (min(starts) - instant) / 1e9 if starts else None

    def starts_after(self, instant: int, services: Collection[str]) -> list[Record]:
        return [start for service in services for start in self._starts[service] if start.at > instant]

    def read(self, touched: Collection[str], excused: Collection[str]) -> list[str]:
        """Returns the violations in the new records. Services may stop on the `touched` machines, and the `excused` ones anywhere."""
        # Read first, so that the start of each of these records is known below.
        alive = [record for file in self._directory.glob("alive.*") for record in self._new_records(file.name)]
        violations = []
        for record in self._new_records("witness"):
            if record.event == "refused":
                violations.append(f"two owners: {record.node} tried to start {record.service} while it ran elsewhere")
                continue
            if record.event in ("starting", "start"):
                self._claims[record.service].append(record)
            if record.event == "starting":
                continue
            if record.event == "stop":
                violations += self._overlaps(record)
            owner = self._owners.pop(record.service, None)
            if owner and record.service in STEADY_SERVICES and record.service not in excused:
                self.interrupted.append(owner)
                if owner not in touched:
                    violations.append(f"needless stop: {record.service} stopped on {owner}, which the fault did not touch")
            if record.event == "start":
                self._owners[record.service] = record.node
                self._starts[record.service].append(record)
        for record in alive:
            if record.service in STEADY_SERVICES and (last := self._last_alive.get(record.service)):
                self.longest_gaps[record.service] = max(self.longest_gaps.get(record.service, 0), (record.at - last.at) / 1e9)
            self._last_alive[record.service] = record
            violations += self._overlaps(record)
        return violations

    def _overlaps(self, record: Record) -> Iterator[str]:
        start = next((start for start in reversed(self._claims[record.service]) if start.at <= record.at), None)
        if start and start.node != record.node and start.at < record.at:
            yield f"two owners: {record.service} ran on {record.node} after it started on {start.node}"

    def _new_records(self, name: str) -> Iterator[Record]:
        path = self._directory / name
        if not path.exists():
            return
        with path.open("rb") as file:
            file.seek(self._offsets.get(name, 0))
            for line in file:
                if not line.endswith(b"\n"):
                    return
                self._offsets[name] = self._offsets.get(name, 0) + len(line)
                at, node, event, service = line.decode().split()
                yield Record(int(at), node, event, service)
