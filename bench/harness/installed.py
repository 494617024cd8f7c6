"""Quorate's package in the containers of tests/Install, set up with init and join."""

import argparse
import os
import signal
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import images
import installation
import leaders
import network
import testbed
from api import Api
from engines import ENGINES
from layout import NAMES, PAIR, SHARED, SHARED_MOUNT, THREE, WITNESS, Layout
from machine import Machine
from redundancy import Redundancy
from shell import Failure
from testbed import Testbed

from .processes import ROOT, run, wait_for
from .quorate import cluster_conf
from .workload import MOVED, Workload, agent_script

INSTALLED_LAYOUTS = {"installed": THREE, "pair": PAIR, "witness": WITNESS}
REPAIR_SECONDS_MAX = 300
FENCE_STATE = "/dev/shm/fence-bench"  # writable in a unit with ProtectSystem=strict, unlike the shared directory


class Installed:
    def __init__(self, bed: Testbed, work: Workload) -> None:
        self.work = work
        self.machines = bed.machines
        self._bed = bed
        self.api = Api(bed)
        self._redundancy = Redundancy(bed, self.api)
        self._first = bed.machines[NAMES[0]]
        self.victim = self._first.name
        self._await_redundancy()

    def start_services(self, preferred: str | None) -> None:
        """Also moves running services to the preferred node."""
        configuration = cluster_conf(self.work, 1, preferred)
        self._first.run("cat >/root/cluster.conf; quorate config apply /root/cluster.conf --auto-version", stdin=configuration)
        wait_for("the placement", lambda: self.work.is_placed(preferred), seconds=900)
        wait_for("all services to be reported as started", self._are_all_started, interval=0.5)

    def pids(self) -> list[int]:
        return [pid for machine in self.machines.values() for pid in machine.unit_pids()]

    def disk_counter(self, field: int) -> int:
        """The sum over the machines' disks."""
        devices = [machine.disk.directory.stat().st_dev for machine in self.machines.values()]
        files = [Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat") for device in devices]
        return sum(int(file.read_text().split()[field]) for file in files)

    def status(self) -> None:
        self._quorate("status")

    def relocate(self, node: str) -> None:
        self._quorate("relocate", MOVED, "--node", node)

    def choose_victim(self, role: str) -> None:
        victim = self._redundancy.roles()[role].name
        if victim != self.victim or not self.work.is_placed(victim):
            self.victim = victim
            self.start_services(victim)

    def prepare_loss(self, role: str) -> None:
        self.choose_victim(role)
        roles = self._redundancy.roles()
        leaders.gather(self.api, self._bed, roles["primary"])
        wait_for("all services to be reported as started", self._are_all_started, interval=0.5)
        self.await_successors()
        if self._redundancy.roles()[role].name != self.victim:
            raise SystemExit("bench: the database roles changed without a fault, so the run does not count")

    def await_successors(self) -> None:
        """A service gets its successor a few seconds after its start. Release 0.5.0 has none, and gives no reason."""
        def are_prepared() -> bool:
            return not any(service.get("noSuccessorReason") for service in self.api.get("/api/cluster")["services"])

        wait_for("the successors", are_prepared, seconds=REPAIR_SECONDS_MAX, interval=0.5)

    def signal_engines(self, name: str, without: str | None = None) -> None:
        servers = [server for server in self._bed.layout.servers if server != without]
        self._bed.on_each(lambda machine: [engine.signal(machine, name) for engine in ENGINES.values()], servers)

    def lose_victim(self) -> None:
        """Its packets vanish and its processes stop. Its link stays up, so that the others get no reset and no ICMP error."""
        network.drop(self.victim)
        self.machines[self.victim].signal_all(signal.SIGSTOP)

    def restore_victim(self, fails_back: bool = True) -> None:
        machine = self.machines[self.victim]
        machine.lose_power()
        self.work.forget(self.victim)
        network.heal()
        machine.restore_power()
        self._await_redundancy()
        wait_for("the failback", lambda: self.work.is_placed(self.victim if fails_back else None), seconds=900)

    def restart_engines(self) -> None:
        """On the primary's machine, as after an update of their packages."""
        installation.restart_engines(self._redundancy.roles()["primary"])
        self._await_redundancy()

    def time_relocation(self) -> float:
        """Seconds until the command that moves MOVED has succeeded."""
        began = time.monotonic()
        self.relocate(next(node for node in self.work.nodes if node != self.work.owners()[MOVED]))
        return time.monotonic() - began

    def time_takeover(self, before: Callable[[], object] = lambda: None) -> list[float]:
        """Loses the primary's machine. Returns the seconds until each of its services starts, without the fence delay."""
        self.await_successors()
        self.victim, began = self._redundancy.roles()["primary"].name, time.time()
        before()
        lost = [service for service, node in self.work.owners().items() if node == self.victim]
        starts = self.work.time_starts(lost, self.lose_victim)
        if any(at > began and service not in lost for at, _, service in self.work.starts()):
            raise SystemExit("bench: the loss of a machine restarted the service of another")
        return [seconds - self.work.fence_delay_of(self.victim) for seconds in starts]

    def gather_leaders(self) -> None:
        """Makes the loss of the primary's machine the worst case."""
        self._await_redundancy()
        leaders.gather(self.api, self._bed, self._redundancy.roles()["primary"])

    def is_healthy(self) -> bool:
        if self._redundancy.engines() or self._redundancy.nodes_and_services():
            return False
        return self._first.attempt("quorate doctor").returncode == 0

    def _await_redundancy(self) -> None:
        deadline = time.monotonic() + REPAIR_SECONDS_MAX
        while defect := self._redundancy.engines() or self._redundancy.nodes_and_services() or self._redundancy.brokers():
            if time.monotonic() > deadline:
                raise SystemExit(f"bench: the cluster is not redundant after {REPAIR_SECONDS_MAX} s: {defect}")
            time.sleep(1)

    def _are_all_started(self) -> bool:
        cluster = self.api.get("/api/cluster")
        return cluster["freshness"] == "fresh" and all(service["state"] == "started" for service in cluster["services"])

    def _quorate(self, *arguments: str) -> None:
        """Through nsenter, as for Pacemaker, because docker exec takes longer than the command."""
        namespaces = f"--target={self._first.pid}", "--net", "--mount", "--pid", "--ipc", "--uts"
        run("nsenter", *namespaces, "quorate", *arguments, env={"PATH": "/usr/sbin:/usr/bin:/sbin:/bin"})


@contextmanager
def installed(options: argparse.Namespace, layout: Layout = THREE, fence_delay: int = 0) -> Iterator[Installed]:
    """A redundant cluster with fence devices and no services yet. Its journals are saved on request and after a failure."""
    with _package(options.programs) as package, testbed.opened(images.machine_image(options.release), layout) as bed:
        saves_journals = True
        try:
            work = Workload.create(SHARED / "bench", list(layout.nodes), options.services, options.token, fence_delay)
            bed.on_each(_install_agents)
            bed.machines[NAMES[0]].run("cat >/root/cluster.conf", stdin=cluster_conf(work, 1, None, has_services=False))
            installation.form_cluster(bed, package, "--config /root/cluster.conf")
            yield Installed(bed, work)
            saves_journals = options.keep
        finally:
            if saves_journals:
                with suppress(Failure):
                    bed.save_journals()


@contextmanager
def _package(directory: Path) -> Iterator[Path]:
    if any(directory.glob("quorate_*.deb")):
        yield images.package(directory)
        return
    with tempfile.TemporaryDirectory(prefix="quorate-bench-") as packages:
        run(ROOT / "scripts/package", packages, "--published", directory, "--format", "deb")
        yield images.package(Path(packages))


def _install_agents(machine: Machine) -> None:
    machine.await_boot()
    machine.run("install -D /dev/stdin /usr/lib/ocf/resource.d/bench/Idle", stdin=agent_script("resource-agent", f"{SHARED_MOUNT}/bench"))
    machine.run("install /dev/stdin /usr/sbin/fence_bench", stdin=agent_script("fence-agent", FENCE_STATE))
