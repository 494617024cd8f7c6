"""Builds and changes the cluster with the collection of deploy/ansible."""

import json
from functools import partial
from pathlib import Path

from layout import NAMES
from machine import Machine
from playbooks import Controller
from shell import Failure
from testbed import Testbed

PASSWORD = "planted-in-the-inventory"
EDITED_PASSWORD = "planted-by-hand"
CONFIGURE, PLACE, DISABLE = "Apply the configuration", "Run web on beta", "Keep mail disabled"
COPY, AGENT, CREATE, JOIN = "Copy the package", "Install the resource agent", "Create the cluster", "Join the cluster"
REMOVAL_SECONDS_MAX = 600


def build_and_change(testbed: Testbed, package: Path) -> None:
    variables: dict[str, object] = {"quorate_package": str(package.resolve()), "quorate_update_cache": False, "fence_password": PASSWORD}
    controller = Controller(variables, (PASSWORD, EDITED_PASSWORD))
    alpha, beta, gamma = testbed.machines.values()
    testbed.on_each(Machine.await_boot)
    _check_blank_machines(controller, alpha)
    _build_with_interruptions(controller, alpha, beta)
    controller.play("second run", NAMES).expect_changes({})
    _correct_manual_edit(controller, alpha)
    controller.play("service states", NAMES, playbook="states.yml", first_node="alpha", second_node="beta").expect_text()
    controller.play("a misspelled attribute", NAMES, playbook="misspelled.yml", extra_attribute='autostrat="0"').expect_text()
    _add_machine(controller, gamma)
    for machine in testbed.machines.values():
        controller.expect_no_secret(f"the journal of {machine.name}", machine.run("journalctl --merge --output=cat"))


def take_over(testbed: Testbed) -> None:
    """The short form, for a cluster that init and join have built."""
    controller = Controller({"fence_password": PASSWORD}, (PASSWORD, EDITED_PASSWORD))
    controller.play("first run", NAMES).expect_text()
    controller.play("second run", NAMES).expect_changes({})
    _correct_manual_edit(controller, testbed.machines["alpha"])
    _replace_machine(controller, testbed.machines["gamma"])


def _replace_machine(controller: Controller, gamma: Machine) -> None:
    configuration = gamma.run("quorate config show")
    gamma.run("quorate node remove gamma --force", seconds=REMOVAL_SECONDS_MAX)
    controller.play("a machine is replaced", NAMES, quorate_replace=True).expect_changes({JOIN: {"gamma"}})
    if gamma.run("quorate config show") != configuration:
        raise Failure("the replacement has changed the configuration")
    _expect_cluster(gamma)


def _check_blank_machines(controller: Controller, alpha: Machine) -> None:
    everywhere = dict.fromkeys((COPY, "Check whether the package is installed", AGENT), set(NAMES))
    once = dict.fromkeys((CREATE, CONFIGURE, PLACE, DISABLE), {"alpha"})
    controller.play("check mode on blank machines", NAMES, "--check").expect_changes({**everywhere, **once, JOIN: {"beta", "gamma"}})
    alpha.run("[[ ! -e /usr/bin/quorate && ! -e /etc/quorate && ! -e /var/cache/quorate.deb ]]")
    refused = controller.play("a machine does not respond", (*NAMES, "absent"), "--check", quorate_install=False)
    refused.expect_text("no cluster was created, because absent did not respond", has_passed=False)


def _build_with_interruptions(controller: Controller, alpha: Machine, beta: Machine) -> None:
    for machine, command in ((alpha, "init"), (beta, "join")):
        run = controller.play(f"interrupted during {command}", NAMES, until=partial(_interrupt, controller, machine, command))
        if not run.was_interrupted:
            raise Failure(f"the playbook ended before {command} on {machine.name}; see {run.log}\n{run.text[-3000:]}")
    run = controller.play("first complete run", NAMES)
    run.expect_text()
    if "beta" not in run.changed_tasks().get(JOIN, ()):
        raise Failure(f"the run did not continue the join; see {run.log}")
    _expect_cluster(alpha)


def _interrupt(controller: Controller, machine: Machine, command: str) -> bool:
    """Kills init or join once the machine has the cluster's record."""
    if not Path(f"/proc/{machine.pid}/root/etc/quorate/setup/cluster.json").exists():
        return False
    controller.expect_no_secret(f"the arguments of a process on {machine.name}", machine.run("ps -eww -o args"))
    machine.run(f"kill -KILL $(pgrep --full '^[^ ]*quorate[^ ]* {command} ')")
    return True


def _correct_manual_edit(controller: Controller, alpha: Machine) -> None:
    alpha.run(
        f"quorate config show | sed 's/{PASSWORD}/{EDITED_PASSWORD}/' | quorate config apply - --auto-version;"
        "quorate service set web recovery=restart; quorate service add stray; quorate enable mail; quorate relocate web --node gamma"
    )
    edited, corrections = alpha.run("quorate config show"), dict.fromkeys((CONFIGURE, PLACE, DISABLE), {"alpha"})
    difference = (r'^-.*recovery="restart"', r'^-.*name="stray"', r'^\+.*password="\*\*\* \(new value\)"', r'^\+.*"node": "beta"')
    for title, options in (("check mode after a manual edit", ("--check",)), ("third run", ())):
        if alpha.run("quorate config show") != edited:
            raise Failure("check mode changed the configuration")
        run = controller.play(title, NAMES, *options)
        run.expect_changes(corrections)
        run.expect_text(*difference)
    _expect_cluster(alpha)


def _add_machine(controller: Controller, gamma: Machine) -> None:
    gamma.run("quorate node remove gamma", seconds=REMOVAL_SECONDS_MAX)
    run = controller.play("the inventory gains a machine", NAMES, "--limit", "gamma")
    run.expect_text()
    if run.changed_tasks().get(JOIN) != {"gamma"} or CREATE in run.changed_tasks():
        raise Failure(f"gamma did not join the existing cluster; see {run.log}")
    _expect_cluster(gamma)


def _expect_cluster(machine: Machine) -> None:
    cluster, configuration = json.loads(machine.run("quorate status --json")), machine.run("quorate config show")
    found = (
        {node["name"]: (node["state"], node["votes"]) for node in cluster["nodes"]},
        {service["name"]: (service["health"], service.get("owner")) for service in cluster["services"]},
    )
    if found != (dict.fromkeys(NAMES, ("online", 1)), {"service:web": ("ok", "beta"), "service:mail": ("off", None)}):
        raise Failure(f"the cluster differs from the playbook: {found}")
    if PASSWORD not in configuration or 'recovery="restart"' in configuration:
        raise Failure("the active configuration differs from the template")
