"""Pacemaker and Corosync, each node in its own namespaces, on a bridge that has no connection to the machine's network."""

import os
import signal
import subprocess
from contextlib import ExitStack, suppress

from .processes import HARNESS, background, family, run, wait_for
from .workload import CHECK_SECONDS, MOVED, Workload

# dc-deadtime only shortens the first election, which is not measured.
# load-threshold keeps Pacemaker from slowing down because of the load average, which here is that of all nodes together.
INITIAL_CIB = """<cib validate-with="pacemaker-3.7" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>
<cluster_property_set id="cib-bootstrap-options"><nvpair id="deadtime" name="dc-deadtime" value="5s"/>
<nvpair id="load" name="load-threshold" value="10000%"/></cluster_property_set>
</crm_config><nodes/><resources/><constraints/></configuration><status/></cib>"""


class Pacemaker:
    def __init__(self, cleanup: ExitStack, work: Workload) -> None:
        self.work = work
        self._addresses = {node: f"192.0.2.{number}" for number, node in enumerate(work.nodes, 1)}
        (work.directory / "cib.xml").write_text(INITIAL_CIB)
        (work.directory / "corosync.conf").write_text(self._corosync_conf())
        bridge = "ip link add hub up type bridge && echo ready && exec sleep infinity"
        hub = cleanup.enter_context(background("unshare", "--net", "sh", "-c", bridge, stdout=subprocess.PIPE))
        if hub.stdout is None or not hub.stdout.readline():
            raise SystemExit("bench: cannot create a bridge in a network namespace")
        self._cleanup, self._hub = cleanup, hub.pid
        self._inits = {node: self._boot(node) for node in work.nodes}
        self.victim = work.nodes[-1]
        self._await_nodes()

    def pids(self) -> list[int]:
        return list(self._inits.values())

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
        self._run("cibadmin", "--modify", "--scope", "configuration", "--xml-pipe", text=self._resources())
        wait_for("the placement", lambda: self.work.is_placed(self.victim), seconds=900)
        self._run("crm_resource", "--wait")
        if self._controller() != controller:
            raise SystemExit("bench: Pacemaker's coordinator changed without a fault, so the run does not count")

    def lose_victim(self) -> None:
        """Stopped processes keep their sockets, so the others get no ICMP error."""
        for pid in family([self._inits[self.victim]]):
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGSTOP)

    def restore_victim(self) -> None:
        run("nsenter", f"--target={self._hub}", "--net", "ip", "link", "delete", self.victim)
        os.kill(self._inits[self.victim], signal.SIGKILL)
        self.work.forget(self.victim)
        self._inits[self.victim] = self._boot(self.victim)
        self._await_nodes()

    def _controller(self) -> str:
        return self._run("crmadmin", "--dc_lookup").split()[-1]

    def _await_nodes(self) -> None:
        online = f"Online: [ {' '.join(self.work.nodes)} ]"
        wait_for("Pacemaker's nodes", lambda: online in self._run("sh", "-c", "crm_mon --one-shot || true"), interval=1)

    def _run(self, *command: str, text: str = "") -> str:
        pid = next(pid for node, pid in self._inits.items() if node != self.victim)
        return run("nsenter", f"--target={pid}", "--net", "--mount", "--pid", "--ipc", "--uts", *command, input=text)

    def _boot(self, node: str) -> int:
        log = self._cleanup.enter_context((self.work.directory / f"{node}.log").open("a"))
        unshare = ["unshare", "--net", "--mount", "--pid", "--ipc", "--uts", "--kill-child"]
        arguments = [node, self._addresses[node], str(self.work.directory), str(self._hub)]
        outer = self._cleanup.enter_context(background(*unshare, HARNESS / "pacemaker-node", *arguments, stdout=log, stderr=log))
        wait_for(f"the namespaces of {node}", lambda: len(family([outer.pid])) > 1, seconds=10)
        return family([outer.pid])[1]

    def _corosync_conf(self) -> str:
        def section(name: str, *lines: str) -> str:
            return "\n".join([name + " {", *lines, "}\n"])

        nodes = [
            section("node", f"name: {node}", f"nodeid: {number}", f"ring0_addr: {address}")
            for number, (node, address) in enumerate(self._addresses.items(), 1)
        ]
        return (
            section("totem", "version: 2", "cluster_name: bench", f"token: {self.work.token}")
            + section("quorum", "provider: corosync_votequorum", *(["two_node: 1"] if len(nodes) == 2 else []))
            + section("logging", "to_syslog: no")
            + section("nodelist", *nodes)
        )

    def _resources(self) -> str:
        delays = ";".join(f"{node}:{self.work.fence_delay_of(node)}s" for node in self.work.nodes)
        lines = [
            '<configuration><resources><primitive id="switch" class="stonith" type="fence_bench"><instance_attributes id="ports">',
            f'<nvpair id="delays" name="pcmk_delay_base" value="{delays}"/>' if self.work.fence_delay else "",
            f'<nvpair id="hosts" name="pcmk_host_list" value="{",".join(self.work.nodes)}"/></instance_attributes></primitive>',
        ]
        for service in [*self.work.services, MOVED]:
            check = f'<operations><op id="check-{service}" name="monitor" interval="{CHECK_SECONDS}s"/></operations>'
            lines.append(f'<primitive id="{service}" class="ocf" provider="bench" type="Idle">{check}</primitive>')
        lines.append("</resources><constraints>")
        lines += [f'<rsc_location id="prefer-{name}" rsc="{name}" node="{self.victim}" score="100"/>' for name in self.work.services]
        return "\n".join([*lines, "</constraints></configuration>"])
