"""Reads and edits the cluster's configuration: fence devices, the lease time and services."""

from xml.etree import ElementTree

from layout import FENCE_ADDRESS, FENCE_PORT, PAIR, TOGGLED_SERVICE, WITNESS_SERVICES, Layout
from machine import Machine
from shell import say

DEFAULT_DELAY_SECONDS = 5  # of the first server of a pair


def add_devices(cluster: ElementTree.Element) -> None:
    ElementTree.SubElement(
        ElementTree.SubElement(cluster, "fencedevices"), "fencedevice",
        name="power", agent="fence_docker", ip=FENCE_ADDRESS, ipport=str(FENCE_PORT), ssl_insecure="1",
    )
    for node in cluster.iter("clusternode"):
        method = ElementTree.SubElement(ElementTree.SubElement(node, "fence"), "method", name="power")
        ElementTree.SubElement(method, "device", name="power", plug=node.attrib["name"])


def set_fence_devices(machine: Machine, is_wanted: bool) -> None:
    cluster = _configuration(machine)
    if all((node.find("fence/method/device") is not None) == is_wanted for node in cluster.iter("clusternode")):
        return
    for parent in (cluster, *cluster.iter("clusternode")):
        for old in parent.findall("fencedevices") + parent.findall("fence"):
            parent.remove(old)
    if is_wanted:
        add_devices(cluster)
    say("adding the fence devices" if is_wanted else "removing the fence devices")
    _apply(machine, cluster)


def set_delays(machine: Machine, seconds: dict[str, float]) -> None:
    cluster = _configuration(machine)
    for device in cluster.iter("device"):
        device.attrib.pop("delay", None)
        if delay := seconds.get(device.attrib["plug"]):
            device.set("delay", f"{delay:g}")
    _apply(machine, cluster)


def set_lease(machine: Machine, milliseconds: int) -> None:
    cluster = _configuration(machine)
    (cluster.findall("totem") or [ElementTree.SubElement(cluster, "totem")])[0].set("token", str(milliseconds))
    _apply(machine, cluster)


def set_services(machine: Machine, elements: str, **attributes: str) -> None:
    """Replaces all services but those of the judge. The attributes are those of <rm>."""
    cluster = _configuration(machine)
    (manager,) = cluster.findall("rm")
    kept = [element for element in manager if element.get("name") in (*WITNESS_SERVICES, TOGGLED_SERVICE)]
    manager[:] = [*kept, *ElementTree.fromstring(f"<rm>{elements}</rm>")]
    manager.attrib |= attributes
    _apply(machine, cluster)


def configured_delays(machine: Machine) -> dict[str, float]:
    return {
        node.attrib["name"]: sum(float(device.get("delay", 0)) for device in node.findall("fence/method/device"))
        for node in _configuration(machine).iter("clusternode")
    }


def delays(machine: Machine, layout: Layout) -> dict[str, float]:
    """The seconds that pass before each node is switched off."""
    configured = configured_delays(machine)
    if layout == PAIR and len(set(configured.values())) == 1:
        configured[layout.servers[0]] += DEFAULT_DELAY_SECONDS
    return configured


def _apply(machine: Machine, cluster: ElementTree.Element) -> None:
    cluster.set("config_version", str(int(cluster.attrib["config_version"]) + 1))
    machine.run("tee /root/cluster.conf | quorate config apply /dev/stdin --force", stdin=ElementTree.tostring(cluster, "unicode"))


def _configuration(machine: Machine) -> ElementTree.Element:
    return ElementTree.fromstring(machine.run("quorate config show"))
