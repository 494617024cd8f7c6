"""The guides that need no kernel module."""

import re
from pathlib import Path

import guide
from installation import SETUP_SECONDS_MAX, share
from layout import ADDRESSES, FENCE_ADDRESS, FENCE_PORT, SUBNET
from shell import Failure
from testbed import Testbed

DEVICE = f"fence_docker ip={FENCE_ADDRESS} ipport={FENCE_PORT} ssl_insecure=1"


def play(testbed: Testbed, package: Path) -> None:
    """Kept machines are a pair already."""

    def run(name: str, script: str) -> str:
        testbed.machines[name].await_boot()
        return testbed.machines[name].run(f"exec 2>&1\n{script}", seconds=SETUP_SECONDS_MAX)

    def cut_power(name: str) -> None:
        testbed.machines[name].switch_off()

    if not testbed.servers[0].succeeds("test -e /etc/quorate/setup/cluster.json"):
        path = share(package)
        testbed.on_each(lambda machine: run(machine.name, f"cp {path} /root"))
        guide.follow("guide-pair.md", f"FENCE_ALPHA='{DEVICE} plug=alpha' FENCE_BETA='{DEVICE} plug=beta'", run, cut_power)
        if testbed.fence_device.switched_off != ["beta"]:
            raise Failure(f"the drill switched off {testbed.fence_device.switched_off}")
    output = guide.follow("guide-postgresql.md", f"ALPHA={ADDRESSES['alpha']} BETA={ADDRESSES['beta']} ADDRESS={SUBNET}.51", run, cut_power)
    if not re.search(r"written on alpha\s+written on beta", output):
        raise Failure("the table lacks a row after the failover")
