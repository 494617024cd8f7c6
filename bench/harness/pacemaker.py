"""The benchmarks' workload under Pacemaker, on the machines of tests/Install."""

import signal
from contextlib import ExitStack

import images
import network
import pacemaker
import testbed
from layout import PAIR, THREE
from machine import Machine

from .processes import run, wait_for
from .workload import CHECK_SECONDS, MOVED, Workload


class Pacemaker:
    def __init__(self, cleanup: ExitStack, work: Workload) -> None:
        self.work, self.victim = work, work.nodes[-1]
        mounts = {".": work.directory, "ocf/bench": "/usr/lib/ocf/resource.d/bench", "fence/fence_bench": "/usr/sbin/fence_bench"}
        volumes = [f"{work.directory / source}:{target}" for source, target in mounts.items()]
        bed = cleanup.enter_context(testbed.opened(images.clone_image(), PAIR if len(work.nodes) == 2 else THREE, volumes=volumes))
        self.machines = dict(zip(work.nodes, bed.servers, strict=True))
        pacemaker.start(self.machines, work.token)
        switch: dict[str, object] = {"pcmk_host_list": ",".join(work.nodes)}
        if work.fence_delay:
            switch["pcmk_delay_base"] = ";".join(f"{node}:{work.fence_delay_of(node)}s" for node in work.nodes)
        pacemaker.configure(self._survivor, (pacemaker.primitive("switch", "stonith:fence_bench", switch, ()), ""))

    @property
    def _survivor(self) -> Machine:
        return next(machine for node, machine in self.machines.items() if node != self.victim)

    def pids(self) -> list[int]:
        return [pid for machine in self.machines.values() for pid in machine.unit_pids("pacemaker|corosync")]

    def status(self) -> None:
        self._run("crm_mon", "--one-shot")

    def relocate(self, node: str) -> None:
        self._run("crm_resource", "--resource", MOVED, "--move", "--node", node)

    def prepare_loss(self, role: str) -> None:
        """The role is "coordinator" for the designated controller, or "member"."""
        controller = self._controller()
        if role == "coordinator":
            self.victim = controller
        elif self.victim == controller:
            self.victim = next(node for node in self.work.nodes if node != controller)
        pacemaker.configure(self._survivor, *((
            pacemaker.primitive(name, "ocf:bench:Idle", {}, [(f"{CHECK_SECONDS}s", "")]),
            "" if name == MOVED else f'<rsc_location id="prefer-{name}" rsc="{name}" node="{self.victim}" score="100"/>',
        ) for name in (*self.work.services, MOVED)))
        wait_for("the placement", lambda: self.work.is_placed(self.victim), seconds=900)
        self._run("crm_resource", "--wait")
        if self._controller() != controller:
            raise SystemExit("bench: Pacemaker's coordinator changed without a fault, so the run does not count")

    def lose_victim(self) -> None:
        """As a machine of Quorate is lost."""
        network.drop(self.machines[self.victim].name)
        self.machines[self.victim].signal_all(signal.SIGSTOP)

    def time_takeover(self) -> list[float]:
        """Loses the designated controller. Returns the seconds until each of its services starts, without the fence delay."""
        self._run("crm_resource", "--wait")
        if self._controller() != self.victim:
            raise SystemExit("bench: Pacemaker's coordinator changed without a fault, so the run does not count")
        lost = [service for service, node in self.work.owners().items() if node == self.victim]
        return [seconds - self.work.fence_delay_of(self.victim) for seconds in self.work.time_starts(lost, self.lose_victim)]

    def restore_victim(self) -> None:
        self.machines[self.victim].lose_power()
        self.work.forget(self.victim)
        network.heal()
        self.machines[self.victim].restore_power()
        pacemaker.start(self.machines, self.work.token)

    def _controller(self) -> str:
        return self._run("crmadmin", "--dc_lookup").split()[-1]

    def _run(self, *command: str, text: str = "") -> str:
        return run("nsenter", f"--target={self._survivor.pid}", "--net", "--mount", "--pid", "--ipc", "--uts", *command, input=text)
