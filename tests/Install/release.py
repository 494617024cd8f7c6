"""Plays every story and suite that has not passed on this build, and prints the results of all. Run it again to resume."""

import argparse
import os
from collections.abc import Sequence
from fnmatch import fnmatchcase

import testbed
from arguments import story_options
from builds import build_id
from catalogue import CATALOGUE
from layout import LAYOUTS
from lender import Lender
from player import play_all
from results import NOT_RUN, Results
from shell import ROOT, Failure, run_main, say
from story import Story, Suite

RESULTS = ROOT / ".build/release"
HARMLESS_SETTINGS = ("QUORATE_INSTALL_PROJECT", "QUORATE_INSTALL_SUBNET", "QUORATE_TEST_CHROMIUM")


def select(names: Sequence[str] = (), layout: str | None = None, areas: Sequence[str] = ()) -> list[Story | Suite]:
    """A story must match one of the names, the layout, and one of the areas. A path that no story declares can affect all."""

    def is_named(story: Story | Suite, name: str) -> bool:
        return any(fnmatchcase(text, name) for text in (story.name, *story.name.split("/"), story.name.partition("-0.")[0]))

    def covers(story: Story | Suite, path: str) -> bool:
        own = ("tests/Install",) if isinstance(story, Story) else ()
        return any(os.path.commonpath([area, path]) in (area, path) for area in (*story.areas, *own))

    paths = [os.path.relpath(ROOT / area, ROOT) for area in areas]
    if unknown := [name for name in names if not any(is_named(story, name) for story in CATALOGUE)]:
        raise Failure(f"no story is called {', '.join(unknown)}; see ./test --release --list")
    if unknown := [path for path in paths if not (ROOT / path).exists()]:
        raise Failure(f"the source has no {', '.join(unknown)}")
    if not all(any(covers(story, path) for story in CATALOGUE) for path in paths):
        paths = []
    stories = [
        story for story in CATALOGUE
        if (not names or any(is_named(story, name) for name in names))
        and (not layout or (isinstance(story, Story) and story.needs.layout.name == layout))
        and (not paths or any(covers(story, path) for path in paths))
    ]
    if not stories:
        raise Failure("no story matches the selection; see ./test --release --list")
    return stories


def print_list(stories: Sequence[Story | Suite], results: Results) -> None:
    width, total = max(len(story.name) for story in stories), 0.0
    for story in stories:
        measured = results.usual_seconds(story.name)
        total += measured or story.seconds
        seconds = f"{measured:.0f}" if measured else f"~{story.seconds}"
        machines = f"{story.needs.layout.name}, {story.needs.kind}" if isinstance(story, Story) else "-"
        print(f"{story.name:{width}}  {seconds:>5} s  {story.tier:7}  {machines:19}  {' '.join(story.areas)}")
    print(f"Total: {len(stories)}, {total / 60:.0f} minutes without installations. A time is that of the last pass, or with ~ an estimate.")


def qualify(stories: Sequence[Story | Suite], results: Results, arguments: argparse.Namespace) -> None:
    """Stories without a result come first, so that a resumed run does not begin with known failures."""

    def check_build() -> None:
        if build_id() != results.directory.name:
            raise Failure("the source has changed during the run, so the last story has no result; see git status")

    for story in stories if arguments.again else ():
        results.withdraw(story.name)
    due = [story for story in stories if results.outcome(story.name) != "passed"]
    due.sort(key=lambda story: not arguments.again and results.outcome(story.name) != NOT_RUN)
    say(f"build {results.directory.name}: playing {len(due)} of {len(stories)} stories, with the seed {arguments.seed}")
    play_all(due, Lender(story_options().parse_args([f"--seed={arguments.seed}"])), results, check_build=check_build)


def main() -> bool:
    parser = argparse.ArgumentParser(
        prog="./test --release", description=__doc__, epilog="The exit status is 0 if all selected stories have passed on this build.")
    parser.add_argument("names", nargs="*", metavar="NAME", help="such as pair/cut, pair, cut or 'kill-*' (default: all)")
    parser.add_argument("--layout", choices=LAYOUTS, help="only the stories of this layout")
    parser.add_argument("--area", nargs="+", action="extend", default=[], metavar="PATH", help="only those that cover one of these paths")
    parser.add_argument("--seed", type=int, default=1, help="chooses the machines and the durations of the faults (default: 1)")
    modes = parser.add_mutually_exclusive_group()
    modes.add_argument("--list", action="store_true", help="print the stories with their usual times, and play none")
    modes.add_argument("--results", action="store_true", help="print the results of this build, and play nothing")
    modes.add_argument("--again", action="store_true", help="also play the stories that have passed; resume without it")
    arguments = parser.parse_intermixed_args()
    stories, results = select(arguments.names, arguments.layout, arguments.area), Results(RESULTS / build_id())

    def print_table() -> None:
        print(f"\nBuild {results.directory.name}, {len(stories)} of {len(CATALOGUE)} stories")
        print(results.table([story.name for story in stories]))

    if arguments.list:
        print_list(stories, results)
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
                qualify(stories, results, arguments)
            finally:
                print_table()
    return all(results.outcome(story.name) == "passed" for story in stories)


if __name__ == "__main__":
    run_main(main)
