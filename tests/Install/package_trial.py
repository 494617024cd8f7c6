"""Compares what the client of a Debian package sees with what Quorate says of its service."""

import contextlib
import json
import os
import re
import subprocess
import threading
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import datetime
from multiprocessing.pool import ThreadPool
from pathlib import Path
from typing import Any, TypeVar

from debian_packages import PACKAGES, Package
from layout import CLIENT, GUEST_ADDRESSES, PREFIX, PROJECT, SHARED, SHARED_MOUNT
from machine import Machine
from shell import Failure, attempt, run, say, wait
from testbed import Testbed

FIRST_ADDRESS = 60
POLL_SECONDS = 1.5
STATUS_AGE_SECONDS_MAX = 1
NOTICE_SECONDS_MAX = 15  # for which a service may be called ok although its client fails
LATE_RUN_SECONDS_MAX = 2  # from the start of a job to its entry in the ledger
# These run the same programs as a package, on every machine.
OTHER_UNITS = re.compile(r"quorate-.*|cron\.service")
T = TypeVar("T")


@contextlib.contextmanager
def client_machine(bed: Testbed) -> Iterator[int]:
    """The pid of a container on the cluster's network that runs no daemon. It ends when its input closes, so it cannot outlive us."""
    name, image = f"{PROJECT}-{CLIENT}", run("docker", "inspect", "--format={{.Image}}", bed.servers[0].container).strip()
    command = ("docker", "run", "--rm", "--interactive", f"--name={name}", f"--network={PROJECT}", f"--ip={GUEST_ADDRESSES[CLIENT]}",
               f"--volume={SHARED}:{SHARED_MOUNT}", image, "cat")
    with subprocess.Popen(command, stdin=subprocess.PIPE):
        wait("the clients' machine runs", lambda: attempt("docker", "exec", name, "true").returncode == 0)
        yield int(run("docker", "inspect", "--format={{.State.Pid}}", name))


class Cluster:
    """What the trials of all packages share."""

    def __init__(self, bed: Testbed, client_pid: int) -> None:
        self.bed, self.client_pid = bed, client_pid
        self.console = bed.servers[0]  # it never loses power
        self.editing = threading.Lock()  # simultaneous edits of the configuration refuse each other
        self.installing = {name: threading.Lock() for name in bed.machines}
        self._reading = threading.Lock()
        self._services: dict[str, Any] = {}
        self._read_at = 0.0

    def service(self, name: str, age_seconds: float = 0) -> dict[str, Any]:
        """Its entry in `quorate status`; empty if there is none, or no response."""
        oldest = time.monotonic() - age_seconds
        with self._reading:
            if self._read_at < oldest:
                self._read_at = time.monotonic()
                result = self.console.attempt("quorate status --json", seconds=30)
                services = json.loads(result.stdout)["services"] if result.returncode == 0 else ()
                self._services = {service["name"].removeprefix("service:"): service for service in services}
            return dict(self._services.get(name, {}))


@dataclass(frozen=True)
class Process:
    pid: int  # the host's
    unit: str


class Trial:
    """One package. A defect that lets the step continue is reported, and any other raises Failure."""

    def __init__(self, cluster: Cluster, package: Package, seconds_max: float) -> None:
        self.cluster, self.package, self.seconds_max = cluster, package, seconds_max
        self.name, self.unit, self.console = package.name, package.unit, cluster.console
        self.address = f"{PREFIX}{FIRST_ADDRESS + PACKAGES.index(package)}"
        self.step = ""
        self.defects: dict[str, list[str]] = defaultdict(list)  # by step
        self.notes: dict[str, str] = {}  # for the table, by step
        self.managed_since = time.time()
        self._count = 0
        self._client_error = ""
        self._wrongly_ok_since: float | None = None
        self._wrongly_ok_seconds = 0.0

    @property
    def machines(self) -> list[Machine]:
        return [machine for machine in self.cluster.bed.servers if machine.is_running]

    @property
    def owner(self) -> Machine:
        if not (name := (service := self.cluster.service(self.name)).get("owner")):
            raise Failure(f"it has no owner: {service}")
        return self.cluster.bed.machines[name]

    @property
    def standby(self) -> Machine:
        """The machine after the owner."""
        machines = self.machines
        return machines[(machines.index(self.owner) + 1) % len(machines)]

    def begin(self, step: str) -> None:
        self.step, self._wrongly_ok_since, self._wrongly_ok_seconds = step, None, 0
        self.notes.setdefault(step, "ok")

    def end(self) -> None:
        seconds, self._wrongly_ok_seconds = self._wrongly_ok_seconds, 0
        self.expect(seconds <= NOTICE_SECONDS_MAX, f"it was called ok for {seconds:.0f} s while its client failed")

    def expect(self, holds: object, defect: str) -> None:
        if not holds:
            self.defects[self.step].append(defect)
            say(f"  DEFECT: {self.name}, {self.step}: {defect}")

    def type(self, command: str, machine: Machine | None = None) -> subprocess.CompletedProcess[str]:
        """Runs an operator's command, which may fail."""
        machine = machine or self.console
        result = machine.attempt(f"exec 2>&1\n{command}", seconds=self.seconds_max + 30)
        say(f"root@{machine.name}# {command}\n{result.stdout}{result.stderr}".rstrip() + f"\n[exit status {result.returncode}]")
        return result

    def edit(self, command: str) -> subprocess.CompletedProcess[str]:
        with self.cluster.editing:
            return self.type(command)

    def is_served(self) -> bool:
        result = attempt("nsenter", f"--target={self.cluster.client_pid}", "--mount", "--net", "env", "--ignore-environment",
                         "PATH=/usr/bin:/bin", f"ADDRESS={self.address}", "timeout", "--verbose", str(self.package.client_seconds),
                         "bash", "-eo", "pipefail", "-c", self.package.client)
        if result.returncode:
            self._client_error = f"exit status {result.returncode}: {result.stderr.strip()[-200:]}"
        elif self.package.counts:
            count = int(result.stdout)
            self.expect(count > self._count, f"commits were lost: the counter went from {self._count} to {count}")
            self._count = count
        return result.returncode == 0

    def observe(self) -> bool:
        """Whether it serves. Also measures for how long Quorate calls it ok while it does not."""
        is_served = self.is_served()
        if is_served or self.cluster.service(self.name, STATUS_AGE_SECONDS_MAX).get("health") != "ok":
            self._wrongly_ok_since = None
        else:
            self._wrongly_ok_since = self._wrongly_ok_since or time.monotonic()
            self._wrongly_ok_seconds = max(self._wrongly_ok_seconds, time.monotonic() - self._wrongly_ok_since)
        return is_served

    def observe_during(self, action: Callable[[], T]) -> T:
        with ThreadPool(1) as pool:
            result = pool.apply_async(action)
            result.wait(POLL_SECONDS)
            while not result.ready():
                self.observe()
                result.wait(POLL_SECONDS)
            return result.get()

    def await_client(self, is_new: Callable[[], bool] = lambda: True, seconds: float = 0, poll: float = POLL_SECONDS) -> float:
        """Returns the time at which it serves. The workers of a dead daemon can still respond, so `is_new` must hold first."""
        began, seconds = time.monotonic(), seconds or self.seconds_max
        while True:
            was_new = is_new()
            if self.observe() and was_new:
                return time.monotonic()
            if (waited := time.monotonic() - began) > seconds:
                service = self.cluster.service(self.name)
                problem = f"it does not serve ({self._client_error})" if was_new or not self.is_served() else "the daemon was not replaced"
                raise Failure(f"after {seconds:.0f} s, {problem}; Quorate says {service.get('health')}: {service.get('healthReason')}")
            time.sleep(min(POLL_SECONDS, poll + waited / 50))

    def settle(self, node: Machine | None = None) -> None:
        """It must serve from exactly one machine, and `wait`, `status` and `why` must say so."""
        command = f"quorate wait {self.name} --timeout {self.seconds_max:.0f}" + (f" --node {node.name}" if node else "")
        waited = self.observe_during(lambda: self.console.attempt(command, seconds=self.seconds_max + 30))
        if waited.returncode:
            client = "it serves" if self.is_served() else "it does not serve"
            raise Failure(f"{client}, and {command} exits with {waited.returncode}: {waited.stdout}{waited.stderr}".rstrip())
        if not self.observe():
            self.expect(False, f"quorate wait succeeded, but the client failed with {self._client_error}")
            self.await_client()
        service, owner = self.cluster.service(self.name), self.owner
        self.expect(service.get("health") == "ok", f"it serves, but status says {service.get('health')}: {service.get('healthReason')}")
        why = self.console.attempt(f"quorate why {self.name}")
        self.expect(why.returncode == 0 and re.search(rf"\bok\b.*\b{owner.name}\b|\b{owner.name}\b.*\bok\b", why.stdout, re.DOTALL),
                    f"it serves on {owner.name}, but quorate why says: {why.stdout}{why.stderr}")
        self.expect((copies := self.copies()) == [owner.name], f"its owner is {owner.name}, and it runs on {copies}")

    def copies(self) -> list[str]:
        """The machines on which it runs, or on which its disk is mounted."""

        def has_copy(machine: Machine) -> bool:
            if f" {self.package.data} " in Path(f"/proc/{machine.pid}/mounts").read_text():
                return True
            return bool(self.daemon(machine)) if self.package.program else machine.succeeds(f"systemctl is-active {self.unit}")

        return [machine.name for machine in self.machines if has_copy(machine)]

    def daemon(self, machine: Machine) -> Process | None:
        """The oldest process of its program whose parent is init."""
        found = []
        for pid in Path(f"/proc/{machine.pid}/task/{machine.pid}/children").read_text().split():
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                name, _, rest = Path(f"/proc/{pid}/stat").read_text().partition("(")[2].rpartition(") ")
                if name == self.package.program and not rest.startswith("Z"):
                    unit = re.findall(r"^0::.*/(.*)", Path(f"/proc/{pid}/cgroup").read_text(), re.MULTILINE)[0]
                    if not OTHER_UNITS.fullmatch(unit):
                        found.append((int(rest.split()[19]), int(pid), unit))  # field 22 is the start time
        return Process(*min(found)[1:]) if found else None

    def signal_unit(self, machine: Machine, daemon: Process, number: int) -> list[int]:
        """Returns the processes of the daemon's unit. With 0, it only lists them."""
        pids = machine.unit_pids(re.escape(daemon.unit.removesuffix(".service")))
        for pid in pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)
        return pids

    def check_ledger(self) -> None:
        """Since Quorate took over, its job has run, and never twice for one period."""
        job = self.package.job
        assert job
        periods: dict[int, list[tuple[float, str]]] = defaultdict(list)
        for line in (SHARED / job.ledger).read_text().splitlines() if (SHARED / job.ledger).exists() else ():
            period, offset = divmod(datetime.fromisoformat(line.split()[0]).timestamp(), job.period_seconds)
            if period * job.period_seconds > self.managed_since:
                periods[int(period)].append((offset, line))
        for number, runs in periods.items():
            # A run that makes up for the previous period can begin in its last moment.
            has_late_run = number - 1 not in periods and min(runs)[0] < LATE_RUN_SECONDS_MAX
            self.expect(len(runs) <= 1 + has_late_run, f"its job ran more than once in a period: {[line for _, line in runs]}")
        self.expect(periods or time.time() - self.managed_since < 3 * job.period_seconds, "its job never ran")
        self.notes[self.step] = f"{sum(map(len, periods.values()))} runs"
