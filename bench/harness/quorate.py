"""Quorate in ./lab, with a broker and a database of its own."""

import json
import os
import signal
import urllib.request
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from .processes import ROOT, run, wait_for
from .workload import CHECK_SECONDS, MOVED, Workload


class Quorate:
    def __init__(self, cleanup: ExitStack, work: Workload, programs: Path, simulated_nodes: bool = False) -> None:
        self.work = work
        self.victim = work.nodes[-1]
        self.lab = work.directory / "lab"
        self._cli = programs / "quorate"
        self._environment = {name: value for name, value in os.environ.items() if not name.startswith("QUORATE_LAB_")} | {
            "QUORATE_LAB_PROGRAMS": str(programs),
            "QUORATE_LAB_AGENTS": str(work.directory / "ocf"),
            "QUORATE_LAB_SET_QUORUM": f"Quorate__FenceAgentDirectories={work.directory}/fence",
        }
        file = work.directory / "cluster.conf"
        file.write_text(cluster_conf(work, 1, None if simulated_nodes else self.victim))
        cleanup.callback(run, ROOT / "lab", "down", "--dir", self.lab, env=self._environment)
        options = ["--no-nodes"] if simulated_nodes else []
        self._api = run(ROOT / "lab", "up", "--dir", self.lab, "--config", file, *options, env=self._environment).split()[-1]
        self._environment["QUORATE_API"] = self._api

    def setting(self, name: str) -> str:
        return run("bash", "-c", 'source "$0" && printf %s "${!1}"', self.lab / "settings", name)

    def request(self, path: str, body: dict[str, str] | None = None) -> Any:
        content = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(f"{self._api}/api/{path}", content, {"Content-Type": "application/json"})
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=120) as response:
            return json.load(response)

    def pids(self, name: str = "*") -> list[int]:
        return [int(file.read_text().split()[0]) for file in self.lab.glob(f"run/{name}.pid")]

    def status(self) -> None:
        run(self._cli, "status", env=self._environment)

    def relocate(self, node: str) -> None:
        run(self._cli, "relocate", MOVED, "--node", node, env=self._environment)

    def prepare_loss(self, _: str) -> None:
        wait_for("the placement", lambda: self.work.is_placed(self.victim), seconds=600)

    def lose_victim(self) -> None:
        os.kill(self.pids(f"init-{self.victim}")[0], signal.SIGKILL)


def cluster_conf(work: Workload, version: int, preferred: str | None, has_services: bool = True) -> str:
    cman = '<cman two_node="1" expected_votes="1"/>' if len(work.nodes) == 2 else ""
    lines = [f'<cluster name="bench" config_version="{version}">{cman}<totem token="{work.token}"/><clusternodes>']
    for number, node in enumerate(work.nodes, 1):
        delay = f' delay="{work.fence_delay}"' if work.fence_delay_of(node) else ""
        fence = f'<fence><method name="power"><device name="switch" port="{node}"{delay}/></method></fence>'
        lines.append(f'<clusternode name="{node}" nodeid="{number}">{fence}</clusternode>')
    lines.append('</clusternodes><fencedevices><fencedevice name="switch" agent="fence_bench"/></fencedevices><rm>')
    if preferred:
        lines.append('<failoverdomains><failoverdomain name="victim" failback_delay="0">')  # its node is lost repeatedly
        lines.append(f'<failoverdomainnode name="{preferred}"/></failoverdomain>')
        lines.append("</failoverdomains>")
    for service in [*work.services, MOVED] if has_services else []:
        domain = ' domain="victim"' if preferred and service != MOVED else ""
        check = f'<action name="status" depth="*" interval="{CHECK_SECONDS}"/>'
        lines.append(f'<service name="{service}"{domain}><ocf agent="bench:Idle" name="{service}">{check}</ocf></service>')
    return "\n".join([*lines, "</rm></cluster>"])
