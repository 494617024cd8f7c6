"""Installs the package in QEMU guests and tests failovers on real kernels. Needs root, Docker and about 10 GB of memory."""

import argparse
import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path

import guests
import nfs
import nodes
import resources
from cluster import Cluster
from machines import HERE, Failure, private_network, say
from pair import Pair, pair

Story = Callable[[Cluster], None]
ROOT = HERE.parent.parent
STORIES: list[Story] = [
    nodes.install, nodes.unit, nfs.nfsserver, nfs.nfsexport, nodes.reboot, nodes.watchdog, nodes.pause,
    resources.drbd, resources.drbdclone, nfs.nfsguide, guests.libvirt, guests.adoption, guests.imported, resources.scsi,
]
STORIES_BY_CLUSTER: dict[type[Cluster], list[Story]] = {Cluster: STORIES, Pair: [pair]}


def read_arguments() -> argparse.Namespace:
    known = {story.__name__: story.__doc__ for stories in STORIES_BY_CLUSTER.values() for story in stories}
    parser = argparse.ArgumentParser(
        prog="./test --machines", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="stories:\n" + "\n".join(f"  {name:10} {text}" for name, text in known.items()),
    )
    parser.add_argument("stories", nargs="*", metavar="STORY", default=[story.__name__ for story in STORIES], help="default: all but pair")
    parser.add_argument("--directory", type=Path, default=ROOT / ".build/machines", help="for the cached image, the disks and the logs")
    parser.add_argument("--package", type=Path, help="the .deb to install; default: build one")
    parser.add_argument("--keep", action="store_true", help="leave the machines running; the next call uses them")
    parser.add_argument("--run", nargs=2, metavar=("MACHINE", "COMMAND"), help="run a command on a kept machine of the stories' cluster")
    parser.add_argument("--down", action="store_true", help="remove the kept machines")
    arguments = parser.parse_args()
    if unknown := set(arguments.stories) - known.keys():
        parser.error(f"unknown story {min(unknown)}; choose from {', '.join(known)}")
    if os.geteuid() != 0:
        parser.error("run as root")
    arguments.directory = arguments.directory.resolve()
    return arguments


def prepare(arguments: argparse.Namespace) -> None:
    subprocess.run([HERE / "prepare", arguments.directory], check=True)
    if arguments.package is None:
        subprocess.run([ROOT / "scripts/package", arguments.directory, "--format", "deb"], check=True)
        arguments.package = max(arguments.directory.glob("*.deb"), key=os.path.getmtime)


def passes(cluster: Cluster, name: str, *steps: Story) -> bool:
    say(f"=== {name}")
    began = time.time()
    try:
        for step in steps:
            step(cluster)
    except (Failure, OSError) as failure:
        say(f"FAILED: {name}: {failure}")
        cluster.save_logs(name, began)
        return False
    say(f"passed: {name}")
    return True


def play(cluster: Cluster, stories: list[Story], arguments: argparse.Namespace) -> dict[str, bool]:
    if is_new := not cluster.is_up():
        prepare(arguments)
    with private_network(cluster.name):
        try:
            if is_new:
                cluster.start(arguments.package)
            is_installed = passes(cluster, "setup", Cluster.install)
            return {story.__name__: is_installed and passes(cluster, story.__name__, Cluster.reset, story) for story in stories}
        finally:
            if not arguments.keep:
                cluster.destroy()


def run_command(cluster: Cluster, name: str, command: str) -> bool:
    machine = next((machine for machine in cluster.machines if machine.name == name), None)
    if machine is None or not cluster.is_up():
        sys.exit(f"{cluster.directory} has no running machine {name}; run a story with --keep first")
    with private_network(cluster.name):
        succeeded, output = machine.attempt(command)
    print(output)
    return succeeded


def main() -> bool:
    arguments = read_arguments()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    results: dict[str, bool] = {}
    for kind, known in STORIES_BY_CLUSTER.items():
        cluster = kind(arguments.directory)
        stories = [story for name in arguments.stories for story in known if story.__name__ == name]
        if arguments.down:
            with private_network(cluster.name):
                cluster.destroy()
        elif stories and arguments.run:
            return run_command(cluster, *arguments.run)
        elif stories:
            results |= play(cluster, stories, arguments)
    for name, passed in results.items():
        print(f"{name}: {'passed' if passed else 'FAILED'}")
    return all(results.values())


if __name__ == "__main__":
    try:
        sys.exit(0 if main() else 1)
    except KeyboardInterrupt:
        sys.exit(130)
    except subprocess.CalledProcessError as error:
        sys.exit(str(error))
