"""Changes the layout of a running cluster, step by step. No service may stop except to relocate."""

import time
from collections.abc import Callable
from dataclasses import dataclass

import journal
from fencing import set_fence_devices
from installation import WITNESS_ADVICE, operate
from judge import Judge
from layout import ADDRESSES, ONE_SERVER, PAIR, THREE, WITNESS, Layout
from replacements import expect_refusal
from shell import Failure, say
from testbed import Testbed

DOWN_SECONDS_MAX = 15
CLUSTER_RECORD = "/etc/quorate/setup/cluster.json"


@dataclass(frozen=True)
class Step:
    before: Layout
    after: Layout
    change: Callable[[Testbed], None]


def _join(bed: Testbed, name: str, command: str) -> None:
    token = bed.servers[0].run("quorate node token").strip()
    operate(bed.machines[name], f"{command} {token}")


def _join_witness(bed: Testbed) -> None:
    """The join fails while the servers have a wrong address for the witness, and is then resumed."""
    gamma = bed.machines["gamma"]
    if not gamma.succeeds(f"test -e {CLUSTER_RECORD}"):
        ADDRESSES["gamma"] = f"{gamma.address}1"
        try:
            expect_refusal(gamma, f"quorate join --witness {bed.servers[0].run('quorate node token').strip()}", "does not reach this")
        finally:
            ADDRESSES["gamma"] = gamma.address
    _join(bed, "gamma", "quorate join --witness")


def _remove_gamma(bed: Testbed) -> None:
    gamma = bed.machines["gamma"]
    if gamma.attempt(f"test -e {CLUSTER_RECORD}").returncode == 0:  # a repeated step may find it removed
        operate(gamma, "quorate node remove gamma")


def _separate_brokers(bed: Testbed) -> None:
    operate(bed.servers[0], "quorate broker separate")


def _shrink(bed: Testbed) -> None:
    _remove_gamma(bed)
    operate(bed.servers[0], "quorate node pair")


STEPS = {
    "pair": Step(ONE_SERVER, PAIR, lambda bed: _join(bed, "beta", "quorate join --server")),
    "witness": Step(PAIR, WITNESS, _join_witness),
    "pair-from-witness": Step(WITNESS, PAIR, _remove_gamma),
    "three": Step(PAIR, THREE, lambda bed: _join(bed, "gamma", "quorate join")),
    "separate": Step(THREE, THREE, _separate_brokers),
    "pair-from-three": Step(THREE, PAIR, _shrink),
    "three-with-proxies": Step(PAIR, THREE, lambda bed: _join(bed, "gamma", "quorate join")),
}


def check_start(name: str, layout: Layout) -> None:
    """A step can also be repeated after its command has succeeded."""
    if layout not in (STEPS[name].before, STEPS[name].after):
        raise Failure(f"the step {name} begins with the layout {STEPS[name].before.name}, but the kept machines have {layout.name}")


def change_layouts(judge: Judge, first: str | None) -> None:
    judge.doctor.is_enabled = False  # during a change, it is not known which layout doctor should expect
    if len(judge.testbed.machines) < len(THREE.members):
        raise Failure("the steps need three machines; run layouts --keep first")
    if first:
        check_start(first, judge.testbed.layout)
    names = list(STEPS)
    for name in names[names.index(first) if first else 0 :]:
        if not judge.violations:
            _take_step(judge, name, STEPS[name])


def _take_step(judge: Judge, name: str, step: Step) -> None:
    bed, alpha, began = judge.testbed, judge.testbed.servers[0], time.time()
    say(f"step {name}: from {step.before.name} to {step.after.name}")
    judge.touch(*bed.machines)
    judge.times.clear()
    judge.witness.longest_gaps.clear()
    interruptions = len(judge.witness.interrupted)
    step.change(bed)
    bed.record_layout(step.after)
    command_seconds = time.time() - began
    if step.before == ONE_SERVER:
        set_fence_devices(alpha, False)
        for server in bed.servers:
            judge.expect_text(server, "quorate status", WITNESS_ADVICE)
            judge.expect_text(server, "quorate doctor", WITNESS_ADVICE, must_fail=True)
    set_fence_devices(alpha, True)
    judge.expect_service()
    judge.expect_recovery()
    _check_undisturbed(judge, name, began)
    say(f"step {name} took {time.time() - began:.0f} s: its commands {command_seconds:.0f} s; then {', '.join(judge.times)}; "
        f"services interrupted: {len(judge.witness.interrupted) - interruptions}")
    judge.spread_services()


def _check_undisturbed(judge: Judge, name: str, since: float) -> None:
    log = journal.read(judge.testbed.machines.values(), since, "quorate-quorum", "quorate-node")
    if nodes := journal.ended_nodes(log, "lost", "fenced"):
        judge.report(f"step {name}: {', '.join(nodes)} was lost or fenced")
    if machines := judge.testbed.fence_device.switched_off:
        judge.report(f"step {name}: the fence device switched {', '.join(machines)} off")
    if journal.LEASE_EXPIRED in log:
        judge.report(f"step {name}: a lease expired")
    gaps = judge.witness.longest_gaps
    say(f"  longest time down: {max(gaps.values(), default=0):.1f} s; a node kept its services without a lease "
        f"{log.count(journal.LEASE_HELD)} times")
    for service, seconds in gaps.items():
        if seconds > DOWN_SECONDS_MAX:
            judge.report(f"step {name}: {service} was down for {seconds:.1f} s, which is more than {DOWN_SECONDS_MAX} s")
