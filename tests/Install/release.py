"""Plays the stories and suites of the gate that have not passed on this build, and prints the results. Run it again to resume."""

import argparse
import math
import os
from collections.abc import Sequence
from fnmatch import fnmatchcase

import testbed
from arguments import positive, story_options
from builds import build_ids, product_id
from catalogue import CATALOGUE
from durations import BUILD_SECONDS, story_seconds, total_seconds
from layout import LAYOUTS
from lender import Lender
from player import play_all
from results import NOT_RUN, Results
from rotation import choose_rotation
from shell import ROOT, Failure, run_main, say
from story import Story, Suite
from tiers import Tier, tier_of

RESULTS = ROOT / ".build/release"
HARMLESS_SETTINGS = ("QUORATE_INSTALL_PROJECT", "QUORATE_INSTALL_SUBNET", "QUORATE_TEST_CHROMIUM")
GATE_TIERS: tuple[Tier, ...] = ("ci", "gate")
ALL_TIERS: tuple[Tier, ...] = (*GATE_TIERS, "rotation")


def select(names: Sequence[str] = (), layout: str | None = None, areas: Sequence[str] = (),
           tiers: Sequence[Tier] = ALL_TIERS) -> list[Story | Suite]:
    """A story must match one of the names, the layout, an area and a tier. A path that no story declares can affect all."""

    def is_named(story: Story | Suite, name: str) -> bool:
        return any(fnmatchcase(text, name) for text in (story.name, *story.name.split("/"), story.name.partition("-0.")[0]))

    def covers(story: Story | Suite, path: str) -> bool:
        own = ("tests/Install",) if isinstance(story, Story) else ()
        return any(os.path.commonpath([area, path]) in (area, path) for area in (*story.areas, *own))

    paths = [os.path.relpath(ROOT / area, ROOT) for area in areas]
    if unknown := [name for name in names if not any(is_named(story, name) for story in CATALOGUE)]:
        raise Failure(f"no story is called {', '.join(unknown)}; see ./test --release --all --list")
    if unknown := [path for path in paths if path.startswith("..") or not (ROOT / path).exists()]:
        raise Failure(f"the source has no {', '.join(unknown)}")
    if not all(any(covers(story, path) for story in CATALOGUE) for path in paths):
        paths = []
    stories = [
        story for story in CATALOGUE
        if tier_of(story.name) in tiers
        and (not names or any(is_named(story, name) for name in names))
        and (not layout or (isinstance(story, Story) and story.needs.layout.name == layout))
        and (not paths or any(covers(story, path) for path in paths))
    ]
    if not stories:
        raise Failure("no story matches the selection; see ./test --release --all --list")
    return stories


def print_list(stories: Sequence[Story | Suite], results: Results, build_seconds: int) -> None:
    width = max(len(story.name) for story in stories)
    for story in stories:
        seconds = f"{'' if results.usual_seconds(story.name) else '~'}{story_seconds(story, results):.0f}"
        machines = f"{story.needs.layout.name}, {story.needs.kind}" if isinstance(story, Story) else "-"
        print(f"{story.name:{width}}  {seconds:>5} s  {tier_of(story.name):8}  {machines:19}  {' '.join(story.areas)}")
    minutes = (total_seconds(stories, results) + build_seconds) / 60
    print(f"Total: {len(stories)}, {minutes:.0f} minutes with installations{' and builds' if build_seconds else ''}. "
          "A time is that of the last pass, or with ~ an estimate.")


def qualify(stories: Sequence[Story | Suite], results: Results, builds: dict[str, str], arguments: argparse.Namespace) -> None:
    """Stories without a result come first, so that a resumed run does not begin with known failures. A rotation keeps its order."""

    def check_build(story: Story | Suite) -> None:
        if build_ids({story.name: story.sources})[story.name] != builds[story.name]:
            raise Failure(f"the product or {story.name} has changed during the run, so that story has no result; see git status")

    for story in stories if arguments.again else ():
        results.withdraw(story.name)
    due = [story for story in stories if results.outcome(story.name) != "passed"]
    if not arguments.again and not arguments.rotation:
        due.sort(key=lambda story: results.outcome(story.name) != NOT_RUN)
    say(f"playing {len(due)} of {len(stories)} stories, with the seed {arguments.seed}")
    lender = Lender(story_options().parse_args([f"--seed={arguments.seed}"]))
    play_all(due, lender, results, check_build=check_build, seconds=60 * (arguments.rotation or math.inf))


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="./test --release", description=__doc__,
        epilog="The exit status is 0 if all selected stories have passed on this build. A failure in a rotation does not change it.")
    parser.add_argument("names", nargs="*", metavar="NAME", help="of any tier, such as pair/cut, pair, cut or 'kill-*' (default: the gate)")
    parser.add_argument("--layout", choices=LAYOUTS, help="only the stories of this layout")
    parser.add_argument("--area", nargs="+", action="extend", default=[], metavar="PATH",
                        help="only those that cover one of these paths; a path that no story covers selects all")
    parser.add_argument("--seed", type=int, default=1, help="chooses the machines and the durations of the faults (default: 1)")
    scopes = parser.add_mutually_exclusive_group()
    scopes.add_argument("--all", action="store_true", help="also the stories outside the gate")
    scopes.add_argument("--rotation", type=positive, metavar="MINUTES", help="those outside the gate that fit, oldest result first")
    modes = parser.add_mutually_exclusive_group()
    modes.add_argument("--list", action="store_true", help="print the stories with their usual times, and play none")
    modes.add_argument("--results", action="store_true", help="print the results of this build, and play nothing")
    modes.add_argument("--again", action="store_true", help="also play the stories that have passed; resume without it")
    arguments = parser.parse_intermixed_args()
    if arguments.rotation and (arguments.results or arguments.again):
        parser.error("--rotation chooses among the stories that have not passed; use --all or names with --results and --again")
    return arguments


def main() -> bool:
    arguments = parse_arguments()
    tiers = ("rotation",) if arguments.rotation else ALL_TIERS if arguments.all or arguments.names else GATE_TIERS
    stories = select(arguments.names, arguments.layout, arguments.area, tiers)
    builds = build_ids({story.name: story.sources for story in stories})
    results = Results(RESULTS, builds.__getitem__)
    if arguments.rotation and not (stories := choose_rotation(stories, results, 60 * arguments.rotation)):
        print(f"Every story of the rotation has passed on this build, or takes more than {arguments.rotation:g} minutes.")
        return True

    def print_table() -> None:
        print(f"\nProduct {product_id()}, {len(stories)} of {len(CATALOGUE)} stories")
        print(results.table([story.name for story in stories]))

    if arguments.list:
        print_list(stories, results, 0 if arguments.rotation else BUILD_SECONDS)
        return True
    if arguments.results:
        print_table()
    else:
        if settings := sorted(name for name in os.environ if name.startswith("QUORATE_") and name not in HARMLESS_SETTINGS):
            raise Failure(f"these variables could change what is tested; unset them: {', '.join(settings)}")
        if arguments.seed != 1 and not arguments.again and all(results.outcome(story.name) == "passed" for story in stories):
            raise Failure("these stories have passed; add --again to play them with this seed")
        with testbed.lock("release"):
            testbed.require_unused()
            try:
                qualify(stories, results, builds, arguments)
            finally:
                print_table()
    return bool(arguments.rotation) or all(results.outcome(story.name) == "passed" for story in stories)


if __name__ == "__main__":
    run_main(main)
