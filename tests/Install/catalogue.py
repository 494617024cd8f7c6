"""The list of all stories and suites, in the order of ./test --release. Stories that share a cluster follow each other."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from functools import partial
from pathlib import Path

import alert_story
import ansible_stories
import bus_stories
import clone_stories
import container_stories
import debian_packages
import fencing
import guide_stories
import honesty
import host_stories
import identities
import images
import installation
import isolation
import layout_changes
import migration
import package_story
import process_faults
import repository_story
import roll_stories
import server_stories
import setup_stories
import standby_story
import upgrade as upgrades
import upkeep
from faults import Fault
from guests import mounts, nfs, nodes, resources, virtual
from guests.cluster import Cluster
from guests.pair import Pair, pair
from incidents import INCIDENTS, NEED_FENCE_DEVICES
from layout import CLIENT, HOSTED, NAMES, ONE_SERVER, PAIR, REDUNDANT_LAYOUTS, THREE, WITNESS
from layout_titles import titles_on
from manual import by_hand, installing, operations, programs, reader, services
from shell import ROOT, run
from sources import BED, LAB, RUNNER, module_of, sources_of
from story import Needs, Stage, Story, Suite
from testbed import Testbed

HOSTING = ("libraries/hosting", "libraries/messaging", "libraries/platform", "libraries/fencing")
SETUP = ("clients/cli", "deploy", "scripts/package", "services/machine")
ENGINES = ("services/machine", *HOSTING, "deploy/containers/patroni")
FENCING = ("services/quorum", "services/machine", "libraries/fencing", "services/executor/guard")
RESOURCES = ("libraries/agents", "libraries/model", "services/executor", "services/scheduler")
DAEMONS = ("services", *HOSTING, "contracts")
PRODUCT = (*DAEMONS, "libraries", "clients")

CLUSTERS = {name: Needs(name, layout, installation.install) for name, layout in REDUNDANT_LAYOUTS.items()}
REPLICATED = Needs("replicated", THREE, partial(installation.install, has_replicated_queues=True))
TRIXIE = replace(CLUSTERS["three"], name="trixie", image=lambda _: images.machine_image("trixie"))
NEWEST = replace(REPLICATED, name="newest", image=lambda _: images.newest_image())
CLONES = Needs("clones", THREE, installation.install, lambda _: images.clone_image())
DEBIAN = Needs("debian", THREE, package_story.install, lambda _: images.daemon_image(), has_workload=False, disks=debian_packages.DISKS)
ROLLED = Needs(
    "roll", THREE, roll_stories.install, lambda _: images.daemon_image("roll", roll_stories.DEBS, roll_stories.RECEIVERS),
    disks=("postgresql",))
CONTAINERS = Needs("containers", THREE, container_stories.install, lambda _: images.engine_image(is_bare=False))
HOSTS = Needs("hosts", THREE, host_stories.install, lambda _: images.engine_image(is_bare=True), "host", has_workload=False)
GUESTS = Needs("guests", HOSTED, Cluster.install, lambda options: images.guest_image(options.directory), "guest", (CLIENT,), False)
GUEST_PAIR = replace(GUESTS, name="guest-pair", layout=PAIR, install=Pair.install)
GROWING = Needs("layouts", ONE_SERVER, installation.install, spares=NAMES[2:])
BLANK = Needs("setup", THREE, None, has_workload=False)
REPOSITORIES = Needs("repositories", ONE_SERVER, None, lambda _: images.daemon_image("dnf", ("dnf",), ()), has_workload=False)
MANUAL = Needs("manual", THREE, installing.from_repository, lambda _: reader.image(), has_workload=False, disks=reader.DISKS)
WITH_DATABASES = replace(BLANK, layout=PAIR, image=CLONES.image)

NEED_BROKER_CLUSTER = ("broker-loss", "tool-without-broker", "emptied-settings", "separate-brokers")
DESTRUCTIVE = ("separate-brokers", "restore", "restore-running", "left-over", "slow-device")
# The areas and the usual seconds of the incidents, by the module that defines them.
INCIDENT_MODULES = {
    "brokers": (ENGINES, 120), "standby_brokers": (ENGINES, 180), "etcd_stalls": (ENGINES, 45), "upkeep": (SETUP, 150),
    "false_fences": (FENCING, 120), "fence_rules": (FENCING, 90), "split_pair": (FENCING, 180), "two_servers": (FENCING, 120),
    "switch": (FENCING, 90), "survivors": (DAEMONS + SETUP[:2], 240), "shutdowns": (DAEMONS + SETUP[:2], 240),
    "planned": (DAEMONS + SETUP[:2], 60), "overlaps": (DAEMONS, 120), "process_storm": (DAEMONS, 150), "honesty": (PRODUCT, 120),
    "replacements": (SETUP, 180), "rollbacks": (ENGINES + SETUP[:2], 150), "starvation": (DAEMONS + SETUP[:2], 150),
    "interrupted_copies": (ENGINES, 90), "server_stories": (SETUP, 90), "partial_faults": (DAEMONS, 90), "crowd": (DAEMONS, 360),
    "rolls": (DAEMONS + SETUP[:2], 150), "successors": (DAEMONS, 90), "identities": (SETUP, 30),
}


def incident(needs: Needs, title: str) -> Story:
    fault = INCIDENTS[title]
    areas, seconds = INCIDENT_MODULES.get(module_of(fault), (DAEMONS, 75))
    return Story(
        needs, title, lambda stage: stage.storm.play(title, fault, bool(stage.options.fence) or title in NEED_FENCE_DEVICES),
        sources_of(fault), areas, seconds, title in DESTRUCTIVE)


def storm(needs: Needs, minutes: float = 30) -> Story:
    def play(stage: Stage) -> None:
        if stage.options.ttl:
            fencing.set_lease(stage.bed.servers[0], stage.options.ttl)
        if stage.options.second_owner:
            stage.storm.play("second-owner", process_faults.second_owner, False)
        stage.storm.blow(minutes, stage.options.fence, stage.options.first)

    return Story(needs, "storm", play, (f"{BED}/storm.py",), DAEMONS, round(60 * minutes))


def accounts(needs: Needs) -> Story:
    check = isolation.check_accounts
    return Story(needs, "accounts", lambda stage: check(stage.bed.servers[0]), sources_of(check), SETUP, 2)


def _story(needs: Needs, title: str, play: Callable[[Stage], object], areas: tuple[str, ...], seconds: int,
           destroys: bool = False) -> Story:
    return Story(needs, title, play, sources_of(play), areas, seconds, destroys)


def _fault(needs: Needs, title: str, fault: Fault, areas: tuple[str, ...], seconds: int, destroys: bool = False) -> Story:
    """An incident that only this cluster can play, without fence devices."""
    return Story(needs, title, lambda stage: stage.storm.play(title, fault, False), sources_of(fault), areas, seconds, destroys)


def _procedure(needs: Needs, title: str, follow: Callable[[Testbed, Path], object], areas: tuple[str, ...], seconds: int) -> Story:
    """A story that installs the package on blank machines."""
    return Story(needs, title, lambda stage: follow(stage.bed, stage.package), sources_of(follow), areas, seconds, destroys=True)


def _clients(needs: Needs) -> list[Story]:
    areas = (*DAEMONS, "clients", "examples/worker")
    return [_story(needs, "readme", bus_stories.play_documents, areas, 45), _story(needs, "worker", bus_stories.play_worker, areas, 180)]


def takeover(needs: Needs) -> Story:
    def play(stage: Stage) -> None:
        stage.judge.stop()  # the playbook replaces the judge's services
        ansible_stories.take_over(stage.bed)

    sources = sources_of(ansible_stories.take_over)
    return Story(needs, "ansible-takeover", play, sources, ("deploy/ansible", "clients/cli"), 180, destroys=True)


def upgrade(needs: Needs, title: str, with_debian: bool = False) -> Story:
    def play(stage: Stage) -> None:
        stage.storm.play(title, partial(upgrades.upgrade, package=stage.package, with_debian=with_debian), bool(stage.options.fence))

    return Story(needs, title, play, sources_of(upgrades.upgrade), (*PRODUCT, "deploy"), 3600 if with_debian else 450, destroys=True)


def interrupted_upgrade(needs: Needs) -> Story:
    def play(stage: Stage) -> None:
        stage.storm.play("losses", partial(upgrades.upgrade_with_losses, package=stage.package), True)

    return Story(needs, "losses", play, sources_of(upgrades.upgrade_with_losses), (*PRODUCT, "deploy"), 500, destroys=True)


def _incidents() -> Iterator[Story]:
    for needs in CLUSTERS.values():
        incidents = [incident(needs, title) for title in titles_on(needs.layout) if title not in NEED_BROKER_CLUSTER]
        clients = _clients(needs) if needs.layout == THREE else []
        yield from sorted([accounts(needs), *clients, *incidents, storm(needs)], key=lambda story: story.destroys)
    yield takeover(CLUSTERS["three"])
    yield storm(REPLICATED, 15)
    yield from (incident(REPLICATED, title) for title in NEED_BROKER_CLUSTER)
    yield from (accounts(TRIXIE), incident(TRIXIE, "leader-loss"), storm(TRIXIE, 15))
    yield _fault(TRIXIE, "address", server_stories.undo_address, SETUP, 240, destroys=True)
    yield _fault(NEWEST, "versions", server_stories.untested_engine, SETUP, 60)
    yield from (incident(NEWEST, title) for title in ("stalled-etcd-25s", "power-loss", "tool-without-broker", "separate-brokers"))


def _upgrades() -> Iterator[Story]:
    """Only the last release may run beside this one."""
    version = run(ROOT / "scripts/build-release", "--list").split()[-1]
    released = {
        layout: replace(needs, name=f"upgrade-{version}", package=lambda _: images.released_package(version))
        for layout, needs in CLUSTERS.items()
    }

    def restore(stage: Stage) -> None:
        stage.storm.play("backup", partial(upkeep.restore, keeps_services=False, package=stage.package), True)

    yield from (upgrade(needs, layout) for layout, needs in released.items())
    yield Story(released["witness"], "backup", restore, sources_of(upkeep.restore), SETUP, 240, destroys=True)
    yield interrupted_upgrade(released["three"])
    yield upgrade(released["three"], "debian-13", with_debian=True)


def _group(needs: Needs, titles: Iterable[str], play: Callable[[str, Stage], None], areas: tuple[str, ...], seconds: int) -> list[Story]:
    return [_story(needs, title, partial(play, title), areas, seconds, destroys=needs == BLANK) for title in titles]


def _suites() -> Iterator[Suite]:
    simulation, clones = (*DAEMONS, "libraries/model", "tests/Simulation"), ("tests/Clones", "bench/harness", *LAB)
    labs, compose = (*PRODUCT, "lab", "examples", "tests/EndToEnd"), (*DAEMONS, "compose.yaml", "deploy/containers", "tests/Containers")
    yield Suite("lint", "./test --lint --ansible --bed", ("tests", "bench", "scripts", ".ci", *RUNNER),
                ("scripts", "libraries/agents", "deploy", "bench", "tests", "services/scheduler"), 120)
    yield Suite("unit", "./test --unit", ("tests/Unit",), (*PRODUCT, "tests/Unit"), 60)
    yield Suite("conformance", "./test --conformance", ("tests/Conformance",),
                ("libraries/model", "clients/cli", "services/scheduler/core"), 40)
    yield Suite("api", "./test --api", ("tests/Compatibility",), PRODUCT, 30)
    yield Suite("simulation", "./test --simulation --long", ("tests/Simulation",), simulation, 500)
    yield Suite("placement", "QUORATE_CLUSTERS=0+100000 ./test --unit --long --filter When_clusters_are_generated",
                ("tests/Unit/Placement",), ("services/scheduler/core", "libraries/model"), 700)
    for title, options, seconds in ("integration", "--integration", 750), ("integration-long", "--integration --long", 1800):
        yield Suite(title, f"./test {options}", ("tests/Integration", "tests/Host"), (*PRODUCT, "tests/Integration"), seconds)
    for title, options, seconds in ("labs", "--labs", 1400), ("e2e", "--e2e --long", 2100):
        yield Suite(title, f"./test {options}", ("tests/EndToEnd", "tests/Host", *LAB), labs, seconds)
    for title, options, seconds in ("compose", "--containers", 500), ("compose-long", "--containers --long", 1500):
        yield Suite(title, f"./test {options}", ("tests/Containers", "scripts/containers.sh"), compose, seconds)
    for title, sequences, seconds in ("clone-cases", 0, 300), ("clones", 10, 600):
        yield Suite(title, f"./test --clones --seeds {sequences}", clones, (*RESOURCES, "tests/Clones"), seconds)
    for family in "ipv4", "ipv6":
        yield Suite(f"bind-{family}", f"QUORATE_INSTALL_BIND={family} ./test --installed incident leader-loss rewritten-hosts --seed 1",
                    (*sources_of(INCIDENTS["leader-loss"]), *sources_of(INCIDENTS["rewritten-hosts"])), SETUP, 330)


def _guests() -> Iterator[Story]:
    for areas, seconds, stories in (
        ((*RESOURCES, *FENCING[:3], "deploy"), 300, (nodes.install, nodes.unit, nodes.reboot, nodes.busy, nodes.watchdog, nodes.pause)),
        ((*RESOURCES, "services/rmtab"), 400, (nfs.nfsserver, nfs.nfsexport)),
        (RESOURCES, 400, (resources.drbd, resources.drbdclone, nfs.nfsguide, virtual.libvirt, virtual.adoption, virtual.imported)),
        (RESOURCES, 400, (virtual.vmguide,)),
        (RESOURCES, 300, (mounts.netfs,)),
        (FENCING, 400, (resources.scsi,)),
    ):
        yield from (Story(GUESTS, story.__name__, partial(Cluster.play, story), sources_of(story), areas, seconds) for story in stories)
    yield Story(GUEST_PAIR, "drbd-nfs", partial(Pair.play, pair), sources_of(pair), (*DAEMONS, "libraries/agents"), 1200)


def _manual() -> Iterator[Story]:
    for title, play, seconds in (
        ("shared-disk", services.shared_disk, 150), ("daemons", services.daemons, 120), ("containers", services.containers, 90),
        ("programs", programs.play, 180), ("settings", operations.settings, 45), ("restarts", operations.restarts, 600),
    ):
        yield _story(MANUAL, title, play, SETUP + RESOURCES, seconds)
    for title, follow in ("quick-start", installing.readme), ("playbook", installing.ansible):
        yield _procedure(replace(MANUAL, install=None), title, follow, SETUP, 240)
    yield _story(replace(MANUAL, install=None), "by-hand", by_hand.play, SETUP, 240, destroys=True)


CATALOGUE: list[Story | Suite] = [
    *_suites(),
    *_incidents(),
    *_group(BLANK, setup_stories.STORIES, setup_stories.play, SETUP, 400),
    _story(REPOSITORIES, "apt-and-dnf", repository_story.play, ("deploy/package", "scripts"), 150, destroys=True),
    Story(GROWING, "plain-node", lambda stage: identities.plain_node(stage.judge), sources_of(identities.plain_node), SETUP, 90),
    Story(GROWING, "changes", lambda stage: layout_changes.change_layouts(stage.judge, stage.options.step),
          sources_of(layout_changes.change_layouts), SETUP, 900, destroys=True),
    *_upgrades(),
    _fault(CLONES, "frozen-nginx", honesty.frozen_nginx, RESOURCES, 60),
    *_group(CLONES, clone_stories.STORIES, clone_stories.play, RESOURCES, 120),
    *_group(replace(WITH_DATABASES, name="pacemaker", layout=THREE), clone_stories.COMPARED, clone_stories.play_with_pacemaker, (), 90),
    _story(DEBIAN, "daemons", package_story.play, (*RESOURCES, "clients/cli"), 840, destroys=True),
    _story(DEBIAN, "standbys", standby_story.play, (*RESOURCES, "clients/cli"), 480, destroys=True),
    _story(ROLLED, "three", roll_stories.with_clients, DAEMONS + SETUP[:2], 300),
    _story(ROLLED, "upgrade", roll_stories.upgrade, DAEMONS + SETUP, 300, destroys=True),
    _story(ROLLED, "alerts", alert_story.play, DAEMONS + SETUP[:2], 720, destroys=True),
    _story(replace(ROLLED, layout=PAIR), "pair", roll_stories.with_clients, DAEMONS + SETUP[:2], 240),
    *_group(CONTAINERS, container_stories.STORIES, container_stories.play, RESOURCES, 90),
    *_group(HOSTS, host_stories.STORIES, host_stories.play, (*SETUP, "services/executor"), 240),
    *_group(replace(HOSTS, name="host-pair", layout=PAIR), host_stories.OF_TWO_SERVERS, host_stories.play, SETUP + FENCING, 120),
    *_group(replace(HOSTS, name="host-witness", layout=WITNESS), host_stories.OF_TWO_SERVERS, host_stories.play, SETUP + FENCING, 120),
    *(_procedure(replace(WITH_DATABASES, name="guides", layout=layout), f"{layout.name}-daemon", guide_stories.play_daemon,
                 SETUP + RESOURCES, 240) for layout in (THREE, PAIR)),
    _procedure(replace(WITH_DATABASES, name="guides"), "pair-postgresql", guide_stories.play, SETUP + RESOURCES, 500),
    _procedure(replace(WITH_DATABASES, name="migration"), "from-pacemaker", migration.play, SETUP + RESOURCES, 600),
    _procedure(replace(BLANK, name="ansible"), "build-and-change", ansible_stories.build_and_change, SETUP, 900),
    *_manual(),
    *_guests(),
]


def titles_of(needs: str) -> list[str]:
    return [story.title for story in CATALOGUE if story.name.startswith(f"{needs}/")]
