"""The guides that need no kernel module."""

import re
from pathlib import Path

import guide
import postgresql_story
import unit_stories
from installation import SETUP_SECONDS_MAX, share
from layout import FENCE_ADDRESS, FENCE_PORT, SUBNET
from shell import Failure
from testbed import Testbed

DEVICE = f"fence_docker ip={FENCE_ADDRESS} ipport={FENCE_PORT} ssl_insecure=1"
FENCE_VALUES = f"FENCE_ALPHA='{DEVICE} plug=alpha' FENCE_BETA='{DEVICE} plug=beta'"


def _follow(testbed: Testbed, page: str, values: str) -> str:
    def run(name: str, script: str) -> str:
        testbed.machines[name].await_boot()
        return testbed.machines[name].run(f"exec 2>&1\n{script}", seconds=SETUP_SECONDS_MAX)

    return guide.follow(page, values, run, lambda name: testbed.machines[name].switch_off(), testbed.layout.nodes)


def _copy_package(testbed: Testbed, package: Path) -> None:
    path = share(package)
    testbed.on_each(lambda machine: machine.run(f"cp {path} /root"))


def play_daemon(testbed: Testbed, package: Path) -> None:
    _copy_package(testbed, package)
    testbed.on_each(lambda machine: machine.run("systemctl enable --now nginx"))  # the state in which Debian's package leaves it
    output = _follow(testbed, "guide-daemon.md", f"NODES={','.join(testbed.layout.nodes)} ADDRESS={SUBNET}.51 {FENCE_VALUES}")
    if not re.search(r"served by beta.*served by (alpha|gamma)", output, re.DOTALL):
        raise Failure("the page did not come from beta and then from another machine")
    if not testbed.layout.has_two_servers:
        testbed.machines["beta"].restore_power()
        testbed.machines["beta"].await_boot()
        unit_stories.add_unprepared(testbed)
        unit_stories.break_daemons(testbed)
        unit_stories.shut_down_owner(testbed)


def play(testbed: Testbed, package: Path) -> None:
    """Kept machines are a pair already."""
    if not testbed.servers[0].succeeds("test -e /etc/quorate/setup/cluster.json"):
        _copy_package(testbed, package)
        _follow(testbed, "two-machines.md", FENCE_VALUES)
        if testbed.fence_device.switched_off != ["beta"]:
            raise Failure(f"the drill switched off {testbed.fence_device.switched_off}")
    postgresql_story.Story(testbed).play()
