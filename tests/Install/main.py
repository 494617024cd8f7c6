"""Installs the package on three machines, injects faults, and judges the cluster from outside. Needs root and Docker."""

import argparse
import contextlib
import os
import random
import signal
import sys
import time
from functools import partial
from pathlib import Path

import ansible_stories
import images
import installation
import testbed
from api import Unavailable
from incidents import INCIDENTS
from judge import Bounds, Judge
from layout import PROJECT
from redundancy import ROLES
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
    judged.add_argument("--fence", action=argparse.BooleanOptionalAction, help="use fence devices (default: in half of a storm only)")
    judged.add_argument("--role", choices=ROLES, help="the machine that faults touch (default: random)")
    judged.add_argument("--takeover-seconds", type=float, default=120, metavar="S", help="the bound during a fault (default: 120)")
    judged.add_argument("--repair-seconds", type=float, default=300, metavar="S", help="the bound after a fault (default: 300)")
    judged.add_argument("--first-start-seconds", type=float, metavar="S", help="the bound from a power loss to a start (default: none)")
    judged.add_argument("--pause-seconds", type=float, metavar="S", help="the bound on a pause during planned work (default: none)")
    judged.add_argument("--keep", action="store_true", help="leave the machines running")
    judged.add_argument("--reuse", action="store_true", help="use kept machines, and keep them")
    parser = argparse.ArgumentParser(prog="./test --installed", description=__doc__)
    actions = parser.add_subparsers(dest="action", required=True)
    blowing = actions.add_parser("storm", parents=[judged], help="inject random faults")
    blowing.add_argument("--minutes", type=float, default=30)
    blowing.add_argument("--first", nargs="+", default=(), choices=INCIDENTS, metavar="NAME", help="begin with these incidents")
    incident = actions.add_parser("incident", parents=[judged], help="play incidents by name")
    incident.add_argument("names", nargs="+", choices=INCIDENTS, metavar="NAME", help=", ".join(INCIDENTS))
    incident.add_argument("--ansible", action="store_true", help="then let a playbook take over the cluster and correct a manual edit")
    moving = actions.add_parser("upgrade", parents=[judged], help="upgrade an older release, then Debian 12 to 13")
    moving.add_argument("--from", dest="old_packages", type=Path, required=True, metavar="DIR", help="the older release's packages")
    playbook = actions.add_parser("ansible", parents=[common], help="build and change the cluster with the Ansible collection")
    playbook.add_argument("--release", choices=images.RELEASES, default="bookworm", help="the Debian release (default: bookworm)")
    actions.add_parser("up", parents=[judged], help="install the cluster and keep it")
    actions.add_parser("update", parents=[common], help="install a package on kept machines, and restart all units")
    actions.add_parser("down", help="remove kept machines")
    return parser.parse_args()


def judge_cluster(bed: Testbed, options: argparse.Namespace, package: Path | None) -> bool:
    began = time.time()
    judge = Judge(bed, Bounds(options.takeover_seconds, options.repair_seconds, options.first_start_seconds, options.pause_seconds))
    storm = Storm(judge, options.seed, options.role)
    say(f"seed {options.seed}")
    try:
        judge.expect_redundancy()
        if options.action == "storm":
            storm.blow(options.minutes, options.fence, options.first)
        elif options.action == "upgrade" and package:
            storm.play("upgrade", partial(upgrade, package=package), bool(options.fence))
        elif options.action == "incident":
            for name in options.names:
                if not judge.violations:
                    storm.play(name, INCIDENTS[name], bool(options.fence))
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
    package = images.package(options.packages) if is_upgrade or not options.reuse else None
    bed, has_passed = None, False
    try:
        if options.reuse:
            testbed.end_keeper()
        else:
            testbed.create(images.machine_image("bookworm" if is_upgrade else options.release))
        bed = Testbed()
        if options.reuse:
            bed.reset_faults()
        elif package:
            installation.install(bed, images.package(options.old_packages) if is_upgrade else package)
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


def run_update(options: argparse.Namespace) -> None:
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
