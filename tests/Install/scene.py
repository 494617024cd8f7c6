"""What an incident works with."""

from dataclasses import dataclass
from random import Random

import leaders
from judge import Judge
from layout import NAMES
from machine import Machine
from redundancy import ROLES
from shell import say
from testbed import Testbed


@dataclass(frozen=True)
class Scene:
    testbed: Testbed
    judge: Judge
    random: Random
    roles: dict[str, Machine]
    forced_role: str | None

    def victim(self, role: str | None = None) -> Machine:
        """Chooses the machine that the fault touches."""
        role = role or self.forced_role or self.random.choice(ROLES)
        machine = self.roles[role]
        say(f"  on {machine.name} ({role})")
        self.judge.touch(machine.name)
        return machine

    def gather_leaders(self, machine: Machine) -> None:
        queues = leaders.gather(self.judge.api, self.testbed.machines, machine)
        say(f"  it leads etcd and {queues} queues")

    def hold(self, shortest: int, longest: int) -> None:
        seconds = self.random.randint(shortest, longest)
        say(f"  for {seconds} s")
        self.judge.hold(seconds)


def others(machine: Machine) -> list[str]:
    return [name for name in NAMES if name != machine.name]
