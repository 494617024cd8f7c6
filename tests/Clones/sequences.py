"""Plays the events that a seed determines. The test sets the scores between them, because a score that changes within a transition
makes Pacemaker's notifications depend on timing."""

import random
import time
from collections.abc import Callable
from dataclasses import dataclass

from harness.processes import wait_for

from managers import OnPacemaker, OnQuorate
from store import NODES, PRIMARY, REPLICA, STOPPED, Call, Store

EVENTS_PER_SEQUENCE = 3
PRIMARY_SCORE = 1000
QUIET_SECONDS = 0.4


@dataclass
class Step:
    event: str
    calls: list[Call]
    roles: dict[str, int]


class Sequence:
    def __init__(self, manager: OnPacemaker | OnQuorate, seed: int) -> None:
        self._manager, self._random = manager, random.Random(seed)
        self._store = Store(manager.work.directory, f"db{seed}")
        self._ranks = dict(zip(NODES, self._random.sample(range(600, 900, 10), len(NODES)), strict=True))
        self._scores: dict[str, int | None] = {}
        self._primary = max(NODES, key=self._ranks.__getitem__)
        self._steps: list[Step] = []

    def play(self) -> list[Step]:
        events: dict[Callable[[], None], int] = {
            self._switch_over: 4, self._switch_over_badly: 6, self._fail: 9, self._promote_by_hand: 2, self._change_score: 2,
            self._withdraw: 2, self._drain: 4, self._maintain: 3, self._edit: 2, self._lose: 1,
        }
        self._rank()
        self._manager.add(self._store)
        self._settle("start")
        for event in self._random.choices(list(events), list(events.values()), k=EVENTS_PER_SEQUENCE):
            event()
        self._manager.stop(self._store)
        self._settle("stop", down=NODES)
        self._manager.remove(self._store)
        for node in NODES:
            self._score(node, None)
        return self._steps

    def _switch_over(self, event: str = "switchover", target: str | None = None) -> None:
        self._manager.switch_over(self._store, target or self._replica())
        self._settle(event)
        self._manager.end_switchover(self._store)

    def _switch_over_badly(self) -> None:
        target = self._replica()
        action, fault = self._random.choice([
            ("promote", "fail"), ("promote", "hang"), ("demote", "fail"), ("demote", "hang"),
            ("pre-demote", "fail"), ("post-demote", "hang"), ("pre-promote", "hang"), ("post-promote", "fail")])
        self._store.write(f"{self._primary if action == 'demote' else target}.{action}.{fault}")
        if action == "promote":
            # Pacemaker's constraint would insist on the target.
            self._score(target, PRIMARY_SCORE - 1)
            self._score(self._primary, -1)
            self._settle(f"withdrawal with a promote that {fault}s")
            self._realign(target)
        else:
            self._switch_over(f"switchover with a {action} that {fault}s", target)

    def _fail(self) -> None:
        node, role = self._any_node()
        kind = self._random.choice(["crashes", "crashes", "breaks", "breaks", "hangs"])
        if kind == "crashes":
            self._store.remove(f"{node}.role")
        else:
            self._store.write(f"{node}.broken" if kind == "breaks" else f"{node}.monitor.hang")
        self._settle(f"{role} {kind}")

    def _promote_by_hand(self) -> None:
        self._store.write(f"{self._replica()}.role", PRIMARY)
        self._settle("second primary")

    def _change_score(self) -> None:
        self._ranks[self._replica()] = self._random.choice([rank for rank in range(600, 900, 10) if rank not in self._ranks.values()])
        self._rank()
        self._settle("score change", acts=False)

    def _withdraw(self) -> None:
        self._score(self._primary, self._random.choice([-1, -1_000_000, None]))
        self._settle("withdrawal")

    def _drain(self) -> None:
        node, role = self._any_node()
        self._manager.drain(node, True)
        self._settle(f"{role} is drained", down=(node,))
        self._manager.drain(node, False)
        self._settle("node is undrained")

    def _maintain(self) -> None:
        self._manager.maintain(True)
        self._settle("maintenance begins", acts=False)
        node, role = self._any_node()
        if is_stopped := self._random.random() < 0.6:
            self._store.remove(f"{node}.role")
        self._manager.maintain(False)
        self._settle(f"{role} crashes in maintenance" if is_stopped else "maintenance ends", acts=is_stopped)

    def _edit(self) -> None:
        before, edition = self._primary, len(self._steps)
        self._manager.edit(self._store, edition)
        self._settle("edit")
        self._realign(before)

    def _lose(self) -> None:
        node, role = self._any_node()
        self._manager.lose(node)
        self._store.remove(f"{node}.role")
        self._settle(f"{role} is lost", down=(node,))
        self._manager.restore(node)
        self._settle("node returns")

    def _realign(self, primary: str) -> None:
        """After a step in which the managers may choose different primaries."""
        if self._primary != primary:
            self._switch_over(target=primary)
            self._steps.pop()

    def _replica(self) -> str:
        return self._random.choice([node for node in NODES if node != self._primary])

    def _any_node(self) -> tuple[str, str]:
        return (self._primary, "primary") if self._random.random() < 0.5 else (self._replica(), "replica")

    def _rank(self) -> None:
        self._score(self._primary, PRIMARY_SCORE)
        for node in NODES:
            self._score(node, PRIMARY_SCORE if node == self._primary else self._ranks[node])

    def _score(self, node: str, score: int | None) -> None:
        if self._scores.get(node) != score:
            self._manager.set_score(self._store, node, score)
            self._scores[node] = score

    def _settle(self, event: str, down: tuple[str, ...] = (), acts: bool = True) -> None:
        store = self._store

        def actions() -> list[Call]:
            return [call for call in store.calls() if not call.is_check]

        def is_settled() -> bool:
            is_whole = all(role in ((STOPPED,) if node in down else (REPLICA, PRIMARY)) for node, role in store.roles().items())
            before = actions()
            if not is_whole or (down != NODES and not store.primary()) or store.has_faults() or (acts and not before):
                return False
            time.sleep(QUIET_SECONDS)
            return actions() == before and self._manager.is_idle() and actions() == before

        wait_for(f"{store.name} to settle after: {event}", is_settled, seconds=90, interval=0.1)
        self._steps.append(Step(event, store.take(), store.roles()))
        self._primary = store.primary() or self._primary
        self._rank()
        if any(word in event for word in ("crashes", "breaks", "hangs", "fails", "second")):
            self._manager.forget_failures(store)
