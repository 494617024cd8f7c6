"""Installs and configures the cluster with the commands of docs/installation.md."""

import re
import shutil
from pathlib import Path
from xml.etree import ElementTree

from layout import FENCE_PORT, GATEWAY, NAMES, SHARED, SHARED_MOUNT, STEADY_SERVICES, TOGGLED_SERVICE, WEBHOOK_PORT, WITNESS_SERVICES
from machine import Machine
from shell import ROOT, Failure, say
from testbed import Testbed

SETUP_SECONDS_MAX = 900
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
    machine.disk.sync()


def form_cluster(testbed: Testbed, package: Path, init_options: str) -> None:
    path = share(package)
    testbed.on_each(lambda machine: _prepare(machine, path))
    first, *others = testbed.machines.values()
    join = re.search(r"quorate join \S+", operate(first, f"quorate init {init_options}"))
    if not join:
        raise Failure("quorate init printed no join command")
    for machine in others:
        operate(machine, join[0])


def install(testbed: Testbed, package: Path) -> None:
    form_cluster(testbed, package, f"--nodes {','.join(NAMES)}")
    first = testbed.machines[NAMES[0]]
    for service in WITNESS_SERVICES:
        first.run(f"quorate service add {service} recovery=relocate autostart=0")
        first.run(f"quorate resource add {service} quorate:Witness directory={SHARED_MOUNT}/witness")
        operate(first, f"quorate enable {service} --node {STEADY_SERVICES.get(service, first.name)}")
        first.run(f"quorate service set {service} autostart=1")
    first.run(f"quorate service add {TOGGLED_SERVICE}")


def update(testbed: Testbed, package: Path) -> None:
    """Replaces the package and restarts all units at once. For debugging: it interrupts the services."""
    path = share(package)
    testbed.on_each(lambda machine: install_package(machine, path))
    for machine in testbed.machines.values():
        refresh = machine.attempt("quorate node refresh")
        say(f"{machine.name}: quorate node refresh: exit status {refresh.returncode}\n{refresh.stdout}{refresh.stderr}".rstrip())
    units = "quorate-{etcd,postgresql,rabbitmq,quorum,scheduler,rmtab,node}"
    testbed.on_each(lambda machine: operate(machine, f"systemctl daemon-reload; systemctl restart --no-block {units}"))


def set_fence_devices(machine: Machine, is_wanted: bool) -> None:
    cluster = ElementTree.fromstring(machine.run("quorate config show"))
    if (cluster.find("fencedevices/fencedevice") is not None) == is_wanted:
        return
    for parent in (cluster, *cluster.iter("clusternode")):
        for old in parent.findall("fencedevices") + parent.findall("fence"):
            parent.remove(old)
    if is_wanted:
        ElementTree.SubElement(
            ElementTree.SubElement(cluster, "fencedevices"), "fencedevice",
            name="power", agent="fence_docker", ip=GATEWAY, ipport=str(FENCE_PORT), ssl_insecure="1",
        )
        for node in cluster.iter("clusternode"):
            method = ElementTree.SubElement(ElementTree.SubElement(node, "fence"), "method", name="power")
            ElementTree.SubElement(method, "device", name="power", plug=node.attrib["name"])
    cluster.set("config_version", str(int(cluster.attrib["config_version"]) + 1))
    say("adding the fence devices" if is_wanted else "removing the fence devices")
    machine.run("cat >/root/cluster.conf; quorate config apply /root/cluster.conf", stdin=ElementTree.tostring(cluster, "unicode"))


def _prepare(machine: Machine, package: str) -> None:
    machine.await_boot()
    install_package(machine, package)
    machine.run(f"install -D /dev/stdin {AGENT}", stdin=(ROOT / "examples/agents/quorate/Witness").read_text())
    setting = f"Quorate__Alerts__test__Url=http://{GATEWAY}:{WEBHOOK_PORT}/\n"
    machine.run("mkdir -p /etc/quorate; cat >>/etc/quorate/environment", stdin=setting)
