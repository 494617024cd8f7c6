"""Edits and commands that take a prepared start back, sent at random times during a fault."""

import contextlib
import re
import threading
import uuid
from collections import Counter
from collections.abc import Iterator
from random import Random

from api import SCHEDULER_PORT, Unavailable
from judge import Judge
from layout import MOVED_SERVICE

PAUSE_SECONDS_MAX = 12
REQUEST_SECONDS_MAX = 5
PARAMETER = re.compile(rf'(<ocf\b[^>]*? name="{MOVED_SERVICE}[^"]*")(?: lock_wait="\d+")?')


class Editor:
    """Changes only the service that the client relocates, because the judge lets that one stop anywhere."""

    def __init__(self, judge: Judge, random: Random) -> None:
        self.accepted: Counter[str] = Counter()
        self._judge = judge
        self._random = random

    @contextlib.contextmanager
    def working(self) -> Iterator[None]:
        is_stopped = threading.Event()
        thread = threading.Thread(target=self._work, args=(is_stopped,), daemon=True)
        thread.start()
        try:
            yield
        finally:
            is_stopped.set()
            thread.join()

    def _work(self, is_stopped: threading.Event) -> None:
        while not is_stopped.wait(self._random.uniform(0, PAUSE_SECONDS_MAX)):
            kind = self._random.choice(("parameter", "version", "restart"))
            with contextlib.suppress(Unavailable), self._judge.client.paused(keeps_pending=True):
                path, body = self._request(kind)
                scheduler, key = self._random.choice(self._judge.testbed.servers), uuid.uuid4().hex
                status, result = self._judge.api.request(scheduler, SCHEDULER_PORT, path, body | {"requestId": key}, REQUEST_SECONDS_MAX)
                if status in (200, 202):
                    self._judge.client.acknowledged[key] = result["code"] if status == 200 else None
                    self.accepted[kind] += 1

    def _request(self, kind: str) -> tuple[str, dict[str, object]]:
        if kind == "restart":
            return f"/api/services/{MOVED_SERVICE}/restart?wait=0", {}
        active = self._judge.api.get("/api/config")
        version = active["version"] + 1
        text = re.sub(r'config_version="\d+"', f'config_version="{version}"', active["text"])
        if kind == "parameter":
            text = PARAMETER.sub(rf'\1 lock_wait="{1 + version % 2}"', text)
        return "/api/config", {"text": text, "ifVersion": active["version"], "isForced": True}
