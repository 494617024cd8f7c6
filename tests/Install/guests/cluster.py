"""A cluster installed as in docs/installation.md.

Services run on the guests alpha and beta. The control plane runs in the container gamma. The guest client is no node.
"""

import json
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

import installation
from guest import Guest
from layout import FENCE_ADDRESS, FENCE_PORT, GUEST_ADDRESSES
from machine import Machine
from shell import WAIT_SECONDS_MAX, Failure, parallel, wait
from story import Stage
from testbed import Testbed

INSTALL_SECONDS = 900
SCSI_DISK = f"/dev/disk/by-path/ip-{GUEST_ADDRESSES['client']}:3260-iscsi-iqn.2020-01.test:disk-lun-0"
# Uses builtins, because new processes are slow.
PROBE_PORT = r"""exec 3<>/dev/tcp/127.0.0.1/$port; printf 'GET /health/ready HTTP/1.1\r\nHost: localhost\r\n\r\n' >&3
    read -r _ code _ <&3; test $code = 200"""


class Cluster:
    token_milliseconds = 20_000
    wait_seconds = WAIT_SECONDS_MAX

    def __init__(self, bed: Testbed) -> None:
        self.alpha, self.beta, self.client = (machine for machine in bed.machines.values() if isinstance(machine, Guest))
        self.guests = [self.alpha, self.beta]
        self.nodes = [bed.machines[name] for name in bed.layout.nodes]
        self.server = self.nodes[0]

    @classmethod
    def install(cls, bed: Testbed, package: Path) -> None:
        cluster = cls(bed)
        cluster.server.write("/root/cluster.conf", cluster.configuration(1, "", fencing=None))
        installation.form_cluster(bed, package, "--config /root/cluster.conf --servers 1")
        parallel(cluster.guests, allow_slow_executor)

    @classmethod
    def play(cls, story: Callable[["Cluster"], None], stage: Stage) -> None:
        cluster = cls(stage.bed)
        cluster.reset()
        story(cluster)

    def configuration(self, version: int, services: str, fencing: str | None) -> str:
        def node(number: int, machine: Machine) -> str:
            fence = ""
            if isinstance(machine, Guest) and fencing == "power":
                fence = f'<fence><method name="1"><device name="power" plug="{machine.name}"/></method></fence>'
            elif isinstance(machine, Guest) and fencing == "scsi":
                fence = '<fence><method name="1"><device name="scsi"/></method></fence><unfence><device name="scsi" action="on"/></unfence>'
            return f'\n    <clusternode name="{machine.name}" nodeid="{number}">{fence}</clusternode>'

        devices = {
            "power": f'<fencedevice name="power" agent="fence_docker" ip="{FENCE_ADDRESS}" ipport="{FENCE_PORT}" ssl_insecure="1"/>',
            "scsi": f'<fencedevice name="scsi" agent="fence_scsi" devices="{SCSI_DISK}"/>',
            None: "",
        }
        two_node = '\n  <cman two_node="1" expected_votes="1"/>' if len(self.nodes) == 2 else ""
        return f"""<cluster name="machines" config_version="{version}">{two_node}
  <totem token="{self.token_milliseconds}"/>
  <clusternodes>{"".join(node(*entry) for entry in enumerate(self.nodes, 1))}
  </clusternodes>
  <fencedevices>{devices[fencing]}</fencedevices>
  <rm>
    <failoverdomains><failoverdomain name="guests" restricted="1">
      <failoverdomainnode name="alpha"/><failoverdomainnode name="beta"/>
    </failoverdomain></failoverdomains>{services}
  </rm>
</cluster>"""

    def configure(self, services: str, fencing: str | None = "power") -> None:
        self.server.write("/root/next.conf", self.configuration(self.status()["configurationVersion"] + 1, services, fencing))
        self.server.run("quorate config apply /root/next.conf --force", seconds=self.wait_seconds)

    def status(self) -> Any:
        output = self.server.run("quorate status --json || true")
        try:
            return json.loads(output)
        except ValueError as error:
            raise Failure(f"quorate status failed: {output}") from error

    def service(self, name: str) -> Any:
        return next(service for service in self.status()["services"] if service["name"] in (name, f"service:{name}"))

    def command(self, verb: str, name: str, target: Guest | None = None) -> None:
        node = f" --node {target.name}" if target else ""
        self.server.type(f"quorate {verb} {name}{node} --wait {self.wait_seconds - 30}", self.wait_seconds)
        if target and (service := self.service(name))["owner"] != target.name:
            raise Failure(f"{name} is not on {target.name}: {service}")

    def await_service(self, name: str, owner: Guest) -> None:
        expected = {"state": "started", "owner": owner.name}
        wait(f"{name} runs on {owner.name}", lambda: expected.items() <= self.service(name).items(), self.wait_seconds)

    def await_nodes(self) -> None:
        for guest in self.guests:
            guest.switch_on()
            guest.await_boot()
            wait(f"{guest.name} is ready", partial(is_ready, guest), 2 * self.wait_seconds)
        wait("all nodes are online", lambda: all(node["state"] == "online" for node in self.status()["nodes"]), self.wait_seconds)

    def await_rmtab(self) -> None:
        """A node starts quorate-rmtab when it reads a configuration with an export, which keeps an emulated guest busy for minutes."""
        for guest in self.guests:
            wait(f"quorate-rmtab is ready on {guest.name}", partial(is_ready, guest, needs_rmtab=True), 2 * self.wait_seconds)

    def reset(self) -> None:
        """Removes what the previous story left."""
        self.await_nodes()
        if "<nfsclient" in self.server.run("quorate config show"):
            self.await_rmtab()
        for service in self.status()["services"]:
            self.server.run(f"quorate disable {service['name']} --wait {self.wait_seconds - 30}", seconds=self.wait_seconds)
            self.server.run(f"quorate service remove {service['name']} --force", seconds=self.wait_seconds)


def is_ready(guest: Guest, needs_rmtab: bool = False) -> bool:
    """True if the executor and quorate-rmtab, if started or needed, are ready."""
    return guest.succeeds(f"""for port in 8083 8082; do
        [[ $port = 8082 || {needs_rmtab} = True || -L /run/systemd/units/invocation:quorate-rmtab.service ]] || continue
        {PROBE_PORT}
    done""")


def allow_slow_executor(guest: Guest) -> None:
    """An emulated executor takes longer than 20 s to start. The guard doubles its timeout until it fits, which costs a minute per boot."""
    line = guest.run("grep ^ExecStart= /usr/lib/systemd/system/quorate-node.service").replace(" -- ", " --executor-timeout 180 -- ")
    guest.write("/etc/systemd/system/quorate-node.service.d/test.conf", f"[Service]\nExecStart=\n{line}")


def service(name: str, resources: str) -> str:
    return f'<service name="{name}" domain="guests" autostart="0" recovery="relocate">{resources}</service>'
