"""Runs ansible-playbook against the machines, with the collection installed from its archive."""

import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from layout import PROJECT
from shell import OUTPUT, ROOT, Failure, run, say

SOURCES = ROOT / "tests/Install/ansible"
DIRECTORY = OUTPUT / "ansible"
RUN_SECONDS_MAX = 1200
JOIN_TOKEN = re.compile(r"[\w.-]+:\d{10}:[\w-]{43}:[\w-]{43}")
RECAP = re.compile(r"^(\S+) +: ok=\d+ +changed=(\d+) ", re.MULTILINE)


def ansible_settings(directory: Path) -> dict[str, str]:
    return {
        "LC_ALL": "C.UTF-8",
        "ANSIBLE_HOME": str(directory / "home"),
        "ANSIBLE_COLLECTIONS_PATH": str(directory / "collections"),
        "ANSIBLE_COLLECTIONS_SCAN_SYS_PATH": "false",
        "ANSIBLE_NOCOLOR": "true",
        "ANSIBLE_PIPELINING": "true",
        "ANSIBLE_PYTHON_INTERPRETER": "/usr/bin/python3",
        "ANSIBLE_SSH_EXECUTABLE": str(SOURCES / "ssh"),
        "ANSIBLE_SSH_TRANSFER_METHOD": "piped",
        "QUORATE_INSTALL_PROJECT": PROJECT,
        "QUORATE_SSH_LOG": str(directory / "ssh.log"),
    }


@dataclass(frozen=True)
class Run:
    has_passed: bool
    was_interrupted: bool
    log: Path
    text: str

    def changed_tasks(self) -> dict[str, set[str]]:
        """The hosts that each task has changed, by the task's name."""
        tasks = re.findall(r"^TASK \[(?:[\w.]+ : )?(.*?)\](.*?)(?=^TASK \[|\Z)", self.text, re.MULTILINE | re.DOTALL)
        changed = {name: set(re.findall(r"^changed: \[([\w.-]+)", body, re.MULTILINE)) for name, body in tasks}
        return {name: hosts for name, hosts in changed.items() if hosts}

    def expect_changes(self, expected: dict[str, set[str]]) -> None:
        counted = sum(int(count) for _, count in RECAP.findall(self.text))
        if not self.has_passed:
            raise Failure(f"the playbook failed; see {self.log}\n{self.text[-3000:]}")
        if self.changed_tasks() != expected or counted != sum(map(len, expected.values())):
            raise Failure(f"the playbook reported {counted} changes, {self.changed_tasks()}, instead of {expected}; see {self.log}")

    def expect_text(self, *patterns: str, has_passed: bool = True) -> None:
        if self.has_passed != has_passed:
            raise Failure(f"the playbook {'passed' if self.has_passed else 'failed'}; see {self.log}\n{self.text[-3000:]}")
        for pattern in patterns:
            if not re.search(pattern, self.text, re.MULTILINE):
                raise Failure(f"{self.log} lacks {pattern}")


class Controller:
    """Fails a run whose most verbose output, or whose commands on the machines, contain a join token or one of the `secrets`."""

    def __init__(self, variables: dict[str, object], secrets: Sequence[str]) -> None:
        self._variables = variables
        self._secrets = secrets
        self._runs = 0
        shutil.rmtree(DIRECTORY, ignore_errors=True)
        archive = run(ROOT / "scripts/package", DIRECTORY, "--format", "ansible").strip()
        self._settings = ansible_settings(DIRECTORY)
        environment = ("env", *(f"{name}={value}" for name, value in self._settings.items()))
        run(*environment, "ansible-galaxy", "collection", "install", "--offline", archive)
        say(run(*environment, "ansible-playbook", "--version").splitlines()[0])

    def play(
        self, title: str, hosts: Sequence[str], *options: str, playbook: str = "site.yml", until: Callable[[], bool] = lambda: False,
        **variables: object,
    ) -> Run:
        """The run is killed once `until` returns true."""
        self._runs += 1
        inventory, log, began = DIRECTORY / "inventory.json", DIRECTORY / f"{self._runs}.log", time.monotonic()
        inventory.write_text(json.dumps({"quorate": {"hosts": dict.fromkeys(hosts), "vars": self._variables | variables}}))
        command = ["ansible-playbook", "-vvv", "--diff", "--inventory", str(inventory), *options, str(SOURCES / playbook)]
        with log.open("w") as file:
            process = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=file, stderr=file, env=os.environ | self._settings, start_new_session=True)
        was_interrupted = False
        try:
            while process.poll() is None and not (was_interrupted := until()):
                if time.monotonic() - began > RUN_SECONDS_MAX:
                    raise Failure(f"{title}: not finished within {RUN_SECONDS_MAX} s; see {log}")
                time.sleep(0.2)
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
        result = Run(process.wait() == 0, was_interrupted, log, log.read_text())
        say(f"{title}: {time.monotonic() - began:.0f} s, changed: {', '.join(result.changed_tasks()) or 'nothing'}")
        self.expect_no_secret(str(log), result.text)
        self.expect_no_secret("a command on a machine", (DIRECTORY / "ssh.log").read_text())
        return result

    def expect_no_secret(self, place: str, text: str) -> None:
        if JOIN_TOKEN.search(text) or any(secret in text for secret in self._secrets):
            raise Failure(f"{place} contains a join token or a fence password")
