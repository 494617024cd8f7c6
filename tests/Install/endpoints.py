"""The alert webhook, and the HTTP server that it shares with the fence device."""

import json
import socket
import ssl
import sys
import threading
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from layout import GATEWAY, WEBHOOK_PORT

Responder = Callable[[str, bytes], tuple[int, object]]


class Webhook:
    def __init__(self) -> None:
        self.alerts: list[dict[str, Any]] = []
        self.close = serve(GATEWAY, WEBHOOK_PORT, self._respond)

    def _respond(self, _: str, body: bytes) -> tuple[int, object]:
        self.alerts.append(json.loads(body))
        return 200, {}


class _Server(ThreadingHTTPServer):
    def __init__(self, address: tuple[str, int], handler: type[BaseHTTPRequestHandler]) -> None:
        self.address_family = socket.AF_INET6 if ":" in address[0] else socket.AF_INET
        super().__init__(address, handler)

    def handle_error(self, request: Any, client_address: Any) -> None:
        # Faults break connections all the time.
        if not isinstance(sys.exception(), OSError):
            super().handle_error(request, client_address)


def serve(address: str, port: int, respond: Responder, context: ssl.SSLContext | None = None) -> Callable[[], None]:
    """Returns a function that stops the server."""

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

    server = _Server((address, port), Handler)
    if context:
        server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    threading.Thread(target=server.serve_forever, daemon=True).start()

    def close() -> None:
        server.shutdown()
        server.server_close()

    return close
