"""The names, addresses, directories and layouts of the test cluster."""

import os
import re
from dataclasses import dataclass
from pathlib import Path

# Clusters with different projects and subnets can run side by side.
DEFAULT_PROJECT = "quorate-installed-test"
PROJECT = os.environ.get("QUORATE_INSTALL_PROJECT", DEFAULT_PROJECT)
if not re.fullmatch(r"quorate-[a-z0-9-]+", PROJECT):
    raise SystemExit("QUORATE_INSTALL_PROJECT must be quorate-NAME, in lowercase letters, digits and hyphens")
SUBNET = os.environ.get("QUORATE_INSTALL_SUBNET", "10.213.8")
DOMAIN = "cluster.test"
GATEWAY = f"{SUBNET}.1"
ADDRESSES = {"alpha": f"{SUBNET}.11", "beta": f"{SUBNET}.12", "gamma": f"{SUBNET}.13"}
NAMES = tuple(ADDRESSES)
FENCE_ADDRESS = f"{SUBNET}.2"
FENCE_CLIENT_ADDRESSES = {name: f"{SUBNET}.{number}" for number, name in enumerate(NAMES, 3)}
FENCE_PORT = 2376
WEBHOOK_PORT = 8099

# Outside the checkout, so that any checkout can attach to kept machines.
STATE = Path("/var/lib") / (PROJECT if PROJECT == DEFAULT_PROJECT else f"{DEFAULT_PROJECT}.{PROJECT}")
SHARED = STATE / "shared"
SHARED_MOUNT = "/srv/shared"

STEADY_SERVICES = {"web": "alpha", "mail": "beta", "files": "gamma"}
MOVED_SERVICE = "moved"  # the client relocates it
TOGGLED_SERVICE = "toggled"  # has no resources; the client disables and enables it
WITNESS_SERVICES = (*STEADY_SERVICES, MOVED_SERVICE)

# If only one standby is synchronous, as in release 0.2.0, it is "standby".
DATABASE_ROLES = ("primary", "standby", "other")
WITNESS_ROLE = "witness"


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
REDUNDANT_LAYOUTS = {layout.name: layout for layout in (THREE, PAIR, WITNESS)}
LAYOUTS = {**REDUNDANT_LAYOUTS, ONE_SERVER.name: ONE_SERVER}
