"""What an incident works with."""

import time
from collections.abc import Callable
from dataclasses import dataclass, field
from random import Random

import journal
import leaders
import witness
from judge import Judge
from layout import NAMES, SHARED_MOUNT, Layout
from machine import Machine
from shell import Failure, say
from testbed import Testbed


class Skipped(Exception):
    """The incident does not apply. Raised before it has changed anything."""


@dataclass(frozen=True)
class Scene:
    testbed: Testbed
    judge: Judge
    random: Random
    roles: dict[str, Machine]
    forced_role: str | None
    final_checks: list[Callable[[], str | None]] = field(default_factory=list)  # each returns a violation after the recovery, or None

    @property
    def layout(self) -> Layout:
        return self.testbed.layout

    def victim(self, role: str | None = None) -> Machine:
        """Chooses the machine that the fault touches."""
        role = role or self.forced_role or self.random.choice(self.layout.roles)
        if role not in self.roles:
            raise Skipped(f"the layout {self.layout.name} has no role {role}")
        machine = self.roles[role]
        say(f"  on {machine.name} ({role})")
        self.judge.touch(machine.name)
        return machine

    def server_victim(self, role: str | None = None) -> Machine:
        role = role or self.forced_role or self.random.choice(self.layout.server_roles)
        if role not in self.layout.server_roles:
            raise Skipped(f"it does not apply to the {role}")
        return self.victim(role)

    def others(self, machine: Machine) -> list[str]:
        """The other servers."""
        return [name for name in self.layout.servers if name != machine.name]

    def peer(self, server: Machine) -> Machine:
        (name,) = self.others(server)
        return self.testbed.machines[name]

    def gather_leaders(self, machine: Machine) -> None:
        queues = leaders.gather(self.judge.api, self.testbed, machine)
        say("  it leads etcd" + (f" and {queues} queues" if queues else ""))

    def hold(self, shortest: int, longest: int) -> None:
        seconds = self.random.randint(shortest, longest)
        say(f"  for {seconds} s")
        self.judge.hold(seconds)

    def insist(self, machine: Machine, command: str) -> None:
        """Repeats an operator's command until it succeeds."""

        def defect() -> str | None:
            result = machine.attempt(command)
            return f"exit status {result.returncode}: {result.stdout}{result.stderr}" if result.returncode else None

        say(f"root@{machine.name}# {command}")
        self.judge.expect(command, defect, self.judge.bounds.takeover_seconds)

    def crash_service(self, service: str, seconds: float | None = None) -> None:
        """Kills a steady service's daemon, and waits until it has started again and a command has succeeded."""
        judge = self.judge
        with judge.excusing(service):
            owner = self.testbed.machines[judge.witness.node_of(service) or NAMES[0]]
            killed_at = witness.now()
            owner.run(f'read -r node pid <{SHARED_MOUNT}/witness/{service}.owner; [[ $node == "$HOSTNAME" ]]; kill -KILL "$pid"')
            judge.expect(
                "recovery", lambda: None if judge.witness.starts_after(killed_at, [service]) else f"{service} is down",
                seconds or judge.bounds.takeover_seconds, poll=0.25)
            judge.expect_service()

    def watch_fence_device(self) -> Callable[[], set[str]]:
        """The result tells which machines the device has switched off since this call."""
        switched_off = self.testbed.fence_device.switched_off
        count = len(switched_off)
        return lambda: set(switched_off[count:])

    def await_fencing(self, switched_off: Callable[[], set[str]]) -> set[str]:
        """Returns the loser of a race, once the device has carried out all commands."""
        self.judge.expect(
            "fencing", lambda: self.testbed.fence_device.pending() if switched_off() else "nobody is switched off",
            self.judge.bounds.takeover_seconds, poll=0.25)
        if len(losers := switched_off()) > 1:
            raise Failure(f"no survivor: {sorted(losers)} were switched off")
        return losers

    def expect_switched_off(self, *names: str) -> None:
        """From now until the recovery, the device must switch off these machines and no others."""
        switched_off = self.watch_fence_device()
        self.final_checks.append(
            lambda: None if switched_off() == set(names) else f"{sorted(switched_off())} were switched off; expected {sorted(names)}")

    def expect_same_primary(self) -> None:
        """From now until the recovery, the primary's PostgreSQL must not restart."""
        primary = self.roles["primary"]
        command = "sed -n '1p;3p' /var/lib/quorate-postgresql/data/postmaster.pid"  # its process and start time
        before = primary.run(command)
        self.final_checks.append(
            lambda: None if primary.attempt(command).stdout == before else f"the healthy primary on {primary.name} was shut down")

    def forbid_fencing(self) -> None:
        """With two servers, nobody may be fenced from now until the recovery."""
        began, switched_off = time.time(), self.watch_fence_device()

        def check() -> str | None:
            log = journal.read(self.testbed.machines.values(), began, "quorate-quorum")
            fenced = switched_off() | set(journal.ended_nodes(log, "fenced"))
            return f"needless fencing: {', '.join(sorted(fenced))}" if fenced else None

        if self.layout.has_two_servers:
            self.final_checks.append(check)

    def allow_one_loser(self) -> None:
        """Either server may be switched off or lose its services, but not both."""
        interrupted, switched_off = self.judge.witness.interrupted, self.watch_fence_device()
        self.judge.touch(*self.layout.servers)
        count = len(interrupted)

        def check() -> str | None:
            if len(switched_off() | set(interrupted[count:])) <= 1:
                return None
            return f"no survivor: {sorted(switched_off())} were switched off, and services stopped on {sorted(set(interrupted[count:]))}"

        self.final_checks.append(check)
