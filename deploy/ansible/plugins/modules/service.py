from __future__ import annotations

import math
import time
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.cli import API_OPTIONS, Cli, Failure, run_module, timeout_of
from ..module_utils.service_state import STATES, Goal, Service

DOCUMENTATION = """
module: service
short_description: Start, move, stop, restart or freeze a service of a Quorate cluster
description:
  - Brings a service of the active configuration to a state, and waits for its health. Run it on one machine, as with C(run_once).
  - It never unfreezes a service or clears the state C(failed) in order to start the service. The task fails instead.
author: Quorate developers
extends_documentation_fragment:
  - quorate.cluster.cli
  - quorate.cluster.cli.api
attributes:
  check_mode:
    description: Reports the command without sending it. A missing cluster or service is a change, because an earlier task may create it.
    support: full
  diff_mode:
    description: Shows the state, the node and whether the service is frozen.
    support: full
options:
  name:
    description: The service. C(web) means C(service:web).
    type: str
    required: true
  state:
    description:
      - C(started) enables the service unless it runs. C(restarted) also restarts a running one, and always reports a change.
      - C(stopped) keeps it stopped until it is enabled, as C(quorate stop) does. A disabled service stays disabled.
      - C(disabled) stops it, and also clears the state C(failed).
      - C(frozen) suspends recovery and relocation, and C(unfrozen) resumes them.
    type: str
    choices: [started, stopped, disabled, restarted, frozen, unfrozen]
    default: started
  node:
    description: For C(started) and C(restarted), the node that must run the service. A service that runs elsewhere is relocated.
    type: str
  migrate:
    description: With I(state=started), move a running virtual machine to I(node) by live migration.
    type: bool
    default: false
  wait:
    description:
      - After the command, or if none is needed, wait until the service has I(health), or C(off) for C(stopped) and C(disabled).
      - Has no effect for C(frozen) and C(unfrozen). The module always waits for the result of its command.
    type: bool
    default: true
  health:
    description: The lowest health that C(started) and C(restarted) accept. A frozen service is C(degraded), and is accepted with a warning.
    type: str
    choices: [ok, degraded]
    default: ok
  timeout:
    description: Seconds to wait in all, 1 to 3600. A command continues in the cluster after the task has failed.
    type: int
    default: 300
"""

EXAMPLES = """
- name: Run the shop on beta
  quorate.cluster.service:
    name: shop
    node: beta
  run_once: true

- name: Suspend recovery during a backup
  quorate.cluster.service:
    name: vm:mail
    state: frozen
  run_once: true
"""

RETURN = """
command:
  description: The command that was sent, or in check mode would be; null if none is needed.
  type: str
  returned: when the service exists
  sample: relocate
service:
  description: The service as C(quorate status --json) last showed it, with C(state), C(owner), C(flags), C(health) and C(healthReason).
  type: dict
  returned: when the service exists
"""

OPTIONS: dict[str, Any] = {
    **API_OPTIONS,
    "name": {"type": "str", "required": True},
    "state": {"type": "str", "choices": list(STATES), "default": "started"},
    "node": {"type": "str"},
    "migrate": {"type": "bool", "default": False},
    "wait": {"type": "bool", "default": True},
    "health": {"type": "str", "choices": ["ok", "degraded"], "default": "ok"},
    "timeout": {"type": "int", "default": 300},
}
POLL_SECONDS = 0.5
ALREADY_RUNNING_CODE = -10


class ServiceTask:
    def __init__(self, module: Any, result: dict[str, Any]) -> None:
        name: str = module.params["name"]
        self._module = module
        self._result = result
        self._cli = Cli(module.params)
        self._name = name if ":" in name else f"service:{name}"
        self._goal = Goal(module.params["state"], module.params["node"] or None, module.params["migrate"])
        self._deadline = time.monotonic() + timeout_of(module.params)
        if self._goal.node and self._goal.state not in ("started", "restarted"):
            raise Failure("node needs the state started or restarted")
        if self._goal.migrates and not (self._goal.node and self._goal.state == "started"):
            raise Failure("migrate needs the state started and a node")

    def check(self) -> None:
        has_cluster = self._cli.has_cluster()
        service = self._find() if has_cluster else None
        if service is None:
            if has_cluster:
                self._module.warn(f"{self._name} is not in the active configuration; this task fails unless an earlier one adds it")
            self._result.update(changed=True, diff={"before": {}, "after": {"state": self._goal.state, "node": self._goal.node}})
            return
        command = self._goal.command(service)
        self._result.update(changed=bool(command), command=command[0] if command else None)
        if command and service.is_frozen and command != ["unfreeze"]:
            self._module.warn(f"{self._name} is frozen; this task fails unless an earlier one unfreezes it")
        self._show_difference(service, self._goal.forecast(service))

    def converge(self) -> None:
        before = self._read_settled()
        command = self._goal.command(before)
        self._result["command"] = command[0] if command else None
        if command:
            self._send(command)
        after = self._read_settled() if command else before
        # An enable has no effect on a service that the cluster has just started elsewhere.
        if command[:1] == ["enable"] and self._is_misplaced(after) and not self._result["changed"]:
            self._send(self._goal.command(after))
            after = self._read_settled()
        self._show_difference(before, after)
        if self._is_misplaced(after):
            raise Failure(f"{self._name} runs on {after.node} instead of {self._goal.node}; see quorate history {self._name}")
        if self._module.params["wait"] and self._goal.state not in ("frozen", "unfrozen"):
            self._await_health(after)

    def _is_misplaced(self, service: Service) -> bool:
        return self._goal.node is not None and service.node not in (None, self._goal.node)

    def _seconds_left(self) -> int:
        return max(1, math.ceil(self._deadline - time.monotonic()))

    def _find(self) -> Service | None:
        cluster = self._cli.run("status", "--json").require_success()
        for view in cluster["services"]:
            if view["name"] == self._name:
                self._result["service"] = view
                return Service.of(view)
        return None

    def _read_settled(self) -> Service:
        while (service := self._find()) and self._goal.needs_settled(service):
            if time.monotonic() > self._deadline:
                raise Failure(f"timed out while {self._name} is {service.state}: {self._result['service']['reason']}")
            time.sleep(POLL_SECONDS)
        if service is None:
            raise Failure(f"{self._name} is not in the active configuration; see quorate status")
        return service

    def _send(self, command: list[str]) -> None:
        seconds = self._seconds_left()
        output = self._cli.run(*command, "--json", f"--wait={seconds}", "--", self._name, seconds=seconds)
        if output.status != 0 and output.document().get("result") is None and (operation := output.document().get("operation")):
            self._result["changed"] = True
            raise Failure(f"timed out; the {command[0]} of {self._name} continues as operation {operation}", rc=output.status)
        reply = output.require_success()
        self._result["changed"] |= reply.get("code") != ALREADY_RUNNING_CODE

    def _await_health(self, service: Service) -> None:
        seconds, health = self._seconds_left(), "ok"
        if self._goal.state in ("stopped", "disabled"):
            health = "off"
        elif service.is_frozen:
            self._module.warn(f"{self._name} is frozen, and would not be recovered")
            health = "degraded"
        elif self._module.params["health"] == "degraded":
            health = "ok,degraded"
        options = [f"--for={health}", f"--timeout={seconds}", *([f"--node={self._goal.node}"] if self._goal.node else [])]
        self._result["service"] = self._cli.run("wait", "--json", *options, "--", self._name, seconds=seconds).require_success()

    def _show_difference(self, before: Service, after: Service) -> None:
        if self._result["changed"]:
            self._result["diff"] = {
                "before_header": self._name, "before": before.summary(), "after_header": self._name, "after": after.summary(),
            }


def manage(module: Any, result: dict[str, Any]) -> None:
    task = ServiceTask(module, result)
    if module.check_mode:
        task.check()
    else:
        task.converge()


if __name__ == "__main__":
    run_module(AnsibleModule(OPTIONS, supports_check_mode=True), manage)
