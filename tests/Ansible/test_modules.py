import importlib
import json
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

from plugins.module_utils.cli import Cli, Failure, Output
from plugins.module_utils.machine import Machine
from plugins.modules import machine

MODULES = ("config", "machine", "machine_info", "service")


def documentation(*arguments: str) -> Any:
    return json.loads(subprocess.run(["ansible-doc", "--json", *arguments], stdout=subprocess.PIPE, check=True, timeout=120).stdout)


class When_the_collection_is_documented(unittest.TestCase):
    def test_the_options_are_those_that_each_module_accepts(self) -> None:
        def essentials(options: dict[str, Any]) -> dict[str, Any]:
            return {name: [option.get(key) for key in ("type", "default", "choices", "required")] for name, option in options.items()}

        pages = documentation(*(f"quorate.cluster.{name}" for name in MODULES))

        for name in MODULES:
            accepted = getattr(importlib.import_module(f"plugins.modules.{name}"), "OPTIONS", {})
            self.assertEqual(essentials(accepted), essentials(pages[f"quorate.cluster.{name}"]["doc"].get("options", {})))

    def test_the_manual_has_every_variable_of_the_role(self) -> None:
        role = documentation("--type", "role", "quorate.cluster.node")["quorate.cluster.node"]
        manual = Path("docs/ansible.md").read_text()

        self.assertEqual([], [name for name in role["entry_points"]["main"]["options"] if f"`{name}`" not in manual])


class When_a_command_fails(unittest.TestCase):
    def test_the_failure_has_its_message(self) -> None:
        for output in (Output(1, '{"code": -11, "reasons": ["it is frozen"]}', ""), Output(3, "", "it is frozen\n")):
            with self.assertRaisesRegex(Failure, "^it is frozen$"):
                output.require_success()

    def test_output_that_is_not_JSON_is_no_success(self) -> None:
        with self.assertRaises(Failure):
            Output(0, "done", "").require_success()

    def test_a_missing_program_is_named(self) -> None:
        with self.assertRaisesRegex(Failure, "cannot run /nonexistent/quorate"):
            Cli({"executable": "/nonexistent/quorate"}).run("status")


class When_a_machine_is_set_up(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_passwords_are_passed_in_files(self) -> None:
        secrets = {name: f"PLANTED {name}" for name in ("config", "database", "broker", "management")}
        parameters: dict[str, Any] = {**dict.fromkeys(machine.OPTIONS), "node": "a", "nodes": ["a", "b"], **secrets}

        options = dict(option[2:].split("=") for option in machine.init_options(parameters, self.directory))

        self.assertEqual("a", options.pop("node"))
        self.assertEqual(secrets, {name: Path(path).read_text() for name, path in options.items()})

    def test_only_a_witness_joins_with_its_option(self) -> None:
        parameters = {"executable": "echo", "action": "join", "node": "c", "token": "PLANTED", "adopt": True, "replace": False}

        commands = [machine.run_command({**parameters, "witness": witness}, Machine(), 1).stdout for witness in (True, False)]

        self.assertEqual(["join - --node=c --witness\n", "join - --node=c --adopt\n"], commands)

    def test_a_witness_cannot_run_init(self) -> None:
        with self.assertRaisesRegex(Failure, "a witness cannot create a cluster"):
            machine.run_command({"executable": "echo", "action": "init", "adopt": False, "witness": True}, Machine(), 1)

    def test_the_record_tells_servers_from_the_witness(self) -> None:
        members = [{"name": "a"}, {"name": "b", "sponsor": "a"}, {"name": "c", "sponsor": "a"}]
        record: dict[str, Any] = {"name": "shop", "authority": "", "servers": ["a", "b"], "members": members}
        pair, witnessed = {**record, "members": members[:2], "isPair": True}, {**record, "witness": "c"}
        for node, cluster, expected in (("b", pair, (True, False)), ("b", witnessed, (True, False)), ("c", witnessed, (False, True))):
            with self.subTest(node=node, cluster=cluster):
                (self.directory / "cluster.json").write_text(json.dumps(cluster))
                (self.directory / "machine.json").write_text(json.dumps({"node": node}))

                found = Machine.read(self.directory)

                self.assertEqual(expected, (found.is_server, found.is_witness))

    def test_a_damaged_file_does_not_look_like_a_blank_machine(self) -> None:
        (self.directory / "machine.json").write_text('{"secret": "PLANTED')

        with self.assertRaisesRegex(OSError, "machine.json is damaged; restore it from a backup$"):
            Machine.read(self.directory)
