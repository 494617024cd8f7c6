"""Drops packets on the host's bridge, so that a machine's link stays up and a cut outlasts its reboot."""

from collections.abc import Iterable
from pathlib import Path

from layout import ADDRESSES, BINDING, FENCE_ADDRESS, FENCE_CLIENT_ADDRESSES, FENCE_PORT, GATEWAY, PREFIX_LENGTH, PROJECT
from shell import Failure, run

TABLE = f"ip {PROJECT.replace('-', '_')}"


def drop(name: str, *, sent: bool = True, received: bool = True, dns: bool = True) -> None:
    """Drops what a machine sends or receives, including its traffic with the fence device, the client and, if `dns`, the name server."""
    addresses = f"{{ {ADDRESSES[name]}, {FENCE_CLIENT_ADDRESSES[name]} }}"
    rules = "".join(f"ip {field} {addresses} drop; " for field, wanted in (("saddr", sent), ("daddr", received)) if wanted)
    if not dns:
        rules = f"udp dport 53 accept; udp sport 53 accept; {rules}"
    _add(rules)


def drop_between(name: str, peer: str, *, sent: bool = True, received: bool = True) -> None:
    """Drops only what a machine sends to its peer or receives from it."""
    directions = ((name, peer, sent), (peer, name, received))
    _add("".join(f"ip saddr {ADDRESSES[source]} ip daddr {ADDRESSES[target]} drop; " for source, target, wanted in directions if wanted))


def drop_port(name: str, port: int, sources: Iterable[str], *, is_only_new: bool = False) -> None:
    """Drops what some machines send to one port. With `is_only_new`, existing connections keep working, as after a firewall's reload."""
    addresses = ", ".join(ADDRESSES[source] for source in sources)
    _add(f"ip saddr {{ {addresses} }} ip daddr {ADDRESSES[name]} tcp dport {port} {'tcp flags & (syn|ack) == syn ' * is_only_new}drop; ")


def drop_some(name: str, condition: str, *, sent: bool = True, received: bool = True) -> None:
    """Drops the packets between a machine and the others that meet a condition of nft."""
    others = "{ " + ", ".join(address for other, address in ADDRESSES.items() if other != name) + " }"
    paths = ((ADDRESSES[name], others, sent), (others, ADDRESSES[name], received))
    _add("".join(f"ip saddr {source} ip daddr {target} {condition} drop; " for source, target, wanted in paths if wanted))


def drop_fence_device() -> None:
    _add(f"ip daddr {FENCE_ADDRESS} tcp dport {FENCE_PORT} drop; ")


def bridge() -> str:
    return "br-" + run("docker", "network", "inspect", "--format", "{{.Id}}", PROJECT)[:12]


def skip_duplicate_detection() -> None:
    """The name server could not bind to the gateway's address before the bridge has a port."""
    address = f"{GATEWAY}/{PREFIX_LENGTH} dev {bridge()}"
    run("ip", "-batch", "-", stdin=f"address delete {address}\naddress add {address} nodad\n")


def _add(rules: str) -> None:
    if BINDING:
        raise Failure("cuts are not possible with QUORATE_INSTALL_BIND")
    bridge_filter = Path("/proc/sys/net/bridge/bridge-nf-call-iptables")
    if not bridge_filter.exists() or bridge_filter.read_text().strip() != "1":
        raise Failure("cuts need the module br_netfilter and net.bridge.bridge-nf-call-iptables=1")
    chains = "".join(f"chain on_{hook} {{ type filter hook {hook} priority -10; {rules}}}\n" for hook in ("input", "forward", "output"))
    run("nft", "--file", "-", stdin=f"table {TABLE} {{\n{chains}}}\n")


def heal() -> None:
    run("nft", "--file", "-", stdin=f"add table {TABLE}\ndelete table {TABLE}\n")
