"""The example worker, and the documented ways to command and to query an installed cluster."""

import contextlib
import json
import re
from collections.abc import Iterator

import examples
from faults import Fault
from installation import SETUP_SECONDS_MAX, operate
from layout import SHARED, SHARED_MOUNT
from machine import Machine
from scene import Scene
from shell import ROOT, Failure, run, say
from story import Stage

ANSWER_SECONDS_MAX = 120
SERVICE = "web"  # the documents name it
OUTPUT = {
    "operator": (f"query: service:{SERVICE} is Started", "command: Success", f"event: service:{SERVICE} is Started"),
    "observer": (f"query: service:{SERVICE} is", "ACCESS_REFUSED", f"event: service:{SERVICE} is Started"),
}


def play_worker(stage: Stage) -> None:
    run("nice", "dotnet", "publish", ROOT / "examples/worker", "--self-contained", "--use-current-runtime", "--disable-build-servers",
        "--artifacts-path", ROOT / ".build/worker", "--output", SHARED / "worker", seconds=SETUP_SECONDS_MAX)
    _play(stage, "worker", _lose_active_broker)


def play_documents(stage: Stage) -> None:
    _play(stage, "readme", _follow_documents)


def _play(stage: Stage, title: str, steps: Fault) -> None:
    def excused(scene: Scene) -> None:
        with scene.judge.excusing(SERVICE):
            steps(scene)

    stage.storm.play(title, excused, bool(stage.options.fence))


def _lose_active_broker(scene: Scene) -> None:
    first = scene.testbed.servers[0]
    # In a pair, the first URL is that of the active broker.
    active = first.active_broker() or re.findall(r"@(\w+):", first.run("quorate broker credentials observer"))[0]
    victim = scene.testbed.machines[active]
    host = scene.testbed.machines[scene.others(victim)[0]]
    with _worker(host, "operator"), _worker(host, "observer"):
        _expect_work(scene, host)
        _expect_logged_refusal(scene, victim)
        say(f"  {victim.name} has the active broker, and loses power")
        scene.judge.touch(victim.name)
        victim.lose_power()
        scene.judge.expect_service([victim.name])
        _expect_work(scene, host)
    acknowledged = set(re.findall(r"command: Success for (\S+):", _output("operator")))
    stored = {each["requestId"] for each in scene.judge.api.get(f"/api/operations?service={SERVICE}") if each.get("author") == "operator"}
    if missing := acknowledged - stored:
        raise Failure(f"the history lacks these commands of the user operator: {missing}")
    victim.restore_power()


@contextlib.contextmanager
def _worker(host: Machine, role: str) -> Iterator[None]:
    operate(host, f"umask 077; quorate broker credentials {role} --json >/run/{role}.json")
    (SHARED / f"worker/{role}.log").write_text("")
    host.run(f"systemd-run --collect --unit=worker-{role} --property=StandardOutput=append:{SHARED_MOUNT}/worker/{role}.log "
             f"--working-directory={SHARED_MOUNT}/worker {SHARED_MOUNT}/worker/worker /run/{role}.json {SERVICE} 3")
    try:
        yield
    finally:
        host.attempt(f"systemctl stop worker-{role}; quorate-rabbitmqctl delete_queue {role}.worker.TransitionLog")
        say(f"--- the worker as {role}:\n{_output(role)}")


def _output(role: str) -> str:
    return (SHARED / f"worker/{role}.log").read_text()


def _expect_work(scene: Scene, host: Machine) -> None:
    """Only new output counts."""
    offsets = {role: len(_output(role)) for role in OUTPUT}

    def defect() -> str | None:
        missing = [(role, text) for role, texts in OUTPUT.items() for text in texts if text not in _output(role)[offsets[role]:]]
        return f"the workers on {host.name} have not printed {missing}" if missing else None

    scene.judge.expect("workers", defect, ANSWER_SECONDS_MAX)


def _expect_logged_refusal(scene: Scene, broker: Machine) -> None:
    journal = "journalctl --unit quorate-rabbitmq --lines 50"
    scene.judge.expect_text(broker, journal, "refused for user 'observer'", seconds=ANSWER_SECONDS_MAX)
    if "no queue" in broker.run(journal).partition("refused for user 'observer'")[2]:
        raise Failure("the broker logs the schedulers' probes for missing queues")


def _follow_documents(scene: Scene) -> None:
    console = scene.roles["standby"]
    _install_amqp_tools(console)
    command, query = examples.README_COMMAND.text(), examples.README_QUERY.text()
    console.type(command)
    scene.judge.expect(
        "the README's command",
        lambda: None if re.search(r"service:web +\| started +\| beta", rows := console.type(query)) else rows, ANSWER_SECONDS_MAX)
    for statement in examples.SQL_QUERIES:
        say(console.run(f"{examples.PSQL.text().strip()} --set ON_ERROR_STOP=1", stdin=statement.text()))
    requests = examples.HTTP_QUERIES.text()
    state, pending, history = json.loads(console.run(f"({requests}) | jq --slurp"))
    if (state["owner"], pending, history[-1]["to"]) != ("beta", [], "started"):
        raise Failure(f"the requests of queries.md returned {state}, {pending} and {history}")


def _install_amqp_tools(machine: Machine) -> None:
    """A separate container downloads the packages, because the machines have only the cluster's network."""
    image = run("docker", "inspect", "--format", "{{.Image}}", machine.container).strip()
    run("docker", "run", "--rm", f"--volume={SHARED}/amqp:/amqp", "--workdir=/amqp", image, "bash", "-ec",
        "apt-get update; apt-get download amqp-tools librabbitmq4 libpopt0", seconds=SETUP_SECONDS_MAX)
    operate(machine, f"dpkg --install {SHARED_MOUNT}/amqp/*.deb")
    machine.sync()
