"""The machines and what surrounds them: network, name server, fence device and webhook."""

import contextlib
import fcntl
import os
import shutil
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from pathlib import Path

import images
import network
from disk import SharedDisk
from endpoints import Webhook
from fence_device import FenceDevice
from guest import Guest
from layout import (
    ADDRESSES,
    CLIENT,
    GATEWAY,
    GUEST_ADDRESSES,
    HOSTED,
    IS_IPV6,
    LAYOUTS,
    NAMES,
    NETWORK,
    PROJECT,
    SHARED,
    STATE,
    SUBNET,
    THREE,
    Kind,
    Layout,
)
from machine import Host, Machine
from name_server import NameServer
from shell import OUTPUT, ROOT, Failure, attempt, parallel, run, say

LAYOUT_FILE = STATE / "layout"
KIND_FILE = STATE / "kind"
KINDS: dict[str, type[Machine]] = {"package": Machine, "host": Host, "guest": Guest}
KEEPER_PID = STATE / "keeper.pid"
KEEPER_ACTION = "serve-kept-machines"
KEEPER_END_SECONDS_MAX = 10


class Testbed:
    def __init__(self) -> None:
        """Attaches to existing machines, and boots those that are off."""
        self.layout = kept_layout()
        self.machines = kept_machines()
        self.on_each(lambda machine: machine.attach())
        self.name_server = NameServer()
        self.webhook = Webhook()
        self._is_closed = threading.Event()
        self.fence_device = FenceDevice(self.machines)  # its address exists once a machine runs
        self._supervisor = threading.Thread(target=self._supervise, daemon=True)
        self._supervisor.start()

    @property
    def servers(self) -> list[Machine]:
        return [self.machines[name] for name in self.layout.servers]

    def has_broker_cluster(self) -> bool:
        server = next(machine for machine in self.servers if machine.is_running)
        return self.layout == THREE and server.run("jq .hasStandbyBrokers /etc/quorate/setup/cluster.json").strip() != "true"

    def record_layout(self, layout: Layout) -> None:
        self.layout = layout
        LAYOUT_FILE.write_text(layout.name)

    def on_each(self, action: Callable[[Machine], object], names: Iterable[str] | None = None) -> None:
        parallel([self.machines[name] for name in (self.machines if names is None else names)], action)

    def save_journals(self, directory: Path = OUTPUT) -> None:
        """Boots the machines that are off."""
        directory.mkdir(parents=True, exist_ok=True)
        attempt("cp", SHARED / "witness/witness", directory)
        for machine in sorted(self.machines.values(), key=lambda machine: not machine.is_running):
            attempt("cp", STATE / machine.name / "console", directory / f"{machine.name}.console")
            if not machine.is_running:
                machine.restore_power()
                machine.await_boot()
            commands = dict.fromkeys(f"{tool} --output=short-iso-precise" for tool in (Machine.journalctl, machine.journalctl))
            (directory / f"{machine.name}.journal").write_text(machine.attempt("; ".join(commands)).stdout)
        say(f"the journals are in {directory}")

    def close(self) -> None:
        self._is_closed.set()
        self._supervisor.join()
        self.fence_device.close()
        self.webhook.close()
        self.name_server.close()

    def _supervise(self) -> None:
        while not self._is_closed.wait(0.25):
            for machine in self.machines.values():
                try:
                    machine.restart_if_exited()
                except (Failure, OSError) as error:
                    say(f"cannot restart {machine.name}: {error}")


@contextlib.contextmanager
def lock(name: str = "machines") -> Iterator[None]:
    if os.geteuid() != 0:
        raise Failure("run this as root")
    with open(f"/run/lock/{PROJECT}.{name}", "w") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise Failure("another run is using the machines") from None
        yield


def require_unused() -> None:
    with lock():
        pass


@contextlib.contextmanager
def opened(image: str | None, layout: Layout = THREE, kind: Kind = "package", spares: Sequence[str] = (), keep: bool = False,
           volumes: Sequence[str] = (), disks: Sequence[str] = ()) -> Iterator[Testbed]:
    """New machines that have booted, or without an image the kept ones."""
    with lock():
        bed = None
        try:
            end_keeper()
            network.heal()
            if image:
                _create(image, layout, kind, spares, volumes, disks)
            with contextlib.closing(Testbed()) as bed:
                bed.on_each(lambda machine: machine.await_boot() if image else machine.reset_faults())
                yield bed
        finally:
            if bed and keep:
                start_keeper()
                say(f"the machines are kept: docker exec -it {PROJECT}-{bed.layout.servers[0]} bash")
            else:
                remove()


def kept_machines() -> dict[str, Machine]:
    return {name: _machine(name) for name in (*NAMES, CLIENT) if (STATE / name).exists()}


def _machine(name: str) -> Machine:
    if not KIND_FILE.exists() or (kept_layout() == HOSTED and name in HOSTED.servers):
        return Machine(name)
    return KINDS[KIND_FILE.read_text()](name)


def kept_layout() -> Layout:
    if not STATE.exists():
        raise Failure("there are no kept machines; run with --keep first")
    return LAYOUTS[LAYOUT_FILE.read_text()] if LAYOUT_FILE.exists() else THREE


def _create(image: str, layout: Layout, kind: Kind, spares: Sequence[str], volumes: Sequence[str], disks: Sequence[str]) -> None:
    ADDRESSES.update({name: GUEST_ADDRESSES[name] for name in NAMES})  # a story may have changed one in the previous cluster
    remove()
    (SHARED / "witness").mkdir(parents=True)
    LAYOUT_FILE.write_text(layout.name)
    KIND_FILE.write_text(kind)
    for name in disks:
        SharedDisk(name).create()
    # Docker filters the IPv4 addresses that it assigns, so they must differ from those of the fence device's links.
    families = ("--ipv6", f"--subnet={SUBNET}.0/24", f"--ip-range={SUBNET}.128/25") if IS_IPV6 else ()
    run("docker", "network", "create", "--internal", *families, "--subnet", NETWORK, "--gateway", GATEWAY, PROJECT)
    if IS_IPV6:
        network.skip_duplicate_detection()
    for machine in map(_machine, (*layout.members, *spares)):
        if isinstance(machine, Guest) and machine.name in layout.servers:
            machine.has_slow_clock = True  # in real time, an idle control plane needs more than an emulated processor
        machine.create(image if isinstance(machine, KINDS[kind]) else images.machine_image("bookworm"), volumes)


def remove() -> None:
    end_keeper()
    network.heal()
    for name in (*NAMES, CLIENT):
        _machine(name).remove()
    for disk in SharedDisk.existing():
        disk.detach()
    attempt("docker", "network", "rm", PROJECT)
    if STATE.exists():
        shutil.rmtree(STATE)


def start_keeper() -> None:
    """Kept machines still need their name server, fence device and webhook. A background process serves them."""
    with (STATE / "keeper.log").open("a") as log:
        command = [sys.executable, str(ROOT / "tests/Install/main.py"), KEEPER_ACTION]
        keeper = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)
    KEEPER_PID.write_text(str(keeper.pid))


def end_keeper() -> None:
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        pid = int(KEEPER_PID.read_text())
        KEEPER_PID.unlink()
        deadline = time.monotonic() + KEEPER_END_SECONDS_MAX
        while KEEPER_ACTION in Path(f"/proc/{pid}/cmdline").read_text() and time.monotonic() < deadline:
            os.kill(pid, signal.SIGTERM)
            time.sleep(0.2)
