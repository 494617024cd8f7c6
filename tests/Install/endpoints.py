"""The fence device and the alert webhook, on the test network's gateway."""

import json
import re
import ssl
import sys
import threading
from collections.abc import Callable, Mapping
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from layout import FENCE_PORT, GATEWAY, STATE, WEBHOOK_PORT
from machine import Machine
from shell import run, say

Responder = Callable[[str, bytes], tuple[int, object]]


class FenceDevice:
    """The part of Docker's API that fence_docker uses, for the test's machines only."""

    def __init__(self, machines: Mapping[str, Machine]) -> None:
        self.switched_off: list[str] = []
        self._machines = machines
        certificate = STATE / "fence.pem"
        run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=fence",
            "-keyout", certificate, "-out", certificate)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate)
        _serve(FENCE_PORT, self._respond, context)

    def _respond(self, path: str, _: bytes) -> tuple[int, object]:
        if "/containers/json" in path:
            return 200, [{"Id": name, "Names": [f"/{name}"], "Status": "Up" if machine.is_switched_on else "Exited"}
                         for name, machine in self._machines.items()]
        match = re.fullmatch(r"/v[\d.]+/containers/(\w+)/(json|kill|start)", path)
        if not match or match[1] not in self._machines:
            return 404, {}
        machine = self._machines[match[1]]
        if match[2] == "kill":
            say(f"  the fence device switches {machine.name} off")
            self.switched_off.append(machine.name)
            machine.switch_off()
        elif match[2] == "start":
            machine.switch_on()
        return 200, {"State": {"Running": machine.is_switched_on}}


class Webhook:
    def __init__(self) -> None:
        self.alerts: list[dict[str, Any]] = []
        _serve(WEBHOOK_PORT, self._respond)

    def _respond(self, _: str, body: bytes) -> tuple[int, object]:
        self.alerts.append(json.loads(body))
        return 200, {}


class _Server(ThreadingHTTPServer):
    def handle_error(self, request: Any, client_address: Any) -> None:
        # Faults break connections all the time.
        if not isinstance(sys.exception(), OSError):
            super().handle_error(request, client_address)


def _serve(port: int, respond: Responder, context: ssl.SSLContext | None = None) -> None:
    class Handler(BaseHTTPRequestHandler):
        timeout = 30

        def do_GET(self) -> None:
            status, content = respond(self.path, self._body())
            body = json.dumps(content).encode()
            self.send_response(status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def do_POST(self) -> None:
            self.do_GET()

        def log_message(self, format: str, *args: Any) -> None:
            pass

        def _body(self) -> bytes:
            if self.headers.get("Transfer-Encoding") != "chunked":
                return self.rfile.read(int(self.headers.get("Content-Length", 0)))
            body = b""
            while size := int(self.rfile.readline(), 16):
                body += self.rfile.read(size + 2)[:size]
            self.rfile.readline()
            return body

    server = _Server((GATEWAY, port), Handler)
    if context:
        server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    threading.Thread(target=server.serve_forever, daemon=True).start()
