"""The list of stories, the identity of a build, and the results of runs of real commands."""

import contextlib
import io
import itertools
import signal
import tempfile
import unittest
from argparse import Namespace
from pathlib import Path
from random import Random

from builds import build_id
from catalogue import CATALOGUE
from incidents import INCIDENTS, families_of
from layout import THREE
from lender import Lender
from player import play_all
from release import select
from results import Results
from shell import ROOT, Failure, run
from storm import shuffled_kinds
from story import Suite


class Catalogue(unittest.TestCase):
    def test_each_story_has_its_own_name_and_existing_areas(self):
        self.assertEqual(len(CATALOGUE), len({story.name for story in CATALOGUE}))
        self.assertEqual([], [area for story in CATALOGUE for area in story.areas if not (ROOT / area).exists()])

    def test_every_incident_is_listed(self):
        self.assertEqual(set(), set(INCIDENTS) - {story.title for story in CATALOGUE})

    def test_ci_loses_a_machine_of_three_servers_and_of_a_pair(self):
        self.assertEqual(["three/power-loss", "pair/power-loss"], [story.name for story in select(["power-loss"]) if story.tier == "ci"])

    def test_name_layout_and_area_narrow_the_selection(self):
        stories = select(["broken-a*", "rotation"], "pair", ["libraries/fencing/core/"])

        self.assertEqual(["pair/broken-agent"], [story.name for story in stories])

    def test_a_file_that_no_story_declares_selects_all(self):
        self.assertEqual(CATALOGUE, select(areas=["Directory.Packages.props"]))

    def test_a_misspelled_or_empty_selection_is_an_error(self):
        for arguments in (["cut", "cutt"],), ([], None, ["services/qourum"]), (["cold-start"], "three"):
            self.assertRaises(Failure, select, *arguments)

    def test_a_seed_repeats_a_storm_that_draws_every_fault(self):
        first, second = (list(itertools.islice(shuffled_kinds(Random(7), THREE), 400)) for _ in range(2))

        self.assertEqual(first, second)
        self.assertLessEqual(set(itertools.chain(*families_of(THREE))), set(first))


class Runs(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.results = Results(self.directory / "first")
        self.enterContext(contextlib.redirect_stdout(io.StringIO()))

    def play(self, **commands):
        play_all([Suite(title, command, (), 1) for title, command in commands.items()], Lender(Namespace()), self.results)

    def test_a_run_continues_after_a_failure_and_keeps_its_output(self):
        self.play(bad="echo the cause; false", good="true")

        table = self.results.table(["suite/bad", "suite/good", "suite/other"])

        self.assertRegex(table, r"suite/bad +FAILED .*the cause\n.*\n1 passed, 1 failed, 1 not run$")
        self.assertIn("the cause", next(self.directory.glob("first/suite/bad/*/transcript")).read_text())

    def test_an_interrupted_story_has_no_result(self):
        self.addCleanup(signal.signal, signal.SIGUSR1, signal.signal(signal.SIGUSR1, signal.default_int_handler))

        with self.assertRaises(KeyboardInterrupt):
            self.play(good="true", slow="seq 20000; kill -USR1 $PPID; sleep 600")

        self.assertEqual(["passed", "not run"], [self.results.outcome(name) for name in ("suite/good", "suite/slow")])

    def test_a_pass_does_not_hide_an_earlier_failure(self):
        self.play(flaky="false")
        self.play(flaky="true")

        self.assertIn("failed in 1 of 2 attempts", self.results.table(["suite/flaky"]))

    def test_a_withdrawn_pass_counts_as_not_run(self):
        self.play(good="true")

        self.results.withdraw("suite/good")

        self.assertIn("0 passed, 0 failed, 1 not run", self.results.table(["suite/good"]))

    def test_a_pass_does_not_count_for_another_build(self):
        self.play(good="true")

        self.assertRegex(Results(self.directory / "second").table(["suite/good"]), "not run +passed on first\n0 passed")

    def test_only_documents_and_commits_leave_the_build_unchanged(self):
        def after(command):
            run("bash", "-ec", f"cd {self.directory}; {command}")
            return build_id(self.directory)

        first = after("git init; mkdir docs cli; echo a >cli/a.cs")

        self.assertEqual(first, after("git add .; touch docs/a.png README.md cli/README.md"))
        self.assertEqual(5, len({first, *map(after, ("echo b >cli/a.cs", "chmod +x cli/a.cs", "touch cli/b.cs", "rm cli/a.cs"))}))
