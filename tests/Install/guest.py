"""A QEMU guest on the machines' network, for stories that need a kernel of their own. It needs no hardware virtualization."""

import contextlib
import json
import os
import shlex
import shutil
import socket
import subprocess
from collections.abc import Callable, Iterator, Sequence
from typing import Any

import network
from layout import FENCE_ADDRESS, GUEST_ADDRESSES, SHARED, STATE
from machine import Machine
from shell import ROOT, attempt, run, wait

COMMAND_PORT = 7000
END_MARK = "end of command: "
DATA_DISK_BYTES = 128 << 20
# Without address randomization, the emulator reuses its translation of a program.
KERNEL_OPTIONS = (
    "root=/dev/vda rw console=ttyS0 quiet net.ifnames=0 norandmaps nokaslr mitigations=off init_on_alloc=0 apparmor=0 audit=0 "
    "selinux=0 cryptomgr.notests no_timer_check tsc=reliable"
)
# All timers of such a guest run at a sixth of their speed, so that its processor seems six times as fast.
SLOW_CLOCK = {"LD_PRELOAD": "/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1", "FAKETIME": "+0 x0.1667"}


class Guest(Machine):
    """It is off when it has been reset and its processor has not started. A command's output includes its standard error."""

    boot_target = "multi-user.target"
    boot_seconds = 1800
    command_seconds = 180
    has_slow_clock = False

    @property
    def is_running(self) -> bool:
        return self.is_switched_on

    @property
    def _tap(self) -> str:
        return f"qguest{socket.inet_aton(self.address).hex()}"

    def create(self, image: str, volumes: Sequence[str] = ()) -> None:
        """`image` is the directory of guests/image. The guests share vdb, and each has its own vdc."""
        self.disk.directory.mkdir()
        shutil.copytree(ROOT / "tests/Install/guests/files", SHARED, dirs_exist_ok=True)
        (SHARED / "hosts").write_text("".join(f"{address} {name}\n" for name, address in GUEST_ADDRESSES.items()))
        for name in ("shared.img", "blank.img"):
            with (STATE / name).open("ab") as disk:
                disk.truncate(DATA_DISK_BYTES)
        run("ip", "-batch", "-", stdin=f"""tuntap add {self._tap} mode tap
            link set {self._tap} master {network.bridge()} up
            address replace {FENCE_ADDRESS} dev {network.bridge()}""")
        options = f"""
            -accel tcg -cpu Nehalem -m 2048 -nodefaults -display none -serial file:console -device i6300esb -device virtio-blk,drive=root
            -drive id=shared,if=none,file=../shared.img,format=raw,file.locking=off -device virtio-blk,drive=shared,share-rw=on
            -drive id=local,if=none,file=../blank.img,format=raw,snapshot=on -device virtio-blk,drive=local
            -netdev tap,id=lan,ifname={self._tap},script=no,downscript=no
            -device virtio-net,netdev=lan,romfile=,mac=52:54:00:00:00:{self.address.split(".")[-1]}
            -virtfs local,path={SHARED},mount_tag=host,security_model=none,readonly=on
            -qmp unix:monitor,server=on,wait=off -qmp unix:events,server=on,wait=off"""
        with (self.disk.directory / "qemu.log").open("w") as log:
            subprocess.Popen(
                ["qemu-system-x86_64", *options.split(), "-kernel", f"{image}/kernel", "-initrd", f"{image}/initrd", "-drive",
                 f"id=root,if=none,file={image}/disk,format=raw,snapshot=on", "-append", f"{KERNEL_OPTIONS} systemd.hostname={self.name}"],
                cwd=self.disk.directory, env=os.environ | {"TMPDIR": str(STATE)} | (SLOW_CLOCK if self.has_slow_clock else {}),
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True,
            )
        wait(f"QEMU has started {self.name}", (self.disk.directory / "events").exists, seconds=30)

    def remove(self) -> None:
        with contextlib.suppress(OSError):
            self.monitor("quit")
        attempt("ip", "link", "delete", self._tap)

    def attach(self) -> None:
        self.switch_on()

    def attempt(self, script: str, stdin: str = "", seconds: float | None = None) -> subprocess.CompletedProcess[str]:
        request = (
            "export HOME=/root DEBIAN_FRONTEND=noninteractive; cd\nfor inherited in {3..9}; do exec {inherited}>&-; done\n"
            f"printf %s {shlex.quote(stdin)} | (set -e -o pipefail; eval {shlex.quote(script)}) 2>&1; echo '{END_MARK}'$?; exit\n"
        )
        output, command = "", [f"root@{self.name}#", script]
        try:
            with socket.create_connection((self.address, COMMAND_PORT), timeout=10) as connection:
                connection.settimeout(seconds or self.command_seconds)
                connection.sendall(request.encode())
                for line in connection.makefile(errors="replace"):  # a background process can keep the connection open
                    text, is_end, status = line.partition(END_MARK)
                    output += text
                    if is_end:
                        return subprocess.CompletedProcess(command, int(status), output.rstrip(), "")
        except OSError as error:
            return subprocess.CompletedProcess(command, 255, output, str(error))
        return subprocess.CompletedProcess(command, 255, output, "the guest closed the connection")

    def sync(self) -> None:
        self.run("sync")

    def switch_off(self) -> None:
        with self._lock:
            self.monitor("stop", "system_reset")
            self.is_switched_on = False

    def switch_on(self) -> None:
        with self._lock:
            self.is_switched_on = True
            if not self._is_down:
                self.monitor("cont")

    def restart_if_exited(self) -> None:
        """QEMU does that."""

    def reset_faults(self) -> None:
        self.restore_power()

    def monitor(self, *commands: str) -> None:
        with self._connect("monitor", {}) as execute:
            for command in commands:
                execute(command)

    @contextlib.contextmanager
    def record_events(self) -> Iterator[dict[str, float]]:
        """After the block, the result has the time of QEMU's first event of each kind, such as WATCHDOG or RESET guest-reset."""
        events: dict[str, float] = {}
        with self._connect("events", events) as execute:
            yield events
            execute("query-status")

    @contextlib.contextmanager
    def _connect(self, name: str, events: dict[str, float]) -> Iterator[Callable[[str], None]]:
        with socket.socket(socket.AF_UNIX) as connection, connection.makefile() as lines:

            def execute(command: str) -> None:
                connection.sendall(json.dumps({"execute": command}).encode())
                message: Any = {}
                while "return" not in message:
                    if "error" in (message := json.loads(lines.readline() or '{"error": "QEMU has exited"}')):
                        raise OSError(f"{command} failed on {self.name}: {message['error']}")
                    if stamp := message.get("timestamp"):
                        kind = f"{message['event']} {message.get('data', {}).get('reason', '')}".strip()
                        events.setdefault(kind, stamp["seconds"] + stamp["microseconds"] / 1e6)

            connection.settimeout(20)
            connection.connect(str(self.disk.directory / name))
            execute("qmp_capabilities")
            yield execute
