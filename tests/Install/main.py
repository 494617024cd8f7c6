"""Installs the package on two or three machines, injects faults, and judges the cluster from outside. Needs root and Docker."""

import argparse
import contextlib
import os
import random
import signal
import sys
import time
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

import ansible_stories
import clone_stories
import container_stories
import guide_stories
import host_stories
import images
import installation
import isolation
import layout_changes
import migration
import testbed
from api import Unavailable
from fence_device import QUALITIES
from incidents import INCIDENTS, NEED_FENCE_DEVICES, incidents_of
from judge import Bounds, Judge
from layout import DATABASE_ROLES, NAMES, ONE_SERVER, PAIR, PROJECT, REDUNDANT_LAYOUTS, THREE, WITNESS_ROLE, Layout
from shell import OUTPUT, Failure, say
from storm import Storm
from testbed import Testbed
from upgrade import upgrade

KEEPER_DELAY_SECONDS = 1  # until the parent has released the ports


def parse_arguments() -> argparse.Namespace:
    common = argparse.ArgumentParser(add_help=False)
    common.add_argument("--packages", type=Path, metavar="DIR", help="the output of scripts/package (default: build it)")
    judged = argparse.ArgumentParser(add_help=False, parents=[common])
    judged.add_argument("--release", choices=images.RELEASES, default="bookworm", help="the Debian release (default: bookworm)")
    judged.add_argument("--seed", type=int, default=random.randrange(100_000), help="repeats the faults, but not their timing")
    judged.add_argument("--fence", action=argparse.BooleanOptionalAction, help="use fence devices (default: in a pair, or half a storm)")
    judged.add_argument("--device", choices=QUALITIES, help="the fence device (default: unreliable in a storm, otherwise ideal)")
    judged.add_argument("--role", choices=(*DATABASE_ROLES, WITNESS_ROLE), help="the machine that faults touch (default: random)")
    judged.add_argument("--takeover-seconds", type=float, default=120, metavar="S", help="the bound during a fault (default: 120)")
    judged.add_argument("--repair-seconds", type=float, default=300, metavar="S", help="the bound after a fault (default: 300)")
    judged.add_argument(
        "--first-start-seconds", type=float, metavar="S", help="the bound from a power loss to a start, without the fence delay")
    judged.add_argument("--pause-seconds", type=float, metavar="S", help="the bound on a pause during planned work (default: none)")
    judged.add_argument("--replicated-queues", action="store_true", help="install three servers with a broker cluster")
    judged.add_argument("--keep", action="store_true", help="leave the machines running")
    judged.add_argument("--reuse", action="store_true", help="use kept machines, and keep them")
    shaped = argparse.ArgumentParser(add_help=False)
    shaped.add_argument("--layout", choices=REDUNDANT_LAYOUTS, help="default: three, or that of the kept machines")
    parser = argparse.ArgumentParser(prog="./test --installed", description=__doc__)
    parser.set_defaults(layout=None, device=None, replicated_queues=False)
    actions = parser.add_subparsers(dest="action", required=True)
    blowing = actions.add_parser("storm", parents=[judged, shaped], help="inject random faults")
    blowing.add_argument("--minutes", type=float, default=30)
    blowing.add_argument("--first", nargs="+", default=(), choices=INCIDENTS, metavar="NAME", help="begin with these incidents")
    incident = actions.add_parser("incident", parents=[judged, shaped], help="play incidents by name")
    incident.add_argument("names", nargs="+", choices=INCIDENTS, metavar="NAME", help=", ".join(INCIDENTS))
    incident.add_argument("--ansible", action="store_true", help="then let a playbook take over the cluster and correct a manual edit")
    moving = actions.add_parser("upgrade", parents=[judged, shaped], help="upgrade an older release, and fail over")
    moving.add_argument("--debian", action=argparse.BooleanOptionalAction, default=True, help="also upgrade Debian 12 to 13")
    moving.add_argument("--from", dest="old_packages", type=Path, required=True, metavar="DIR", help="the older release's packages")
    changing = actions.add_parser("layouts", parents=[common], help="change one server to a pair, a witness and three servers, and back")
    changing.add_argument("--release", choices=images.RELEASES, default="bookworm", help="the Debian release (default: bookworm)")
    changing.add_argument("--keep", action="store_true", help="leave the machines running")
    changing.add_argument("--from", dest="step", choices=layout_changes.STEPS, help="continue on kept machines, and keep them")
    changing.set_defaults(takeover_seconds=120, repair_seconds=300, first_start_seconds=None, pause_seconds=None, seed=0, role=None)
    cloning = actions.add_parser("clones", parents=[common], help="run nginx, ping, PostgreSQL, Redis and MariaDB as clones")
    cloning.add_argument("stories", nargs="*", metavar="STORY", help=f"{', '.join(clone_stories.STORIES)} (default: all)")
    cloning.add_argument("--runs", type=int, default=1, help="play each story this often, and print the median pause")
    cloning.add_argument("--keep", action="store_true", help="leave the machines running")
    cloning.add_argument("--reuse", action="store_true", help="use machines that this action has kept, and keep them")
    cloning.add_argument("--pacemaker", action="store_true", help="play the stories of the databases under Pacemaker instead")
    for name, stories, text in (
        ("containers", list(container_stories.STORIES), "run Docker and Podman containers as services"),
        ("hosts", list(host_stories.STORIES), "set up a cluster on machines that have only Docker"),
    ):
        contained = actions.add_parser(name, parents=[common], help=text)
        contained.add_argument("--only", nargs="+", default=(), choices=stories, help="the stories to play")
        contained.add_argument("--keep", action="store_true", help="leave the machines running")
        contained.add_argument("--reuse", action="store_true", help="use machines that this action has kept, and keep them")
    migrating = actions.add_parser("migration", parents=[common], help="move a running Pacemaker cluster to Quorate and back")
    migrating.add_argument("--keep", action="store_true", help="leave the machines running")
    guided = actions.add_parser("guides", parents=[common], help="follow the guides to a pair with PostgreSQL")
    guided.add_argument("--keep", action="store_true", help="leave the machines running")
    guided.add_argument("--reuse", action="store_true", help="skip the first guide, and use kept machines")
    playbook = actions.add_parser("ansible", parents=[common], help="build and change the cluster with the Ansible collection")
    playbook.add_argument("--release", choices=images.RELEASES, default="bookworm", help="the Debian release (default: bookworm)")
    actions.add_parser("up", parents=[judged, shaped], help="install the cluster and keep it")
    actions.add_parser("update", parents=[common, shaped], help="install a package on kept machines, and restart all units")
    actions.add_parser("down", parents=[shaped], help="remove kept machines")
    options = parser.parse_args()
    if options.action == "layouts":
        options.reuse = options.step is not None
    return options


def choose_layout(options: argparse.Namespace, is_kept: bool) -> Layout:
    layout = testbed.kept_layout() if is_kept else REDUNDANT_LAYOUTS[options.layout or THREE.name]
    if options.layout not in (None, layout.name):
        raise Failure(f"the kept machines have the layout {layout.name}")
    return layout


def check_options(options: argparse.Namespace, layout: Layout) -> None:
    if layout.name not in REDUNDANT_LAYOUTS:
        raise Failure(f"the layout {layout.name} tolerates no faults")
    names = [*getattr(options, "names", ()), *getattr(options, "first", ())]
    unfit = [name for name in names if name not in incidents_of(layout)]
    if options.role not in (None, *layout.roles):
        unfit.append(f"--role {options.role}")
    if options.fence is False:
        unfit += ["--no-fence"] if layout == PAIR else [f"{name} with --no-fence" for name in names if name in NEED_FENCE_DEVICES]
    if layout != THREE and (getattr(options, "debian", False) or getattr(options, "ansible", False)):
        unfit.append("upgrade without --no-debian" if options.action == "upgrade" else "--ansible")
    if unfit:
        raise Failure(f"not possible in the layout {layout.name}: {', '.join(unfit)}")


def plan_machines(options: argparse.Namespace) -> tuple[Layout, tuple[str, ...]]:
    """Returns the first layout, and the machines that join later."""
    if options.action != "layouts":
        layout = choose_layout(options, options.reuse)
        check_options(options, layout)
        return layout, ()
    if options.step:
        layout_changes.check_start(options.step, testbed.kept_layout())
    return ONE_SERVER, NAMES[2:]


def judge_cluster(bed: Testbed, options: argparse.Namespace, package: Path | None) -> bool:
    began = time.time()
    judge = Judge(bed, Bounds(options.takeover_seconds, options.repair_seconds, options.first_start_seconds, options.pause_seconds))
    device = QUALITIES[options.device or ("unreliable" if options.action == "storm" else "ideal")]
    storm = Storm(judge, options.seed, options.role, device)
    try:
        if options.action == "layouts":
            layout_changes.change_layouts(judge, options.step)
        else:
            say(f"seed {options.seed}")
            judge.expect_redundancy()
            if options.action != "upgrade":
                isolation.check_accounts(bed.servers[0])
            if options.reuse:
                judge.accept_loss(were_seen=False)  # an earlier run has judged it
        if options.action == "storm":
            storm.blow(options.minutes, options.fence, options.first)
        elif options.action == "upgrade" and package:
            storm.play("upgrade", partial(upgrade, package=package, with_debian=options.debian), bool(options.fence))
        elif options.action == "incident":
            for name in options.names:
                if not judge.violations:
                    storm.play(name, INCIDENTS[name], bool(options.fence) or name in NEED_FENCE_DEVICES)
    except (Failure, Unavailable) as failure:
        judge.report(str(failure))
        judge.audit_after_failure()
    judge.doctor.is_enabled = False
    judge.client.stop()
    judge.search_journals(began)
    storm.summarize()
    return not judge.violations


def run_test(options: argparse.Namespace) -> bool:
    is_upgrade = options.action == "upgrade"
    layout, spares = plan_machines(options)
    package = images.package(options.packages) if is_upgrade or not options.reuse else None
    bed, has_passed = None, False
    try:
        if options.reuse:
            testbed.end_keeper()
        else:
            testbed.create(images.machine_image("bookworm" if is_upgrade else options.release), layout, spares)
        bed = Testbed()
        if options.reuse:
            bed.reset_faults()
        elif package:
            installation.install(bed, images.package(options.old_packages) if is_upgrade else package, options.replicated_queues)
        if judge_cluster(bed, options, package):
            if options.action == "incident" and options.ansible:
                ansible_stories.take_over(bed)
            has_passed = True
        return has_passed
    finally:
        try:
            if bed and not has_passed:
                bed.save_journals()
        finally:
            if bed:
                bed.close()
            if bed and (options.keep or options.reuse or options.action == "up"):
                testbed.start_keeper()
                say(f"the machines are kept: docker exec -it {PROJECT}-alpha bash")
            else:
                testbed.remove()


def run_playbooks(options: argparse.Namespace) -> None:
    package = images.package(options.packages)
    try:
        testbed.create(images.machine_image(options.release))
        with contextlib.closing(Testbed()) as bed:
            try:
                ansible_stories.build_and_change(bed, package)
            except Failure:
                bed.save_journals()
                raise
    finally:
        testbed.remove()


def run_clones(options: argparse.Namespace) -> None:
    if unknown := set(options.stories) - set(clone_stories.STORIES):
        raise Failure(f"no such story: {', '.join(sorted(unknown))}")
    package = None if options.reuse or options.pacemaker else images.package(options.packages)
    with story_machines(None if options.reuse else THREE, options.keep or options.reuse) as bed:
        if package:
            installation.form_cluster(bed, package, f"--nodes {','.join(NAMES)}")
        play = clone_stories.play_with_pacemaker if options.pacemaker else clone_stories.play
        play(bed, options.stories, options.runs)


def run_migration(options: argparse.Namespace) -> None:
    package = images.package(options.packages)
    with story_machines(PAIR, options.keep) as bed:
        migration.play(bed, package)


def run_guides(options: argparse.Namespace) -> None:
    package = None if options.reuse else images.package(options.packages)
    with story_machines(None if options.reuse else PAIR, options.keep or options.reuse) as bed:
        guide_stories.play(bed, package)


def run_containers(options: argparse.Namespace) -> None:
    are_hosts = options.action == "hosts"
    package = None if options.reuse else images.package(options.packages)
    with story_machines(None if options.reuse else THREE, options.keep or options.reuse, partial(images.engine_image, are_hosts)) as bed:
        if not package:
            bed.reset_faults()
        elif are_hosts:
            host_stories.deploy(bed, images.host_image(package))
        else:
            installation.form_cluster(bed, package, f"--nodes {','.join(NAMES)}")
            container_stories.deploy(bed)
        (host_stories.play if are_hosts else container_stories.play)(bed, options.only)


@contextlib.contextmanager
def story_machines(layout: Layout | None, is_kept: bool, image: Callable[[], str] = images.clone_image) -> Iterator[Testbed]:
    """Machines with the software of some stories; without a layout, the kept ones."""
    if layout:
        testbed.create(image(), layout)
    else:
        testbed.end_keeper()
    bed = Testbed()
    try:
        yield bed
    except Failure:
        bed.save_journals()
        raise
    finally:
        bed.close()
        if is_kept:
            testbed.start_keeper()
        else:
            testbed.remove()


def run_update(options: argparse.Namespace) -> None:
    choose_layout(options, is_kept=True)
    package = images.package(options.packages)
    testbed.end_keeper()
    bed = Testbed()
    try:
        bed.reset_faults()
        installation.update(bed, package)
    finally:
        bed.close()
        testbed.start_keeper()


def main() -> int:
    if sys.argv[1:] == [testbed.KEEPER_ACTION]:
        time.sleep(KEEPER_DELAY_SECONDS)
        Testbed()
        signal.pause()
    options = parse_arguments()
    if os.geteuid() != 0:
        raise Failure("run this as root")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    OUTPUT.mkdir(parents=True, exist_ok=True)
    with testbed.lock():
        if options.action == "down":
            testbed.remove()
        elif options.action == "update":
            run_update(options)
        elif options.action == "clones":
            run_clones(options)
        elif options.action in ("containers", "hosts"):
            run_containers(options)
        elif options.action == "migration":
            run_migration(options)
        elif options.action == "guides":
            run_guides(options)
        elif options.action == "ansible":
            run_playbooks(options)
        elif not run_test(options):
            return 1
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except Failure as failure:
        sys.exit(f"FAILED: {failure}")
    except KeyboardInterrupt:
        sys.exit(130)
