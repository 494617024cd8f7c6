"""Runs on a machine until it is stopped. usage: load.py spin | load.py write FILE KILOBYTES"""

import mmap
import os
import sys

FILE_BYTES_MAX = 256 << 20


def spin() -> None:
    while True:
        pass


def write(path: str, kilobytes: int) -> None:
    """Direct I/O: copying to the page cache needs so much CPU that the disk would be idle most of the time."""
    block = mmap.mmap(-1, kilobytes * 1024)
    block.write(os.urandom(len(block)))
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_DIRECT, 0o600), "wb", buffering=0) as file:
        while True:
            file.write(block)
            os.fsync(file)
            if file.tell() >= FILE_BYTES_MAX:
                file.seek(0)


if __name__ == "__main__":
    if sys.argv[1] == "spin":
        spin()
    else:
        write(sys.argv[2], int(sys.argv[3]))
