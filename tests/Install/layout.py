"""The names, addresses and directories of the test cluster."""

import os
import re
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
