"""Follows docs/migration.md: from a running Pacemaker cluster to Quorate, back, and to Quorate again, which then loses a machine."""

import json
import re
import threading
import time
from collections.abc import Callable
from itertools import count
from pathlib import Path

import clone_setup
import examples
import installation
import pacemaker
from clone_clusters import Cluster, PacemakerCluster
from clone_stories import responds
from databases import INTERVAL_SECONDS, Postgres
from installation import operate
from machine import Machine
from shell import Failure, say
from testbed import Testbed

# Several checks of every resource.
WATCH_SECONDS = 20
# Longer than a service waits for a new clone that it needs.
SLOW_JOIN_SECONDS = 130
PID_FILES = f"/run/nginx.pid {clone_setup.LEDGER.pid_file}"


class Clients:
    """Requests the site and writes to the database, each every 100 ms."""

    def __init__(self) -> None:
        self.successes = 0
        self.errors: list[str] = []
        self._is_over = threading.Event()
        numbers = count()
        requests = (responds, lambda: Postgres().write(next(numbers)))
        self._threads = [threading.Thread(target=self._repeat, args=(request,), daemon=True) for request in requests]
        for thread in self._threads:
            thread.start()

    def stop(self) -> None:
        self._is_over.set()
        for thread in self._threads:
            thread.join()

    def _repeat(self, request: Callable[[], object]) -> None:
        while not self._is_over.wait(INTERVAL_SECONDS):
            try:
                request()
                self.successes += 1
            except OSError as error:
                self.errors.append(f"{time.strftime('%H:%M:%S')} {error}")


def play(bed: Testbed, package: Path) -> None:
    path = installation.share(package)
    bed.on_each(Machine.await_boot)
    bed.on_each(lambda machine: installation.install_package(machine, path))
    old, new = PacemakerCluster(bed), Cluster(bed)
    clone_setup.LEDGER.create(*reversed(bed.servers))  # the primary is on the machine that joins
    old.form(pacemaker.SITE, pacemaker.replicated(clone_setup.LEDGER))
    old.wait_until_complete()
    old.wait("the standby has a score", lambda: len(old.scored("pg")) == 2)
    _without_outage("to Quorate", bed, lambda: _to_quorate(bed, new))
    _without_outage("back to Pacemaker", bed, lambda: _to_pacemaker(bed, old))
    _without_outage("to Quorate again, slowly", bed, lambda: _to_quorate(bed, new, SLOW_JOIN_SECONDS))
    _lose_power(bed, new)


def _without_outage(title: str, bed: Testbed, move: Callable[[], None]) -> None:
    say(title)
    before, clients = _daemons(bed), Clients()
    try:
        move()
        time.sleep(WATCH_SECONDS)
    finally:
        clients.stop()
    after = _daemons(bed)
    say(f"  {clients.successes} requests succeeded and {len(clients.errors)} failed; process ids: {before}, then {after}")
    if clients.errors or before != after:
        raise Failure(f"the services were interrupted: {clients.errors[:5]}")


def _daemons(bed: Testbed) -> dict[str, list[str]]:
    """The marker's agent has no process, so the time of its file stands in."""
    script = f"head -qn1 {PID_FILES} || true; stat -c %Y /run/resource-agents/Dummy-marker.state || true"
    return {machine.name: machine.run(script).split() for machine in bed.servers}


def _to_quorate(bed: Testbed, cluster: Cluster, pause_seconds: int = 0) -> None:
    first, second = bed.servers
    imported = first.attempt(f"cd\n{examples.IMPORT.text()}")
    say(imported.stderr.rstrip())
    if imported.returncode > 1 or "different placements: 0" not in imported.stderr:
        raise Failure(f"the import exited with {imported.returncode}")
    if "Pacemaker is running" not in (refusal := first.attempt("quorate init --config /root/cluster.conf --adopt")).stderr:
        raise Failure(f"init did not refuse beside Pacemaker: {refusal.stdout}{refusal.stderr}")

    operate(first, "crm_attribute --name maintenance-mode --update true && crm_resource --wait")
    bed.on_each(lambda machine: operate(machine, "systemctl disable --now pacemaker corosync"))
    join = re.search(r"quorate join --adopt \S+", operate(first, "quorate init --config /root/cluster.conf --adopt"))
    if not join:
        raise Failure("quorate init printed no join command")
    time.sleep(pause_seconds)
    operate(second, join[0])
    cluster.wait_until_complete()


def _to_pacemaker(bed: Testbed, cluster: PacemakerCluster) -> None:
    first = bed.servers[0]
    if "needs maintenance mode" not in first.attempt(f"quorate node remove {first.name} --force --keep-services").stderr:
        raise Failure("--keep-services was not refused outside maintenance mode")

    operate(first, "quorate maintenance on")
    for machine in reversed(bed.servers):
        operate(machine, f"quorate node remove {machine.name} --force --keep-services")
    bed.on_each(lambda machine: operate(machine, "systemctl enable --now corosync pacemaker"))
    cluster.wait_until_complete()
    operate(first, "crm_attribute --name maintenance-mode --update false && crm_resource --wait")
    cluster.wait_until_complete()


def _lose_power(bed: Testbed, cluster: Cluster) -> None:
    victim = bed.servers[1]
    cluster.wait_for_doctor()
    cluster.wait("the standby has a score", lambda: len(cluster.scored("pg")) == 2)
    if {cluster.owner("service:site"), cluster.owner("primary:ledger")} != {victim.name}:
        raise Failure(f"the services are not on {victim.name}:\n{cluster.report()}")

    say(f"{victim.name} loses power")
    began = time.monotonic()
    victim.lose_power()
    cluster.wait("the site responds", responds)
    say(f"  the site responds after {time.monotonic() - began:.1f} s")
    cluster.wait("the database is writable", lambda: Postgres().is_writable(Postgres.address))
    say(f"  the database is writable after {time.monotonic() - began:.1f} s")
    say(f"the migration passed; owners: {json.dumps(cluster.owners())}")
