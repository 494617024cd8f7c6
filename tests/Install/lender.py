"""Lends a running cluster to one story after another, and installs a new one only if a story needs it."""

import time
from argparse import Namespace
from contextlib import ExitStack
from pathlib import Path

import testbed
from fence_device import QUALITIES
from judge import Bounds, Judge
from layout import STATE
from scene import Skipped
from shell import Failure, say
from storm import Storm
from story import Needs, Stage, Story

NEEDS_FILE = STATE / "needs"


def kept_needs() -> str:
    if not NEEDS_FILE.exists():
        raise Failure("there are no kept machines; run with --keep first")
    return NEEDS_FILE.read_text()


class Lender:
    def __init__(self, options: Namespace) -> None:
        self._options = options
        self._machines = ExitStack()
        self._stage: Stage | None = None
        self._fits: Needs | None = None  # None if the cluster cannot be lent again

    def prepare(self, needs: Needs) -> None:
        if needs == self._fits:
            return
        self.close()
        options = self._options
        reuses, options.reuse = options.reuse, False  # a later cluster is new
        if reuses and kept_needs() != needs.name:
            raise Failure(f"the kept machines are for the stories of {kept_needs()}, not of {needs.name}")
        package = None if reuses else needs.package(options)
        image = None if reuses else needs.image(options)
        bed = self._machines.enter_context(testbed.opened(image, needs.layout, needs.kind, needs.spares, options.keep, disks=needs.disks))
        judge = Judge(bed, Bounds(options.takeover_seconds, options.repair_seconds, options.first_start_seconds, options.pause_seconds))
        self._machines.callback(judge.stop)
        self._stage = Stage(bed, judge, Storm(judge, options.seed, options.role, QUALITIES.get(options.device)), options)
        if package and needs.install:
            needs.install(bed, package)
        NEEDS_FILE.write_text(needs.name)
        if needs.has_workload:
            judge.start_workload()
            if reuses:
                judge.accept_loss(were_seen=False)  # an earlier run has judged it
        self._fits = needs

    def play(self, story: Story) -> None:
        """Raises Failure if the story fails, or if the judge has seen a violation."""
        assert self._stage and self._fits == story.needs
        judge, began, self._fits = self._stage.judge, time.time(), None
        judge.touch(*self._stage.bed.machines)
        skip = None
        try:
            story.play(self._stage)
            for machine in self._stage.bed.machines.values():
                if not machine.is_running:  # the judge needs its journal, and the next story the machine
                    machine.restore_power()
                    machine.await_boot()
        except Skipped as reason:
            skip = reason
        except Failure as failure:
            judge.report(str(failure))
        judge.conclude(began)
        if judge.violations:
            raise Failure("\n".join(judge.violations))
        self._fits = None if story.destroys else story.needs
        if skip:
            raise skip

    def save_evidence(self, directory: Path) -> None:
        try:
            if self._stage:
                self._stage.bed.save_journals(directory)
        except (Failure, OSError) as error:
            say(f"cannot save all journals: {error}")

    def close(self) -> None:
        self._stage = self._fits = None
        self._machines.close()
