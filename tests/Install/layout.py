"""The names, addresses, directories and layouts of the test cluster."""

import os
import re
import socket
from dataclasses import dataclass
from pathlib import Path
from typing import Literal

# Clusters with different projects and subnets can run side by side.
DEFAULT_PROJECT = "quorate-installed-test"
PROJECT = os.environ.get("QUORATE_INSTALL_PROJECT", DEFAULT_PROJECT)
if not re.fullmatch(r"quorate-[a-z0-9-]+", PROJECT):
    raise SystemExit("QUORATE_INSTALL_PROJECT must be quorate-NAME, in lowercase letters, digits and hyphens")
SUBNET = os.environ.get("QUORATE_INSTALL_SUBNET", "10.213.8")
DOMAIN = "cluster.test"
# With ipv4 or ipv6, the servers get --address, and connect from a second address. With ipv6, their cluster link has no IPv4.
BINDING = os.environ.get("QUORATE_INSTALL_BIND", "")
if BINDING not in ("", "ipv4", "ipv6"):
    raise SystemExit("QUORATE_INSTALL_BIND must be ipv4 or ipv6")
IS_IPV6 = BINDING == "ipv6"
FAMILY = socket.AF_INET6 if IS_IPV6 else socket.AF_INET
PREFIX, PREFIX_LENGTH = (f"fd71:{SUBNET.replace('.', ':')}::", 64) if IS_IPV6 else (f"{SUBNET}.", 24)
NETWORK = f"{PREFIX}0/{PREFIX_LENGTH}"
GATEWAY = f"{PREFIX}1"
ADDRESSES = {"alpha": f"{PREFIX}11", "beta": f"{PREFIX}12", "gamma": f"{PREFIX}13"}
SECOND_ADDRESSES = {name: f"{address}0" for name, address in ADDRESSES.items()}
NAMES = tuple(ADDRESSES)
CLIENT = "client"  # a guest that is no node
GUEST_ADDRESSES = {
    "localhost": "127.0.0.1", "host": GATEWAY, **ADDRESSES, CLIENT: f"{PREFIX}20", "files": f"{PREFIX}100", "shop": f"{PREFIX}101",
}
FENCE_ADDRESS = f"{SUBNET}.2"
FENCE_CLIENT_ADDRESSES = {name: f"{SUBNET}.{number}" for number, name in enumerate((*NAMES, CLIENT), 3)}
FENCE_PORT = 2376
WEBHOOK_PORT = 8099
WEBHOOK_URL = f"http://{f'[{GATEWAY}]' if IS_IPV6 else GATEWAY}:{WEBHOOK_PORT}/"

# Outside the checkout, so that any checkout can attach to kept machines.
STATE = Path("/var/lib") / (PROJECT if PROJECT == DEFAULT_PROJECT else f"{DEFAULT_PROJECT}.{PROJECT}")
SHARED = STATE / "shared"
SHARED_MOUNT = "/srv/shared"

STEADY_SERVICES = {"web": "alpha", "mail": "beta", "files": "gamma"}
MOVED_SERVICE = "moved"  # the client relocates it
TOGGLED_SERVICE = "toggled"  # has no resources; the client disables and enables it
WITNESS_SERVICES = (*STEADY_SERVICES, MOVED_SERVICE)

# If only one standby is synchronous, it is "standby".
DATABASE_ROLES = ("primary", "standby", "other")
WITNESS_ROLE = "witness"

# The package in a container with systemd, a machine that has only Docker, or the package in a QEMU guest.
Kind = Literal["package", "host", "guest"]


@dataclass(frozen=True)
class Layout:
    name: str
    servers: tuple[str, ...]
    nodes: tuple[str, ...]
    witnesses: tuple[str, ...] = ()

    @property
    def members(self) -> tuple[str, ...]:
        return self.nodes + self.witnesses

    @property
    def voters(self) -> tuple[str, ...]:
        return self.servers + self.witnesses

    @property
    def has_two_servers(self) -> bool:
        return len(self.servers) == 2

    @property
    def server_roles(self) -> tuple[str, ...]:
        return DATABASE_ROLES[: len(self.servers)]

    @property
    def roles(self) -> tuple[str, ...]:
        return self.server_roles + (WITNESS_ROLE,) * len(self.witnesses)

    @property
    def homes(self) -> dict[str, str]:
        """The node of each steady service."""
        return {service: home if home in self.nodes else self.nodes[0] for service, home in STEADY_SERVICES.items()}


THREE = Layout("three", NAMES, NAMES)
PAIR = Layout("pair", NAMES[:2], NAMES[:2])
WITNESS = Layout("witness", NAMES[:2], NAMES[:2], NAMES[2:])
ONE_SERVER = Layout("one-server", NAMES[:1], NAMES[:2])
HOSTED = Layout("hosted", NAMES[2:], (NAMES[2], *NAMES[:2]))  # its server is never a guest, because emulation is slow
REDUNDANT_LAYOUTS = {layout.name: layout for layout in (THREE, PAIR, WITNESS)}
LAYOUTS = {**REDUNDANT_LAYOUTS, ONE_SERVER.name: ONE_SERVER, HOSTED.name: HOSTED}
