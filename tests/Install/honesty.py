"""Daemons fail as real ones do. What Quorate says is compared with the files of their agent."""

import contextlib
import json
import time
from collections.abc import Iterable, Iterator
from datetime import datetime
from functools import partial
from pathlib import Path

from clone_setup import SITE_ADDRESS
from engines import PSQL
from faults import Fault
from installation import AGENT
from layout import PREFIX_LENGTH, SHARED, SHARED_MOUNT
from machine import Machine
from process_faults import without_bus
from scene import Scene
from shell import attempt, say
from writers import require

RUNS = SHARED / "fragile"
APPLY = "quorate config apply - --auto-version --wait"
COMMAND_SECONDS, SHOWN_SECONDS = 320, 90
FAULTS = "dies", "hangs", "refuses"
CHECK_SECONDS, CHECK_FAILURES = 2, 2  # the interval and the timeout of the request check


def _resource(name: str, attributes: str = "") -> str:
    return (f'<ocf name="{name}" agent="quorate:Fragile" directory="{SHARED_MOUNT}/fragile" {attributes}>'
            '<action name="monitor" interval="2s" timeout="4s"/></ocf>')


WITH_DEPENDENT = (f'<service name="store">{_resource("store")}</service>'
                  f"""<service name="till" depend="service:store">{_resource("till", 'delay="2"')}</service>""")


@contextlib.contextmanager
def _deployed(scene: Scene, elements: str) -> Iterator[Machine]:
    console = scene.testbed.servers[0]
    RUNS.mkdir(exist_ok=True)
    agent = (Path(__file__).parent / "agents/Fragile").read_text()
    scene.testbed.on_each(lambda node: node.run(f"install /dev/stdin {Path(AGENT).parent}/Fragile", stdin=agent), scene.layout.nodes)
    original = console.run("quorate config show")
    scene.testbed.webhook.alerts.clear()
    try:
        console.run(APPLY, original.replace("</rm>", f"{elements}</rm>"), COMMAND_SECONDS)
        yield console
    finally:
        _repair()
        console.run(APPLY, original, COMMAND_SECONDS)


def _break(name: str, nodes: Iterable[str], fault: str) -> None:
    for node in nodes:
        say(f"  {name} {fault} on {node}")
        (RUNS / f"{name}.{node}.fault").write_text(fault)


def _repair() -> None:
    for file in RUNS.glob("*.fault"):
        file.unlink()


def _serving(name: str) -> list[str]:
    """The nodes on which it runs without a fault."""
    nodes = []
    for file in sorted(RUNS.glob(f"{name}.*.run")):
        with contextlib.suppress(FileNotFoundError):
            nodes += [] if file.read_text() else [file.name.split(".")[1]]
    return nodes


def _command(console: Machine, command: str, status: int, named: str = "", stdin: str = "") -> None:
    result = console.attempt(f"{command} 2>&1", stdin, COMMAND_SECONDS)
    say(f"root@{console.name}# {command}\n{result.stdout.rstrip()}")
    require(result.returncode == status and named in result.stdout, f"status {status} and '{named}', but it exits with {result.returncode}")


def _expect_views(scene: Scene, service: str, is_shown: bool) -> None:
    """Every view shows a problem of the service, or none does."""
    api, console = scene.judge.api, scene.testbed.servers[0]

    def is_in(findings: list[dict[str, str]]) -> bool:
        return any((one["check"], one.get("service")) == ("service", service) and one["severity"] != "note" for one in findings)

    def defect() -> str | None:
        alerts = [alert["event"] for alert in scene.testbed.webhook.alerts if service in alert.get("services", ())]
        query = f"select 'found' from quorate.findings where subject = '{service}'"
        views = {
            "health": api.get(f"/api/services/{service}")["health"] != "ok",
            "status": is_in(api.get("/api/status").get("findings", [])),
            "doctor": is_in(json.loads(console.attempt("quorate doctor --json").stdout)["findings"]),
            "alert": alerts[-1:] == ["finding"],
            "sql": "found" in console.attempt(f'cd /; {PSQL} -d quorate -c "{query}"').stdout,
        }
        return None if set(views.values()) == {is_shown} else str(views)

    scene.judge.expect(f"the problem {'is shown' if is_shown else 'has gone'}", defect, SHOWN_SECONDS, poll=4)


def _repair_and_confirm(scene: Scene, service: str) -> None:
    """An operator's start also ends the delay of a service that has been flapping."""
    _repair()
    scene.insist(scene.testbed.servers[0], f"quorate disable {service}; quorate enable {service}")
    _expect_views(scene, service, is_shown=False)


def rolling(scene: Scene, is_edit: bool) -> None:
    fault, nodes = scene.random.choice(FAULTS), scene.layout.nodes
    with _deployed(scene, f'<clone name="front">{_resource("front")}</clone>') as console:
        edit = console.run("quorate config show").replace('agent="quorate:Fragile"', 'agent="quorate:Fragile" delay="SECONDS"')
        command = APPLY if is_edit else "quorate restart clone:front --rolling"
        _command(console, command, 0, stdin=edit.replace("SECONDS", "0.1"))
        require(len(_serving("front")) == len(nodes), "all instances serve after a success")
        _break("front", nodes, fault)
        _command(console, command, 1, f"clone:front@{nodes[0]}", edit.replace("SECONDS", "0.2"))
        _expect_views(scene, f"clone:front@{nodes[0]}", is_shown=True)
        require(_serving("front") == list(nodes[1:]), "the other instances keep serving")
        _repair_and_confirm(scene, f"clone:front@{nodes[0]}")


def drain(scene: Scene) -> None:
    with _deployed(scene, WITH_DEPENDENT) as console:
        (home,) = _serving("store")
        scene.judge.touch(home)
        _break("store", sorted(set(scene.layout.nodes) - {home}), scene.random.choice(FAULTS))
        try:
            _command(console, f"quorate drain {home}", 1, "service:store")
            _expect_views(scene, "service:store", is_shown=True)
            _repair_and_confirm(scene, "service:store")
            _command(console, f"quorate drain {home}", 0)
            require(_serving("store") and _serving("till"), "the services serve after a success")
        finally:
            console.run(f"quorate undrain {home}")


def drill(scene: Scene) -> None:
    """The attribute makes the resources new to every node."""
    with _deployed(scene, WITH_DEPENDENT.replace("<ocf ", f'<ocf edition="{time.time()}" ')) as console:
        homes = _serving("store"), _serving("till")
        began = time.time()
        broken = min(set(scene.layout.nodes) - set(homes[0]))
        _break("store", [broken], "dies")
        _command(console, "quorate drill store", 1, f"FAILED: move service:store to {broken}")
        require(broken in scene.judge.api.get("/api/services/store/why")["untriedNodes"], "the broken node does not count as proven")
        require((_serving("store"), _serving("till")) == homes, "a failed drill puts the services back")
        _repair()
        _command(console, "quorate drill store", 0)
        require((_serving("store"), _serving("till")) == homes, "a drill puts the services back")
        drilled = [one["service"] for one in scene.judge.api.get("/api/operations?last=500") if one["requestId"].startswith("drill-")
                   and datetime.fromisoformat(one["requestedAt"]).timestamp() > began]
        require(set(drilled) - {"service:till"} == {"service:store"}, f"a drill leaves what the client has moved meanwhile: {drilled}")


def dead_replicas(scene: Scene) -> None:
    with _deployed(scene, f"""<clone name="books" promotable="1">{_resource("books", 'replicates="1"')}</clone>""") as console:
        _break("books", scene.layout.nodes, "lags")
        _expect_views(scene, "primary:books", is_shown=True)
        _command(console, "quorate wait clone:books --timeout 0", 1, "no replica could be promoted")
        _repair()
        _expect_views(scene, "primary:books", is_shown=False)


def silent_node(scene: Scene) -> None:
    """An executor loses the bus. Long before its lease is refused, its services are no longer called healthy."""
    victim, console = scene.testbed.machines[scene.layout.homes["mail"]], scene.testbed.servers[0]
    with scene.judge.client.paused(), without_bus("executor", True, victim):
        _command(console, "quorate wait mail --for unknown --timeout 25", 0, "has lost the bus")
        _command(console, "quorate relocate mail", 1, "has lost the bus")
        _command(console, f"quorate relocate web --node {victim.name}", 1, "has lost the bus")


def frozen_nginx(scene: Scene) -> None:
    """Needs the image of the clone stories. The time until the stop begins is bounded; systemd decides that of the stop."""
    url = f"http://{SITE_ADDRESS}/"
    elements = (f'<service name="pages"><ip address="{SITE_ADDRESS}/{PREFIX_LENGTH}" sleeptime="0"/><systemd name="pages" unit="nginx"/>'
                f'<check name="pages" http="{url}" interval="{CHECK_SECONDS}" timeout="{CHECK_SECONDS}" failures="{CHECK_FAILURES}"/>'
                '<check name="script" command="test -e /run/nginx.pid"/></service>')

    def refusal() -> str | None:
        return attempt("curl", "--silent", "--show-error", "--fail", "--noproxy", "*", "--max-time", "0.3", url).stderr or None

    with _deployed(scene, elements) as console, scene.judge.client.paused():
        require(refusal() is None, "nginx serves")
        scene.testbed.machines[scene.judge.api.get("/api/services/pages")["owner"]].run("systemctl kill --signal=STOP nginx")
        frozen_at = time.time()
        scene.judge.expect("a client is served", refusal, SHOWN_SECONDS, poll=0.1)
        outage = time.time() - frozen_at
        console.run("quorate wait pages")
        times = {step["to"]: datetime.fromisoformat(step["at"]).timestamp() for step in scene.judge.api.get("/api/services/pages/history")}
        recovery, configured = times["started"] - times["recoverable"], CHECK_FAILURES * 2 * CHECK_SECONDS
        say(f"  served again after {outage:.1f} s; the check allows {configured} s, and the stop and the start took {recovery:.1f} s")
        require(outage <= configured + recovery + 1, "the outage lasts no longer, but for the client's own timeout")
        _command(console, "quorate why pages", 0, "did not respond")


FAMILY: dict[str, Fault] = {
    "broken-restart": partial(rolling, is_edit=False), "broken-edit": partial(rolling, is_edit=True), "broken-drain": drain,
    "broken-drill": drill, "dead-replicas": dead_replicas, "silent-node": silent_node,
}
