"""QEMU guests and a systemd container on a bridge in a private network namespace."""

import contextlib
import ctypes
import json
import os
import shlex
import socket
import subprocess
import time
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Sequence
from multiprocessing.pool import ThreadPool
from pathlib import Path
from typing import TypeVar

from guest import fence_qemu

HERE = Path(__file__).resolve().parent
ADDRESSES = {name: address for address, name in map(str.split, (HERE / "guest/hosts").read_text().splitlines())}
COMMAND_PORT = 7000
END_MARK = "end of command: "
WAIT_SECONDS = 180
BEGAN = time.monotonic()
T = TypeVar("T")


class Failure(Exception):
    """A command or an assertion failed."""


def say(text: str) -> None:
    print(f"[{time.monotonic() - BEGAN:4.0f} s] {text.rstrip()}\n", end="", flush=True)


def check(description: str, holds: bool, detail: object = "") -> None:
    if not holds:
        raise Failure(f"expected: {description}: {detail}")
    say(f"ok: {description}")


def wait(description: str, condition: Callable[[], object], seconds: int = WAIT_SECONDS) -> None:
    began = time.monotonic()
    while not condition():
        if time.monotonic() > began + seconds:
            raise Failure(f"timed out: {description}")
        time.sleep(min(5, 1 + (time.monotonic() - began) / 10))
    say(f"ok: {description}")


def parallel(items: Sequence[T], action: Callable[[T], object]) -> None:
    # Unlike an executor's threads, these do not delay the cleanup after an interrupt.
    with ThreadPool(len(items)) as pool:
        pool.map(action, items)


def ip(*commands: str) -> None:
    subprocess.run(["ip", "-batch", "-"], input="\n".join(commands), text=True, check=True)


@contextlib.contextmanager
def private_network(name: str) -> Iterator[None]:
    """Moves this thread, and the threads and processes that it starts, to the namespace. Creates the namespace if necessary."""

    def enter(descriptor: int) -> None:
        if ctypes.CDLL(None, use_errno=True).setns(descriptor, 0):
            raise OSError(ctypes.get_errno(), "cannot change the network namespace")

    path = Path("/run/netns", name)
    if is_new := not path.exists():
        ip(f"netns add {name}")
    with open("/proc/self/ns/net") as outer, path.open() as inner:
        enter(inner.fileno())
        try:
            if is_new:
                ip("link set lo up", "link add lan up address 52:54:00:00:00:01 type bridge", f"address add {ADDRESSES['host']}/24 dev lan")
            yield
        finally:
            enter(outer.fileno())


class Machine(ABC):
    def __init__(self, name: str) -> None:
        self.name = name

    @abstractmethod
    def start(self, directory: Path) -> None: ...

    @abstractmethod
    def destroy(self) -> None: ...

    @abstractmethod
    def send(self, script: str, seconds: int) -> str: ...

    def attempt(self, command: str, seconds: int = WAIT_SECONDS) -> tuple[bool, str]:
        script = (
            "export HOME=/root DEBIAN_FRONTEND=noninteractive; cd\n"
            "for inherited in {3..9}; do exec {inherited}>&-; done\n"
            f"(set -e -o pipefail; eval {shlex.quote(command)}) </dev/null 2>&1; echo '{END_MARK}'$?; exit\n"
        )
        try:
            output, _, status = self.send(script, seconds).rpartition(END_MARK)
        except (OSError, subprocess.TimeoutExpired) as error:
            return False, str(error)
        return status == "0\n", (output if status == "0\n" else f"{output}exit status {status}").rstrip()

    def succeeds(self, command: str) -> bool:
        return self.attempt(command, 30)[0]

    def run(self, command: str, seconds: int = WAIT_SECONDS) -> str:
        succeeded, output = self.attempt(command, seconds)
        if not succeeded:
            raise Failure(f"root@{self.name}# {command}\n{output}")
        return output

    def type(self, command: str, seconds: int = WAIT_SECONDS) -> str:
        """Runs an operator's command, and adds it to the transcript."""
        output = self.run(command, seconds)
        say(f"root@{self.name}# {command}\n{output}")
        return output

    def write(self, path: str, text: str) -> None:
        self.run(f"mkdir -p {Path(path).parent}; printf '%s\\n' {shlex.quote(text)} >{path}; sync")

    def await_boot(self, seconds: int = 2 * WAIT_SECONDS) -> None:
        wait(f"{self.name} has booted", lambda: self.succeeds("systemctl is-active multi-user.target"), seconds)


class Guest(Machine):
    def __init__(self, name: str) -> None:
        super().__init__(name)
        self.number = int(ADDRESSES[name].split(".")[-1])
        self.monitor_port = 4400 + self.number
        self.event_port = 4500 + self.number

    def start(self, directory: Path) -> None:
        ip(f"tuntap add {self.name} mode tap", f"link set {self.name} master lan up")
        # Without address randomization, the emulator reuses its translation of a program.
        kernel = (
            "root=/dev/vda rw console=ttyS0 quiet net.ifnames=0 norandmaps nokaslr mitigations=off init_on_alloc=0 apparmor=0 audit=0 "
            f"selinux=0 cryptomgr.notests no_timer_check tsc=reliable systemd.hostname={self.name}"
        )
        options = f"""
            -accel tcg -cpu Nehalem -m 2048 -nodefaults -display none -serial file:{self.name}.console
            -kernel ../image/kernel -initrd ../image/initrd -device i6300esb
            -drive id=root,if=none,file=../image/disk,format=raw,snapshot=on -device virtio-blk,drive=root
            -drive id=shared,if=none,file=shared,format=raw,file.locking=off -device virtio-blk,drive=shared,share-rw=on
            -drive id=local,if=none,file=blank,format=raw,snapshot=on -device virtio-blk,drive=local
            -netdev tap,id=lan,ifname={self.name},script=no,downscript=no
            -device virtio-net,netdev=lan,romfile=,mac=52:54:00:00:00:{self.number}
            -virtfs local,path=host,mount_tag=host,security_model=none,readonly=on
            -qmp tcp:{ADDRESSES["host"]}:{self.monitor_port},server=on,wait=off
            -qmp tcp:{ADDRESSES["host"]}:{self.event_port},server=on,wait=off"""
        with open(directory / f"{self.name}.qemu", "w") as log:
            subprocess.Popen(
                ["qemu-system-x86_64", *options.split(), "-append", kernel],
                cwd=directory, env=os.environ | {"TMPDIR": str(directory)},
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True,
            )

    def destroy(self) -> None:
        with contextlib.suppress(OSError):
            self.monitor("quit")

    def send(self, script: str, seconds: int) -> str:
        with socket.create_connection((ADDRESSES[self.name], COMMAND_PORT), timeout=10) as connection:
            connection.settimeout(seconds)
            connection.sendall(script.encode())
            output = ""
            # A background process can keep the connection open.
            for line in connection.makefile(errors="replace"):
                output += line
                if END_MARK in line:
                    break
            return output

    def monitor(self, *commands: str) -> None:
        fence_qemu.execute((ADDRESSES["host"], self.monitor_port), *commands)

    def is_ready(self) -> bool:
        """True if the executor and quorate-rmtab, if enabled, are ready. Uses only builtins, because new processes are slow."""
        return self.succeeds(r"""for port in 8083 8082; do
            [[ $port = 8082 || -e /etc/systemd/system/multi-user.target.wants/quorate-rmtab.service ]] || continue
            exec 3<>/dev/tcp/127.0.0.1/$port; printf 'GET /health/ready HTTP/1.1\r\nHost: localhost\r\n\r\n' >&3
            read -r _ code _ <&3; test $code = 200
        done""")

    def reboot(self) -> None:
        self.run("touch /run/previous-boot")
        self.type("reboot")
        wait(f"{self.name} has restarted", lambda: self.succeeds("test ! -e /run/previous-boot"))

    def cut_power(self) -> None:
        say(f"{self.name} loses power")
        self.monitor(*fence_qemu.COMMANDS["off"])

    @contextlib.contextmanager
    def record_events(self) -> Iterator[dict[str, float]]:
        """After the block, the result has the time of QEMU's first event of each kind, such as WATCHDOG or RESET guest-reset."""
        events: dict[str, float] = {}
        with socket.create_connection((ADDRESSES["host"], self.event_port), timeout=20) as connection, connection.makefile() as lines:

            def read_events(command: str) -> None:
                connection.sendall(json.dumps({"execute": command}).encode())
                while "return" not in (message := json.loads(lines.readline())):
                    if stamp := message.get("timestamp"):
                        kind = f"{message['event']} {message.get('data', {}).get('reason', '')}".strip()
                        events.setdefault(kind, stamp["seconds"] + stamp["microseconds"] / 1e6)

            read_events("qmp_capabilities")
            yield events
            read_events("query-status")


class Container(Machine):
    """Runs at native speed, on the host's kernel."""

    def __init__(self, name: str, container: str) -> None:
        super().__init__(name)
        self.container = container

    def start(self, directory: Path) -> None:
        subprocess.run(
            [
                "docker", "run", "--detach", f"--name={self.container}", f"--hostname={self.name}", "--network=none", "--cgroupns=private",
                *(f"--cap-add={name}" for name in ("SYS_ADMIN", "SYS_NICE", "SYS_PTRACE", "NET_ADMIN", "IPC_LOCK")),
                "--security-opt=seccomp=unconfined", "--security-opt=apparmor=unconfined", "--tmpfs=/run", "--tmpfs=/run/lock",
                *(f"--tmpfs=/var/lib/quorate-{name}:mode=700" for name in ("etcd", "postgresql", "rabbitmq", "node", "quorum")),
                "--tmpfs=/var/log/journal", f"--volume={directory}/host:/host:ro", "quorate-test-machine",
            ],
            check=True, stdout=subprocess.DEVNULL,
        )
        process = int(subprocess.check_output(["docker", "inspect", "--format={{.State.Pid}}", self.container]))
        ip(f"link add {self.name} up master lan type veth peer name eth0 netns {process}")
        self.run("/host/network; cp /host/fence_qemu.py /usr/sbin/fence_qemu")

    def destroy(self) -> None:
        with contextlib.suppress(FileNotFoundError):
            subprocess.run(["docker", "rm", "--force", self.container], capture_output=True)

    def send(self, script: str, seconds: int) -> str:
        command = ["docker", "exec", self.container, "bash", "-c", script]
        return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, errors="replace", timeout=seconds).stdout
