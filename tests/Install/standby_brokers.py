"""Incidents of independent brokers, as an outside AMQP client sees them."""

import contextlib
import re
import ssl
import time
from collections.abc import Iterator
from typing import Any
from urllib.parse import urlsplit

import pika  # type: ignore  # it has no type hints

import journal
from api import AMQP_PORT
from engines import ENGINES
from installation import operate
from machine import Machine
from scene import Scene, Skipped
from shell import Failure

QUEUE = "observer.-a \"queue\". é"
EXCHANGE = "CommandAnswered"
USER = ("guest of honour", "secret")
COPY_SECONDS_MAX = 90
REPAIR_SECONDS_MAX = 240
SLOW_SECONDS = 4
HUNG_SECONDS_MAX = 45


@contextlib.contextmanager
def observer_channel(machine: Machine, user: tuple[str, str] | None = None) -> Iterator[Any]:
    """Verifies the certificate against the machine's name, whichever broker presents it."""
    url = urlsplit(machine.run("cat /etc/quorate/secrets/observer").strip())
    tls = pika.SSLOptions(ssl.create_default_context(cadata=machine.run("cat /etc/quorate/trust/ca.pem")), machine.name)
    login = pika.PlainCredentials(*(user or (url.username, url.password)))
    try:
        with pika.BlockingConnection(pika.ConnectionParameters(machine.address, AMQP_PORT, "/", login, ssl_options=tls)) as connection:
            yield connection.channel()
    except (pika.exceptions.AMQPError, OSError) as error:
        raise Failure(f"AMQP on {machine.name}: {error!r}") from error


def _subscribe(machine: Machine, administered: Machine) -> None:
    with observer_channel(machine) as channel:
        channel.queue_declare(QUEUE, durable=True, arguments={"x-queue-type": "quorum", "x-max-length": 5000})
        channel.queue_bind(QUEUE, EXCHANGE, "a key")
    control = "quorate-rabbitmqctl"
    operate(administered, f"{control} add_user '{USER[0]}' {USER[1]}; {control} set_permissions '{USER[0]}' '^observer' '' '^observer'")


def _count(machine: Machine) -> int:
    with observer_channel(machine, USER) as channel:
        return int(channel.queue_declare(QUEUE, passive=True).method.message_count)


def _expect_copies(scene: Scene, expected: dict[str, bool]) -> None:
    """`expected` tells for some texts whether each broker's definitions have them."""
    for server in scene.testbed.servers:

        def defect(server: Machine = server) -> str | None:
            export = server.attempt("quorate-rabbitmqctl export_definitions - --silent").stdout
            found = {text: text in export for text in expected}
            return None if export and found == expected else f"it has {found}"

        scene.judge.expect(f"copy on {server.name}", defect, COPY_SECONDS_MAX, poll=5)


def active_broker_loss(scene: Scene) -> None:
    """Nobody declares anything twice. What is deleted while a server or quorate-repair is down does not return with it."""
    if scene.testbed.has_broker_cluster():
        raise Skipped("the brokers are a cluster")
    judge, victim = scene.judge, scene.testbed.machines[scene.testbed.servers[0].active_broker() or ""]
    first, second = (scene.testbed.machines[name] for name in scene.others(victim))
    _subscribe(first, second)
    _expect_copies(scene, {"a key": True, '"^observer"': True})
    judge.touch(victim.name)
    victim.lose_power()
    judge.expect_service([victim.name])
    judge.expect("events", lambda: None if _count(first) and _count(second) else "the queue is empty", COPY_SECONDS_MAX)
    with observer_channel(first) as channel:
        channel.queue_delete(QUEUE)
    operate(first, f"systemctl stop quorate-repair && quorate-rabbitmqctl delete_user '{USER[0]}' && systemctl start quorate-repair")
    victim.restore_power()
    judge.expect_redundancy()
    _expect_copies(scene, {"a key": False, "observer.-a": False, USER[0]: False})


def slow_broker(scene: Scene) -> None:
    """The active broker stays through a short stall, and is replaced if it hangs."""
    if scene.testbed.has_broker_cluster():
        raise Skipped("the brokers are a cluster")
    judge, broker = scene.judge, ENGINES["rabbitmq"]
    victim = scene.testbed.machines[scene.testbed.servers[0].active_broker() or ""]
    other = scene.testbed.machines[scene.others(victim)[0]]
    for signal in "STOP", "CONT":
        broker.signal(victim, signal)
        judge.hold(SLOW_SECONDS)
    if other.active_broker() != victim.name:
        judge.report(f"a stall of {SLOW_SECONDS} s replaced the active broker")
    broker.signal(victim, "STOP")
    judge.expect("another broker", lambda: "it is still active" if other.active_broker() == victim.name else None, HUNG_SECONDS_MAX)
    broker.signal(victim, "CONT")
    judge.expect_service()


def emptied_settings(scene: Scene) -> None:
    """A broker whose virtual host has empty settings must not become the only one, and the repair restarts it."""
    if not scene.testbed.has_broker_cluster():
        raise Skipped("it needs --replicated-queues")
    judge, victim, began = scene.judge, scene.server_victim(), time.time()
    operate(victim, "truncate --size=0 /var/lib/quorate-rabbitmq/data/*/msg_stores/vhosts/*/.config")
    result = victim.attempt("quorate broker separate 2>&1")
    if result.returncode == 0 or f"RabbitMQ on {victim.name} does not work" not in result.stdout:
        raise Failure(f"the conversion was not refused: {result.stdout}")

    def defect() -> str | None:
        try:
            with observer_channel(victim) as channel:
                channel.queue_declare(QUEUE, exclusive=True)
        except Failure as failure:
            return str(failure)
        return None

    judge.expect("a classic queue", defect, REPAIR_SECONDS_MAX, poll=5)
    judge.expect_redundancy()
    if "replacing the data" in journal.read([victim], began, "quorate-repair"):
        judge.report(f"the repair replaced data on {victim.name}")


def separate(scene: Scene) -> None:
    """No service stops, and a subscriber keeps its user, its queue and the messages in it."""
    if not scene.testbed.has_broker_cluster():
        raise Skipped("it needs --replicated-queues")
    judge, (first, second, third) = scene.judge, scene.testbed.servers
    _subscribe(first, third)
    judge.expect("events", lambda: None if _count(first) else "the queue is empty", COPY_SECONDS_MAX)
    with observer_channel(first) as channel:
        oldest = channel.basic_get(QUEUE)[2]
    began = time.time()
    operate(second, "quorate broker separate")
    judge.expect_service()
    _expect_copies(scene, {"a key": True, '"^observer"': True})
    with observer_channel(third, USER) as channel:
        if channel.basic_get(QUEUE)[2] != oldest:
            judge.report("the conversion lost a subscriber's message")
        channel.queue_delete(QUEUE)
    operate(second, f"quorate-rabbitmqctl delete_user '{USER[0]}'")
    _expect_copies(scene, {"a key": False, USER[0]: False})
    active = set(re.findall(r"the broker on (\S+) is active", journal.read(scene.testbed.servers, began, "quorate-amqp")))
    if active != {second.name}:
        judge.report(f"the brokers on {sorted(active)} were active, but only {second.name} has the messages")
    _repeat_without_proxy(scene, second)


def _repeat_without_proxy(scene: Scene, server: Machine) -> None:
    """A repetition succeeds only if clients can reach a broker."""
    operate(server, "systemctl stop quorate-repair quorate-amqp")
    result = server.attempt("timeout 10 quorate broker separate 2>&1")
    operate(server, "systemctl start quorate-repair quorate-amqp")
    if result.returncode == 0:
        scene.judge.report(f"the command succeeded without a reachable broker: {result.stdout}")
    operate(server, "quorate broker separate")
