"""Publishes commands as the broker's user operator, with the permissions that a program has."""

import contextlib
import itertools
import json
import ssl
import threading
from collections.abc import Callable
from typing import Any

import pika  # type: ignore  # it has no type hints
from pika.adapters.utils.connection_workflow import AMQPConnectorException  # type: ignore

from api import AMQP_PORT
from machine import Machine
from testbed import Testbed

TIMEOUT_SECONDS = 5
RECONNECT_SECONDS = 1


class BusClient:
    """It repeats an unanswered command only on a new connection, so that a repeat cannot hide a loss inside the cluster."""

    def __init__(self, testbed: Testbed, on_result: Callable[[str, int], None]) -> None:
        self.pending: dict[str, tuple[str, dict[str, str]]] = {}  # the exchange and the body by requestId
        self.answered = 0
        self._testbed = testbed
        self._on_result = on_result
        self._is_stopped = threading.Event()
        self._thread = threading.Thread(target=self._serve, daemon=True)
        self._thread.start()

    def stop(self) -> None:
        self._is_stopped.set()
        self._thread.join(3 * TIMEOUT_SECONDS)

    def _serve(self) -> None:
        for turn in itertools.count():
            if self._is_stopped.wait(RECONNECT_SECONDS):
                return
            servers = self._testbed.servers
            with (
                contextlib.suppress(pika.exceptions.AMQPError, AMQPConnectorException, OSError),
                _connect(servers[turn % len(servers)]) as connection,
            ):
                self._exchange(connection)

    def _exchange(self, connection: Any) -> None:
        channel, published = connection.channel(), set()
        channel.confirm_delivery()
        channel.basic_consume("amq.rabbitmq.reply-to", self._receive, auto_ack=True)
        properties = pika.BasicProperties(delivery_mode=2, content_type="application/json", reply_to="amq.rabbitmq.reply-to")
        while not self._is_stopped.is_set() and channel.is_open:
            for key, (exchange, body) in self.pending.copy().items():
                if key not in published:
                    channel.basic_publish(exchange, "", json.dumps(body), properties, mandatory=True)
                    published.add(key)
            connection.process_data_events(0.2)

    def _receive(self, _channel: Any, _method: Any, _properties: Any, body: bytes) -> None:
        answer = json.loads(body)
        if self.pending.pop(answer["requestId"], None):
            self.answered += 1
            self._on_result(answer["requestId"], answer["code"])


def _connect(server: Machine) -> Any:
    files = server.root / "etc/quorate"
    broker = pika.URLParameters((files / "secrets/operator").read_text().strip().split(",")[0])
    broker.host, broker.port = server.address, AMQP_PORT
    broker.ssl_options = pika.SSLOptions(ssl.create_default_context(cafile=files / "trust/ca.pem"), server.name)
    broker.heartbeat = broker.socket_timeout = broker.stack_timeout = broker.blocked_connection_timeout = TIMEOUT_SECONDS
    return pika.BlockingConnection(broker)
