"""Moves a running cluster to a new package, then from Debian 12 to 13, then to PostgreSQL 17."""

import shutil
from pathlib import Path

import faults
import identities
import isolation
import successors
from api import Unavailable
from engines import PSQL
from installation import install_package, operate, share
from judge import Judge
from layout import NAMES, SHARED, SHARED_MOUNT, STEADY_SERVICES
from machine import Machine
from scene import Scene
from shell import OUTPUT, Failure, output_of, run, say

APT_SECONDS_MAX = 2400
HISTORY_SECONDS = 20
SETUP_PORT = 8084
RELOCATION_SECONDS_MAX = 30
POSTGRESQL_VERSION = "17"
HISTORY = ("/api/events?last=100", "/api/config/history", *(f"/api/services/{service}/history" for service in STEADY_SERVICES))

SWITCH_SOURCES = "find /etc/apt -name '*.list' -o -name '*.sources' | xargs sed -i s/bookworm/trixie/g"
APT = f"apt-get --yes -o Dir::Cache::archives={SHARED_MOUNT}/apt/archives -o Dir::State::lists={SHARED_MOUNT}/apt/lists"
# The libraries of the cloud fence agents take minutes to compile.
SELECTIVE_COMPILER = '#!/bin/sh\ncase "$*" in *azure*|*pandas*|*openstack*|*kubernetes*) ;; *) exec /usr/bin/py3compile "$@" ;; esac\n'
FULL_UPGRADE = "full-upgrade --no-install-recommends"


def upgrade(scene: Scene, package: Path, with_debian: bool) -> None:
    judge = scene.judge
    identities.set_patroni_parameter(scene)
    judge.hold(HISTORY_SECONDS)
    history = {path: judge.api.get(path) for path in HISTORY}
    path = share(package)
    for machine in scene.testbed.machines.values():
        judge.touch(machine.name)
        install_package(machine, path)
        say(operate(machine, "quorate node refresh --restart"))
        judge.expect_redundancy()
    for server in scene.testbed.servers:
        isolation.check_accounts(server)
    judge.expect_recovery()
    if with_debian:
        _upgrade_debian(scene)
    _check_history(judge, history)
    identities.check_limited(scene)  # edits the configuration, and so follows the comparison
    _narrow_listeners(scene)
    faults.power_loss(Scene(scene.testbed, judge, scene.random, judge.redundancy.roles(), None), "primary")


def upgrade_with_losses(scene: Scene, package: Path) -> None:
    """After each step, a machine loses power: first one of the old release, and then upgraded ones."""
    judge, machines, path = scene.judge, list(scene.testbed.machines.values()), share(package)
    for machine, victim in zip(machines, (machines[-1], *machines[:-1]), strict=True):
        judge.touch(machine.name)
        install_package(machine, path)
        say(operate(machine, "quorate node refresh --restart"))
        judge.expect_redundancy()
        judge.spread_services()
        if machine is machines[-1]:
            successors.await_successors(scene)
        say(f"  {victim.name} loses power")
        judge.touch(victim.name)
        victim.lose_power()
        judge.expect_service([victim.name])
        victim.restore_power()
        judge.expect_redundancy()


def _narrow_listeners(scene: Scene) -> None:
    """The plain refresh stands for the hourly one, by which each machine learns where the others reach it."""
    for machine in scene.testbed.machines.values():
        machine.run("quorate node refresh")
    for machine in scene.testbed.machines.values():
        scene.judge.touch(machine.name)
        operate(machine, "quorate node refresh --restart")
        scene.judge.expect_redundancy()
        isolation.check_listeners(machine, others=(SETUP_PORT,))
    scene.judge.expect_recovery()


def _upgrade_debian(scene: Scene) -> None:
    judge, machines = scene.judge, scene.testbed.machines
    judge.doctor.is_enabled = False  # until all machines have the same engines again
    _download_debian_13(machines[NAMES[0]])
    for machine in machines.values():
        _move_to_debian_13(scene, machine)
    judge.touch()
    judge.expect_redundancy()
    say(operate(machines[NAMES[0]], "quorate database upgrade"))
    judge.doctor.is_enabled = True
    judge.expect_recovery()
    for machine in machines.values():
        version = machine.run(f"cd /; {PSQL} --command 'show server_version'").strip()
        if version.split(".")[0] != POSTGRESQL_VERSION:
            judge.report(f"{machine.name} runs PostgreSQL {version}")


def _download_debian_13(machine: Machine) -> None:
    """The machines have no route to a mirror. Another container downloads what their packages need, once."""
    for directory in ("archives", "lists"):
        (SHARED / "apt" / directory / "partial").mkdir(parents=True, exist_ok=True)
    shutil.copy(machine.disk.directory / "dpkg/status", SHARED / "apt/status")
    image = run("docker", "inspect", "--format", "{{.Image}}", machine.container).strip()
    script = f"cp {SHARED_MOUNT}/apt/status /var/lib/dpkg; {SWITCH_SOURCES}; {APT} update; {APT} --download-only {FULL_UPGRADE}"
    run("docker", "run", "--rm", f"--volume={SHARED}:{SHARED_MOUNT}", image, "bash", "-ec", script, seconds=APT_SECONDS_MAX)


def _move_to_debian_13(scene: Scene, machine: Machine) -> None:
    judge = scene.judge
    judge.touch(machine.name)
    operate(machine, f"quorate drain {machine.name}")
    judge.expect_service([machine.name], RELOCATION_SECONDS_MAX)
    judge.touch()
    say(f"root@{machine.name}# apt-get full-upgrade")
    options = "--no-download -o Dpkg::Options::=--force-confold -o Dpkg::Options::=--force-unsafe-io"
    options += " -o DPkg::Path=/run/upgrade:/usr/sbin:/usr/bin:/sbin:/bin"
    machine.run("install -D /dev/stdin /run/upgrade/py3compile", stdin=SELECTIVE_COMPILER)
    result = machine.attempt(f"{SWITCH_SOURCES}; DEBIAN_FRONTEND=noninteractive {APT} {options} {FULL_UPGRADE}", seconds=APT_SECONDS_MAX)
    (OUTPUT / f"{machine.name}.apt.log").write_text(result.stdout + result.stderr)
    output_of(result)
    machine.run("grep -x VERSION_CODENAME=trixie /etc/os-release; test -x /usr/bin/quorate")
    machine.disk.sync()
    say(f"root@{machine.name}# reboot")
    faults.reboot(scene, machine)
    judge.expect(f"{machine.name} is back", lambda: _missing_member(judge, machine), judge.bounds.repair_seconds, poll=2)
    # RabbitMQ 4.0 cannot join 3.10, so commands pause until the new brokers are the majority.
    judge.expect_service(seconds=judge.bounds.repair_seconds)
    operate(machine, f"quorate undrain {machine.name}")


def _missing_member(judge: Judge, machine: Machine) -> str | None:
    try:
        judge.redundancy.roles()
    except Unavailable as error:
        return str(error)
    return judge.redundancy.etcd_and_database(machine) or judge.redundancy.nodes_and_services()


def _check_history(judge: Judge, history: dict[str, list[dict[str, object]]]) -> None:
    """A new release may add fields to a row, but must keep the old ones."""
    for path, rows in history.items():
        if not rows:
            raise Failure(f"{path} was empty before the upgrade")
        if path.startswith("/api/events"):
            rows, current = rows[1:], judge.api.get(f"/api/events?after={rows[0]['id']}&last={len(rows)}")
            rows = [_without_digest(row) for row in rows]
        else:
            current = judge.api.get(f"{path}?last=1000")
        if missing := [row for row in rows if not any(row.items() <= other.items() for other in current)]:
            judge.report(f"lost history: {path} lacks {len(missing)} of {len(rows)} rows, such as {missing[0]}")
    say(f"compared {sum(map(len, history.values()))} rows of history")


def _without_digest(event: dict[str, object]) -> dict[str, object]:
    """A membership no longer shows the digest of the configuration, against which a reader could test guesses of a password."""
    details = event.get("details")
    if event["kind"] != "membership" or not isinstance(details, dict):
        return event
    return event | {"details": details | {"configurationDigest": ""}}
