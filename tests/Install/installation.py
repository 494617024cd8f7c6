"""Installs and configures the cluster with the commands of docs/installation.md."""

import re
import shutil
import time
from pathlib import Path
from xml.etree import ElementTree

import fencing
import isolation
from api import Api
from layout import (
    ADDRESSES,
    BINDING,
    CLIENT,
    ONE_SERVER,
    PAIR,
    SHARED,
    SHARED_MOUNT,
    TOGGLED_SERVICE,
    WEBHOOK_URL,
    WITNESS,
    WITNESS_SERVICES,
    Layout,
)
from machine import Machine
from redundancy import Redundancy
from shell import ROOT, Failure, say
from testbed import Testbed

SETUP_SECONDS_MAX = 900
SETTLE_SECONDS_MAX = 180
WITNESS_ADVICE = "quorate join --witness"
ENGINE_FILES = "/etc/quorate/etcd/environment /usr/bin/patroni /etc/quorate/rabbitmq/rabbitmq.conf"
LOCAL_WITNESS = "/run/witness"
AGENT = "/usr/lib/ocf/resource.d/quorate/Witness"


def operate(machine: Machine, command: str) -> str:
    """Runs an operator's command, and adds it to the transcript."""
    say(f"root@{machine.name}# {command[:100]}")
    return machine.run(command, seconds=SETUP_SECONDS_MAX)


def share(package: Path) -> str:
    """Returns the package's path on the machines."""
    shutil.copy(package, SHARED)
    return f"{SHARED_MOUNT}/{package.name}"


def install_package(machine: Machine, path: str) -> None:
    operate(machine, f"DEBIAN_FRONTEND=noninteractive apt-get install --yes --reinstall --allow-downgrades {path}")
    machine.sync()


def prepare(testbed: Testbed, package: Path) -> None:
    path = share(package)
    testbed.on_each(lambda machine: prepare_machine(machine, path), [name for name in testbed.machines if name != CLIENT])


def install_agent(machine: Machine) -> None:
    machine.run(f"install -D /dev/stdin {AGENT}", stdin=(ROOT / "examples/agents/quorate/Witness").read_text())


def form_cluster(testbed: Testbed, package: Path, init_options: str) -> str:
    """Returns the output of init."""
    prepare(testbed, package)
    first, *others = testbed.layout.members
    output = operate(testbed.machines[first], f"quorate init {init_options}{address_option(first)} 2>&1")
    token = re.search(r"quorate join (\S{40,})", output)  # not the advice about --witness
    if not token:
        raise Failure("quorate init printed no join command")
    for name in others:
        kind = "--witness " if name in testbed.layout.witnesses else ""
        operate(testbed.machines[name], f"quorate join {kind}{token[1]}{address_option(name)}")
    if BINDING:
        testbed.on_each(isolation.check_listeners, testbed.layout.members)
    return output


def address_option(name: str) -> str:
    return f" --address {ADDRESSES[name]}" if BINDING else ""


def install(testbed: Testbed, package: Path, has_replicated_queues: bool = False) -> None:
    layout, first = testbed.layout, testbed.servers[0]
    options = f"--nodes {','.join(layout.nodes)}" + (" --servers 1" if layout == ONE_SERVER else "")
    if layout == PAIR:
        first.run("cat >/root/cluster.conf", stdin=_pair_configuration())
        options = "--config /root/cluster.conf"
    output = form_cluster(testbed, package, options + " --replicated-queues" * has_replicated_queues)
    if layout.has_two_servers:
        _await_engines(testbed)
    for service in WITNESS_SERVICES:
        _add_service(first, service, layout.homes.get(service, first.name), "", f"directory={SHARED_MOUNT}/witness")
    first.run(f"quorate service add {TOGGLED_SERVICE}")
    if layout == PAIR and (delays := fencing.configured_delays(first)) != {"alpha": fencing.DEFAULT_DELAY_SECONDS, "beta": 0}:
        raise Failure(f"quorate init wrote the fence delays {delays}")
    if layout == WITNESS and WITNESS_ADVICE not in " ".join(output.split()):
        raise Failure(f"quorate init without fence devices did not mention {WITNESS_ADVICE}:\n{output}")


def add_local_service(console: Machine, service: str, node: str, attributes: str = "", parameters: str = "") -> None:
    """Starts a service that the judge does not see, and that can run on several machines at once."""
    _add_service(console, service, node, attributes, f"directory={LOCAL_WITNESS} {parameters}")


def _add_service(console: Machine, service: str, node: str, attributes: str, parameters: str) -> None:
    console.run(f"quorate service add {service} recovery=relocate autostart=0 {attributes}")
    console.run(f"quorate resource add {service} quorate:Witness {parameters}")
    operate(console, f"quorate enable {service} --node {node}")
    console.run(f"quorate service set {service} autostart=1")


def update(testbed: Testbed, package: Path) -> None:
    """Replaces the package and restarts all units at once. For debugging: it interrupts the services."""
    layout, path = testbed.layout, share(package)
    testbed.on_each(lambda machine: install_package(machine, path))
    for machine in (testbed.machines[name] for name in layout.members):
        refresh = machine.attempt("quorate node refresh")
        say(f"{machine.name}: quorate node refresh: exit status {refresh.returncode}\n{refresh.stdout}{refresh.stderr}".rstrip())
    restart = "systemctl daemon-reload; systemctl restart --no-block"
    testbed.on_each(lambda machine: operate(machine, f"{restart} {_units(layout, machine.name)}"), layout.members)
    testbed.on_each(lambda machine: machine.run("systemctl try-restart --no-block quorate-{amqp,repair,rmtab}"), layout.members)


def restart_engines(server: Machine) -> None:
    server.run(f"touch --no-create {ENGINE_FILES}")  # refresh restarts only the engines that were updated
    operate(server, "quorate node refresh --restart")


def _units(layout: Layout, name: str) -> str:
    if name in layout.witnesses:
        return "quorate-{etcd,quorum}"
    if name not in layout.servers:
        return "quorate-node"
    return "quorate-{etcd,postgresql,rabbitmq,quorum,scheduler,node}" + (" quorate-pair" if layout.has_two_servers else "")


def _pair_configuration() -> str:
    nodes = "".join(f'<clusternode name="{name}" nodeid="{number}"/>' for number, name in enumerate(PAIR.nodes, 1))
    cluster = ElementTree.fromstring(
        '<cluster name="pair" config_version="1"><cman two_node="1" expected_votes="1"/><totem token="3000"/>'
        f"<clusternodes>{nodes}</clusternodes><rm/></cluster>")
    fencing.add_devices(cluster)
    ElementTree.indent(cluster)
    return ElementTree.tostring(cluster, "unicode")


def _await_engines(testbed: Testbed) -> None:
    """Commands can pause until two servers have settled."""
    redundancy, deadline = Redundancy(testbed, Api(testbed)), time.monotonic() + SETTLE_SECONDS_MAX
    while defect := redundancy.engines() or redundancy.nodes_and_services():
        if time.monotonic() > deadline:
            raise Failure(f"the new cluster is not redundant after {SETTLE_SECONDS_MAX} s: {defect}")
        time.sleep(0.5)


def prepare_machine(machine: Machine, package: str) -> None:
    install_package(machine, package)
    install_agent(machine)
    setting = f"Quorate__Alerts__test__Url={WEBHOOK_URL}\n"
    machine.run("mkdir -p /etc/quorate; cat >>/etc/quorate/environment", stdin=setting)
