"""The scripts that start etcd and Patroni, with releases and interpreters that Debian does not have."""

import subprocess
import sys
import tempfile
import unittest
import venv
from pathlib import Path

from shell import ROOT

OLD_NAME, NEW_NAME = "ETCD_EXPERIMENTAL_PEER_SKIP_CLIENT_SAN_VERIFICATION", "ETCD_PEER_SKIP_CLIENT_SAN_VERIFICATION"
PATRONI = (sys.executable, "-S", ROOT / "deploy/containers/patroni/quorate-patroni")  # -S hides an installed Patroni


class Launchers(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def install(self, name: str, text: str) -> None:
        (self.directory / name).write_text(text)
        (self.directory / name).chmod(0o755)

    def launch(self, *command: str | Path) -> str:
        environment = {"PATH": f"{self.directory}:/usr/bin:/bin", OLD_NAME: "true"}
        return subprocess.check_output(command, env=environment, stderr=subprocess.STDOUT, text=True, timeout=120)

    def test_etcd_gets_only_the_name_that_its_release_knows(self) -> None:
        for release, name in ("3.4.23", OLD_NAME), ("3.6.6", OLD_NAME), ("3.7.1", NEW_NAME), ("3.10.0", NEW_NAME):
            self.install("etcd", f'#!/bin/sh\nif [ "$1" = --version ]; then echo etcd Version: {release}; else env | grep ^ETCD; fi')

            self.assertEqual(f"{name}=true\n", self.launch(ROOT / "deploy/package/quorate-etcd"))

    def test_patroni_is_looked_for_in_its_own_python(self) -> None:
        venv.create(self.directory, symlinks=True)
        self.install("patroni", f"#! {self.directory}/bin/python3 -s\n")
        without_modules = self.launch(*PATRONI, "--check")
        (package := next(self.directory.glob("lib/*/site-packages")) / "patroni").mkdir()
        (package / "version.py").write_text("__version__ = '9.0.0'")

        self.assertRegex(without_modules, "^unknown\ncannot find")
        self.assertRegex(self.launch(*PATRONI, "--check"), "^9.0.0\ncannot adapt")

    def test_a_patroni_that_cannot_be_adapted_runs_with_a_warning(self) -> None:
        self.install("patroni", '#!/bin/sh\necho "started $1"')

        self.assertRegex(self.launch(*PATRONI, "a file"), "runs unchanged\nstarted a file")
