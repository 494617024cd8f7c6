"""The same operator's actions on a Pacemaker cluster and on a lab. Both are the clusters of the benchmarks."""

import subprocess
from typing import Any

from harness.pacemaker import Pacemaker
from harness.processes import ROOT, run, wait_for
from harness.quorate import Quorate, cluster_conf

from store import NODES, Store

# They differ, so that an action with another's timeout is noticed.
TIMEOUTS = {"start": 20, "stop": 19, "promote": 5, "demote": 4, "notify": 3}
MONITOR_TIMEOUT = 6
INTERVALS = {"Unpromoted": 2, "Promoted": 1}


class OnPacemaker(Pacemaker):
    def prepare(self) -> None:
        """It has its fence device already."""

    def add(self, store: Store) -> None:
        operations = [f'name="{name}" interval="0" timeout="{seconds}s"' for name, seconds in TIMEOUTS.items()]
        operations += [f'name="monitor" role="{role}" interval="{seconds}s" timeout="{MONITOR_TIMEOUT}s"'
                       for role, seconds in INTERVALS.items()]
        self._create(f"""<clone id="all-{store.name}"><meta_attributes id="meta">
            <nvpair id="promotable" name="promotable" value="true"/><nvpair id="notify" name="notify" value="true"/></meta_attributes>
            <primitive id="{store.name}" class="ocf" provider="bench" type="Recorder"><instance_attributes id="parameters">
            <nvpair id="directory" name="directory" value="{store.directory}"/><nvpair id="edition" name="edition" value="0"/>
            </instance_attributes><operations>{"".join(f'<op id="op{n}" {text}/>' for n, text in enumerate(operations))}</operations>
            </primitive></clone>""")

    def stop(self, store: Store) -> None:
        self._resource(f"all-{store.name}", "--meta", "--set-parameter=target-role", "--parameter-value=Stopped")

    def remove(self, store: Store) -> None:
        self._resource(store.name, "--refresh")
        self._run("cibadmin", "--delete", "--xml-text", f'<clone id="all-{store.name}"/>')

    def edit(self, store: Store, edition: int) -> None:
        self._resource(store.name, "--set-parameter=edition", f"--parameter-value={edition}")

    def set_score(self, store: Store, node: str, score: int | None) -> None:
        self._run("crm_attribute", "--node", node, "--name", f"master-{store.name}", "--delete" if score is None else f"--update={score}")

    def switch_over(self, store: Store, node: str) -> None:
        self._resource(f"all-{store.name}", "--move", "--promoted", "--node", node)

    def end_switchover(self, store: Store) -> None:
        self._resource(f"all-{store.name}", "--clear")

    def drain(self, node: str, is_on: bool) -> None:
        self._run("crm_attribute", "--node", node, "--name=standby", f"--update={is_on}")

    def maintain(self, is_on: bool) -> None:
        self._run("crm_attribute", "--name=maintenance-mode", f"--update={is_on}")

    def forget_failures(self, store: Store) -> None:
        """Pacemaker would recover a former primary from its old failure again, after the next demotion."""
        self._resource(store.name, "--cleanup")
        self._run("crm_resource", "--wait")
        wait_for("Pacemaker's probes", self.is_idle)
        store.take()

    def lose(self, node: str) -> None:
        self.victim = node
        self.lose_victim()

    def restore(self, _: str) -> None:
        self.restore_victim()

    def is_idle(self) -> bool:
        return "S_IDLE" in self._run("sh", "-c", 'crmadmin -t 2000 --status "$(crmadmin -t 2000 -q --dc_lookup)" || true')

    def _resource(self, name: str, *arguments: str) -> None:
        self._run("crm_resource", "--resource", name, *arguments)

    def _create(self, text: str) -> None:
        self._run("cibadmin", "--create", "--scope=resources", "--xml-pipe", text=text)


class OnQuorate(Quorate):
    _version = 1

    def prepare(self) -> None:
        self.configure("")

    def attempt(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([self._cli, *arguments], env=self._environment, text=True, timeout=180, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def command(self, *arguments: str) -> str:
        return run(self._cli, *arguments, env=self._environment)

    def configure(self, services: str) -> None:
        self._version += 1
        text = cluster_conf(self.work, self._version, None, has_services=False)
        (self.work.directory / "next.conf").write_text(text.replace("<rm>", f'<rm status_poll_interval="1">{services}'))
        self.command("config", "apply", str(self.work.directory / "next.conf"), "--force")

    def services(self) -> dict[str, Any]:
        return {service["name"]: service for service in self.request("cluster")["services"]}

    def add(self, store: Store) -> None:
        self.configure(clone_element(store))

    def stop(self, store: Store) -> None:
        self.command("disable", f"clone:{store.name}")

    def remove(self, _: Store) -> None:
        """The next configuration leaves it out."""

    def edit(self, store: Store, edition: int) -> None:
        self.configure(clone_element(store, edition=edition))
        wait_for("the restarts", lambda: {call.node for call in store.calls() if call.action == "start"} == set(NODES))

    def set_score(self, store: Store, node: str, score: int | None) -> None:
        name = f"master-{store.name}"
        self.command("attributes", *(("delete", node, name) if score is None else ("set", node, name, "--", str(score))))

    def switch_over(self, store: Store, node: str) -> None:
        self.attempt("relocate", f"primary:{store.name}", "--node", node)

    def end_switchover(self, _: Store) -> None:
        """A relocation leaves no constraint."""

    def drain(self, node: str, is_on: bool) -> None:
        self.command(*(("drain", node, "--force") if is_on else ("undrain", node)))

    def maintain(self, is_on: bool) -> None:
        self.command("maintenance", "on" if is_on else "off")
        wait_for("the nodes", lambda: all((node["onLeaseLoss"] == "maintenance") == is_on for node in self.request("cluster")["nodes"]))

    def forget_failures(self, _: Store) -> None:
        """A recovered failure has no further effect."""

    def lose(self, node: str) -> None:
        run(ROOT / "lab", "kill", node, "--dir", self.lab, env=self._environment)

    def restore(self, node: str) -> None:
        run(ROOT / "lab", "start", node, "--dir", self.lab, env=self._environment)

    def is_idle(self) -> bool:
        return all(service["state"] in ("started", "stopped", "disabled") for service in self.services().values())


def clone_element(store: Store, options: str = "", edition: int = 0, interval: int = INTERVALS["Unpromoted"]) -> str:
    actions = "".join(f'<action name="{name}" timeout="{seconds}s"/>' for name, seconds in TIMEOUTS.items())
    return f"""<clone name="{store.name}" promotable="1" {options}>
        <ocf name="{store.name}" agent="bench:Recorder" directory="{store.directory}" edition="{edition}">{actions}
        <action name="monitor" interval="{interval}s" timeout="{MONITOR_TIMEOUT}s"/>
        <action name="monitor" role="promoted" interval="{INTERVALS["Promoted"]}s"/></ocf></clone>"""
