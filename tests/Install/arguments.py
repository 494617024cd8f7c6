"""The command line of ./test --installed."""

import argparse
import random
from pathlib import Path

import images
import layout_changes
from catalogue import titles_of
from fence_device import QUALITIES
from incidents import INCIDENTS
from layout import DATABASE_ROLES, REDUNDANT_LAYOUTS, WITNESS_ROLE

DESCRIPTION = "Installs the package on two or three machines, injects faults, and judges the cluster from outside. Needs root and Docker."


def positive(text: str) -> float:
    if not 0 < float(text) < 1e6:
        raise argparse.ArgumentTypeError("must be greater than 0 and less than 1000000")
    return float(text)


def count(text: str) -> int:
    positive(text)
    return int(text)


def story_options() -> argparse.ArgumentParser:
    """The options of every action, and the defaults of the others that a story can read."""
    parser = argparse.ArgumentParser(add_help=False)
    add = parser.add_argument
    add("--packages", "--package", type=Path, metavar="PATH", help="the output of scripts/package, or a .deb (default: build it)")
    add("--release", choices=images.RELEASES, default="bookworm", help="the Debian release (default: bookworm)")
    add("--seed", type=int, default=random.randrange(100_000), help="repeats the faults, but not their timing")
    add("--fence", action=argparse.BooleanOptionalAction, help="use fence devices (default: in a pair, or half a storm)")
    add("--device", choices=QUALITIES, help="the fence device (default: unreliable in a storm, otherwise ideal)")
    add("--role", choices=(*DATABASE_ROLES, WITNESS_ROLE), help="the machine that faults touch (default: random)")
    add("--takeover-seconds", type=positive, default=120, metavar="S", help="the bound during a fault (default: 120)")
    add("--repair-seconds", type=positive, default=300, metavar="S", help="the bound after a fault (default: 300)")
    add("--first-start-seconds", type=positive, metavar="S", help="the bound from a power loss to a start, without the fence delay")
    add("--pause-seconds", type=positive, metavar="S", help="the bound on a pause during planned work (default: none)")
    add("--keep", action="store_true", help="leave the machines running")
    add("--reuse", action="store_true", help="use kept machines, and keep them")
    parser.set_defaults(minutes=30, first=(), ttl=None, second_owner=False, runs=1, step=None, names=(), layout=None, directory=None)
    return parser


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./test --installed", description=DESCRIPTION)
    actions = parser.add_subparsers(dest="action", required=True)

    def action(name: str, text: str, has_layout: bool = False) -> argparse.ArgumentParser:
        each = actions.add_parser(name, parents=[story_options()], help=text, description=text)
        if has_layout:
            each.add_argument("--layout", choices=REDUNDANT_LAYOUTS, help="default: three, or that of the kept machines")
            each.add_argument("--replicated-queues", action="store_true", help="install three servers with a broker cluster")
        return each

    action("story", "play stories of ./test --release --all --list, with these options").add_argument("names", nargs="+", metavar="NAME")
    action("ci", "play the stories of the tier ci")
    add = action("storm", "inject random faults", has_layout=True).add_argument
    add("--minutes", type=positive, help="after this time, no random incident begins (default: 30, or 1 for ./test --storm)")
    add("--first", nargs="+", choices=INCIDENTS, metavar="NAME", help="begin with these incidents")
    add("--ttl", type=count, metavar="MS", help="the lease time")
    add("--second-owner", action="store_true", help="start a second copy of a service; the run must fail")
    add = action("incident", "play incidents by name", has_layout=True).add_argument
    add("names", nargs="+", choices=INCIDENTS, metavar="NAME", help=", ".join(INCIDENTS))
    add("--ansible", action="store_true", help="then let a playbook take over the cluster and correct a manual edit")
    add = action("upgrade", "upgrade the last release, and fail over", has_layout=True).add_argument
    add("--debian", action=argparse.BooleanOptionalAction, default=True, help="also upgrade Debian 12 to 13")
    add("--from", dest="old_packages", type=Path, required=True, metavar="DIR", help="the last release's packages")
    add = action("layouts", "change one server to a pair, a witness and three servers, and back").add_argument
    add("--from", dest="step", choices=layout_changes.STEPS, help="continue on kept machines, and keep them")
    add = action("clones", "run nginx, ping, PostgreSQL, Redis and MariaDB as clones").add_argument
    add("names", nargs="*", metavar="STORY", help=f"{', '.join(titles_of('clones'))} (default: all)")
    add("--runs", type=count, help="play each story this often, and print the median pause")
    add("--pacemaker", action="store_true", help="play the stories of the databases under Pacemaker instead")
    for name, text in ("containers", "run Docker and Podman containers as services"), ("hosts", "use machines that have only Docker"):
        action(name, text).add_argument("--only", dest="names", nargs="+", choices=titles_of(name), help="the stories to play")
    add = action("guests", "test failovers on real kernels, in QEMU guests; needs about 10 GB of memory").add_argument
    add("names", nargs="*", metavar="STORY", help=f"{', '.join(titles_of('guests'))}, pair (default: all but pair)")
    add("--directory", type=Path, help="for the cached image and the logs")
    add("--run", nargs=2, metavar=("MACHINE", "COMMAND"), help="run a command on a kept machine")
    add("--down", dest="action", action="store_const", const="down", default="guests", help="remove the kept machines")
    action("migration", "move a running Pacemaker cluster to Quorate and back")
    action("guides", "follow the guides: a daemon on three machines and on two, and a pair with PostgreSQL")
    action("ansible", "build and change the cluster with the Ansible collection")
    action("up", "install the cluster and keep it", has_layout=True).set_defaults(keep=True)
    action("update", "install a package on kept machines, and restart all units", has_layout=True).set_defaults(reuse=True)
    action("down", "remove kept machines", has_layout=True)
    return parser.parse_args()
