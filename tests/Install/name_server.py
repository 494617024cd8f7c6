"""The only source of the machines' addresses."""

import contextlib
import socket
import struct
import threading
from typing import Literal

from layout import ADDRESSES, DOMAIN, FAMILY, GATEWAY, IS_IPV6

Mode = Literal["up", "silent", "servfail"]
HEADER_BYTES = 12
ADDRESS_TYPE = 28 if IS_IPV6 else 1  # AAAA or A
NOERROR, SERVFAIL, NXDOMAIN = 0, 2, 3


class NameServer:
    def __init__(self) -> None:
        self.mode: Mode = "up"
        self._socket = socket.socket(FAMILY, socket.SOCK_DGRAM)
        self._socket.bind((GATEWAY, 53))
        self._thread = threading.Thread(target=self._serve, daemon=True)
        self._thread.start()

    def close(self) -> None:
        with contextlib.suppress(OSError):  # it fails without a peer, but still ends recvfrom
            self._socket.shutdown(socket.SHUT_RD)
        self._thread.join()
        self._socket.close()

    def _serve(self) -> None:
        while True:
            query, sender = self._socket.recvfrom(4096)
            if sender is None:
                return
            if self.mode != "silent":
                with contextlib.suppress(OSError, IndexError, struct.error):
                    self._socket.sendto(_response(query, self.mode == "servfail"), sender)


def _response(query: bytes, is_failing: bool) -> bytes:
    labels, offset = [], HEADER_BYTES
    while length := query[offset]:
        labels.append(query[offset + 1 : offset + 1 + length].decode("latin-1").lower())
        offset += 1 + length
    (kind,) = struct.unpack_from("!H", query, offset + 1)
    address = ADDRESSES.get(".".join(labels).removesuffix(f".{DOMAIN}"))
    code = SERVFAIL if is_failing else NOERROR if address else NXDOMAIN
    answer = b""
    if address and code == NOERROR and kind == ADDRESS_TYPE:
        packed = socket.inet_pton(FAMILY, address)
        answer = struct.pack("!HHHIH", 0xC000 | HEADER_BYTES, ADDRESS_TYPE, 1, 0, len(packed)) + packed
    return query[:2] + struct.pack("!5H", 0x8580 | code, 1, bool(answer), 0, 0) + query[HEADER_BYTES : offset + 5] + answer
