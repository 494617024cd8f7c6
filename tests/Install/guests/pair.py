"""The guests alpha and beta as a pair: they run the whole control plane, and fence each other."""

import functools
import json
import re
from pathlib import Path
from typing import Any

import installation
from guest import Guest
from guests.cluster import INSTALL_SECONDS, Cluster
from guests.nfs import Export, check_client_tracking
from guests.resources import MIRROR_DEVICE, await_mirror, create_mirror
from machine import Machine
from shell import parallel, wait
from testbed import Testbed

SETUP_SECONDS = 1800


class Pair(Cluster):
    """`server` is the guest that gets the operator's commands."""

    token_milliseconds = 10_000
    wait_seconds = 900

    @classmethod
    def install(cls, bed: Testbed, package: Path) -> None:
        cluster = cls(bed)
        installation.prepare(bed, package)
        cluster.alpha.write("/root/cluster.conf", cluster.configuration(1, "", "power"))
        output = cluster.alpha.type("quorate init --config cluster.conf", SETUP_SECONDS)
        cluster.beta.type(re.findall(r"quorate join [^-\s]\S{19,}", output)[0], SETUP_SECONDS)
        parallel(cluster.guests, lambda guest: guest.run("sync", seconds=INSTALL_SECONDS))

    def status(self) -> Any:
        """Waits, because the control plane does not respond during a takeover or a rejoin."""
        status: dict[str, Any] = {}

        def responds() -> bool:
            status.update(read_json(self.server, "quorate status --json"))
            return "services" in status

        wait(f"quorate status responds on {self.server.name}", responds, self.wait_seconds)
        return status

    def await_nodes(self) -> None:
        super().await_nodes()
        self.await_state("isArmed", *self.guests)

    def await_state(self, flag: str, *guests: Guest) -> None:
        wait(
            f"{flag} is true on {' and '.join(guest.name for guest in guests)}",
            lambda: all(read_json(guest, "cat /run/quorate-pair/status.json").get(flag) for guest in guests), self.wait_seconds,
        )


class MirroredExport(Export):
    device = MIRROR_DEVICE
    activate = "drbdadm primary mirror"
    deactivate = "udevadm settle; drbdadm secondary mirror"
    grace_seconds = 30

    def on_device(self, resources: str) -> str:
        return f'<drbd name="mirror" resource="mirror">{resources}</drbd>'

    def create_file_system(self) -> None:
        create_mirror(self.cluster)


def read_json(machine: Machine, command: str) -> Any:
    """Returns an empty object if the command prints no JSON."""
    try:
        return json.loads(machine.attempt(f"{command} 2>/dev/null || true").stdout)
    except ValueError:
        return {}


def pair(cluster: Cluster) -> None:
    """Two guests with DRBD and NFS, and no control plane outside them, keep a client's records through the power loss of either."""
    assert isinstance(cluster, Pair)
    alpha, beta = cluster.guests
    export = MirroredExport(cluster, "nfsserver")
    export.prepare()
    cluster.configure(export.definition)
    export.start(alpha)
    for lost, survivor in ((alpha, beta), (beta, alpha)):
        cluster.server = survivor
        cluster.await_state("isArmed", alpha, beta)
        await_mirror(cluster)
        check_client_tracking(lost)
        with export.moving(f"power loss of {lost.name}", survivor):
            lost.switch_off()
            cluster.await_state("isAlone", survivor)
        wait(f"{survivor.name} has switched {lost.name} on", functools.partial(lost.succeeds, "true"), cluster.wait_seconds)
        lost.run("modprobe drbd; drbdadm adjust mirror", seconds=cluster.wait_seconds)
        cluster.await_nodes()
        await_mirror(cluster)
        survivor.type("quorate status", cluster.wait_seconds)
    export.finish(alpha)
