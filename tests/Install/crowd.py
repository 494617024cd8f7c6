"""Many services with HTTP checks fail over, fail back and are drained."""

import time
from pathlib import Path

import fencing
import witness
from doctor import DOCTOR_SECONDS_MAX
from layout import SHARED, SHARED_MOUNT
from machine import Machine
from scene import Scene
from shell import Failure, say

AGENT = "/usr/lib/ocf/resource.d/quorate/Daemon"
RECORDS = "crowd"
FIRST_PORT = 20_000
PAUSE_SECONDS_MAX = 10
DOCTOR_SECONDS = 10
SETTLE_SECONDS_MAX = 600


def _records() -> list[witness.Record]:
    lines = (SHARED / RECORDS).read_text().split("\n")[:-1]
    return [witness.Record(int(at), node, event, port) for at, node, event, port in map(str.split, lines)]


def _configuration(nodes: tuple[str, ...], homes: dict[str, str]) -> str:
    domains = "".join(
        f'<failoverdomain name="{home}" ordered="1">'
        + "".join(f'<failoverdomainnode name="{node}" priority="{1 if node == home else 2}"/>' for node in nodes) + "</failoverdomain>"
        for home in nodes)
    return f"<failoverdomains>{domains}</failoverdomains>" + "".join(
        f'<service name="s{port}" domain="{home}">'
        f'<ocf name="s{port}" agent="quorate:Daemon" port="{port}" records="{SHARED_MOUNT}/{RECORDS}"/>'
        f'<check name="s{port}" http="http://127.0.0.1:{port}/"/></service>'
        for port, home in homes.items())


def _await_places(scene: Scene, goal: str, homes: dict[str, str], avoided: str | None = None) -> None:
    """Waits until each daemon runs at home, or anywhere else if its home is avoided. Only the daemons' own records count."""

    def defect() -> str | None:
        places = {record.service: record.node if record.event == "start" else None for record in _records()}
        count = sum(places.get(port) in (None, avoided) if home == avoided else places.get(port) != home for port, home in homes.items())
        return f"{count} are not in place" if count else None

    scene.judge.expect(goal, defect, SETTLE_SECONDS_MAX)


def _await_checks(scene: Scene, count: int) -> None:
    def defect() -> str | None:
        output = scene.testbed.servers[0].run("quorate status --json | jq '[.services[] | select(.checkResult == \"passed\")] | length'")
        return None if int(output) >= count else f"only {int(output)} have passed"

    scene.judge.expect("checks", defect, SETTLE_SECONDS_MAX, poll=5)


def _judge_moves(scene: Scene, title: str, since: int, count: int) -> None:
    stops: dict[str, int] = {}
    pauses, records = [], [record for record in _records() if record.at > since]
    for record in records:
        if record.event == "stop":
            stops[record.service] = record.at
        elif record.service in stops:
            pauses.append((record.at - stops.pop(record.service)) / 1e9)
    say(f"  {title}: {len(pauses)} moves in {(records[-1].at - records[0].at) / 1e9:.1f} s, "
        f"from {(records[0].at - since) / 1e9:.1f} s after its cause; the longest pause is {max(pauses):.2f} s")
    if max(pauses) > PAUSE_SECONDS_MAX or len(pauses) != count:
        scene.judge.report(f"{title}: {len(pauses)} moves instead of {count}, or a pause of more than {PAUSE_SECONDS_MAX} s")


def _time_doctor(console: Machine) -> None:
    began = time.monotonic()
    result = console.attempt("quorate doctor", seconds=DOCTOR_SECONDS_MAX)
    say(f"  doctor exits with {result.returncode} after {(seconds := time.monotonic() - began):.1f} s")
    if seconds > DOCTOR_SECONDS or result.returncode:
        raise Failure(f"doctor fails or needs more than {DOCTOR_SECONDS} s:\n{result.stdout[:2000]}")


def fail_back(scene: Scene, count: int) -> None:
    """The services prefer the nodes in equal parts. One machine is lost and returns, and is then drained."""
    judge, nodes, console, victim = scene.judge, scene.layout.nodes, scene.roles["primary"], scene.victim("other")
    homes = {str(FIRST_PORT + number): nodes[number % len(nodes)] for number in range(count)}
    moved = sum(home == victim.name for home in homes.values())
    (SHARED / RECORDS).write_text("")
    agent = (Path(__file__).parent / "Daemon").read_text()
    scene.testbed.on_each(lambda machine: machine.run(f"install -D /dev/stdin {AGENT}; sync", stdin=agent), nodes)
    judge.doctor.is_enabled = False
    try:
        fencing.set_services(console, _configuration(nodes, homes))
        _await_places(scene, "first start", homes)
        _await_checks(scene, count)
        _time_doctor(console)

        victim.lose_power()
        _await_places(scene, "takeover", homes, victim.name)
        _await_checks(scene, count)
        began = witness.now()
        victim.restore_power()
        _await_places(scene, "failback", homes)
        _judge_moves(scene, f"failback of {count}", began, moved)
        _await_checks(scene, count)
        judge.expect_redundancy()

        began = witness.now()
        console.run(f"quorate drain {victim.name} --wait {SETTLE_SECONDS_MAX}", seconds=SETTLE_SECONDS_MAX)
        _judge_moves(scene, f"drain of {count}", began, moved)
    finally:
        judge.doctor.is_enabled = True
        fencing.set_services(console, "")
        console.attempt(f"quorate undrain {victim.name}")
