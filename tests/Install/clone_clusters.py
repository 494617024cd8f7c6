"""What the clone stories ask of Quorate, and of Pacemaker on the same machines."""

import json
import time
from collections.abc import Callable

import fencing
import pacemaker
from clone_setup import SITE, Replicated
from layout import NAMES, TOGGLED_SERVICE
from shell import Failure
from testbed import Testbed

WAIT_SECONDS_MAX = 240


class Cluster:
    def __init__(self, bed: Testbed) -> None:
        self.bed, self.machines = bed, bed.machines
        self.asked = NAMES[0]

    def quorate(self, arguments: str) -> str:
        return self.machines[self.asked].run(f"quorate {arguments}")

    def owners(self) -> dict[str, str | None]:
        """The node of each service that is started; empty while the status is unavailable."""
        result = self.machines[self.asked].attempt("quorate status --json")
        services = json.loads(result.stdout)["services"] if result.stdout.startswith("{") else []
        return {service["name"]: service.get("owner") if service["state"] == "started" else None
                for service in services if service["name"] != f"service:{TOGGLED_SERVICE}"}

    def report(self) -> str:
        return self.machines[self.asked].attempt("quorate status").stdout

    def deploy(self, databases: tuple[Replicated, ...], timeout: int) -> None:
        """Runs just these databases, or without any the clones of nginx and ping."""
        services = "".join(database.elements(timeout) for database in databases) or SITE
        fencing.set_fence_devices(self.machines[self.asked], True)
        fencing.set_services(self.machines[self.asked], services, status_poll_interval="1")

    def await_node(self, node: str) -> None:
        """A node joins even if one of its instances is broken."""
        def is_online() -> bool:
            text = self.machines[self.asked].attempt("quorate status --json").stdout
            return text.startswith("{") and any((each["name"], each["state"]) == (node, "online") for each in json.loads(text)["nodes"])

        self.wait(f"{node} joins", is_online)

    def command_instance(self, command: str, clone: str, node: str) -> None:
        self.quorate(f"{command} clone:{clone}@{node}")

    def switch_over(self, clone: str, node: str) -> None:
        self.quorate(f"relocate clone:{clone} --node {node}")

    def scored(self, resource: str) -> set[str]:
        """The nodes with a promotion score that is not negative."""
        rows = json.loads(self.quorate("attributes --json"))
        return {row["node"] for row in rows if row["name"] == f"master-{resource}" and row["value"].isdigit()}

    def admit(self, node: str) -> None:
        """Lets a fenced node rejoin, which Quorate does by itself."""

    def owner(self, service: str) -> str:
        self.wait(f"{service} runs", lambda: bool(self.owners().get(service)))
        return str(self.owners()[service])

    def wait(self, goal: str, is_met: Callable[[], bool]) -> None:
        deadline = time.monotonic() + WAIT_SECONDS_MAX
        while not _holds(is_met):
            if time.monotonic() > deadline:
                raise Failure(f"not within {WAIT_SECONDS_MAX} s: {goal}\n{self.report()}")
            time.sleep(0.5)

    def wait_for_doctor(self) -> None:
        try:
            self.wait("doctor finds nothing", lambda: self.machines[self.asked].attempt("quorate doctor").returncode == 0)
        except Failure as failure:
            raise Failure(f"{failure}{self.machines[self.asked].attempt('quorate doctor').stdout}") from None

    def wait_until_complete(self) -> None:
        self.wait("every service runs", lambda: bool(owners := self.owners()) and all(owners.values()))


class PacemakerCluster(Cluster):
    """The same machines under Pacemaker, which does not start at boot."""

    def form(self, *parts: tuple[str, str]) -> None:
        members = list(self.machines.values())
        pacemaker.start(self.machines)
        pacemaker.configure(members[0], pacemaker.power_switch(members), *parts, defaults=pacemaker.DEFAULTS)

    def deploy(self, databases: tuple[Replicated, ...], timeout: int) -> None:
        first = self.machines[self.asked]
        if self.owners():
            first.run("""crm_attribute --name stop-all-resources --update true; crm_resource --wait
                cibadmin --replace --scope constraints --xml-text '<constraints/>'
                cibadmin --replace --scope resources --xml-text '<resources/>'; crm_attribute --name stop-all-resources --delete""")
        self.form(*map(pacemaker.replicated, databases))

    def await_node(self, node: str) -> None:
        """It is admitted only after the repair, or it would be fenced again."""

    def command_instance(self, command: str, clone: str, node: str) -> None:
        """The instance starts when its node joins."""

    def wait_for_doctor(self) -> None:
        self.machines[self.asked].run("crm_resource --wait")

    def owners(self) -> dict[str, str | None]:
        return pacemaker.owners(self.machines[self.asked])

    def report(self) -> str:
        return self.machines[self.asked].attempt("crm_mon --one-shot --inactive --show-node-attributes").stdout

    def switch_over(self, clone: str, node: str) -> None:
        resource = f"crm_resource --resource {clone}"
        self.machines[self.asked].run(f"{resource} --move --promoted --node {node}; crm_resource --wait; {resource} --clear")

    def scored(self, resource: str) -> set[str]:
        nodes = pacemaker.status(self.machines[self.asked]).iterfind("node_attributes/node")
        return {node.attrib["name"] for node in nodes
                for score in node.iterfind(f"attribute[@name='master-{resource}']") if score.attrib["value"].isdigit()}

    def admit(self, node: str) -> None:
        self.machines[node].run("systemctl start pacemaker")


def _holds(condition: Callable[[], bool]) -> bool:
    try:
        return condition()
    except OSError:
        return False
