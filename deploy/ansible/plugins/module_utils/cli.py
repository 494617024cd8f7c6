"""Runs the quorate command for a module. Secrets go to its standard input or its environment, never into its arguments."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from .machine import Machine

EXECUTABLE_OPTIONS: dict[str, Any] = {"executable": {"type": "path", "default": "quorate"}}
API_OPTIONS: dict[str, Any] = {
    **EXECUTABLE_OPTIONS,
    "api": {"type": "list", "elements": "str"},
    "token": {"type": "str", "no_log": True},
    "ca_path": {"type": "path"},
}
RESPONSE_SECONDS_MAX = 120
TIMEOUT_SECONDS_MAX = 3600


class Failure(Exception):
    """Fails the task with this message. `details` are added to its result."""

    def __init__(self, message: str, **details: object) -> None:
        super().__init__(message)
        self.details = details


@dataclass(frozen=True)
class Output:
    status: int
    stdout: str
    stderr: str

    def document(self) -> dict[str, Any]:
        """The JSON object on standard output; empty if there is none."""
        try:
            document = json.loads(self.stdout)
        except ValueError:
            return {}
        return document if isinstance(document, dict) else {}

    def require_success(self) -> dict[str, Any]:
        """Returns the JSON object, or raises the command's message."""
        document = self.document()
        if self.status == 0 and document:
            return document
        lines = [document.get("detail"), *(document.get("reasons") or []), self.stderr.strip()]
        message = "\n".join(line for line in lines if line)
        raise Failure(message or f"quorate exited with {self.status} and printed no result", rc=self.status)


class Cli:
    def __init__(self, parameters: Mapping[str, Any]) -> None:
        self._executable = parameters["executable"]
        settings = {
            "QUORATE_API": ",".join(parameters.get("api") or []),
            "QUORATE_TOKEN": parameters.get("token"),
            "SSL_CERT_FILE": parameters.get("ca_path"),
        }
        self._environment = {**os.environ, **{name: value for name, value in settings.items() if value}}

    def is_installed(self) -> bool:
        return shutil.which(self._executable) is not None

    def has_cluster(self) -> bool:
        return bool(self._environment.get("QUORATE_API")) or Machine.read().is_complete

    def run(self, *arguments: str, stdin: str = "", seconds: float = 0) -> Output:
        """`seconds` is the time for which the command itself may wait."""
        seconds += RESPONSE_SECONDS_MAX
        try:
            # In another directory, the command could find a lab and prefer it to this machine's cluster.
            process = subprocess.run(
                [self._executable, *arguments], input=stdin, capture_output=True, encoding="utf-8", errors="replace", cwd="/",
                env=self._environment, timeout=seconds,
            )
        except subprocess.TimeoutExpired:
            raise Failure(f"quorate {arguments[0]} did not finish within {seconds:.0f} s; run the task again") from None
        except OSError as error:
            raise Failure(f"cannot run {self._executable}: {error.strerror}. Install Quorate, or set the option executable") from None
        return Output(process.returncode, process.stdout, process.stderr)


def timeout_of(parameters: Mapping[str, Any]) -> int:
    seconds: int = parameters["timeout"]
    if not 1 <= seconds <= TIMEOUT_SECONDS_MAX:
        raise Failure(f"timeout must be 1 to {TIMEOUT_SECONDS_MAX} seconds")
    return seconds


def run_module(module: Any, action: Callable[[Any, dict[str, Any]], None]) -> None:
    """Ends an AnsibleModule with the result that `action` fills in. A failed task thus still reports what it has changed."""
    result: dict[str, Any] = {"changed": False}
    try:
        action(module, result)
    except Failure as failure:
        module.fail_json(msg=str(failure), **result, **failure.details)
    except OSError as error:
        module.fail_json(msg=f"{error}{'' if os.geteuid() == 0 else '. Use become: true'}", **result)
    module.exit_json(**result)
