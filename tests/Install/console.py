"""An operator's terminal on one machine, with assertions that are shell commands."""

import re
import shlex

from installation import SETUP_SECONDS_MAX
from machine import Machine
from shell import Failure, check, wait

AWAIT_SECONDS_MAX = 150


class Console:
    def __init__(self, machine: Machine) -> None:
        self.machine, self.name = machine, machine.name

    def run(self, command: str) -> str:
        return self.machine.type(command, SETUP_SECONDS_MAX).strip()

    def init(self, command: str) -> str:
        """Returns the join command that it prints."""
        return str(re.findall(r"quorate join \S{40,}", self.run(command))[0])

    def refuses(self, command: str, text: str) -> None:
        result = self.machine.attempt(f"exec 2>&1\n{command}", seconds=SETUP_SECONDS_MAX)
        check(f"{self.name}: {command[:60]} fails with '{text}'", result.returncode and text in result.stdout, result.stdout)

    def check(self, claim: str, command: str) -> None:
        result = self.machine.attempt(command)
        check(f"{self.name}: {claim}", result.returncode == 0, result.stdout + result.stderr)

    def wait(self, goal: str, command: str) -> None:
        try:
            wait(f"{self.name}: {goal}", lambda: self.machine.succeeds(command), AWAIT_SECONDS_MAX)
        except Failure as failure:
            raise Failure(f"{failure}\n{self.machine.attempt(command).stderr}{self.machine.attempt('quorate status').stdout}") from None

    def await_status(self, goal: str, condition: str) -> None:
        """The condition is a filter of jq."""
        query = f'input | .freshness == "fresh" and .isQuorate and ({condition})'
        self.wait(goal, f"quorate status --json | jq -en {shlex.quote(query)}")

    def await_nodes(self, count: int) -> None:
        self.await_status(f"{count} nodes are online", f'[.nodes[] | select(.state == "online" and .votes == 1)] | length == {count}')

    def interrupt(self, command: str, unit: str) -> None:
        """Kills the command as soon as it has started the unit."""
        self.run(f"{command} & until systemctl is-active -q {unit}; do kill -0 $!; sleep 0.2; done; kill -9 $!")
