"""./test --installed: plays stories with the given options, and stops at the first failure. ./test --release does not count the results."""

import shutil
import signal
import sys
import time
from argparse import Namespace
from dataclasses import replace

import catalogue
import images
import installation
import testbed
from arguments import parse_arguments
from fencing import set_fence_devices
from incidents import NEED_FENCE_DEVICES, incidents_of
from layout import PAIR, THREE
from lender import NEEDS_FILE, Lender, kept_needs
from player import play_all
from release import select
from results import Results
from shell import OUTPUT, Failure, run_main
from story import Needs, Story, Suite
from tiers import tier_of

KEEPER_DELAY_SECONDS = 1  # until the parent has released the ports


def choose_cluster(options: Namespace) -> Needs:
    layout = testbed.kept_layout() if options.reuse else catalogue.CLUSTERS[options.layout or THREE.name].layout
    if options.layout not in (None, layout.name) or layout.name not in catalogue.CLUSTERS:
        raise Failure(f"the kept machines have the layout {layout.name}")
    names = [*options.names, *options.first]
    unfit = [name for name in names if name not in incidents_of(layout)]
    if options.role not in (None, *layout.roles):
        unfit.append(f"--role {options.role}")
    if options.fence is False:
        unfit += ["--no-fence"] if layout == PAIR else [f"{name} with --no-fence" for name in names if name in NEED_FENCE_DEVICES]
    if layout != THREE:
        unfit += [f"--{name.replace('_', '-')}" for name in ("debian", "ansible", "replicated_queues") if getattr(options, name, False)]
    if unfit:
        raise Failure(f"not possible in the layout {layout.name}: {', '.join(unfit)}")
    needs = catalogue.REPLICATED if options.replicated_queues else catalogue.CLUSTERS[layout.name]
    return replace(needs, name=kept_needs()) if options.reuse else needs


def choose_stories(options: Namespace) -> list[Story | Suite]:
    match options.action:
        case "ci":
            return [story for story in catalogue.CATALOGUE if tier_of(story.name) == "ci" and isinstance(story, Story)]
        case "story":
            names = options.names
        case "incident":
            needs = choose_cluster(options)
            incidents = [replace(catalogue.incident(needs, name), destroys=False) for name in options.names]  # all on one cluster
            return [catalogue.accounts(needs), *incidents, *[catalogue.takeover(needs)] * options.ansible]
        case "storm":
            return [catalogue.accounts(needs := choose_cluster(options)), catalogue.storm(needs, options.minutes)]
        case "upgrade":
            options.release = "bookworm"
            needs = replace(choose_cluster(options), package=lambda _: images.package(options.old_packages))
            return [catalogue.upgrade(needs, "upgrade", options.debian)]
        case "up":
            needs = choose_cluster(options)
            devices = Story(needs, "fence-devices", lambda stage: set_fence_devices(stage.bed.servers[0], options.fence), (), (), 2)
            return [catalogue.accounts(needs), *[devices] * (options.fence is not None)]
        case "guests":
            names = ["guest-pair" if name == "pair" else f"guests/{name}" for name in options.names or ["*"]]
            options.reuse |= NEEDS_FILE.exists() and all(name.split("/")[0] == kept_needs() for name in names)
        case _:
            names = [f"{'pacemaker' if getattr(options, 'pacemaker', False) else options.action}/{name}" for name in options.names or ["*"]]
    return [story for name in names for story in select([name])]


def main() -> bool:
    if sys.argv[1:] == [testbed.KEEPER_ACTION]:
        time.sleep(KEEPER_DELAY_SECONDS)
        testbed.Testbed()
        signal.pause()
    options = parse_arguments()
    options.reuse |= options.step is not None
    options.keep |= options.reuse
    if options.action == "down":
        with testbed.lock():
            testbed.remove()
    elif options.action == "update":
        if options.layout:
            choose_cluster(options)
        package = images.package(options.packages)
        with testbed.opened(None, keep=True) as bed:
            installation.update(bed, package)
    elif getattr(options, "run", None):
        if not (machine := testbed.kept_machines().get(options.run[0])):
            raise Failure(f"there is no kept machine {options.run[0]}; run a story with --keep first")
        print(machine.run(options.run[1]))
    else:
        stories, directory = choose_stories(options), (options.directory or OUTPUT) / "results"
        results = Results(directory, lambda _: "last")
        testbed.require_unused()
        shutil.rmtree(directory / "last", ignore_errors=True)
        print(f"seed {options.seed}")
        play_all(stories, Lender(options), results, stops_at_failure=options.action != "guests")
        print(results.table(list(dict.fromkeys(story.name for story in stories))))
        return all(results.outcome(story.name) == "passed" for story in stories)
    return True


if __name__ == "__main__":
    run_main(main)
