"""Clients of the replicated databases in the clone stories. They speak the wire protocols, so that the host needs no driver."""

import base64
import hashlib
import hmac
import socket
import struct
import threading
import time
from abc import ABC, abstractmethod
from itertools import count, groupby, pairwise

from layout import ADDRESSES, SUBNET

INTERVAL_SECONDS = 0.1
TIMEOUT_SECONDS = 1
SASL_BEGIN, SASL_CONTINUE = 10, 11


class Database(ABC):
    clone: str
    address: str
    port: int

    @abstractmethod
    def write(self, number: int) -> None:
        """Writes through the floating address. Raises OSError unless the write is acknowledged."""

    @abstractmethod
    def is_writable(self, host: str) -> bool: ...

    @abstractmethod
    def numbers(self, host: str) -> set[int]: ...


class Postgres(Database):
    clone, address, port = "ledger", f"{SUBNET}.51", 5440
    password = ""

    def write(self, number: int) -> None:
        self.query(self.address, f"INSERT INTO rows VALUES ({number})")

    def is_writable(self, host: str) -> bool:
        return self.query(host, "SELECT pg_is_in_recovery()") == ["f"]

    def numbers(self, host: str) -> set[int]:
        return {int(row) for row in self.query(host, "SELECT number FROM rows")}

    def query(self, host: str, text: str) -> list[str]:
        with socket.create_connection((host, self.port), TIMEOUT_SECONDS) as connection, connection.makefile("rb") as reader:
            def send(kind: bytes, body: bytes) -> None:
                connection.sendall(kind + struct.pack("!i", len(body) + 4) + body)

            send(b"", b"\0\3\0\0user\0postgres\0\0")
            rows, ready = [], 0
            while ready < 2:
                if len(head := reader.read(5)) < 5:
                    raise OSError("the server closed the connection")
                kind, body = head[:1], reader.read(struct.unpack("!i", head[1:])[0] - 4)
                if kind == b"E" or (kind == b"N" and ready):  # a warning can say that the commit was not replicated
                    raise OSError(body.decode(errors="replace"))
                if kind == b"R" and (response := _scram_response(body, self.password)):
                    send(b"p", response)
                if kind == b"Z" and not ready:
                    send(b"Q", text.encode() + b"\0")
                rows += [body[6:].decode()] if kind == b"D" else []
                ready += kind == b"Z"
            return rows


def _scram_response(request: bytes, password: str) -> bytes | None:
    """The client's two messages of SCRAM-SHA-256 (RFC 5802). It does not verify the server."""
    step, first, challenge = int.from_bytes(request[:4], "big"), b"n=,r=quorate", request[4:]
    if step == SASL_BEGIN:
        return b"SCRAM-SHA-256\0" + struct.pack("!i", len(first) + 3) + b"n,," + first
    if step != SASL_CONTINUE:
        return None
    nonce, salt, rounds = (field[2:] for field in challenge.split(b","))
    key = hmac.digest(hashlib.pbkdf2_hmac("sha256", password.encode(), base64.b64decode(salt), int(rounds)), b"Client Key", "sha256")
    final = b"c=biws,r=" + nonce
    signature = hmac.digest(hashlib.sha256(key).digest(), b",".join((first, challenge, final)), "sha256")
    return final + b",p=" + base64.b64encode(bytes(left ^ right for left, right in zip(key, signature, strict=True)))


class SecondPostgres(Postgres):
    clone, address, port = "orders", f"{SUBNET}.53", 5441


class MariaDb(Database):
    clone, address, port = "shop", f"{SUBNET}.54", 3306

    def write(self, number: int) -> None:
        self._query(self.address, f"INSERT INTO shop.numbers VALUES ({number})")

    def is_writable(self, host: str) -> bool:
        return self._query(host, "SELECT @@read_only") == ["0"]

    def numbers(self, host: str) -> set[int]:
        return {int(row) for row in self._query(host, "SELECT number FROM shop.numbers")}

    def _query(self, host: str, text: str) -> list[str]:
        """For at most one column, as a user without a password."""
        with socket.create_connection((host, self.port), TIMEOUT_SECONDS) as connection, connection.makefile("rb") as reader:
            def receive() -> bytes:
                if (body := reader.read(int.from_bytes(reader.read(4)[:3], "little")))[:1] in (b"", b"\xff"):
                    raise OSError(body.decode(errors="replace"))
                return body

            receive()
            for sequence, body in (1, struct.pack("<IIB23x", 0x8201, 1 << 20, 33) + b"client\0\0"), (0, b"\3" + text.encode()):
                connection.sendall(struct.pack("<I", len(body) | sequence << 24) + body)
                has_rows = receive()[0] != 0
            rows, ends = [], 0
            while has_rows and ends < 2:
                is_end = (packet := receive())[0] == 0xFE
                rows += [packet[1:].decode()] if ends and not is_end else []
                ends += is_end
            return rows


class Redis(Database):
    clone, address, port = "cache", f"{SUBNET}.52", 6379

    def write(self, number: int) -> None:
        self._command(self.address, f"SADD rows {number}")

    def is_writable(self, host: str) -> bool:
        return "master" in self._command(host, "ROLE")

    def numbers(self, host: str) -> set[int]:
        return {int(line) for line in self._command(host, "SMEMBERS rows") if line.isdigit()}

    def _command(self, host: str, text: str) -> list[str]:
        with socket.create_connection((host, self.port), TIMEOUT_SECONDS) as connection, connection.makefile() as reader:
            connection.sendall(f"{text}\r\nQUIT\r\n".encode())
            lines = reader.read().split()
        if len(lines) < 2 or lines[0].startswith("-"):
            raise OSError(" ".join(lines))
        return lines


class Load:
    """Writes every 100 ms, and asks each machine as often whether it is writable."""

    def __init__(self, database: Database) -> None:
        self.acknowledged: dict[int, float] = {}
        self._database, self._is_over = database, threading.Event()
        self._writable: list[tuple[float, str]] = []
        self._threads = [threading.Thread(target=self._write, daemon=True)]
        self._threads += [threading.Thread(target=self._watch, args=(name,), daemon=True) for name in ADDRESSES]
        for thread in self._threads:
            thread.start()

    def stop(self) -> None:
        self._is_over.set()
        for thread in self._threads:
            thread.join()

    def longest_pause(self) -> float:
        return max(later - earlier for earlier, later in pairwise(self.acknowledged.values()))

    def primaries(self) -> list[str]:
        """The writable machines in the order of time. Two at once would alternate."""
        return [name for name, _ in groupby(name for _, name in sorted(self._writable))]

    def has_overlap(self) -> bool:
        """True if a machine was writable again within a second after another had been."""
        runs = [list(group) for _, group in groupby(sorted(self._writable), lambda seen: seen[1])]
        return any(before[0][1] == after[0][1] and after[0][0] - before[-1][0] < 1 for before, after in zip(runs, runs[2:], strict=False))

    def _write(self) -> None:
        numbers = count(time.time_ns() // 1_000_000)
        while not self._is_over.wait(INTERVAL_SECONDS):
            try:
                self._database.write(number := next(numbers))
                self.acknowledged[number] = time.monotonic()
            except OSError:
                continue

    def _watch(self, name: str) -> None:
        while not self._is_over.wait(INTERVAL_SECONDS):
            try:
                if self._database.is_writable(ADDRESSES[name]):
                    self._writable.append((time.monotonic(), name))
            except OSError:
                continue
