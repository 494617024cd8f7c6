"""Situations with one right result, played under Quorate alone."""

import json
import time
from collections.abc import Callable

from harness.processes import wait_for

from managers import OnQuorate, clone_element
from store import NODES, PRIMARY, REPLICA, STOPPED, Store

HOLD_SECONDS = 3  # longer than the checks take, after which a wrong move would have begun
ORDERED = "<failoverdomains><failoverdomain name='first' ordered='1'>" + "".join(
    f"<failoverdomainnode name='{node}' priority='{rank}'/>" for rank, node in enumerate(NODES, 1)) + "</failoverdomain></failoverdomains>"


class Case:
    def __init__(self, lab: OnQuorate, name: str) -> None:
        self.lab, self.store = lab, Store(lab.work.directory, name)
        self.clone, self.role, self.app = f"clone:{name}", f"primary:{name}", f"service:{name}"

    def resource(self, name: str, options: str = "") -> str:
        return (f'<ocf name="{name}" agent="bench:Follower" directory="{self.store.directory}" {options}>'
                '<action name="monitor" interval="1s"/></ocf>')

    def service(self, options: str) -> str:
        return f'<service name="{self.store.name}" {options}>{self.resource("app")}</service>'

    def start(self, options: str = "", follower: str = "", interval: int = 2) -> None:
        """The primary and its follower run on n1."""
        for node, score in zip(NODES, (1000, 990, 980), strict=True):
            self.store.write(f"{node}.score", score)
        clone = clone_element(self.store, options, interval=interval)
        self.lab.configure(ORDERED + clone + self.service(f'depend="{self.role}" {follower}'))
        self.expect_primary("n1")
        self.store.take()

    def set(self, name: str, **values: int) -> None:
        for node, value in values.items():
            self.lab.command("attributes", "set", "--until-reboot", node, name, "--", str(value))

    def score(self, **values: int) -> None:
        self.set(f"master-{self.store.name}", **values)

    def owner(self, name: str) -> str | None:
        service = self.lab.services().get(name, {})
        return str(service["owner"]) if service.get("state") == "started" else None

    def expect(self, what: str, condition: Callable[[], object]) -> None:
        try:
            wait_for(what, condition, seconds=60)
        except SystemExit:
            print(self.lab.attempt("status").stdout, self.actions())
            raise

    def expect_primary(self, node: str, down: str = "") -> None:
        roles = {other: PRIMARY if other == node else STOPPED if other == down else REPLICA for other in NODES}
        self.expect(f"the primary on {node}", lambda: self.store.roles() == roles and self.owner(self.app) == node and self.lab.is_idle())

    def actions(self) -> list[str]:
        return [f"{call.action} {call.node}" for call in self.store.take() if not call.is_check and not call.is_notification]

    def expect_actions(self, *expected: str) -> None:
        assert (actions := self.actions()) == list(expected), actions

    def expect_nothing(self) -> None:
        time.sleep(HOLD_SECONDS)
        self.expect_actions()


def actions_without_effect(case: Case) -> None:
    case.start()
    case.store.write("n1.demote.lie")
    case.lab.command("relocate", case.role)
    case.expect_primary("n2")
    assert (actions := case.actions())[:4] == ["stop_app n1", "demote n1", "stop n1", "promote n2"], actions
    case.store.write("n3.promote.lie")
    case.score(n2=2000)
    assert case.lab.attempt("relocate", case.role, "--node", "n3").returncode == 1
    case.expect_primary("n2")


def drain_without_successor(case: Case) -> None:
    case.start()
    case.score(n2=-1000, n3=-1000)
    refusal = case.lab.attempt("drain", "n1")
    assert refusal.returncode == 1 and "no replica" in refusal.stdout, refusal.stdout
    drain = case.lab.attempt("drain", "n1", "--force")
    assert drain.returncode == 1 and case.role in drain.stdout, drain.stdout
    assert case.lab.request(f"services/{case.clone}")["health"] == "degraded"
    case.expect_actions()
    case.score(n3=1000)
    case.expect_primary("n3", down="n1")
    case.lab.command("disable", case.clone)
    case.lab.command("enable", case.clone)
    case.lab.command("undrain", "n1")
    case.expect_primary("n2")


def failback_to_stale_replica(case: Case) -> None:
    case.start("primary_domain='first'")
    case.lab.command("drain", "n1")
    case.store.write("n1.score", 10)
    case.lab.command("undrain", "n1")
    case.expect_primary("n2")
    case.store.take()
    time.sleep(HOLD_SECONDS)
    case.score(n2=10000)
    case.expect_nothing()
    case.score(n1=980)
    case.expect_primary("n1")


def follower_moves_primary(case: Case) -> None:
    case.start(follower="where='port ne 0'")
    case.store.write("n1.unfit")
    case.expect_primary("n2")
    case.set("port", n2=0)
    case.expect_primary("n3")
    case.store.remove("n1.unfit")
    case.lab.command("relocate", case.app, "--node", "n1")
    assert (case.store.primary(), case.owner(case.app)) == ("n1", "n1")


def switchover_by_hand(case: Case) -> None:
    case.start(interval=60)
    time.sleep(HOLD_SECONDS)
    for old, new, begin, end in ("n1", "n3", "maintenance on", "maintenance off"), ("n3", "n2", "freeze {}", "unfreeze {}"):
        case.lab.command(*begin.format(case.clone).split())
        case.store.write(f"{old}.role", REPLICA)
        case.store.write(f"{new}.role", PRIMARY)
        case.lab.command(*end.format(case.clone).split())
        case.expect_primary(new)
        assert not any(call.is_notification for call in case.store.calls())
        case.expect_actions(f"stop_app {old}", f"start_app {new}")


def takeover_by_hand(case: Case) -> None:
    """The old primary has crashed, and still reports that it is promoted."""
    case.start()
    case.lab.maintain(True)
    case.store.write("n1.broken")
    case.store.write("n3.role", PRIMARY)
    case.expect("the failure", lambda: case.lab.request(f"services/{case.clone}")["health"] == "down")
    case.lab.maintain(False)
    case.expect_primary("n3")
    assert (actions := [action for action in case.actions() if action.endswith("n3")]) == ["start_app n3"], actions


def hanging_notification(case: Case) -> None:
    case.start()
    case.store.write("n3.post-promote.hang")
    case.lab.command("relocate", case.role, "--node", "n2")
    case.expect_primary("n2")
    case.lab.command("relocate", case.role, "--node", "n3", "--wait", "60")
    case.expect_primary("n3")


def source_restarts(case: Case) -> None:
    def configure(edition: int) -> None:
        source = case.resource("source", f'attribute="uplink" edition="{edition}"')
        case.lab.configure(f'<clone name="{case.store.name}">{source}</clone>' + case.service("where='uplink gt 0'"))
        case.expect("the instances", lambda: sum(call.action == "start_source" for call in case.store.calls()) == len(NODES))
        case.expect("the service", lambda: case.owner(case.app))

    configure(1)
    case.store.take()
    configure(2)
    case.expect_actions(*(f"{action}_source {node}" for node in NODES for action in ("stop", "start")))


def best_uplink(case: Case) -> None:
    case.set("gateways", n1=1, n2=1, n3=1)
    case.lab.configure(case.service("move_where='highest gateways'"))
    case.set("gateways", n3=2)
    case.expect("a move", lambda: case.owner(case.app) == "n3")
    case.set("gateways", n1=0, n3=0)
    case.expect("another move", lambda: case.owner(case.app) == "n2")
    case.store.take()
    case.set("gateways", n2=0)
    case.expect_nothing()


def second_primary(case: Case) -> None:
    case.start()
    case.store.write("n2.role", PRIMARY)
    case.expect("a restart", lambda: any(call.action == "post-start" for call in case.store.calls()))
    assert not any(call.is_probe for call in case.store.calls())
    case.expect_actions("demote n2", "stop n2", "start n2")


def restart_of_clone(case: Case) -> None:
    case.start()
    case.store.write("n1.stop.slow")
    case.lab.command("restart", case.clone)
    assert case.store.primary() == "n1"
    case.expect_primary("n1")
    assert (actions := case.actions())[:2] + actions[-2:] == ["stop_app n1", "demote n1", "promote n1", "start_app n1"], actions
    case.lab.command("restart", case.clone, "--rolling")
    case.expect_primary("n2")
    assert (actions := [action for action in case.actions() if "_" not in action]) == [
        "stop n2", "start n2", "stop n3", "start n3", "demote n1", "promote n2", "stop n1", "start n1"], actions
    case.lab.command("disable", case.clone)
    assert (actions := case.actions())[:2] == ["stop_app n2", "demote n2"], actions


def broken_instance(case: Case) -> None:
    """Also queries the clone."""
    case.start()
    case.lab.command("wait", case.clone)
    case.lab.lose("n1")
    for file in "n1.role", "n1.app":
        case.store.remove(file)
    case.store.write("n1.corrupt")
    case.expect_primary("n2", down="n1")
    case.lab.restore("n1")
    case.expect("the advice", lambda: "copy its data to n1" in case.lab.services()[f"{case.clone}@n1"]["reason"])
    assert case.lab.request("cluster")["nodes"][0]["state"] == "online"
    assert case.lab.request(f"services/{case.clone}/health")["health"] == "degraded"
    assert "2 of 3 instances run" in case.lab.attempt("status", case.clone).stdout
    assert f"{case.clone}@n1" in case.lab.command("why", case.clone)
    assert len({step["member"] for step in json.loads(case.lab.command("history", case.clone, "--json"))}) == len(NODES) + 1
    case.lab.command("logs", case.clone)
    case.store.remove("n1.corrupt")
    case.expect_primary("n2")


CASES = {case.__name__.replace("_", "-"): case for case in (
    actions_without_effect, drain_without_successor, failback_to_stale_replica, follower_moves_primary, switchover_by_hand,
    takeover_by_hand, hanging_notification, source_restarts, best_uplink, second_primary, restart_of_clone, broken_instance)}


def play_case(lab: OnQuorate, name: str) -> None:
    CASES[name](Case(lab, name))
    lab.configure("")
    wait_for("the services to stop", lambda: not lab.services())
    print(f"quorate: case {name}", flush=True)
