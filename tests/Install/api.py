"""Requests from the host to the schedulers and the engines."""

import http.client
import json
import socket
import ssl
from pathlib import Path
from typing import Any

from machine import Machine
from shell import Failure
from testbed import Testbed

SCHEDULER_PORT, ETCD_PORT, PATRONI_PORT, AMQP_PORT = 8080, 2389, 8018, 5681
AMQP_DIRECT_PORT = 5682
REQUEST_SECONDS_MAX = 3


class Unavailable(Failure):
    """There was no usable response."""


class Refused(Unavailable):
    """The machine refused the connection."""


class Api:
    def __init__(self, testbed: Testbed) -> None:
        self._testbed = testbed
        self.read_credentials()

    def read_credentials(self, name: str = "alpha") -> None:
        files = Path(f"/proc/{self._testbed.machines[name].pid}/root/etc/quorate")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.load_verify_locations(files / "trust/ca.pem")
        context.load_cert_chain(files / "setup/server.pem")
        self._token, self._context = (files / "token.operator").read_text().strip(), context

    def request(self, machine: Machine, port: int, path: str, body: object = None, seconds: float = REQUEST_SECONDS_MAX) -> tuple[int, Any]:
        """A GET, or with a body a POST."""
        if not machine.is_running:
            raise Unavailable(f"{machine.name} is off")
        headers = {"Authorization": f"Bearer {self._token}", "Content-Type": "application/json"} if port == SCHEDULER_PORT else {}
        connection = http.client.HTTPSConnection(machine.address, port, timeout=seconds, context=self._context)
        try:
            connection.request("GET" if body is None else "POST", path, None if body is None else json.dumps(body), headers)
            response = connection.getresponse()
            return response.status, json.loads(response.read() or "{}")
        except (OSError, http.client.HTTPException, ValueError) as error:
            raise Unavailable(f"{machine.name}:{port}{path}: {error}") from error
        finally:
            connection.close()

    def get(self, path: str) -> Any:
        """Asks the schedulers in turn."""
        for machine in self._testbed.servers:
            try:
                status, content = self.request(machine, SCHEDULER_PORT, path)
            except Unavailable:
                continue
            if status == 200:
                return content
        raise Unavailable(f"no scheduler serves {path}")

    def greet_broker(self, machine: Machine, port: int = AMQP_PORT) -> None:
        try:
            with (
                socket.create_connection((machine.address, port), REQUEST_SECONDS_MAX) as plain,
                self._context.wrap_socket(plain) as connection,
            ):
                connection.sendall(b"AMQP\x00\x00\x09\x01")
                if not connection.recv(1):
                    raise Unavailable(f"the broker on {machine.name} closes connections")
        except ConnectionRefusedError as error:
            raise Refused(f"the broker on {machine.name}: {error}") from error
        except OSError as error:
            raise Unavailable(f"the broker on {machine.name}: {error}") from error
