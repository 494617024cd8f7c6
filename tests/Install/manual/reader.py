"""Someone who types the manual's examples on three machines, with the addresses and disks of the test."""

import contextlib
from collections.abc import Iterator, Mapping
from pathlib import Path

import images
import installation
from console import Console
from disk import SharedDisk
from examples import Example
from layout import CLIENT, GUEST_ADDRESSES, PROJECT, SHARED_MOUNT, SUBNET
from machine import Machine
from package_trial import client_machine
from shell import run
from testbed import Testbed

DISKS = ("db", "www", "shop")
OUTSIDE = GUEST_ADDRESSES[CLIENT]
VALUES = {
    "192.0.2.1 ": f"{OUTSIDE} ", "192.0.2.9": OUTSIDE, "mail.example.com": OUTSIDE,
    "192.0.2.10": f"{SUBNET}.60", "192.0.2.20": f"{SUBNET}.70", "192.0.2.21": f"{SUBNET}.71",
    "192.0.2.100": f"{SUBNET}.100", "192.0.2.101": f"{SUBNET}.101",
    "/dev/disk/by-id/wwn-0x5000c500a1b2c3d4": SharedDisk("db").device,
}
TOOLS = ("openssh-server", "sudo", "amqp-tools", "redis-server", "python3-aiosmtpd", "openipmi", "ipmitool", "snmpd", "snmp")

PREPARATION = f"""
systemctl is-system-running --wait || true
systemctl mask --now redis-server snmpd openipmi ipmievd
rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*
echo 'APT::Get::Assume-Yes "true";' >/etc/apt/apt.conf.d/yes
install -D --mode 600 {SHARED_MOUNT}/key /root/.ssh/id_ed25519
ssh-keygen -y -f /root/.ssh/id_ed25519 >/root/.ssh/authorized_keys
echo 'StrictHostKeyChecking accept-new' >/root/.ssh/config
"""


def image() -> str:
    return images.with_docker(images.daemon_image("manual-daemons", ("postgresql", "nginx"), TOOLS), "manual", "docker-compose")


class Reader:
    def __init__(self, bed: Testbed) -> None:
        self.bed = bed
        self.alpha, self.beta, self.gamma = self.consoles = [Console(machine) for machine in bed.servers]

    def prepare(self, package: Path) -> None:
        """Gives each machine the package's file and SSH to the others. apt needs no confirmation, and no mirror."""
        path = installation.share(package)
        self.bed.on_each(Machine.await_boot)
        self.alpha.run(f"ssh-keygen -q -t ed25519 -N '' -f {SHARED_MOUNT}/key")
        self.everywhere(f"{PREPARATION}cp {path} /root")

    def type(self, example: Example, values: Mapping[str, str] = {}, before: str = "") -> str:
        """On alpha."""
        return self.alpha.run(f"{before}\n{example.text({**VALUES, **values})}")

    def everywhere(self, script: str) -> None:
        self.bed.on_each(lambda machine: Console(machine).run(f"{script}\nsync --file-system /var/lib"))

    def join(self, command: str) -> None:
        for console in self.beta, self.gamma:
            console.run(command)
        self.alpha.await_nodes(3)

    def owner(self, service: str) -> Console:
        name = self.alpha.run(f"""quorate status --json | jq -r '.services[] | select(.name == "service:{service}").owner'""")
        return Console(self.bed.machines[name])

    def remove(self, *services: str) -> None:
        for service in services:
            self.alpha.run(f"quorate disable {service}; quorate service remove {service}")

    def await_doctor(self) -> None:
        self.alpha.wait("the control plane is redundant", "quorate doctor >&2")

    @contextlib.contextmanager
    def outside(self, servers: str) -> Iterator[None]:
        """Runs a script on a machine that is not in the cluster."""
        with client_machine(self.bed):
            run("docker", "exec", "--detach", f"{PROJECT}-{CLIENT}", "bash", "-c", servers)
            yield
