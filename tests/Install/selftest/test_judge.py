"""The judge's rules, on records that are written by hand or by the real agents."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from client import compare
from process_storm import history_violations
from shell import ROOT
from witness import Witness


class Records(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def violations(self, *events, touched=("alpha", "beta")):
        for at, event in enumerate(events):
            with (self.directory / ("alive.web" if event.endswith("alive") else "witness")).open("a") as file:
                file.write(f"{at} {event} web\n")
        return [violation.split(":")[0] for violation in Witness(self.directory).read(touched, ())]

    def test_a_stop_before_the_next_start_is_in_order(self):
        self.assertEqual([], self.violations("alpha start", "alpha alive", "alpha stop", "beta starting", "beta start", "beta alive"))

    def test_so_is_an_owner_that_falls_silent(self):
        self.assertEqual([], self.violations("alpha start", "alpha alive", "beta start", "beta alive", "alpha start", "alpha alive"))

    def test_life_after_another_start_is_a_second_owner(self):
        self.assertEqual(["two owners"], self.violations("alpha start", "beta start", "alpha alive"))

    def test_so_is_life_after_another_start_has_begun(self):
        self.assertEqual(["two owners"], self.violations("alpha start", "beta starting", "alpha alive", "beta start"))

    def test_so_is_a_stop_after_another_start_has_begun(self):
        self.assertEqual(["two owners"], self.violations("alpha start", "beta starting", "alpha stop", "beta start"))

    def test_so_is_a_start_that_meets_the_lock(self):
        self.assertEqual(["two owners"], self.violations("alpha start", "beta refused"))

    def test_a_stop_on_an_untouched_machine_is_needless(self):
        self.assertEqual(["needless stop"], self.violations("alpha start", "alpha stop", touched=("beta",)))

    def test_a_service_without_a_recent_record_runs_nowhere(self):
        self.violations("alpha start", "alpha alive")
        witness = Witness(self.directory)

        witness.read((), ())

        self.assertIsNone(witness.node_of("web"))

    def test_the_replica_agent_records_a_second_primary(self):
        def act(node, action):
            variables = {"CRM_meta_on_node": node, "name": "db", "directory": str(self.directory), "lock_wait": "0"}
            environment = {f"OCF_RESKEY_{name}": value for name, value in variables.items()} | {"PATH": f"{self.directory}:{os.defpath}"}
            return subprocess.run([self.directory / "Replica", action], env=environment, capture_output=True).returncode

        for agent in (*(ROOT / "tests/Install/agents").iterdir(), ROOT / "examples/agents/quorate/Witness"):
            shutil.copy(agent, self.directory)
        (self.directory / "crm_master").symlink_to("/bin/true")
        for node in "alpha", "beta":
            self.addCleanup(act, node, "stop")
            act(node, "start")

        self.assertEqual([0, 0, 0], [act("alpha", "promote"), act("alpha", "demote"), act("beta", "promote")])
        self.assertEqual([], self.violations())
        self.assertEqual(1, act("alpha", "promote"))
        self.assertIn("two owners", self.violations())


class Commands(unittest.TestCase):
    def test_lost_repeated_and_unanswered_ones_are_told_apart(self):
        acknowledged = {"done": 0, "accepted": None, "gone": 0, "changed": 0, "twice": 0, "open": None}
        stored = [("done", 0), ("accepted", -1), ("changed", -1), ("twice", 0), ("twice", 0), ("open", None)]

        found = compare(acknowledged, [{"requestId": key, "code": code} for key, code in stored])

        self.assertEqual((["gone", "changed"], ["twice"], ["open"]), found)


class Histories(unittest.TestCase):
    def test_an_epoch_never_goes_back_and_an_owner_stops_first(self):
        first = {"epoch": 2, "to": "started", "owner": "alpha"}
        for change, count in ({"epoch": 3, "to": "stopping"}, 0), ({"epoch": 1}, 1), ({"to": "starting", "owner": "beta"}, 1):
            self.assertEqual(count, len(list(history_violations([first, first | change]))), change)
