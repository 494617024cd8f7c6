"""Judges the cluster from outside. Every wait also checks the rules that always hold."""

import contextlib
import itertools
import time
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass

import writers
from api import Api, Unavailable
from client import Client
from doctor import DOCTOR_SECONDS_MAX, DoctorWatch
from layout import NAMES, STEADY_SERVICES
from machine import Machine
from redundancy import Redundancy
from shell import Failure, say
from testbed import Testbed
from witness import Witness

LOST_DATA_MESSAGE = 1130
PROGRESS_SECONDS = 30
COSTLY_POLL_SECONDS = 5


@dataclass(frozen=True)
class Bounds:
    takeover_seconds: float
    repair_seconds: float
    first_start_seconds: float | None
    pause_seconds: float | None


class Judge:
    def __init__(self, testbed: Testbed, bounds: Bounds) -> None:
        self.testbed = testbed
        self.bounds = bounds
        self.violations: list[str] = []
        self._accepted_at = 0.0
        self._accepted_losses: list[str] = []
        self._abandoned_until: dict[str, float] = {}
        self.times: list[str] = []
        self.witness = Witness()
        self.witness.read(NAMES, ())  # what kept machines did earlier
        self._has_workload = False
        self._touched: Collection[str] = NAMES
        self._excused: Collection[str] = ()
        self.overlaps: list[str] | None = None  # collects second owners instead of reporting them, while a story provokes one

    def start_workload(self) -> None:
        """For a cluster with the services of `installation.install`. Commands are sent and `doctor` is watched until `stop`."""
        self.api = Api(self.testbed)
        self.redundancy = Redundancy(self.testbed, self.api)
        self.client = Client(self.testbed, self.api)
        self.doctor = DoctorWatch(self.testbed, self.redundancy, self.report)
        self._has_workload = True
        self.expect_redundancy()
        self.expect("the bus", lambda: None if self.client.bus.answered else "no command is answered", self.bounds.takeover_seconds)

    def stop(self) -> None:
        if self._has_workload:
            self._has_workload = False
            self.doctor.stop()
            self.client.stop()

    def conclude(self, since: float) -> None:
        """The rules that hold after every story, whether or not it has failed."""
        self._read_witness()
        self._search_journals(since)
        try:
            for record in writers.DATA.glob("*"):
                writers.lives(record.name)
            if self._has_workload and self._unanswered_commands() and not self.violations:
                self.expect_results()
        except Failure as failure:
            self.report(str(failure))

    def spread_services(self) -> None:
        self.hold(0.5)
        for service, home in self.testbed.layout.homes.items():
            if self.witness.node_of(service) != home:
                with self.excusing(service):
                    self.testbed.servers[0].run(f"quorate relocate {service} --node {home}")

    def report(self, violation: str) -> None:
        if violation not in self.violations:
            self.violations.append(violation)
            say(f"VIOLATION: {violation}")

    def touch(self, *names: str) -> None:
        """From now on, services may stop on these machines only."""
        self._read_witness()
        self._touched = names

    @contextlib.contextmanager
    def excusing(self, *services: str) -> Iterator[None]:
        self._read_witness()
        self._excused = services
        yield
        self._read_witness()
        self._excused = ()

    def hold(self, seconds: float) -> None:
        deadline = time.monotonic() + seconds
        while (left := deadline - time.monotonic()) > 0:
            time.sleep(min(left, 1))
            self._read_witness()

    def expect(self, goal: str, defect: Callable[[], str | None], seconds: float, since: float | None = None, poll: float = 1) -> None:
        """Waits until there is no defect, and records how long that took."""
        began = shown = time.monotonic() if since is None else since
        self._read_witness()
        while (found := defect()) is not None:
            now = time.monotonic()
            if now - began > seconds:
                raise Failure(f"{goal}: not within {seconds:.0f} s: {found}")
            if now - shown > PROGRESS_SECONDS:
                shown = now
                say(f"  {goal}: waiting for {now - began:.0f} s: {found}")
            self.hold(poll)
        self.times.append(f"{goal} {time.monotonic() - began:.0f} s")

    def expect_service(self, lost: Collection[str] = (), seconds: float | None = None) -> None:
        """The services must run outside the `lost` machines, and a new command must succeed."""
        began, bound = time.monotonic(), seconds or self.bounds.takeover_seconds
        self.expect("services", lambda: self._missing_service(lost), bound, began, poll=0.5)
        self.expect("commands", lambda: None if self.client.last_success_sent_at > began else "no command succeeds", bound, began, poll=0.5)

    def expect_text(self, machine: Machine, command: str, text: str, must_fail: bool = False, seconds: float = 0) -> None:
        """Waits until an operator's command prints the text."""

        def defect() -> str | None:
            result = machine.attempt(command, seconds=DOCTOR_SECONDS_MAX)
            output = result.stdout + result.stderr
            if text in " ".join(output.split()) and (result.returncode != 0 or not must_fail):
                return None
            return f"on {machine.name}, it exits with {result.returncode} and prints\n{output}"

        self.expect(f"{command} {'fails and ' if must_fail else ''}says '{text}'", defect, seconds or self.bounds.takeover_seconds)

    def expect_redundancy(self) -> None:
        self.expect("redundancy", self._missing_redundancy, self.bounds.repair_seconds, poll=2)
        self.doctor.note_redundancy()

    def expect_recovery(self) -> None:
        """What must follow the end of every fault, with no operator."""
        began = time.monotonic()
        self.expect_redundancy()
        self.expect("doctor", self._doctor_findings, self.bounds.repair_seconds, began, COSTLY_POLL_SECONDS)
        self.expect_results(began)

    def expect_results(self, since: float | None = None) -> None:
        self.expect("results", self._unanswered_commands, self.bounds.repair_seconds, since, poll=1.5)

    def check_first_start(self, lost_at: int, fence_delay: float) -> None:
        bound = self.bounds.first_start_seconds
        if (seconds := self.witness.first_start_after(lost_at)) is not None:
            self._check_time("first start after the loss", seconds, None if bound is None else bound + fence_delay)
            if self.testbed.layout.has_two_servers:
                limit = "" if bound is None else f"; the bound is {bound:g} s + {fence_delay:g} s"
                say(f"  the fence delay is {fence_delay:g} s, which leaves {seconds - fence_delay:.2f} s{limit}")
        elif bound is not None:
            self.report("first start after the loss: no service started")

    def check_pause(self, successes: Sequence[float]) -> None:
        began, ended = max(itertools.pairwise(successes), key=lambda gap: gap[1] - gap[0])
        say(f"  {len(successes) - 2} commands succeeded; the longest pause began at {time.strftime('%H:%M:%S', time.localtime(began))}")
        self._check_time("longest pause of commands", ended - began, self.bounds.pause_seconds)

    def accept_loss(self, were_seen: bool = True) -> None:
        """An operator gave up commits. If the survivors had seen them, the cluster must have said so. It may lose nothing more."""
        losses = [message["text"] for message in self.api.get(f"/api/messages?number={LOST_DATA_MESSAGE}")]
        if were_seen and losses == self._accepted_losses:
            self.report("lost commits were not reported")
        self._accepted_at, self._accepted_losses = time.time(), losses
        self.client.acknowledged.clear()

    def accept_abandoned_database(self, machines: Collection[Machine]) -> None:
        """Until now, these used a database that an operator gave up. Their logs may say that it is behind; the cluster may not."""
        self._abandoned_until.update({machine.name: time.time() for machine in machines})
        if self._has_workload:
            self.client.acknowledged.clear()

    def expect_commands_kept(self) -> None:
        """The cluster has reported lost commits, but none of them was a command."""
        if lost := self.client.audit()[0]:
            self.report(f"lost commands: {len(lost)}, such as {lost[0]}")
        self.accept_loss()

    def _search_journals(self, since: float) -> None:
        """A database that lost data may also have lost the message about it."""
        for machine in self.testbed.machines.values():
            start = max(since, self._accepted_at, self._abandoned_until.get(machine.name, 0))
            search = f"{machine.journalctl} --since=@{start:.0f} --unit=quorate-quorum --output=cat | grep -F '#{LOST_DATA_MESSAGE}'"
            if machine.is_running and (found := machine.attempt(search).stdout):
                self.report(f"lost commits: {machine.name} logged {found.splitlines()[0]}")

    def _check_time(self, figure: str, seconds: float, bound: float | None) -> None:
        say(f"  {figure}: {seconds:.2f} s")
        if bound is not None and seconds > bound:
            self.report(f"{figure}: {seconds:.2f} s, which is more than {bound:g} s")

    def _read_witness(self) -> None:
        for violation in self.witness.read(self._touched, self._excused):
            if self.overlaps is not None and violation.startswith("two owners"):
                self.overlaps.append(violation)
            else:
                self.report(violation)

    def _missing_service(self, lost: Collection[str]) -> str | None:
        missing = [service for service in STEADY_SERVICES if self.witness.node_of(service) in (None, *lost)]
        return f"not running on a healthy machine: {', '.join(missing)}" if missing else None

    def _missing_redundancy(self) -> str | None:
        if defect := self._missing_service(()) or self.redundancy.engines() or self.redundancy.nodes_and_services():
            return defect
        if defect := self.redundancy.slots() or self.redundancy.brokers():
            self.hold(COSTLY_POLL_SECONDS)
        return defect or self.testbed.fence_device.pending()

    def _doctor_findings(self) -> str | None:
        result = self.testbed.machines[NAMES[0]].attempt("quorate doctor", seconds=DOCTOR_SECONDS_MAX)
        return f"doctor exits with {result.returncode}\n{result.stdout}{result.stderr}" if result.returncode else None

    def _unanswered_commands(self) -> str | None:
        try:
            for message in self.api.get(f"/api/messages?number={LOST_DATA_MESSAGE}"):
                if message["text"] not in self._accepted_losses:
                    self.report(f"lost commits: {message['text']}")
            lost, repeated, unanswered = self.client.audit()
        except Unavailable as error:
            return str(error)
        if repeated:
            self.report(f"repeated commands: {len(repeated)} were carried out twice, such as {repeated[0]}")
        if lost:
            self.report(f"lost commands: {len(lost)} acknowledged commands are unknown or have another result, such as {lost[0]}")
        return f"{len(unanswered)} accepted commands have no result, such as {unanswered[0]}" if unanswered else None
