from __future__ import annotations

import re
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.cli import API_OPTIONS, Cli, Failure, run_module, timeout_of
from ..module_utils.config_diff import masked_diff

DOCUMENTATION = """
module: config
short_description: Apply the cluster.conf of a Quorate cluster
description:
  - Makes I(content) the active configuration, unless it already is. The cluster assigns C(config_version).
  - This replaces the whole configuration, including manual edits. Services may restart or move.
  - Run it on one machine, as with C(run_once).
author: Quorate developers
extends_documentation_fragment:
  - quorate.cluster.cli
  - quorate.cluster.cli.api
attributes:
  check_mode:
    description: The cluster checks the content and lists its effects. Without a cluster, it is validated if Quorate is installed.
    support: full
  diff_mode:
    description: Shows both versions in one layout, without comments. The options of fence devices and other secrets are masked.
    support: full
options:
  content:
    description: The text of the C(cluster.conf). It is never logged.
    type: str
    required: true
  strict:
    description: Refuse content that has warnings, such as a misspelled attribute. Otherwise they become Ansible's warnings.
    type: bool
    default: false
  if_version:
    description: Fail unless this version is active, even if the content is unchanged.
    type: int
  force:
    description: Do not check added and changed resources on the nodes.
    type: bool
    default: false
  wait:
    description: Wait until the services follow the new configuration.
    type: bool
    default: true
  timeout:
    description: Seconds to wait, 1 to 3600. The configuration stays active if the task fails after this time.
    type: int
    default: 300
"""

EXAMPLES = """
- name: Apply the configuration
  quorate.cluster.config:
    content: "{{ lookup('ansible.builtin.template', 'cluster.conf.j2') }}"
    strict: true
  run_once: true
"""

RETURN = """
version:
  description: The version that is active after the task, or in check mode would be.
  type: int
  returned: when there is a cluster
outcome:
  description: The output of C(quorate config apply --json), which lists what stops, starts or moves.
  type: dict
  returned: when there is a cluster
"""

OPTIONS: dict[str, Any] = {
    **API_OPTIONS,
    "content": {"type": "str", "required": True, "no_log": True},
    "strict": {"type": "bool", "default": False},
    "if_version": {"type": "int"},
    "force": {"type": "bool", "default": False},
    "wait": {"type": "bool", "default": True},
    "timeout": {"type": "int", "default": 300},
}
WARNING = re.compile(r"line \d+: warning ")
UNNUMBERED_CLUSTER = re.compile(r"<cluster(?=\s)(?![^>]*\sconfig_version\s*=)")


def validate(module: Any, cli: Cli, content: str) -> None:
    """Warnings do not fail the task, because earlier tasks may install the agents that they are about."""
    output = cli.run("validate", "--json", "-", stdin=UNNUMBERED_CLUSTER.sub('<cluster config_version="1"', content, count=1))
    report = output.document() or output.require_success()
    findings = [f"line {finding['line']}: {finding['severity']} {finding['code']}: {finding['text']}" for finding in report["findings"]]
    if not report["isValid"]:
        raise Failure("\n".join(findings), rc=output.status)
    for finding in findings:
        module.warn(finding)


def apply_options(module: Any, seconds: int) -> list[str]:
    options = {
        "--dry-run": module.check_mode,
        "--strict": module.params["strict"],
        "--force": module.params["force"],
        f"--if-version={module.params['if_version']}": module.params["if_version"] is not None,
        f"--wait={seconds}": module.params["wait"] and not module.check_mode,
    }
    return [option for option, is_wanted in options.items() if is_wanted]


def apply(module: Any, result: dict[str, Any]) -> None:
    cli, content, seconds = Cli(module.params), module.params["content"], timeout_of(module.params)
    # Ansible would also hide a diff that equals the content, although the content then has no secret.
    module.params["content"] = "VALUE_SPECIFIED_IN_NO_LOG_PARAMETER"
    module.no_log_values.discard(content)
    if module.check_mode and not cli.has_cluster():
        if cli.is_installed():
            validate(module, cli, content)
        result.update(changed=True, diff=masked_diff("", content))
        return
    output = cli.run("config", "apply", "-", "--auto-version", "--json", *apply_options(module, seconds), stdin=content, seconds=seconds)
    if outcome := output.document():
        result.update(changed=outcome["changed"], version=outcome["version"], outcome=outcome)
    if result["changed"] and module._diff:
        old = cli.run("config", "show", "--json", f"--version={outcome['oldVersion']}").require_success()
        result["diff"] = masked_diff(old["text"], content)
    output.require_success()
    for warning in (*filter(WARNING.match, outcome["reasons"]), *output.stderr.splitlines()):
        module.warn(warning)


if __name__ == "__main__":
    run_module(AnsibleModule(OPTIONS, supports_check_mode=True), apply)
