"""Loop devices: a machine's /var/lib, which is an ext4 file system, and the disks that all machines share."""

import errno
import fcntl
import os
import shutil
import struct

from layout import STATE
from shell import run

SIZE_BYTES = 4 << 30
SHARED_SIZE_BYTES = 1 << 30
EXT4_IOC_SHUTDOWN = 0x8004587D
EXT4_GOING_FLAGS_NOLOGFLUSH = 2


class Disk:
    def __init__(self, name: str) -> None:
        self.directory = STATE / name
        self._file = STATE / f"{name}.img"
        self._image = STATE / f"{name}.earlier.img"
        self._filler = self.directory / "filler"

    def create(self, image: str) -> None:
        self.directory.mkdir(exist_ok=True)
        self._file.unlink(missing_ok=True)
        with self._file.open("wb") as file:
            file.truncate(SIZE_BYTES)
        run("mkfs.ext4", "-q", "-m", "0", "-E", "lazy_journal_init=1", self._file)
        self.mount()
        run("docker", "run", "--rm", "--network=none", f"--volume={self.directory}:/disk", image, "cp", "-a", "/var/lib/.", "/disk")
        self.sync()

    def take_image(self) -> None:
        """As a hypervisor does, while the machine runs."""
        self.sync()
        run("cp", "--sparse=always", self._file, self._image)  # fills the cache, which shortens the pause
        self._image.unlink()
        run("fsfreeze", "--freeze", self.directory)
        try:
            run("cp", "--sparse=always", self._file, self._image)
        finally:
            run("fsfreeze", "--unfreeze", self.directory)

    def use_image(self, of: "Disk | None" = None) -> None:
        """The machine must be off."""
        self.unmount()
        (of or self)._image.replace(self._file)

    def mount(self) -> None:
        if not self.directory.is_mount():
            # Always a new device: a mount namespace of another process can keep the old one, which is shut down.
            device = run("losetup", "--find", "--show", self._file).strip()
            try:
                run("mount", "-o", "noinit_itable", device, self.directory)
            finally:
                run("losetup", "--detach", device)  # takes effect at the unmount

    def unmount(self) -> None:
        if self.directory.is_mount():
            run("umount", self.directory)

    def sync(self) -> None:
        run("sync", "--file-system", self.directory)

    def lose_power(self) -> None:
        """Discards all writes that were not synchronized. The file system is unusable until it is mounted again."""
        descriptor = os.open(self.directory, os.O_RDONLY)
        try:
            fcntl.ioctl(descriptor, EXT4_IOC_SHUTDOWN, struct.pack("I", EXT4_GOING_FLAGS_NOLOGFLUSH))
        finally:
            os.close(descriptor)

    def fill(self, free_bytes: int) -> None:
        with self._filler.open("ab") as file:
            step = 256 << 20
            while step >= 4096:
                if shutil.disk_usage(self.directory).free - step < free_bytes or not _extend(file.fileno(), step):
                    step //= 2
            os.fsync(file.fileno())

    def free(self) -> None:
        self._filler.unlink(missing_ok=True)
        self.sync()


class SharedDisk:
    """A blank block device of every machine that is created after it. Unlike a Disk, it loses no writes with the power."""

    def __init__(self, name: str) -> None:
        self.device = f"/dev/shared-{name}"  # on the machines
        self._file = STATE / f"{name}.shared"

    @staticmethod
    def existing() -> list["SharedDisk"]:
        return [SharedDisk(file.stem) for file in sorted(STATE.glob("*.shared"))]

    def create(self) -> None:
        with self._file.open("wb") as file:
            file.truncate(SHARED_SIZE_BYTES)
        run("losetup", "--find", self._file)

    def docker_options(self) -> list[str]:
        return [f"--device={loop}:{self.device}" for loop in self._loops()]

    def detach(self) -> None:
        for loop in self._loops():
            run("losetup", "--detach", loop)

    def _loops(self) -> list[str]:
        return run("losetup", "--noheadings", "--output=NAME", "--associated", self._file).split()


def _extend(descriptor: int, size: int) -> bool:
    try:
        os.posix_fallocate(descriptor, os.fstat(descriptor).st_size, size)
    except OSError as error:
        if error.errno != errno.ENOSPC:
            raise
        return False
    return True
