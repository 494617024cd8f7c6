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
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import network
from endpoints import Webhook
from fence_device import FenceDevice
from layout import GATEWAY, IS_IPV6, LAYOUTS, NAMES, NETWORK, PROJECT, SHARED, STATE, SUBNET, THREE, Layout
from machine import Machine
from name_server import NameServer
from shell import OUTPUT, ROOT, Failure, attempt, run, say

LAYOUT_FILE = STATE / "layout"
KEEPER_PID = STATE / "keeper.pid"
KEEPER_ACTION = "serve-kept-machines"
KEEPER_END_SECONDS_MAX = 10


class Testbed:
    def __init__(self) -> None:
        """Attaches to existing machines, and boots those that are off."""
        self.layout = kept_layout()
        self.machines = {machine.name: machine for machine in map(Machine, NAMES) if machine.disk.directory.exists()}
        self.name_server = NameServer()
        self.webhook = Webhook()
        self._is_closed = threading.Event()
        self.on_each(Machine.attach)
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
        with ThreadPoolExecutor() as pool:
            list(pool.map(action, [self.machines[name] for name in (self.machines if names is None else names)]))

    def reset_faults(self) -> None:
        network.heal()
        self.on_each(lambda machine: machine.set_carrier(True))
        self.on_each(Machine.free_disk)
        self.on_each(Machine.await_boot)
        self.on_each(lambda machine: machine.attempt("systemctl kill --signal=CONT quorate-{etcd,postgresql,rabbitmq}"))

    def save_journals(self) -> None:
        """Also works for a machine that is off."""
        OUTPUT.mkdir(parents=True, exist_ok=True)
        for machine in self.machines.values():
            if not machine.is_running:
                machine.restore_power()
                machine.await_boot()
            (OUTPUT / f"{machine.name}.journal").write_text(machine.attempt("journalctl --merge --output=short-iso-precise").stdout)
        attempt("cp", SHARED / "witness/witness", OUTPUT)
        say(f"the journals are in {OUTPUT}")

    def close(self) -> None:
        self._is_closed.set()
        self._supervisor.join()
        self.fence_device.close()

    def _supervise(self) -> None:
        while not self._is_closed.wait(0.25):
            for machine in self.machines.values():
                try:
                    machine.restart_if_exited()
                except (Failure, OSError) as error:
                    say(f"cannot restart {machine.name}: {error}")


@contextlib.contextmanager
def lock() -> Iterator[None]:
    with open(f"/run/lock/{PROJECT}", "w") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise Failure("another run is using the machines") from None
        yield


def kept_layout() -> Layout:
    if not STATE.exists():
        raise Failure("there are no kept machines; run with --keep first")
    return LAYOUTS[LAYOUT_FILE.read_text()] if LAYOUT_FILE.exists() else THREE


def create(image: str, layout: Layout = THREE, spares: Iterable[str] = ()) -> None:
    remove()
    (SHARED / "witness").mkdir(parents=True)
    LAYOUT_FILE.write_text(layout.name)
    # Docker filters the IPv4 addresses that it assigns, so they must differ from those of the fence device's links.
    families = ("--ipv6", f"--subnet={SUBNET}.0/24", f"--ip-range={SUBNET}.128/25") if IS_IPV6 else ()
    run("docker", "network", "create", "--internal", *families, "--subnet", NETWORK, "--gateway", GATEWAY, PROJECT)
    if IS_IPV6:
        network.skip_duplicate_detection()
    for name in (*layout.members, *spares):
        Machine(name).create(image)


def remove() -> None:
    end_keeper()
    network.heal()
    for machine in map(Machine, NAMES):
        attempt("docker", "rm", "--force", machine.container)
        machine.disk.unmount()
        machine.links.disconnect_fence_device()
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
