"""The power switch of the machines, on a network of its own."""

import re
import ssl
import threading
import time
from collections.abc import Callable, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass
from random import Random

from endpoints import serve
from layout import FENCE_ADDRESS, FENCE_PORT, STATE
from machine import Machine
from shell import Failure, run, say


@dataclass(frozen=True)
class Quality:
    seconds: float = 0  # from accepting a command to carrying it out, whatever has become of its sender
    failure_rate: float = 0  # of the commands; one that follows a failure for the same machine succeeds
    fails_first: bool = False


IDEAL, SLOW, UNRELIABLE = Quality(), Quality(seconds=2), Quality(seconds=2, failure_rate=0.3)
QUALITIES = {"ideal": IDEAL, "slow": SLOW, "unreliable": UNRELIABLE}


class FenceDevice:
    """The part of Docker's API that fence_docker uses, for the test's machines only."""

    def __init__(self, machines: Mapping[str, Machine]) -> None:
        self.switched_off: list[str] = []
        self._machines = machines
        self._outlets = {name: ThreadPoolExecutor(max_workers=1) for name in machines}
        self._last_commands: dict[str, Future[None]] = {}
        self._lock = threading.Lock()
        self.reset(IDEAL, Random(0))
        certificate = STATE / "fence.pem"
        run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=fence",
            "-keyout", certificate, "-out", certificate)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate)
        self._stop_serving = serve(FENCE_ADDRESS, FENCE_PORT, self._respond, context)

    def reset(self, quality: Quality, random: Random) -> None:
        with self._lock:
            self.quality = quality
            self.on_off_command: Callable[[Machine], None] = lambda _: None  # called when one is accepted
            self._random = Random(random.random())
            self._has_failed: dict[str, bool] = {}  # the last command for each machine
            self._garbles_status: set[str] = set()
            self.spare_outlets: dict[str, bool] = {}  # the power of the outlet that it switches instead of each of these machines

    def pending(self) -> str | None:
        with self._lock:
            names = [name for name, command in self._last_commands.items() if not command.done()]
        return f"the fence device is switching {', '.join(names)}" if names else None

    def close(self) -> None:
        self._stop_serving()
        for outlet in self._outlets.values():
            outlet.shutdown()

    def _respond(self, path: str, _: bytes) -> tuple[int, object]:
        if "/containers/json" in path:
            return 200, [{"Id": name, "Names": [f"/{name}"], "Status": "Up" if machine.is_switched_on else "Exited"}
                         for name, machine in self._machines.items()]
        match = re.fullmatch(r"/v[\d.]+/containers/(\w+)/(json|kill|start)", path)
        if not match or match[1] not in self._machines:
            return 404, {}
        machine, is_on = self._machines[match[1]], match[2] == "start"
        if machine.name in self.spare_outlets:
            if match[2] != "json":
                say(f"  the fence device switches a spare outlet {'on' if is_on else 'off'} instead of {machine.name}")
                self.spare_outlets[machine.name] = is_on
            return 200, {"State": {"Running": self.spare_outlets[machine.name]}}
        if match[2] == "json":
            return 200, self._status(machine)
        if self._fails(machine):
            say(f"  the fence device fails to switch {machine.name} {'on' if is_on else 'off'}")
            return 500, {}
        if not is_on:
            self.on_off_command(machine)
        with self._lock:
            due = time.monotonic() + self.quality.seconds
            command = self._last_commands[machine.name] = self._outlets[machine.name].submit(self._switch, machine, is_on, due)
        if not self.quality.seconds:
            command.result()
        return 200, {}

    def _status(self, machine: Machine) -> object:
        with self._lock:
            is_garbled = machine.name in self._garbles_status
            self._garbles_status.discard(machine.name)
        return {} if is_garbled else {"State": {"Running": machine.is_switched_on}}

    def _fails(self, machine: Machine) -> bool:
        with self._lock:
            is_unlucky = not self._has_failed.get(machine.name) and self._random.random() < self.quality.failure_rate
            fails = self._has_failed[machine.name] = is_unlucky or (self.quality.fails_first and not self._has_failed)
            if fails:
                # fence_docker ignores the response to a command, and polls for 20 s unless the status is unreadable.
                self._garbles_status.add(machine.name)
            return fails

    def _switch(self, machine: Machine, is_on: bool, due: float) -> None:
        time.sleep(max(0, due - time.monotonic()))
        say(f"  the fence device switches {machine.name} {'on' if is_on else 'off'}")
        try:
            if is_on:
                machine.switch_on()
            else:
                self.switched_off.append(machine.name)
                machine.switch_off()
        except (Failure, OSError) as error:
            say(f"cannot switch {machine.name}: {error}")
