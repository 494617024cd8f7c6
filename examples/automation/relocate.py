#!/usr/bin/python3
"""Relocates a service, prints the answer, and waits until it runs there. Needs Debian's python3-pika.

usage: AMQP_URL=amqps://USER:PASSWORD@HOST:PORT[,...] relocate.py SERVICE NODE     (BUS_PREFIX where the cluster has one)
"""
import contextlib
import itertools
import json
import os
import sys
import time
import uuid
from collections.abc import Callable
from typing import Any

import pika
from pika.adapters.utils.connection_workflow import AMQPConnectorException

SECONDS_MAX, RESPONSE_SECONDS, EVENT_SECONDS = 120, 20, 10
PREFIX = os.environ.get("BUS_PREFIX", "")
AUTHORITY = os.environ.get("SSL_CERT_FILE", "/etc/quorate/trust/ca.pem")
BROKER_ERRORS = (pika.exceptions.AMQPError, AMQPConnectorException, OSError)


def main(service: str, node: str) -> int:
    # Every attempt has the same id, so the cluster executes the command once.
    request = {"requestId": f"relocate-{uuid.uuid4()}", "service": service, "node": node}
    deadline = time.monotonic() + SECONDS_MAX
    brokers = itertools.cycle(map(pika.URLParameters, os.environ.get("AMQP_URL", "amqp://localhost").split(",")))
    while time.monotonic() < deadline:
        broker = next(brokers)
        try:
            return relocate(connect(broker), request)
        except BROKER_ERRORS as error:
            print(f"{broker.host}:{broker.port}: {error!r}", file=sys.stderr)
            if "ACCESS_REFUSED" in repr(error):
                return 1
            time.sleep(0.5)
    sys.exit(f"timed out after {SECONDS_MAX} s waiting for the answer")


def connect(broker: pika.URLParameters) -> pika.BlockingConnection:
    broker.heartbeat = broker.socket_timeout = broker.stack_timeout = broker.blocked_connection_timeout = 5
    if broker.ssl_options and os.path.exists(AUTHORITY):
        broker.ssl_options.context.load_verify_locations(AUTHORITY)
    return pika.BlockingConnection(broker)


def relocate(connection: pika.BlockingConnection, request: dict[str, str]) -> int:
    service, node = request["service"], request["node"]
    told: list[Any] = []
    answers: list[Any] = []

    # A queue of our own for events, made with each connection; answers come back over the broker's direct reply-to.
    channel = connection.channel()
    events = channel.queue_declare("", exclusive=True).method.queue
    channel.queue_bind(events, f"{PREFIX}ServiceTransitioned")
    channel.basic_consume(events, lambda _c, _m, _p, body: told.append(json.loads(body)["message"]), auto_ack=True)
    channel.basic_consume("amq.rabbitmq.reply-to", lambda _c, _m, _p, body: answers.append(json.loads(body)), auto_ack=True)
    channel.basic_publish(
        f"{PREFIX}RelocateService", "", json.dumps(request),
        pika.BasicProperties(content_type="application/json", reply_to="amq.rabbitmq.reply-to", correlation_id=request["requestId"]))

    if not wait_for(connection, lambda: answers, RESPONSE_SECONDS):
        connection.close()
        raise TimeoutError("no answer yet")
    print(json.dumps(answers[0]))
    if answers[0]["result"] != "success":
        return 1
    name = service if ":" in service else f"service:{service}"
    if answers[0].get("owner") != node:
        sys.exit(f"{name} runs on {answers[0].get('owner')}, not on {node}")
    # The answer is the proof. The event may have gone to another broker, or come between two connections.
    with contextlib.suppress(*BROKER_ERRORS):
        wait_for(connection, lambda: any(
            event["service"] == name and event["to"] == "started" and event.get("owner") == node for event in told), EVENT_SECONDS)
    print(f"{name} runs on {node}")
    return 0


def wait_for(connection: pika.BlockingConnection, is_so: Callable[[], object], seconds: int) -> bool:
    deadline = time.monotonic() + seconds
    while not is_so() and time.monotonic() < deadline:
        connection.process_data_events(time_limit=1)
    return bool(is_so())


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    sys.exit(main(sys.argv[1], sys.argv[2]))
