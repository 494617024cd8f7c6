"""Rolls that need more than the judge's services: Debian's daemons with a client, and an upgrade with Ansible."""

import contextlib
import itertools
import tempfile
import threading
import time
from collections.abc import Iterator
from pathlib import Path

import installation
import package_story
import planned
import rolls
from debian_packages import PACKAGES
from package_trial import Cluster, Trial, client_machine
from playbooks import Controller
from scene import Scene
from shell import Failure, run, say
from story import Stage
from testbed import Testbed

POSTGRESQL, NGINX = DAEMONS = tuple(package for package in PACKAGES if package.name in ("postgresql", "nginx"))
RECEIVERS = ("prometheus-alertmanager", "python3-aiosmtpd")  # for the clients' machine
DEBS = tuple(deb for package in DAEMONS for deb in package.debs)
CLIENT_POLL_SECONDS = 0.2


def install(bed: Testbed, package: Path) -> None:
    bed.on_each(lambda machine: machine.run("systemctl mask --now prometheus-alertmanager"))
    package_story.start_daemons(bed, DAEMONS)
    installation.install(bed, package)


def with_clients(stage: Stage) -> None:
    """Debian's PostgreSQL and nginx serve a client throughout."""
    with client_machine(stage.bed) as client_pid:
        cluster = Cluster(stage.bed, client_pid)
        trials = [Trial(cluster, package, stage.options.takeover_seconds) for package in DAEMONS]
        for trial in trials:
            package_story.add(trial)
            trial.await_client()
            trial.settle()

        def play(scene: Scene) -> None:
            with contextlib.ExitStack() as clients:
                for trial in trials:
                    clients.enter_context(client(trial))
                rolls.reboots(scene, [trial.name for trial in trials])

        stage.storm.play("roll", play, True)
    if defects := [f"{trial.name}: {defect}" for trial in trials for defect in trial.defects[trial.step]]:
        raise Failure("; ".join(defects))


def upgrade(stage: Stage) -> None:
    """The Ansible role installs a later build, and restarts the machines with a roll."""
    with tempfile.TemporaryDirectory() as directory:
        run("bash", "-ec", """cd "$1"; dpkg-deb -R "$2" next; sed -i '/^Version/s/$/+next/' next/DEBIAN/control
            echo next >next/usr/lib/quorate/build-id; dpkg-deb -Znone -b next next.deb""", "bash", directory, stage.package.resolve())
        controller = Controller({"quorate_package": f"{directory}/next.deb", "quorate_update_cache": False, "quorate_roll": True}, ())

        def play(scene: Scene) -> None:
            scene.judge.touch(*scene.layout.nodes)
            with planned.without_loss(scene):
                controller.play("upgrade", scene.layout.members, playbook="upgrade.yml").expect_text()
            controller.play("second run", scene.layout.members, playbook="upgrade.yml").expect_changes({})
            rolls.await_roll(scene, "completed")
            scene.testbed.on_each(lambda machine: machine.run(
                "for unit in node quorum scheduler; do readlink /proc/$(systemctl show --value -p MainPID quorate-$unit)/exe"
                " | grep quorate-next; done"))

        stage.storm.play("roll-upgrade", play, True)


@contextlib.contextmanager
def client(trial: Trial) -> Iterator[list[float]]:
    """Gives the times of its successful requests."""
    successes, ended = [time.time()], threading.Event()

    def ask() -> None:
        while not ended.wait(CLIENT_POLL_SECONDS):
            if trial.is_served():
                successes.append(time.time())

    (thread := threading.Thread(target=ask)).start()
    try:
        yield successes
    finally:
        ended.set()
        thread.join()
    pause = max(later - earlier for earlier, later in itertools.pairwise([*successes, time.time()]))
    say(f"  {trial.name}: {len(successes) - 1} requests succeeded; the longest pause was {pause:.1f} s")
    trial.expect(pause < trial.seconds_max, f"its client waited for {pause:.0f} s")
