"""Pacemaker and Corosync, each node in its own namespaces, on a bridge that has no connection to the machine's network."""

import os
import signal
import subprocess
from contextlib import ExitStack

from .processes import HARNESS, background, family, run, wait_for
from .workload import CHECK_SECONDS, MOVED, Workload

# dc-deadtime only shortens the first election, which is not measured.
INITIAL_CIB = """<cib validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>
<cluster_property_set id="cib-bootstrap-options"><nvpair id="deadtime" name="dc-deadtime" value="5s"/></cluster_property_set>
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
        self._inits = {node: self._boot(cleanup, node, hub.pid) for node in work.nodes}
        online = f"Online: [ {' '.join(work.nodes)} ]"
        wait_for("Pacemaker's nodes", lambda: online in self._run("sh", "-c", "crm_mon --one-shot || true"), seconds=60, interval=1)
        # Killing the designated controller would add an election to Pacemaker's time.
        controller = self._run("crmadmin", "--dc_lookup").split()[-1]
        self.victim = next(node for node in work.nodes[1:] if node != controller)
        self._run("cibadmin", "--modify", "--scope", "configuration", "--xml-pipe", text=self._resources())

    def pids(self) -> list[int]:
        return list(self._inits.values())

    def status(self) -> None:
        self._run("crm_mon", "--one-shot")

    def relocate(self, node: str) -> None:
        self._run("crm_resource", "--resource", MOVED, "--move", "--node", node)

    def kill_victim(self) -> None:
        os.kill(self._inits[self.victim], signal.SIGKILL)

    def _run(self, *command: str, text: str = "") -> str:
        return run("nsenter", f"--target={self.pids()[0]}", "--net", "--mount", "--pid", "--ipc", "--uts", *command, input=text)

    def _boot(self, cleanup: ExitStack, node: str, hub: int) -> int:
        log = cleanup.enter_context((self.work.directory / f"{node}.log").open("w"))
        unshare = ["unshare", "--net", "--mount", "--pid", "--ipc", "--uts", "--kill-child"]
        arguments = [node, self._addresses[node], str(self.work.directory), str(hub)]
        outer = cleanup.enter_context(background(*unshare, HARNESS / "pacemaker-node", *arguments, stdout=log, stderr=log))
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
            + section("quorum", "provider: corosync_votequorum")
            + section("logging", "to_syslog: no")
            + section("nodelist", *nodes)
        )

    def _resources(self) -> str:
        lines = [
            '<configuration><resources><primitive id="switch" class="stonith" type="fence_bench"><instance_attributes id="ports">',
            f'<nvpair id="hosts" name="pcmk_host_list" value="{",".join(self.work.nodes)}"/></instance_attributes></primitive>',
        ]
        for service in [*self.work.services, MOVED]:
            check = f'<operations><op id="check-{service}" name="monitor" interval="{CHECK_SECONDS}s"/></operations>'
            lines.append(f'<primitive id="{service}" class="ocf" provider="bench" type="Idle">{check}</primitive>')
        lines.append("</resources><constraints>")
        lines += [f'<rsc_location id="prefer-{name}" rsc="{name}" node="{self.victim}" score="100"/>' for name in self.work.services]
        return "\n".join([*lines, "</constraints></configuration>"])
