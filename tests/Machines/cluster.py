"""A cluster installed as in docs/installation.md.

Services run on the guests alpha and beta. The control plane runs in a container, because emulation is slow. The guest client is no node.
"""

import hashlib
import json
import re
import shutil
import time
from pathlib import Path
from typing import Any

from machines import ADDRESSES, HERE, WAIT_SECONDS, Container, Failure, Guest, Machine, ip, parallel, say, wait

INSTALL_SECONDS = 900
SCSI_DISK = f"/dev/disk/by-path/ip-{ADDRESSES['client']}:3260-iscsi-iqn.2020-01.test:disk-lun-0"


class Cluster:
    label = "hosted"
    token_milliseconds = 20_000
    wait_seconds = WAIT_SECONDS

    def __init__(self, directory: Path) -> None:
        self.directory = directory / self.label
        self.name = f"quorate-machines-{hashlib.sha256(bytes(self.directory)).hexdigest()[:8]}"
        self.alpha, self.beta, self.client = Guest("alpha"), Guest("beta"), Guest("client")
        self.guests = [self.alpha, self.beta]
        self.nodes = self.choose_nodes()
        self.server = self.nodes[0]
        self.machines = [*self.nodes, self.client]

    def choose_nodes(self) -> list[Machine]:
        return [Container("control", self.name), *self.guests]

    def is_up(self) -> bool:
        return Path("/run/netns", self.name).exists()

    def start(self, package: Path) -> None:
        (self.directory / "installed").unlink(missing_ok=True)
        shutil.copytree(HERE / "guest", self.directory / "host", dirs_exist_ok=True)
        shutil.copy(package, self.directory / "host/quorate.deb")
        for name in ("shared", "blank"):
            with open(self.directory / name, "wb") as disk:
                disk.truncate(128 << 20)
        parallel(self.machines, lambda machine: machine.start(self.directory))

    def install(self) -> None:
        if (self.directory / "installed").exists():
            return
        parallel(self.machines, Machine.await_boot)
        parallel(self.nodes, lambda node: node.type("apt-get install --yes -qq /host/quorate.deb", INSTALL_SECONDS))
        self.form()
        (self.directory / "installed").touch()

    def form(self) -> None:
        self.server.write("/root/cluster.conf", text := self.configuration(1, "", fencing=None))
        say(f"cluster.conf on {self.server.name}:\n{text}")
        join = re.findall(r"quorate join \S{20,}", self.server.type("quorate init --config cluster.conf --servers 1", INSTALL_SECONDS))[0]
        parallel(self.nodes[1:], lambda node: node.type(join, INSTALL_SECONDS))
        parallel(self.guests, allow_slow_executor)

    def destroy(self) -> None:
        parallel(self.machines, lambda machine: machine.destroy())
        ip(f"netns delete {self.name}")

    def configuration(self, version: int, services: str, fencing: str | None) -> str:
        def node(number: int, machine: Machine) -> str:
            fence = ""
            if isinstance(machine, Guest) and fencing == "power":
                fence = f'<fence><method name="1"><device name="qemu" ipport="{machine.monitor_port}"/></method></fence>'
            elif isinstance(machine, Guest) and fencing == "scsi":
                fence = '<fence><method name="1"><device name="scsi"/></method></fence><unfence><device name="scsi" action="on"/></unfence>'
            return f'\n    <clusternode name="{machine.name}" nodeid="{number}">{fence}</clusternode>'

        devices = {
            "power": f'<fencedevice name="qemu" agent="fence_qemu" ip="{ADDRESSES["host"]}"/>',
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
        self.server.run("quorate config apply next.conf", self.wait_seconds)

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
            guest.monitor("cont")
            guest.await_boot(2 * self.wait_seconds)
            wait(f"{guest.name} is ready", guest.is_ready, 2 * self.wait_seconds)
        wait("all nodes are online", lambda: all(node["state"] == "online" for node in self.status()["nodes"]), self.wait_seconds)

    def reset(self) -> None:
        """Removes what the previous story left."""
        self.await_nodes()
        for service in self.status()["services"]:
            self.server.run(f"quorate disable {service['name']} --wait {self.wait_seconds - 30}", self.wait_seconds)
            self.server.run(f"quorate service remove {service['name']} --force", self.wait_seconds)

    def save_logs(self, story: str, since: float) -> None:
        def save(machine: Machine) -> None:
            journal = machine.attempt(f"journalctl --no-hostname --since=-{time.time() - since:.0f}s", self.wait_seconds // 6)[1]
            (self.directory / f"{story}.{machine.name}.log").write_text(journal + "\n")

        say(self.server.attempt("quorate status || true; quorate events --last 20", self.wait_seconds // 6)[1])
        parallel(self.machines, save)
        say(f"The journals and consoles are in {self.directory}.")


def allow_slow_executor(guest: Guest) -> None:
    """An emulated executor takes longer than 20 s to start. The guard doubles its timeout until it fits, which costs a minute per boot."""
    line = guest.run("grep ^ExecStart= /usr/lib/systemd/system/quorate-node.service").replace(" -- ", " --executor-timeout 180 -- ")
    guest.write("/etc/systemd/system/quorate-node.service.d/test.conf", f"[Service]\nExecStart=\n{line}")


def service(name: str, resources: str) -> str:
    return f'<service name="{name}" domain="guests" autostart="0" recovery="relocate">{resources}</service>'
