"""Debian's own daemons, as installed and each added with one line, go through faults and upkeep.

All packages take a step at the same time. A defect does not end the story, which fails after it has printed a table.
QUORATE_STORY_PACKAGES and QUORATE_STORY_STEPS select packages and steps, separated by commas. The step `add` is always played.
"""

import os
import re
import shlex
import signal
import time
from collections.abc import Callable, Collection, Sequence
from functools import partial
from pathlib import Path

import installation
from console import Console
from debian_packages import PACKAGES, VERIFIED, Package
from disk import SharedDisk
from machine import Machine
from package_trial import Cluster, Process, Trial, client_machine
from shell import Failure, parallel, say, wait
from story import Stage
from testbed import Testbed

SETUP_SECONDS_MAX = 600
HANG_SECONDS_MAX = 240  # a unit's stop command can wait for the hung daemon until it times out
CRASH_POLL_SECONDS = 0.05
CHECK = "interval=2s timeout=5s failures=2"
FIRST_CHECK_SECONDS = 10
AFTERMATH_SECONDS = 5  # in which a needless recovery or a second copy would begin
UNIT_RESULTS = r"exit-code|exec-condition|protocol|start-limit-hit|bad-setting"
APT = "DEBIAN_FRONTEND=noninteractive apt-get install --yes --quiet=2 --reinstall -o Dpkg::Use-Pty=0"

Action = Callable[[Trial], object]


def install(bed: Testbed, package: Path) -> None:
    start_daemons(bed, PACKAGES)
    installation.form_cluster(bed, package, f"--nodes {','.join(bed.layout.nodes)}")
    bed.on_each(lambda machine: machine.sync())


def start_daemons(bed: Testbed, packages: Sequence[Package]) -> None:
    """Every daemon is configured, enabled and running on every machine before Quorate is installed."""
    setup = "\n".join(each.setup for each in packages)
    units = " ".join(each.unit for each in packages)
    script = f"systemctl is-system-running --wait || true\n{setup}\nsystemctl daemon-reload; systemctl restart {units}"
    bed.on_each(lambda machine: machine.run(script, seconds=SETUP_SECONDS_MAX))
    parallel([each for each in packages if each.data], partial(_fill_disk, bed.servers[0]))


def _fill_disk(machine: Machine, package: Package) -> None:
    device, unit, directory = SharedDisk(package.name).device, package.unit, package.data
    # The stop of postgresql returns before that of its instances, unless they are named.
    stop = f"systemctl stop {unit} '{unit}@*'"
    machine.run(f"""cd /; {stop}; mkfs.ext4 -q -d {directory} {device}; owner=$(stat -c %U:%G {directory})
        mount {device} {directory}; chown $owner {directory}; rmdir {directory}/lost+found
        systemctl start {unit}
        {package.seed}
        {stop}; umount {directory}; systemctl start {unit}""", seconds=SETUP_SECONDS_MAX)


def _unit_states(trial: Trial) -> list[str]:
    query = f"systemctl show --property=ActiveState,UnitFileState,DropInPaths,InvocationID {trial.unit}"
    return [machine.run(query) for machine in trial.machines]


def _line(trial: Trial) -> str:
    disk = f" --device {SharedDisk(trial.name).device} --mountpoint {trial.package.data}" if trial.package.data else ""
    return f"quorate service add {trial.name} --unit {trial.unit} --address {trial.address}{disk}"


def add_without_force(trial: Trial) -> None:
    """While copies run on several nodes, it must be refused and change nothing."""
    if trial.cluster.service(trial.name, 1):  # on kept machines
        return
    machines = trial.machines
    if len(trial.copies()) < len(machines):  # an earlier run has removed the service
        parallel(machines, lambda machine: machine.run(f"systemctl enable --now {trial.unit}"))
    before = _unit_states(trial)
    trial.type(f"{_line(trial)} --dry-run")
    refusal = trial.type(_line(trial))
    trial.expect(refusal.returncode == 1, f"without --force, service add exits with {refusal.returncode}")
    reason = refusal.stdout.partition("configuration not changed:")[2]
    named = sum(machine.name in reason for machine in machines)
    trial.expect(named >= (1 if "it is not known" in reason else 2), "service add does not name the extra copies")
    trial.expect(_unit_states(trial) == before, "service add changed a unit without --force")


def add(trial: Trial) -> None:
    if not trial.cluster.service(trial.name) and (result := trial.edit(f"{_line(trial)} --force")).returncode:
        raise Failure(f"service add --force exits with {result.returncode}: {result.stdout}")


def check_charge(trial: Trial) -> None:
    """The unit is disabled and not masked, and a standby skips its start."""
    trial.settle()
    trial.managed_since = time.time()
    for machine in trial.machines:
        state = machine.attempt(f"systemctl is-enabled {trial.unit}").stdout.strip()
        trial.expect(state == "disabled", f"the unit is {state} on {machine.name}")
    owner, standby = trial.owner, trial.standby
    trial.expect(trial.type(f"systemctl start {trial.unit}", standby).returncode == 0, "systemctl start fails on a standby")
    trial.expect(trial.copies() == [owner.name], "systemctl start on a standby started a second copy")


def restart(trial: Trial) -> None:
    """An operator restarts the unit on the owner, which must cause no recovery."""
    owner, before = trial.owner, trial.cluster.service(trial.name)
    result = trial.observe_during(lambda: trial.type(f"systemctl restart {trial.unit}", owner))
    trial.expect(result.returncode == 0, "systemctl restart fails on the owner")
    trial.observe_during(lambda: time.sleep(AFTERMATH_SECONDS))
    trial.settle(owner)
    after = trial.cluster.service(trial.name)
    trial.expect(all(before.get(key) == after.get(key) for key in ("epoch", "restarts")), f"it was recovered: {after.get('reason')}")


def _find_daemon(trial: Trial) -> tuple[Machine, Process]:
    owner = trial.owner
    if not (daemon := trial.daemon(owner)):
        raise Failure(f"{trial.package.program} does not run on {owner.name}")
    return owner, daemon


def _is_replaced(trial: Trial, pids: Collection[int]) -> bool:
    return any((daemon := trial.daemon(machine)) and daemon.pid not in pids for machine in trial.machines)


def crash(trial: Trial) -> None:
    """Only the main process is killed. The note has the time until it serves, and how much of that was the unit's start."""
    owner, daemon = _find_daemon(trial)
    pids, began = trial.signal_unit(owner, daemon, 0), time.monotonic()
    os.kill(daemon.pid, signal.SIGKILL)
    seconds = trial.await_client(partial(_is_replaced, trial, pids), poll=CRASH_POLL_SECONDS) - began
    machine = next(filter(trial.daemon, trial.machines), owner)
    query = f"systemctl show --value {shlex.quote(daemon.unit)} --property"
    wait(f"{daemon.unit} is active", lambda: machine.run(f"{query} ActiveState").strip() == "active", trial.seconds_max)
    started, active = map(int, machine.run(f"{query} ConditionTimestampMonotonic; {query} ActiveEnterTimestampMonotonic").split())
    trial.notes[trial.step] = f"{seconds:.1f} s ({(active - started) / 1e6:.1f})"


def add_check(trial: Trial) -> None:
    url, client = trial.package.url, trial.package.client
    request = (f"http={url}" if url else f"command={client}").replace("$ADDRESS", trial.address)
    if (result := trial.edit(f"quorate resource add {trial.name} check name={trial.name} {shlex.quote(request)} {CHECK}")).returncode:
        raise Failure(f"the check was refused: {result.stdout}")


def hang(trial: Trial) -> None:
    time.sleep(FIRST_CHECK_SECONDS)  # a check that has never passed restarts nothing
    trial.settle()
    owner, daemon = _find_daemon(trial)
    pids, began = trial.signal_unit(owner, daemon, signal.SIGSTOP), time.monotonic()
    try:
        served = trial.await_client(partial(_is_replaced, trial, pids), HANG_SECONDS_MAX)
    finally:
        trial.signal_unit(owner, daemon, signal.SIGCONT)
    trial.notes[trial.step] = f"{served - began:.0f} s"
    trial.settle()


def remove_check(trial: Trial) -> None:
    """The other steps must succeed with the one line alone."""
    trial.expect(trial.edit(f"quorate resource remove {trial.name} check:{trial.name}").returncode == 0, "the check cannot be removed")


def _expect_no_start(trial: Trial, machine: Machine, since: float) -> None:
    """Also finds a second copy that has ended again."""
    log = machine.run(f"journalctl --output=cat --since=@{since:.0f} --unit={trial.unit} --unit='{trial.unit}@*'")
    starts = re.findall(rf"^(?:Started|Finished) {re.escape(trial.unit)}\b.*", log, re.MULTILINE)
    trial.expect(not starts, f"a second copy was started on {machine.name}: {starts}")


def reinstall(trial: Trial, is_on_owner: bool) -> None:
    machine, before = trial.owner if is_on_owner else trial.standby, trial.cluster.service(trial.name)
    command = f"{APT} {' '.join(f'/opt/packages/{deb}_*.deb' for deb in trial.package.debs)}"
    with trial.cluster.installing[machine.name]:
        began = time.time()
        result = trial.observe_during(lambda: trial.type(command, machine))
        machine.sync()
    trial.expect(result.returncode == 0, f"apt-get exits with {result.returncode} on {machine.name}: {result.stdout[-500:]}")
    trial.observe_during(lambda: time.sleep(AFTERMATH_SECONDS))
    trial.await_client()
    trial.settle()
    if trial.cluster.service(trial.name).get("epoch") != before.get("epoch"):
        trial.expect(is_on_owner, "a reinstallation on a standby disturbed the service")
        trial.notes[trial.step] = "recovered"
    if not is_on_owner:
        _expect_no_start(trial, machine, began)
    state = machine.attempt(f"systemctl is-enabled {trial.unit}").stdout.strip()
    trial.expect(state == "disabled", f"the unit is {state} on {machine.name}")


def break_configuration(trial: Trial) -> None:
    """A move to a node on which it cannot start is refused, or else it goes to another node, and Quorate must say why."""
    machine, path = trial.standby, trial.package.configuration
    reload = "systemctl daemon-reload" if path.startswith("/etc/systemd/") else ""
    machine.run(f"cp {path} /root/{trial.name}.good; cat >>{path}; {reload}", stdin=f"\n{trial.package.mistake}\n")
    try:
        move = f"quorate relocate {trial.name} {machine.name}"
        if trial.name in VERIFIED:
            epoch = trial.cluster.service(trial.name).get("epoch")
            refusal = trial.observe_during(lambda: trial.type(move))
            trial.expect(refusal.returncode == 1 and path in refusal.stdout, f"no refusal names {path}: {refusal.stdout}")
            trial.expect(trial.cluster.service(trial.name).get("epoch") == epoch, "the refused move disturbed the service")
            move += " --force"
        began = time.monotonic()
        trial.observe_during(lambda: trial.type(move))
        trial.notes[trial.step] = f"{trial.await_client() - began:.0f} s"
        trial.settle()
        trial.expect(trial.owner is not machine, f"it is still on {machine.name}")
        for command in ("why", "logs"):
            text = " ".join(trial.type(f"quorate {command} {trial.name}").stdout.split())
            trial.expect(re.search(UNIT_RESULTS, text), f"quorate {command} lacks the unit's result")
            trial.expect(trial.package.complaint in text, f"quorate {command} lacks the journal's line with '{trial.package.complaint}'")
    finally:
        machine.run(f"cat /root/{trial.name}.good >{path}; {reload}")


def relocate(trial: Trial, target: Machine) -> None:
    began = time.monotonic()
    if trial.owner is not target:
        result = trial.observe_during(lambda: trial.type(f"quorate relocate {trial.name} {target.name}"))
        trial.expect(result.returncode == 0, f"relocate exits with {result.returncode}: {result.stdout}")
        trial.notes[trial.step] = f"{trial.await_client() - began:.0f} s"
        trial.settle(target)


def take_over(trial: Trial, lost_at: float) -> None:
    trial.notes[trial.step] = f"{trial.await_client() - lost_at:.0f} s"
    trial.settle()


def remove(trial: Trial) -> None:
    """The unit is the operator's again, also on a standby."""
    standby = trial.standby
    trial.expect(trial.edit(f"quorate service remove {trial.name}").returncode == 0, "service remove fails")
    wait(f"{trial.name} has stopped", lambda: not trial.copies() and not trial.cluster.service(trial.name, 1), trial.seconds_max)

    def starts() -> bool:
        return standby.succeeds(f"systemctl start {trial.unit}") and trial.copies() == [standby.name]

    wait(f"systemctl starts {trial.unit} on {standby.name}", starts, trial.seconds_max)
    standby.run(f"systemctl stop {trial.unit}")


class Run:
    """The steps. Each package takes part until it cannot be made to serve again."""

    def __init__(self, bed: Testbed, trials: Sequence[Trial]) -> None:
        self._bed, self._trials = bed, list(trials)
        self._step = ""
        self._stopped: set[Trial] = set()  # those for which this step cannot continue
        self._victim = bed.servers[-1]
        self.steps: dict[str, Callable[[], object]] = {
            "add": lambda: self._each(add_without_force, add, check_charge),
            "restart": lambda: self._each(restart),
            "crash": self._crash,
            "hang": self._hang,
            "reinstall": lambda: self._each(partial(reinstall, is_on_owner=True)),
            "standby": lambda: self._each(partial(reinstall, is_on_owner=False)),
            "broken": lambda: self._each(break_configuration),
            "relocate": lambda: self._each(lambda trial: relocate(trial, trial.standby)),
            "power": self._cut_power,
            "boot": self._boot,
            "once": lambda: self._each(Trial.check_ledger, trials=[trial for trial in self._trials if trial.package.job]),
            "remove": lambda: self._each(remove),
        }

    def play(self, step: str) -> None:
        say(f"--- {step}")
        began, self._step, self._stopped = time.monotonic(), step, set()
        self.steps[step]()
        if step != "remove":
            parallel([trial for trial in self._trials if trial.defects[step]], self._repair)
        say(f"--- {step} took {time.monotonic() - began:.0f} s")

    def _each(self, *actions: Action, trials: Sequence[Trial] | None = None) -> None:
        """All packages finish an action before any begins the next."""
        for action in actions:
            parallel([trial for trial in (self._trials if trials is None else trials) if trial not in self._stopped],
                     partial(self._try, action))

    def _try(self, action: Action, trial: Trial) -> None:
        trial.begin(self._step)
        try:
            action(trial)
        except Failure as failure:
            trial.expect(False, str(failure))
            self._stopped.add(trial)
        trial.end()

    def _repair(self, trial: Trial) -> None:
        """As an operator would, so that one defect does not fail the later steps."""
        service = trial.cluster.service(trial.name)
        if service.get("health") == "ok" and trial.copies() == [service.get("owner")] and trial.is_served():
            return
        trial.type(f"quorate disable {trial.name}")
        for machine in trial.machines:
            machine.attempt(f"systemctl stop {trial.unit} '{trial.unit}@*'; systemctl reset-failed {trial.unit}")
        if trial.type(f"quorate enable {trial.name}; quorate wait {trial.name}").returncode or not trial.is_served():
            trial.expect(False, "it cannot be repaired, and takes no further step")
            self._trials.remove(trial)

    def _daemons(self) -> list[Trial]:
        return [trial for trial in self._trials if trial.package.program]

    def _crash(self) -> None:
        for trial in self._daemons():  # one at a time, for the sake of the times
            self._try(crash, trial)
        self._each(Trial.settle, trials=self._daemons())

    def _hang(self) -> None:
        self._each(add_check, trials=self._daemons())
        checked = [trial for trial in self._daemons() if trial not in self._stopped]
        self._each(hang, trials=checked)
        parallel(checked, partial(self._try, remove_check))
        self._each(Trial.settle, trials=checked)

    def _cut_power(self) -> None:
        self._each(partial(relocate, target=self._victim))
        say(f"  {self._victim.name} loses power")
        lost_at = time.monotonic()
        self._victim.lose_power()
        self._each(partial(take_over, lost_at=lost_at))

    def _boot(self) -> None:
        """No copy may start with the machine."""
        if self._victim.is_running:  # without the step before
            self._cut_power()
        began = time.time()
        self._victim.restore_power()
        self._victim.await_boot()
        self._victim.attempt("systemctl is-system-running --wait", seconds=SETUP_SECONDS_MAX)
        Console(self._bed.servers[0]).await_nodes(len(self._bed.servers))
        time.sleep(AFTERMATH_SECONDS)
        self._each(Trial.settle, partial(_expect_no_start, machine=self._victim, since=began))


def _selection(variable: str, names: Sequence[str]) -> list[str]:
    chosen = os.environ.get(variable, "").replace(",", " ").split() or names
    if unknown := [name for name in chosen if name not in names]:
        raise Failure(f"{variable} has {', '.join(unknown)}; choose from {', '.join(names)}")
    return [name for name in names if name in chosen]


def _table(trials: Sequence[Trial], steps: Sequence[str]) -> str:
    rows = [["", *steps]]
    rows += [[trial.name, *("FAILED" if trial.defects[step] else trial.notes.get(step, "-") for step in steps)] for trial in trials]
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    lines = ["  ".join(map(str.ljust, row, widths)).rstrip() for row in rows]
    return "\n".join(["The times are from the fault or the command until the client is served, with the unit's start in brackets.", *lines])


def play(stage: Stage) -> None:
    names = _selection("QUORATE_STORY_PACKAGES", [package.name for package in PACKAGES])
    # After `update`, the cluster is still starting.
    Console(stage.bed.servers[0]).await_nodes(len(stage.bed.servers))
    with client_machine(stage.bed) as client_pid:
        cluster = Cluster(stage.bed, client_pid)
        trials = [Trial(cluster, package, stage.options.takeover_seconds) for package in PACKAGES if package.name in names]
        run = Run(stage.bed, trials)
        steps = list(dict.fromkeys(["add", *_selection("QUORATE_STORY_STEPS", list(run.steps))]))
        try:
            for step in steps:
                run.play(step)
        finally:
            say(_table(trials, steps))
    if defects := [f"{trial.name}, {step}: {defect}" for trial in trials for step in steps for defect in trial.defects[step]]:
        raise Failure("\n".join([f"{len(defects)} defects", *defects]))
