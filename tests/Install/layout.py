"""The names, addresses and directories of the test cluster."""

import os
from pathlib import Path

PROJECT = "quorate-installed-test"
SUBNET = os.environ.get("QUORATE_INSTALL_SUBNET", "10.213.8")
DOMAIN = "cluster.test"
GATEWAY = f"{SUBNET}.1"
ADDRESSES = {"alpha": f"{SUBNET}.11", "beta": f"{SUBNET}.12", "gamma": f"{SUBNET}.13"}
NAMES = tuple(ADDRESSES)
FENCE_PORT = 2376
WEBHOOK_PORT = 8099

# Outside the checkout, so that any checkout can attach to kept machines.
STATE = Path("/var/lib") / PROJECT
SHARED = STATE / "shared"
SHARED_MOUNT = "/srv/shared"

STEADY_SERVICES = {"web": "alpha", "mail": "beta", "files": "gamma"}
MOVED_SERVICE = "moved"  # the client relocates it
TOGGLED_SERVICE = "toggled"  # has no resources; the client disables and enables it
WITNESS_SERVICES = (*STEADY_SERVICES, MOVED_SERVICE)
