"""Finds events in the machines' journals, which also record what happened while the database was unavailable."""

import re
from collections.abc import Iterable

from machine import Machine

LEASE_EXPIRED, LEASE_HELD = "Guard[1404]", "Guard[1424]"
NODE_ENDED = r"\[1102\] Node (\S+), incarnation (\S+), is (lost|fenced)"


def read(machines: Iterable[Machine], since: float, *units: str) -> str:
    """The lines of the units on all running machines."""
    command = f"journalctl --merge --quiet --output=cat --since=@{since:.0f}" + "".join(f" --unit={unit}" for unit in units)
    return "".join(machine.run(command) for machine in machines if machine.is_running)


def ended_nodes(log: str, *states: str) -> list[str]:
    """The node of each incarnation that the quorum replicas logged as being in one of the states, lost or fenced."""
    ended = {(node, incarnation) for node, incarnation, state in re.findall(NODE_ENDED, log) if state in states}
    return sorted(node for node, _ in ended)
