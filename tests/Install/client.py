"""Sends commands throughout a run, and remembers those that the cluster acknowledged."""

import itertools
import threading
import time
import uuid
from collections.abc import Sequence

from api import SCHEDULER_PORT, Api, Unavailable
from layout import MOVED_SERVICE, NAMES, TOGGLED_SERVICE
from testbed import Testbed

PAUSE_SECONDS = 1
WAIT_SECONDS = 3
COMMANDS_PER_RELOCATION = 15
PAGE_ROWS = 1000


class Client:
    def __init__(self, testbed: Testbed, api: Api) -> None:
        self.sent = 0
        self.acknowledged: dict[str, int | None] = {}  # the result code by requestId; None if only accepted
        self.last_success_sent_at = 0.0
        self.relocation_targets: Sequence[str] = NAMES
        self._machines = list(testbed.machines.values())
        self._api = api
        self._is_stopped = threading.Event()
        self._thread = threading.Thread(target=self._send_all, daemon=True)
        self._thread.start()

    def stop(self) -> None:
        self._is_stopped.set()
        self._thread.join()

    def audit(self) -> tuple[list[str], list[str]]:
        """Returns the acknowledged commands that are unknown or have another result, and those with no result yet."""
        expected = dict(self.acknowledged)
        stored: dict[str, int | None] = {}
        cursor = ""
        while page := self._api.get(f"/api/operations?last={PAGE_ROWS}{cursor}"):
            stored |= {row["requestId"]: row.get("code") for row in page}
            cursor = f"&before={page[-1]['operation']}"
        lost = [key for key, code in expected.items() if key not in stored or code not in (None, stored[key])]
        return lost, [key for key in expected if key in stored and stored[key] is None]

    def _send_all(self) -> None:
        prefix = uuid.uuid4().hex[:8]
        schedulers, toggles = itertools.cycle(self._machines), itertools.cycle(("disable", "enable"))
        machine = next(schedulers)
        while not self._is_stopped.wait(PAUSE_SECONDS):
            self.sent += 1
            body = {"requestId": f"{prefix}-{self.sent}"}
            relocations, remainder = divmod(self.sent, COMMANDS_PER_RELOCATION)
            if remainder == 0:
                targets = self.relocation_targets
                path, body["node"] = f"{MOVED_SERVICE}/relocate", targets[relocations % len(targets)]
                machine = next(schedulers)
            else:
                path = f"{TOGGLED_SERVICE}/{next(toggles)}"
            sent_at = time.monotonic()
            try:
                status, answer = self._api.request(
                    machine, SCHEDULER_PORT, f"/api/services/{path}?wait={WAIT_SECONDS}", body, WAIT_SECONDS + 2)
            except Unavailable:
                status, answer = 503, {}
            if status in (200, 202):
                self.acknowledged[body["requestId"]] = answer["code"] if status == 200 else None
            if status == 200 and answer["code"] == 0:
                self.last_success_sent_at = sent_at
            elif status not in (200, 409):
                machine = next(schedulers)
