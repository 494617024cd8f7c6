from __future__ import annotations

from dataclasses import asdict
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.cli import run_module
from ..module_utils.machine import Machine

DOCUMENTATION = """
module: machine_info
short_description: Report whether a machine belongs to a Quorate cluster
description:
  - Reports how far C(quorate init) or C(quorate join) has come on the machine. Needs root, but neither the package nor a running cluster.
author: Quorate developers
attributes:
  check_mode:
    description: Changes nothing.
    support: full
"""

EXAMPLES = """
- name: Inspect the machine
  quorate.cluster.machine_info:
  register: machine
"""

RETURN = """
node:
  description: The machine's node name; null without a cluster.
  type: str
  returned: success
cluster:
  description: The cluster's name; null without a cluster.
  type: str
  returned: success
cluster_id:
  description: Distinguishes clusters of the same name; null without a cluster.
  type: str
  returned: success
is_founder:
  description: The machine created the cluster.
  type: bool
  returned: success
is_server:
  description: The machine runs the control plane.
  type: bool
  returned: success
is_witness:
  description: The machine is the witness of two servers, and no node.
  type: bool
  returned: success
is_complete:
  description: C(quorate init) or C(quorate join) has finished.
  type: bool
  returned: success
"""


def inspect(module: Any, result: dict[str, Any]) -> None:
    result.update(asdict(Machine.read()))


if __name__ == "__main__":
    run_module(AnsibleModule({}, supports_check_mode=True), inspect)
