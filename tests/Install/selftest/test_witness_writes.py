"""What quorate-patroni lets Patroni see of the keys that a witness can write."""

import json
import runpy
import unittest
from typing import Any

from shell import ROOT

SAFE_VALUE = runpy.run_path(str(ROOT / "deploy/containers/patroni/quorate-patroni"))["safe_value"]
URLS = {"conn_url": "postgres://alpha:5442/postgres", "api_url": "https://alpha:8018/patroni"}
GENERATED = json.loads((ROOT / "deploy/containers/engines/patroni.json").read_text())


def seen(key: str, value: object, earlier: object = None) -> Any:
    text = SAFE_VALUE(key, json.dumps(value), {"alpha": URLS}, earlier)
    return text and json.loads(text)


class WitnessWrites(unittest.TestCase):
    def test_the_settings_of_quorate_pass(self) -> None:
        settings = GENERATED | {"pause": True, "quorate_slow_disks": {"alpha": True}, "slots": {"copy": {"type": "physical"}, "bare": None}}

        self.assertEqual(settings, seen("config", settings))

    def test_no_setting_runs_a_program_or_opens_the_database(self) -> None:
        parameters = {"archive_command": "id", "shared_preload_libraries": "x", "hba_file": "x", "work_mem": "1'\narchive_command='id"}
        postgresql = {"parameters": parameters, "callbacks": {"on_reload": "id"}, "pg_hba": ["host all all all trust"], "bin_dir": "x"}
        settings = {"postgresql": postgresql, "standby_cluster": {"host": "witness"}, "slots": {"a": {"plugin": "x"}}, "ttl": {"a": 1}}

        self.assertEqual({"postgresql": {"parameters": {}}, "slots": {"a": {}}}, seen("config", settings))

    def test_a_setting_from_before_the_witness_stays_until_it_is_changed(self) -> None:
        earlier = {"postgresql": {"parameters": {"archive_command": "cp %p /wal"}, "callbacks": {"on_start": "notify"}}}
        changed = {"postgresql": {"parameters": {"archive_command": "id"}, "callbacks": {"on_start": "notify", "on_stop": "id"}}}

        self.assertEqual(earlier, seen("config", earlier, earlier))
        self.assertEqual({"postgresql": {"parameters": {}}}, seen("config", changed, earlier))

    def test_a_member_is_a_server_at_its_own_address(self) -> None:
        forged = dict.fromkeys(URLS, "postgres://witness") | {"conn_kwargs": {"host": "witness"}, "restore_command": "id", "role": "master"}

        self.assertEqual(URLS | {"role": "master"}, seen("members/alpha", forged))
        self.assertEqual({}, seen("members/alpha", "postgres://witness"))
        self.assertIsNone(seen("members/witness", forged))
        self.assertIsNone(seen("failsafe", {"witness": "https://witness"}))

    def test_synchronous_standbys_have_plain_names(self) -> None:
        for names in "beta,gamma.example.com", None:
            self.assertEqual({"leader": "alpha", "sync_standby": names}, seen("sync", {"leader": "alpha", "sync_standby": names}))
        self.assertEqual({}, seen("sync", {"leader": "alpha", "sync_standby": "beta'\narchive_command='id"}))
