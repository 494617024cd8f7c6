"""A machine's two network links: eth0 to the cluster, and fence0 to the fence device."""

import json
import socket

from layout import FENCE_ADDRESS, FENCE_CLIENT_ADDRESSES
from shell import attempt, run


class Links:
    """The methods take the host's id of a process of the machine."""

    def __init__(self, name: str) -> None:
        self._address = FENCE_CLIENT_ADDRESSES[name]
        self._host_end = f"qfence{socket.inet_aton(self._address).hex()}"

    def connect_fence_device(self, pid: int) -> None:
        self.disconnect_fence_device()  # the network namespace of the last boot can outlive its processes
        run("ip", "link", "add", self._host_end, "up", "type", "veth", "peer", "name", "fence0", "netns", str(pid))
        run("ip", "address", "add", FENCE_ADDRESS, "peer", self._address, "dev", self._host_end)
        run(*_ip(pid), "-batch", "-", stdin=f"address add {self._address} peer {FENCE_ADDRESS} dev fence0\nlink set fence0 up\n")

    def disconnect_fence_device(self) -> None:
        attempt("ip", "link", "delete", self._host_end)

    def set_carrier(self, pid: int, has_carrier: bool) -> None:
        """Switches the bridge's port, so that eth0 keeps its address and routes."""
        (link,) = json.loads(run(*_ip(pid), "-json", "link", "show", "eth0"))
        run("ip", "link", "set", socket.if_indextoname(link["link_index"]), "up" if has_carrier else "down")

    def silence(self, pid: int) -> None:
        """Before a power loss, so that the peers get no reset from the dying processes."""
        attempt(*_ip(pid), "link", "set", "eth0", "down")


def _ip(pid: int) -> tuple[str, ...]:
    return "nsenter", "--target", str(pid), "--net", "ip"
