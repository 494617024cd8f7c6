"""A container with systemd that loses power, boots and reboots as a machine does."""

import contextlib
import os
import re
import select
import signal
import subprocess
import threading
import time
from collections.abc import Iterator, Sequence
from pathlib import Path

from disk import Disk, SharedDisk
from layout import ADDRESSES, BINDING, DOMAIN, GATEWAY, GUEST_ADDRESSES, IS_IPV6, NETWORK, PROJECT, SECOND_ADDRESSES, SHARED, SHARED_MOUNT
from links import Links
from shell import COMMAND_SECONDS_MAX, Failure, attempt, output_of, run, say, wait

SHUTDOWN_SECONDS_MAX = 300
EXIT_SECONDS_MAX = 60
STARVED_CPU_QUOTA = 3000  # microseconds in each 100 ms
SETTINGS_IMAGE = "/var/lib/settings.tar"  # only in an image of the disk, which has nothing but /var/lib
# With SYS_BOOT, reboot(2) ends the container's PID namespace.
CAPABILITIES = ("SYS_ADMIN", "SYS_NICE", "SYS_PTRACE", "NET_ADMIN", "IPC_LOCK", "SYS_BOOT")

SECOND_ADDRESS = f"""
sed -i /^127.0.1.1/d /etc/hosts
{"ip -4 address flush dev eth0" if IS_IPV6 else ""}
ip address add "$SECOND" dev eth0 {"nodad" if IS_IPV6 else ""}
ip route replace {NETWORK} dev eth0 src "$SECOND" {"metric 1" if IS_IPV6 else ""}
"""

# Docker mounts new copies of hosts and resolv.conf at each start. The files beneath them persist.
BOOT = f"""
umount /etc/hosts /etc/resolv.conf
if [ ! -e /etc/first-boot-done ]; then
  printf '127.0.0.1\\tlocalhost\\n127.0.1.1\\t%s.{DOMAIN} %s\\n' "$HOSTNAME" "$HOSTNAME" >/etc/hosts
  printf 'search {DOMAIN}\\nnameserver {GATEWAY}\\n' >/etc/resolv.conf
  chmod 644 /etc/hosts /etc/resolv.conf
  mkdir -p /var/log/journal
  touch /etc/first-boot-done
fi
if [ -e {SETTINGS_IMAGE} ]; then
  rm -rf /etc/quorate
  tar --extract --file {SETTINGS_IMAGE} --directory /etc
  rm {SETTINGS_IMAGE}
  sync --file-system /var/lib
fi
{SECOND_ADDRESS if BINDING else ""}
cat /proc/sys/kernel/random/uuid >/run/boot_id
mount --bind /run/boot_id /proc/sys/kernel/random/boot_id
umount --recursive /sys/fs/cgroup
mount -t cgroup2 none /sys/fs/cgroup
exec /sbin/init
"""


class Machine:
    """Runs while its fence device has it switched on and no fault keeps it down."""

    boot_target = "basic.target"
    boot_seconds = 120
    command_seconds = COMMAND_SECONDS_MAX
    journalctl = "journalctl --merge"  # reads the journal of Quorate's units

    def __init__(self, name: str) -> None:
        self.name = self.hostname = name
        self.address = GUEST_ADDRESSES[name]
        self.container = f"{PROJECT}-{name}"
        self.disk = Disk(name)
        self._address_file = self.disk.directory.with_suffix(".address")  # exists after a change
        self.links = Links(name)
        self.is_switched_on = True
        self.boots = 0
        self._has_carrier = True
        self._is_down = False
        self._is_shutting_down = False
        self._is_starved = False
        self._pid = 0
        self._lock = threading.RLock()

    @property
    def is_running(self) -> bool:
        return self._pid != 0

    @property
    def pid(self) -> int:
        """The host's id of the machine's first process."""
        return self._pid

    @property
    def root(self) -> Path:
        """Its file system, as the host sees it."""
        return Path(f"/proc/{self._pid}/root")

    def pids(self) -> list[int]:
        """The host's ids of all its processes."""
        namespace, members = os.readlink(f"/proc/{self._pid}/ns/pid"), []
        for pid in filter(str.isdigit, os.listdir("/proc")):
            with contextlib.suppress(OSError):
                if os.readlink(f"/proc/{pid}/ns/pid") == namespace:
                    members.append(int(pid))
        return members

    def unit_pids(self, units: str = "quorate-[^/]+") -> list[int]:
        """The host's ids of the processes of the units that match. By default, these include the engines."""
        members = []
        for pid in self.pids():
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                if re.search(rf"^0::.*/({units})\.service", Path(f"/proc/{pid}/cgroup").read_text(), re.MULTILINE):
                    members.append(pid)
        return members

    def signal_all(self, number: int) -> None:
        for pid in self.pids():
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    def active_broker(self) -> str | None:
        """The server to which its quorate-amqp leads; None if that does not run."""
        try:
            return Path(f"/proc/{self.pid}/root/run/quorate-amqp/active").read_text()
        except OSError:
            return None

    def create(self, image: str, volumes: Sequence[str] = ()) -> None:
        self.disk.create(image)
        run(
            "docker", "create", "--name", self.container, "--hostname", self.hostname, "--network", PROJECT,
            "--ip6" if IS_IPV6 else "--ip", self.address, f"--env=SECOND={SECOND_ADDRESSES[self.hostname]}",
            *(f"--cap-add={name}" for name in CAPABILITIES), "--security-opt=seccomp=unconfined", "--security-opt=apparmor=unconfined",
            "--cgroupns=private", "--tmpfs=/run:exec", "--tmpfs=/run/lock", f"--volume={self.disk.directory}:/var/lib",
            *(option for disk in SharedDisk.existing() for option in disk.docker_options()),
            f"--volume={SHARED}:{SHARED_MOUNT}", *(f"--volume={volume}" for volume in volumes), image, "bash", "-ec", BOOT,
        )

    def remove(self) -> None:
        attempt("docker", "rm", "--force", self.container)
        self.disk.unmount()
        self.links.disconnect_fence_device()

    def erase(self, has_new_address: bool = False) -> None:
        """Boots a new installation of the operating system. The name server follows a change of the address."""
        with self._lock:
            self.lose_power()
            image = run("docker", "inspect", "--format", "{{.Image}}", self.container).strip()
            self.remove()
            if has_new_address:
                usual = GUEST_ADDRESSES[self.name]
                self.address = ADDRESSES[self.name] = f"{usual}1" if self.address == usual else usual
                self._address_file.write_text(self.address)
            self.create(image)
            self.restore_power()
        self.await_boot()

    def take_image(self) -> None:
        self.run(f"tar --create --file {SETTINGS_IMAGE} --directory /etc quorate cluster hosts resolv.conf systemd/system")
        self.disk.take_image()
        self.run(f"rm {SETTINGS_IMAGE}; sync --file-system /var/lib")

    @contextlib.contextmanager
    def booted_from(self, original: "Machine") -> Iterator[None]:
        """Exists as a copy of a running machine."""
        image, self.hostname = run("docker", "commit", "--pause=false", original.container).strip(), original.name
        try:
            self.create(image)
            original.take_image()
            self.disk.use_image(of=original.disk)
            self.restore_power()
            yield
        finally:
            self.remove()
            self.disk.directory.rmdir()
            attempt("docker", "image", "rm", image)

    def attach(self) -> None:
        """Takes over an existing container, and boots it if it is off."""
        if self._address_file.exists():
            self.address = ADDRESSES[self.name] = self._address_file.read_text()
        self._pid = self._find_pid()
        if not self.is_running:
            self.disk.unmount()
            self._boot()

    def attempt(self, script: str, stdin: str = "", seconds: float | None = None) -> subprocess.CompletedProcess[str]:
        seconds = seconds or self.command_seconds
        result = attempt("docker", "exec", "-i", self.container, "bash", "-eo", "pipefail", "-c", script, stdin=stdin, seconds=seconds)
        result.args = f"root@{self.name}#", script
        return result

    def run(self, script: str, stdin: str = "", seconds: float | None = None) -> str:
        return output_of(self.attempt(script, stdin, seconds))

    def succeeds(self, script: str) -> bool:
        return self.attempt(script, seconds=30).returncode == 0

    def type(self, command: str, seconds: float | None = None) -> str:
        """Runs an operator's command, and adds it to the transcript with all its output."""
        output = self.run(f"exec 2>&1; cd\n{command}", seconds=seconds)
        say(f"root@{self.name}# {command}\n{output}".rstrip())
        return output

    def write(self, path: str, text: str) -> None:
        self.run(f"mkdir -p {Path(path).parent}; cat >{path}", stdin=f"{text}\n")
        self.sync()

    def sync(self) -> None:
        self.disk.sync()

    def await_boot(self) -> None:
        if not self.succeeds(is_active := f"systemctl is-active {self.boot_target}"):
            wait(f"{self.name} has booted", lambda: self.succeeds(is_active), self.boot_seconds)

    def reset_faults(self) -> None:
        self.set_carrier(True)
        self.free_disk()
        self.await_boot()
        self.attempt("systemctl kill --signal=CONT 'quorate-*'")

    def lose_power(self) -> None:
        with self._lock:
            self._is_down = True
            self.switch_off()

    def delay_next_boot(self) -> None:
        """Once it is off, it stays off until `restore_power`."""
        self._is_down = True

    def restore_power(self) -> None:
        with self._lock:
            self._is_down = False
            self.switch_on()

    def switch_off(self) -> None:
        with self._lock:
            if self.is_running:
                self.links.silence(self._pid)
                self.disk.lose_power()
                if self._is_starved:  # its processes would take seconds to end
                    self._limit_cpu(False)
                self._kill()
                self.is_switched_on = False  # not earlier: the fence device reports it
                self._await_exit()
                if self._is_starved:
                    self._limit_cpu(True)
            self.is_switched_on = False

    def switch_on(self) -> None:
        with self._lock:
            self.is_switched_on = True
            if not self.is_running and not self._is_down:
                self._boot()

    def set_carrier(self, has_carrier: bool) -> None:
        """Plugs or unplugs the cable of the cluster link, also for later boots. The fence device stays reachable."""
        with self._lock:
            self._has_carrier = has_carrier
            if self.is_running:
                self.links.set_carrier(self._pid, has_carrier)

    def set_starved(self, is_starved: bool) -> None:
        """Leaves it 3% of a core, also for later boots."""
        with self._lock:
            self._is_starved = is_starved
            self._limit_cpu(is_starved)

    def shut_down(self, seconds: float = SHUTDOWN_SECONDS_MAX) -> None:
        """Returns after an orderly shutdown. The machine stays down until `restore_power`."""
        say(f"  {self.name} shuts down")
        self._is_down = self._is_shutting_down = True
        self.attempt("systemctl poweroff")
        deadline = time.monotonic() + seconds
        while self.is_running:
            if time.monotonic() > deadline:
                raise Failure(f"{self.name} did not shut down within {seconds} s")
            time.sleep(0.25)
        self.switch_off()

    def begin_reboot(self) -> None:
        """Starts an orderly shutdown. `boots` increases when the machine starts again."""
        self._is_shutting_down = True
        self.attempt("systemctl reboot")

    def expect_reboot(self) -> None:
        """Its next exit is an orderly one, which the cluster begins."""
        self._is_shutting_down = True

    def restart_if_exited(self) -> None:
        with self._lock:
            if not self.is_running or Path(f"/proc/{self._pid}").exists():
                return
            if not self._is_shutting_down:
                say(f"  {self.name} rebooted itself")
                self.disk.lose_power()
            self._await_exit()
            if not self._is_down:
                self._boot()

    def free_disk(self) -> None:
        with self._lock:
            self.disk.mount()
            self.disk.free()

    def _limit_cpu(self, is_limited: bool) -> None:
        run("docker", "update", f"--cpu-quota={STARVED_CPU_QUOTA if is_limited else -1}", self.container)

    def _kill(self) -> None:
        """Returns when all its processes have ended. The first process of a PID namespace is the last to end."""
        with contextlib.suppress(ProcessLookupError), open(os.pidfd_open(self._pid), "rb", buffering=0) as process:
            signal.pidfd_send_signal(process.fileno(), signal.SIGKILL)
            if not select.select([process], [], [], EXIT_SECONDS_MAX)[0]:
                raise Failure(f"{self.name} still has processes {EXIT_SECONDS_MAX} s after it lost power")

    def _await_exit(self) -> None:
        self._pid = 0
        self._is_shutting_down = False
        run("docker", "wait", self.container)
        self.disk.unmount()

    def _boot(self) -> None:
        self.disk.mount()
        run("docker", "start", self.container)
        self._pid = self._find_pid()
        if not self._has_carrier:
            self.links.set_carrier(self._pid, False)
        self.links.connect_fence_device(self._pid)
        self.boots += 1

    def _find_pid(self) -> int:
        return int(run("docker", "inspect", "--format", "{{.State.Pid}}", self.container))


class Host(Machine):
    """A machine that has only Docker."""

    journalctl = "docker exec quorate-machine journalctl --merge"
