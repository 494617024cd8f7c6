from __future__ import annotations

import fcntl
import tempfile
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.cli import EXECUTABLE_OPTIONS, Cli, Failure, Output, run_module, timeout_of
from ..module_utils.machine import Machine

DOCUMENTATION = """
module: machine
short_description: Create a Quorate cluster on a machine, or join the machine to one
description:
  - Runs C(quorate init) or C(quorate join), or continues one that was interrupted. A machine that is set up is not changed.
  - The role C(quorate.cluster.node) chooses the action for each machine, and gets the join token. Prefer it to this module.
author: Quorate developers
extends_documentation_fragment: quorate.cluster.cli
attributes:
  check_mode:
    description: Reports whether the machine would be set up. Needs neither the package nor a token.
    support: full
  diff_mode:
    description: Shows the node name, and whether the machine is set up.
    support: full
options:
  action:
    description: The command to run.
    type: str
    choices: [init, join]
    required: true
  node:
    description: This machine's node name.
    type: str
    required: true
  adopt:
    description: Take over the services that run on the machine instead of stopping them.
    type: bool
    default: false
  token:
    description: For C(join), the output of C(quorate node token).
    type: str
  witness:
    description: For C(join), make the machine the witness of two servers instead of a node.
    type: bool
    default: false
  replace:
    description: For C(join), take the place of the machine that had this node name. This also resets a machine that stays out.
    type: bool
    default: false
  cluster_name:
    description: For C(init), the cluster's name.
    type: str
  nodes:
    description: For C(init), the names of all nodes.
    type: list
    elements: str
  config:
    description: For C(init), the text of a C(cluster.conf), which replaces I(cluster_name) and I(nodes).
    type: str
  servers:
    description: For C(init), the number of machines that run the control plane.
    type: int
    choices: [1, 3]
  database:
    description: For C(init), the connection string of an existing, empty database.
    type: str
  broker:
    description: For C(init), the URL of an existing broker.
    type: str
  broker_nodes:
    description: For C(init), the other nodes of that broker's cluster, as C(HOST:PORT).
    type: list
    elements: str
  management:
    description: For C(init), the URL of that broker's management API.
    type: str
  timeout:
    description: Seconds to wait for the command, 1 to 3600.
    type: int
    default: 900
"""

EXAMPLES = """
- name: Join the cluster
  quorate.cluster.machine:
    action: join
    node: delta
    token: "{{ join_token }}"
"""

RETURN = """
steps:
  description: The steps that the command began.
  type: list
  elements: str
  returned: when the command ran
"""

OPTIONS: dict[str, Any] = {
    **EXECUTABLE_OPTIONS,
    "action": {"type": "str", "choices": ["init", "join"], "required": True},
    "node": {"type": "str", "required": True},
    "adopt": {"type": "bool", "default": False},
    "token": {"type": "str", "no_log": True},
    "witness": {"type": "bool", "default": False},
    "replace": {"type": "bool", "default": False},
    "cluster_name": {"type": "str"},
    "nodes": {"type": "list", "elements": "str"},
    "config": {"type": "str", "no_log": True},
    "servers": {"type": "int", "choices": [1, 3]},
    "database": {"type": "str", "no_log": True},
    "broker": {"type": "str", "no_log": True},
    "broker_nodes": {"type": "list", "elements": "str"},
    "management": {"type": "str", "no_log": True},
    "timeout": {"type": "int", "default": 900},
}
SECRET_OPTIONS = ("config", "database", "broker", "management")
COMMAND_LOCK = Path("/run/quorate-command.lock")
NOTICES = ("Action required:", "Run there")


def init_options(parameters: Mapping[str, Any], directory: Path) -> list[str]:
    """Values that can hold passwords are passed in files."""
    options = {"servers": parameters["servers"], "broker-nodes": ",".join(parameters["broker_nodes"] or [])}
    if not parameters["config"]:
        options.update(name=parameters["cluster_name"], nodes=",".join(parameters["nodes"] or []))
    for name in SECRET_OPTIONS:
        if parameters[name]:
            options[name] = directory / name
            options[name].write_text(parameters[name], encoding="utf-8")
    return [f"--{name}={value}" for name, value in {"node": parameters["node"], **options}.items() if value]


def await_running_command(seconds: int) -> None:
    """A command can outlive the playbook run that started it."""
    deadline = time.monotonic() + seconds
    while COMMAND_LOCK.exists():
        with COMMAND_LOCK.open() as file:
            try:
                fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
                return
            except BlockingIOError:
                if time.monotonic() > deadline:
                    raise Failure(f"another setup command has been running on this machine for {seconds} s") from None
        time.sleep(1)


def run_command(parameters: Mapping[str, Any], machine: Machine, seconds: int) -> Output:
    cli, adopt = Cli(parameters), ["--adopt"] if parameters["adopt"] else []
    if parameters["action"] == "join":
        if not parameters["token"]:
            raise Failure("join needs a token; to get one, run on a server: quorate node token")
        role = (["--witness"] if parameters["witness"] else adopt) + (["--replace"] if parameters["replace"] else [])
        return cli.run("join", "-", f"--node={parameters['node']}", *role, stdin=parameters["token"], seconds=seconds)
    if parameters["witness"]:
        raise Failure("a witness cannot create a cluster; use the action join")
    with tempfile.TemporaryDirectory(prefix="quorate-ansible-", dir="/run") as directory:
        # Without options, init continues with those that it has stored.
        return cli.run("init", *adopt, *([] if machine.cluster else init_options(parameters, Path(directory))), seconds=seconds)


def set_up(module: Any, result: dict[str, Any]) -> None:
    node, seconds = module.params["node"], timeout_of(module.params)
    if not module.check_mode and not Machine.read().is_complete:
        await_running_command(seconds)
    machine = Machine.read()
    if machine.node and node != machine.node and node.lower() != machine.node.split(".")[0].lower():
        raise Failure(f"this machine is {machine.node} of cluster {machine.cluster}. To rename it to {node}, "
                      f"first run: quorate node remove {machine.node}")
    if machine.is_complete:
        return
    result["diff"] = {"before": {"node": machine.node, "is_complete": False}, "after": {"node": node, "is_complete": True}}
    if module.check_mode:
        result["changed"] = True
        return
    output = run_command(module.params, machine, seconds)
    # The rest of init's output has a join token.
    lines = output.stdout.splitlines()
    result["steps"] = [line[2:] for line in lines if line.startswith("- ")]
    result["changed"] = bool(result["steps"])
    if output.status != 0:
        del result["diff"]
        raise Failure(output.stderr.strip() or f"quorate exited with {output.status}", rc=output.status)
    for warning in (*output.stderr.splitlines(), " ".join(line for line in lines if line.startswith(NOTICES))):
        if warning:
            module.warn(f"{node}: {warning}")


if __name__ == "__main__":
    run_module(AnsibleModule(OPTIONS, supports_check_mode=True), set_up)
