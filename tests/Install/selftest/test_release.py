"""The list of stories, the gate and the rotation, the identity of a build, and the results of runs of real commands."""

import contextlib
import io
import itertools
import os
import re
import signal
import tempfile
import unittest
from argparse import Namespace
from fnmatch import filter as matching
from pathlib import Path
from random import Random
from unittest.mock import patch

import release
from builds import build_ids
from catalogue import CATALOGUE
from durations import BUILD_SECONDS, INSTALLATION_SECONDS, total_seconds
from incidents import INCIDENTS, families_of
from layout import THREE
from layout_titles import IN_A_PAIR, WITH_TWO_SERVERS
from lender import Lender
from player import play_all
from release import GATE_TIERS, select
from results import Result, Results
from rotation import choose_rotation
from shell import ROOT, Failure, run
from storm import shuffled_kinds
from story import Suite
from tiers import CI, GATE, GATE_SECONDS_MAX


def names_of(stories):
    return [story.name for story in stories]


def suite(title, command="true", seconds=1):
    return Suite(title, command, ("tests/Install/selftest",), (), seconds)


class WithResults(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.results = self.results_of("first")
        self.enterContext(contextlib.redirect_stdout(io.StringIO()))

    def results_of(self, build):
        return Results(self.directory, lambda _: build)


class Catalogue(unittest.TestCase):
    def test_each_story_has_its_own_name_and_existing_areas(self):
        self.assertEqual(len(CATALOGUE), len({story.name for story in CATALOGUE}))
        self.assertEqual([], [area for story in CATALOGUE for area in story.areas if not (ROOT / area).exists()])

    def test_every_incident_is_listed(self):
        self.assertEqual(set(), set(INCIDENTS) - {story.title for story in CATALOGUE})

    def test_ci_loses_a_machine_of_three_servers_and_of_a_pair(self):
        self.assertEqual(["three/power-loss", "pair/power-loss"], names_of(select(["power-loss"], tiers=["ci"])))

    def test_each_story_has_source_files_and_shares_none_with_all(self):
        pathspecs = {path for story in CATALOGUE for path in story.sources}

        self.assertEqual([], [story.name for story in CATALOGUE if not story.sources])
        self.assertEqual([], [path for path in pathspecs if not any(ROOT.glob(path))])
        self.assertEqual(set(), pathspecs & {"tests/Install/catalogue.py", "tests/Install/judge.py"})
        self.assertEqual(("tests/Install/interrupted_copies.py",), select(["pair/interrupted-rewind"])[0].sources)

    def test_a_title_plays_only_on_the_layouts_where_it_differs(self):
        layouts = {title: [story.needs.name for story in select([title])] for title in ("wrong-clock", "flapping-link", "blackout")}

        self.assertEqual({"wrong-clock": ["three"], "flapping-link": ["three", "pair"], "blackout": ["three", "pair", "witness"]}, layouts)
        self.assertEqual(set(), {*WITH_TWO_SERVERS, *IN_A_PAIR} - set(INCIDENTS))

    def test_name_layout_and_area_narrow_the_selection(self):
        stories = select(["broken-a*", "rotation"], "pair", ["libraries/fencing/core/"])

        self.assertEqual(["pair/broken-agent"], [story.name for story in stories])

    def test_a_file_that_no_story_declares_selects_all(self):
        self.assertEqual(CATALOGUE, select(areas=["Directory.Packages.props"]))

    def test_a_misspelled_or_empty_selection_is_an_error(self):
        for arguments in (["cut", "cutt"],), ([], None, ["services/qourum"]), ([], None, ["/etc"]), (["cold-start"], "three"):
            self.assertRaises(Failure, select, *arguments)

    def test_a_seed_repeats_a_storm_that_draws_every_fault(self):
        first, second = (list(itertools.islice(shuffled_kinds(Random(7), THREE), 400)) for _ in range(2))

        self.assertEqual(first, second)
        self.assertLessEqual(set(itertools.chain(*families_of(THREE))), set(first))


class Gate(WithResults):
    def test_it_takes_at_most_four_hours_with_installations_and_builds(self):
        self.assertLessEqual(total_seconds(select(tiers=GATE_TIERS), self.results) + BUILD_SECONDS, GATE_SECONDS_MAX)

    def test_each_of_its_names_is_one_story(self):
        self.assertEqual([], [name for name in (*CI, *GATE) if len(matching(names_of(CATALOGUE), name)) != 1])

    def test_it_upgrades_three_servers_and_a_pair_from_the_last_release(self):
        cluster = f"upgrade-{run(ROOT / 'scripts/build-release', '--list').split()[-1]}"

        self.assertEqual([f"{cluster}/three", f"{cluster}/pair"], names_of(select(["upgrade-*"], tiers=GATE_TIERS)))

    def test_it_has_the_stories_that_the_labs_outside_ci_repeat(self):
        labs = "".join(path.read_text() for path in ROOT.glob("tests/EndToEnd/*/When_*.cs"))
        repeated = set(re.findall(r'Trait\("Story", "(.*?)"\)', labs))

        self.assertTrue(repeated)
        self.assertEqual(set(), repeated - set(names_of(select(tiers=GATE_TIERS))))

    def test_a_cluster_is_installed_again_after_a_story_that_destroys_it(self):
        stories = [select([name])[0] for name in ("three/cut", "three/restore", "three/cut", "pair/cut")]

        installations = total_seconds(stories, self.results) - sum(story.seconds for story in stories)

        self.assertEqual(3 * INSTALLATION_SECONDS["package"], installations)


class Rotation(WithResults):
    def record(self, build, *titles, outcome="passed"):
        results = self.results_of(build)
        for title in titles:
            results.record(results.begin(f"suite/{title}"), Result(outcome, 60))

    def test_it_takes_the_oldest_results_that_fit(self):
        self.record("earlier", "oldest", "old", "new")
        stories = [suite("new"), suite("old"), suite("oldest"), suite("too-long", seconds=181), suite("never", seconds=60)]

        self.assertEqual(["suite/never", "suite/oldest", "suite/old"], names_of(choose_rotation(stories, self.results, 180)))

    def test_it_leaves_out_a_pass_on_this_build_and_repeats_a_failure_last(self):
        self.record("earlier", "old")
        self.record("first", "good")
        self.record("first", "bad", outcome="FAILED")

        self.assertEqual(["suite/old", "suite/bad"], names_of(choose_rotation([*map(suite, ("bad", "good", "old"))], self.results, 600)))

    def test_stories_share_their_cluster_before_one_destroys_it(self):
        stories = [select([name])[0] for name in ("three/restore", "pair/cut", "three/cut")]

        self.assertEqual(["three/cut", "three/restore", "pair/cut"], names_of(choose_rotation(stories, self.results, 3600)))

    def test_no_story_begins_after_the_budget(self):
        with patch("player.time.monotonic", lambda: 100 * (self.results.outcome("suite/first") == "passed")):
            play_all([suite("first"), suite("second")], Lender(Namespace()), self.results, seconds=60)

        self.assertEqual(["passed", "not run"], [self.results.outcome(name) for name in ("suite/first", "suite/second")])

    def test_its_failure_blocks_no_release(self):
        self.enterContext(patch.multiple(release, CATALOGUE=[suite("unit"), suite("rare", "false")], RESULTS=self.directory))
        self.enterContext(patch.multiple(release.testbed, lock=contextlib.nullcontext, require_unused=lambda: None))
        self.enterContext(patch.object(release, "build_ids", lambda sources: dict.fromkeys(sources, "first")))
        self.enterContext(patch.dict(os.environ, PATH=os.environ["PATH"], clear=True))

        def succeeds(*arguments):
            with patch("sys.argv", ["release.py", *arguments]):
                return release.main()

        self.assertEqual([True, False, True], [succeeds("--rotation", "1"), succeeds("--results"), succeeds()])
        self.assertEqual(["passed", "FAILED"], [self.results.outcome(name) for name in ("suite/unit", "suite/rare")])
        self.assertFalse(succeeds("--all", "--results"))


class Runs(WithResults):
    def play(self, **commands):
        play_all([suite(title, command) for title, command in commands.items()], Lender(Namespace()), self.results)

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

        self.assertRegex(self.results_of("second").table(["suite/good"]), "not run +passed on first\n0 passed")

    def test_only_the_product_and_its_own_files_change_the_build_of_a_story(self):
        def after(command):
            run("bash", "-ec", f"cd {self.directory}; {command}")
            return build_ids({"own": ("tests/own.py",)}, self.directory)["own"]

        first = after("git init; mkdir docs cli tests; echo a >cli/a.cs; echo a >tests/own.py")
        changes = "echo b >cli/a.cs", "chmod +x cli/a.cs", "touch cli/b.cs", "rm cli/a.cs", "echo b >tests/own.py"

        self.assertEqual(first, after("git add .; touch docs/a.png README.md cli/README.md tests/other.py test lab"))
        self.assertEqual(6, len({first, *map(after, changes)}))
