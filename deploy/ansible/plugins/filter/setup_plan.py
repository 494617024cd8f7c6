from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

DOCUMENTATION = """
name: setup_plan
short_description: Choose the machine that creates a cluster, and the server that admits the others
description:
  - Used by the role C(quorate.cluster.node). A cluster is created only if every machine is known to have none.
author: Quorate developers
positional: hosts, witnesses
options:
  _input:
    description: The results of a loop of M(quorate.cluster.machine_info) over all machines of the cluster.
    type: list
    elements: dict
    required: true
  hosts:
    description: The machines that may be changed.
    type: list
    elements: str
    required: true
  witnesses:
    description: The machines that are to be a witness, and so cannot create the cluster.
    type: list
    elements: str
    default: []
"""

EXAMPLES = """
plan: "{{ survey.results | quorate.cluster.setup_plan(ansible_play_batch) }}"
"""

RETURN = """
_value:
  description:
    - C(founder) must run init, and C(joiners) must join with a token from C(sponsor).
    - C(problem) says why nothing can be done. Each is empty if there is none.
  type: dict
"""


def setup_plan(survey: Sequence[Mapping[str, Any]], hosts: Sequence[str], witnesses: Sequence[str] = ()) -> dict[str, Any]:
    machines = {result["item"]: result for result in survey}
    silent = [host for host, machine in machines.items() if "is_complete" not in machine]
    members = {host: machine for host, machine in machines.items() if machine.get("cluster_id")}
    pending = [host for host, machine in machines.items() if host in hosts and not machine.get("is_complete")]
    clusters = {machine["cluster_id"]: host for host, machine in members.items()}
    if len(clusters) > 1:
        return _plan(problem=f"{' and '.join(clusters.values())} belong to different clusters; give each cluster its own group")
    if servers := [host for host, machine in members.items() if machine["is_server"] and machine["is_complete"]]:
        return _plan(sponsor=servers[0], joiners=pending)
    if not pending:
        return _plan()
    if not members and silent:
        return _plan(problem=f"no cluster was created, because {', '.join(silent)} did not respond and may already have one")
    founders = [host for host in pending if host not in witnesses and (not members or machines[host].get("is_founder"))]
    if not founders:
        return _plan(problem=f"{', '.join(pending)} cannot join, because no server of the cluster responds and is completely set up")
    return _plan(founder=founders[0], sponsor=founders[0], joiners=[host for host in pending if host != founders[0]])


def _plan(founder: str = "", sponsor: str = "", joiners: Sequence[str] = (), problem: str = "") -> dict[str, Any]:
    return {"founder": founder, "sponsor": sponsor, "joiners": list(joiners), "problem": problem}


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"setup_plan": setup_plan}
