"""Plays incidents one after another, each from a fully redundant cluster."""

import contextlib
import itertools
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from random import Random

import partial_faults
from api import Unavailable
from editor import Editor
from faults import Fault
from fence_device import IDEAL, UNRELIABLE, Quality
from fencing import set_fence_devices
from incidents import INCIDENTS, NEED_FENCE_DEVICES, families_of
from judge import Judge
from layout import NAMES, PAIR, Layout
from machine import Machine
from overlaps import OVERLAPS
from scene import Scene, Skipped
from shell import say


class Storm:
    def __init__(self, judge: Judge, seed: int, forced_role: str | None, device: Quality | None) -> None:
        self._judge = judge
        self._seed = seed
        self._forced_role = forced_role
        self._device = device
        self._counts: Counter[str] = Counter()
        self._machine = judge.testbed.machines[NAMES[0]]
        self._editor: Editor | None = None

    def blow(self, minutes: float, has_fence_devices: bool | None, first: Sequence[str] = ()) -> None:
        """Plays the `first` incidents, then random ones. By default, the seed decides which half of the time has fence devices."""
        began = time.monotonic()
        self._counts.clear()
        self._editor = Editor(self._judge, Random(f"{self._seed}/edits"))
        for number, name in enumerate(itertools.chain(first, shuffled_kinds(Random(self._seed), self._judge.testbed.layout))):
            progress = (time.monotonic() - began) / (minutes * 60)
            if (progress >= 1 and number >= len(first)) or self._judge.violations:
                break
            # Fencing would restart a machine that a named incident cuts off. One that is named again gets the devices.
            is_fenced = name in (*NEED_FENCE_DEVICES, *first[:number]) if number < len(first) else (progress < 0.5) == (self._seed % 2 == 0)
            try:
                self.play(name, INCIDENTS[name], is_fenced if has_fence_devices is None else has_fence_devices, UNRELIABLE)
            except Skipped as reason:
                say(f"skipping {name}: {reason}")
        self._summarize()
        say(f"accepted during the faults: {dict(self._editor.accepted)}")
        self._editor = None

    def play(self, name: str, fault: Fault, has_fence_devices: bool, device: Quality = IDEAL) -> None:
        judge = self._judge
        has_fence_devices = has_fence_devices or judge.testbed.layout == PAIR
        if name in NEED_FENCE_DEVICES and not has_fence_devices:
            raise Skipped("there are no fence devices")
        set_fence_devices(self._machine, has_fence_devices)
        if not has_fence_devices:
            judge.expect("the end of ride-through", self._riding_node, judge.bounds.takeover_seconds)
        judge.spread_services()
        roles = self._await_roles()
        self._counts[name] += 1
        number, interruptions, began = self._counts.total(), len(judge.witness.interrupted), time.monotonic()
        say(f"incident {number}: {name}, {'with' if has_fence_devices else 'without'} fence devices")
        judge.touch()
        judge.times.clear()
        seed = f"{self._seed}/{name}/{self._counts[name]}"  # the same whichever stories came before
        scene = Scene(judge.testbed, judge, Random(seed), roles, self._forced_role)
        judge.testbed.fence_device.reset(self._device or device, Random(f"{seed}/device"))
        try:
            with self._editor.working() if self._editor else contextlib.nullcontext():
                fault(scene)
        except Skipped:
            self._counts -= Counter([name])
            raise
        during = ", ".join(judge.times) or "-"
        judge.times.clear()
        judge.expect_recovery()
        for check in scene.final_checks:
            if violation := check():
                judge.report(violation)
        say(f"incident {number}: {name} took {time.monotonic() - began:.0f} s; during the fault: {during}; "
            f"after it: {', '.join(judge.times)}; services interrupted: {len(judge.witness.interrupted) - interruptions}")

    def _summarize(self) -> None:
        judge = self._judge
        if counts := ", ".join(f"{count} {name}" for name, count in sorted(self._counts.items())):
            say(f"seed {self._seed}; {self._counts.total()} incidents: {counts}")
        fences = len(judge.testbed.fence_device.switched_off)
        say(f"{len(judge.client.acknowledged)} commands acknowledged, {judge.client.bus.answered} of them on the bus; {fences} "
            f"machines switched off by the fence device; doctor ran {judge.doctor.checks} times while redundancy was lost")

    def _riding_node(self) -> str | None:
        """A node that is lost before it confirms the removal of its device is taken over only after the ride-through time."""
        nodes = self._judge.api.get("/api/cluster")["nodes"]
        return next((f"{node['name']} would keep its services" for node in nodes if node.get("onLeaseLoss") == "keep"), None)

    def _await_roles(self) -> dict[str, Machine]:
        roles: dict[str, Machine] = {}

        def find() -> str | None:
            try:
                roles.update(self._judge.redundancy.roles())
            except Unavailable as error:
                return str(error)
            return None

        self._judge.expect("replication", find, self._judge.bounds.takeover_seconds)
        return roles


def shuffled_kinds(random: Random, layout: Layout) -> Iterator[str]:
    """Overlapping faults, partial faults and the other incidents take turns."""
    decks = ([[name] for name in OVERLAPS], [[name] for name in partial_faults.RANDOM], families_of(layout))
    for kinds in zip(*(_deal(random, families) for families in decks), strict=True):
        yield from kinds


def _deal(random: Random, families: list[list[str]]) -> Iterator[str]:
    """Each round has one kind of every family. A kind returns only after the rest of its family."""
    decks = [random.sample(family, len(family)) for family in families]
    while True:
        for deck in random.sample(decks, len(decks)):
            deck.append(deck.pop(0))
            yield deck[-1]
