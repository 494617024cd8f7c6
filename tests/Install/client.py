"""Sends commands throughout a run, and remembers those that the cluster acknowledged."""

import contextlib
import itertools
import threading
import time
import uuid
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from api import SCHEDULER_PORT, Api, Unavailable
from bus_client import BusClient
from layout import MOVED_SERVICE, TOGGLED_SERVICE
from machine import Machine
from shell import Failure
from testbed import Testbed

PAUSE_SECONDS = 1
HURRIED_PAUSE_SECONDS = 0.05
WAIT_SECONDS = 3
FIRST_SUCCESS_SECONDS_MAX = 30
COMMANDS_PER_RELOCATION = 15
COMMANDS_PER_PUBLICATION = 5
PENDING_MAX = 10
PAGE_ROWS = 1000


class Client:
    def __init__(self, testbed: Testbed, api: Api) -> None:
        self.sent = 0
        self.acknowledged: dict[str, int | None] = {}  # the result code by requestId; None if only accepted
        self.last_success_sent_at = 0.0
        self.relocation_targets: Sequence[str] = ()  # empty for all nodes
        self.bus = BusClient(testbed, self.acknowledged.__setitem__)
        self._testbed = testbed
        self._api = api
        self._hurried_at: Sequence[str] = ()
        self._successes: list[float] = []
        self._has_hurried = threading.Event()
        self._turn = threading.Lock()
        self._is_stopped = threading.Event()
        self._thread = threading.Thread(target=self._send_all, daemon=True)
        self._thread.start()

    def stop(self) -> None:
        self._is_stopped.set()
        self._thread.join()
        self.bus.stop()

    def submit(self, verb: str, service: str, node: str | None = None, scheduler: Machine | None = None) -> None:
        """Sends a command without waiting for its result: to a scheduler's API, or else on the bus."""
        body = {"requestId": uuid.uuid4().hex} | ({"node": node} if node else {})
        if scheduler is None:
            self.bus.pending[body["requestId"]] = f"{verb.title()}Service", body | {"service": service}
            return
        with contextlib.suppress(Unavailable):
            if self._api.request(scheduler, SCHEDULER_PORT, f"/api/services/{service}/{verb}?wait=0", body)[0] in (200, 202):
                self.acknowledged[body["requestId"]] = None

    @contextlib.contextmanager
    def hurrying(self, schedulers: Sequence[str]) -> Iterator[list[float]]:
        """Sends commands in a tight loop, to these machines only. The list gets the times of the beginning, each success and the end."""
        self._has_hurried.clear()
        self._hurried_at = schedulers
        try:
            if not self._has_hurried.wait(FIRST_SUCCESS_SECONDS_MAX):
                raise Failure(f"no command succeeds within {FIRST_SUCCESS_SECONDS_MAX} s")
            successes = self._successes = [time.time()]
            yield successes
            self._successes = []
            successes.append(time.time())
        finally:
            self._hurried_at = ()

    @contextlib.contextmanager
    def paused(self, keeps_pending: bool = False) -> Iterator[None]:
        """Sends nothing. By default, that is for a time whose commits an operator will discard."""
        with self._turn:
            if not keeps_pending:
                self.bus.pending.clear()
            yield

    def audit(self) -> tuple[list[str], list[str], list[str]]:
        """Returns what `compare` does. A command on the bus has no result until it is answered or stored with one."""
        published, expected, rows, cursor = list(self.bus.pending), dict(self.acknowledged), [], ""
        while page := self._api.get(f"/api/operations?last={PAGE_ROWS}{cursor}"):
            rows += page
            cursor = f"&before={page[-1]['operation']}"
        for row in rows:
            if row.get("code") is not None:
                self.bus.pending.pop(row["requestId"], None)
        lost, repeated, unanswered = compare(expected, rows)
        return lost, repeated, unanswered + [key for key in published if key in self.bus.pending]

    def _schedulers(self) -> Iterator[Machine]:
        while True:
            yield from self._testbed.servers

    def _send_all(self) -> None:
        prefix = uuid.uuid4().hex[:8]
        schedulers, toggles = self._schedulers(), itertools.cycle(("disable", "enable"))
        machine = next(schedulers)
        while not self._is_stopped.wait(HURRIED_PAUSE_SECONDS if self._hurried_at else PAUSE_SECONDS):
            hurried_at = self._hurried_at
            while hurried_at and machine.name not in hurried_at:
                machine = next(schedulers)
            self.sent += 1
            body = {"requestId": f"{prefix}-{self.sent}"}
            relocations, remainder = divmod(self.sent, COMMANDS_PER_RELOCATION)
            if remainder == 0 and not hurried_at:
                targets = self.relocation_targets or self._testbed.layout.nodes
                path, body["node"] = f"{MOVED_SERVICE}/relocate", targets[relocations % len(targets)]
                machine = next(schedulers)
            else:
                path = f"{TOGGLED_SERVICE}/{next(toggles)}"
            sent_at = time.monotonic()
            try:
                with self._turn:
                    if self.sent % COMMANDS_PER_PUBLICATION == 1 and not hurried_at and len(self.bus.pending) < PENDING_MAX:
                        self.submit("unfreeze", TOGGLED_SERVICE)  # changes nothing, whenever it arrives
                    status, answer = self._api.request(
                        machine, SCHEDULER_PORT, f"/api/services/{path}?wait={WAIT_SECONDS}", body, WAIT_SECONDS + 2)
            except Unavailable:
                status, answer = 503, {}
            if status in (200, 202):
                self.acknowledged[body["requestId"]] = answer["code"] if status == 200 else None
            if status == 200 and answer["code"] == 0:
                self.last_success_sent_at = sent_at
                if hurried_at:
                    self._successes.append(time.time())
                    self._has_hurried.set()
            elif status not in (200, 409):
                machine = next(schedulers)


def compare(expected: Mapping[str, int | None], rows: Sequence[Any]) -> tuple[list[str], list[str], list[str]]:
    """Returns the acknowledged commands that are unknown or have another result, those stored twice, and those with no result yet."""
    stored, counts = {row["requestId"]: row.get("code") for row in rows}, Counter(row["requestId"] for row in rows)
    lost = [key for key, code in expected.items() if key not in stored or code not in (None, stored[key])]
    return lost, [key for key in expected if counts[key] > 1], [key for key in expected if key in stored and stored[key] is None]
