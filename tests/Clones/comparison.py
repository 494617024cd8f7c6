"""Compares what the agent saw in one step. Each name that is counted in `listed` is a row in docs/development/compatibility.md."""

import re
from collections import Counter
from collections.abc import Iterator
from itertools import groupby, pairwise

from sequences import Step
from store import META, NODES, PRIMARY, Call

Action = tuple[str, str]  # its name and its node
Phase = tuple[str, set[str]]  # calls that may run at once, and their nodes

ONLY_PACEMAKER = {META + "clone", META + "on_node_uuid"}
ONLY_QUORATE = {"OCF_CHECK_LEVEL", "OCF_RESKEY_name", META + "promotable", META + "interval", META + "name", META + "notify_inactive_uname"}
EDITION = "OCF_RESKEY_edition"
LIST = re.compile(META + r"notify_(?!all_|available_)\w+_(uname|resource)$")


def differences(theirs: Step, ours: Step, listed: Counter[str]) -> Iterator[str]:
    if theirs.event != "edit" and theirs.roles != ours.roles or sorted(theirs.roles.values()) != sorted(ours.roles.values()):
        yield f"the final roles are {ours.roles}, and under Pacemaker {theirs.roles}"
    expected = _expected_phases(theirs, ours, listed)
    if theirs.event == "node returns":
        listed["lost node"] += 1
        expected.insert(0, ("stop", dict(expected)["start"]))
    if (phases := _phases(_ordered(ours))) != expected:
        yield f"the calls are {_text(phases)}, and should be {_text(expected)}"
    for earlier, later in pairwise(list(calls) for _, calls in groupby(_ordered(ours), lambda call: call.action)):
        if max(call.ended for call in earlier) > later[0].began and not ours.event.endswith("is lost"):
            yield f"{later[0].action} began before {earlier[0].action} had ended"
    yield from _probes(ours, listed)
    yield from sorted({difference for call in ours.calls for difference in _variables(call, theirs, ours, listed)})


def _ordered(step: Step) -> list[Call]:
    """The calls whose order is defined."""
    calls = [call for call in step.calls if not call.is_check]
    if step.event in ("start", "stop"):
        return [call for call in calls if not call.action.endswith(("-start", "-stop"))]
    if step.event.endswith("is lost"):  # each node notices a loss by itself
        first = ("pre-demote", "post-demote", "pre-stop", "post-stop")
        is_ordered = all(ranks == sorted(ranks) for node in NODES
                         for ranks in [[(*first, call.action).index(call.action) for call in calls if call.node == node]])
        return sorted(calls, key=lambda call: (*first, call.action).index(call.action)) if is_ordered else calls
    return calls


def _phases(calls: list[Call]) -> list[Phase]:
    return [(action, {call.node for call in group}) for action, group in groupby(calls, lambda call: call.action)]


def _text(phases: list[Phase]) -> str:
    return " ".join(f"{action}({','.join(sorted(nodes))})" for action, nodes in phases)


def _actions(step: Step) -> list[Action]:
    return [(call.action, call.node) for call in step.calls if not call.is_check and not call.is_notification]


def _notified(actions: list[Action]) -> list[Phase]:
    """Pacemaker's phases for actions that begin with all instances running."""
    active, phases = set(NODES), list[Phase]()
    for action, node in actions:
        after = active - {node} if action == "stop" else active | {node}
        phases += [(f"pre-{action}", active), (action, {node}), (f"post-{action}", after)]
        active = after
    return phases


def _expected_phases(theirs: Step, ours: Step, listed: Counter[str]) -> list[Phase]:
    event, actions, phases = theirs.event, _actions(theirs), _phases(_ordered(theirs))
    if event.endswith("is lost"):
        listed["lost node"] += 1
        return [phase for phase in phases if phase[0] not in ("pre-demote", "pre-stop")]
    if event == "primary is drained" or event.startswith("switchover with a demote"):
        listed["promotion first"] += 1
        order = ("demote", "promote", "stop") if event == "primary is drained" else ("demote", "stop", "promote", "start")
        return _notified(sorted(dict.fromkeys(actions), key=lambda action: order.index(action[0])))
    if event == "primary hangs":
        listed["demotion repairs"] += 1
        return _notified([action for action in actions if action[0] in ("demote", "promote")])
    if event == "second primary":
        listed["second primary"] += 1
        announcement, *rest = (phase for phase in phases if not phase[0].endswith("demote"))
        return [announcement, ("demote", dict(phases)["stop"]), *rest]
    if event == "edit":
        listed["edit"] += 1
        old, new = (next(node for node, role in step.roles.items() if role == PRIMARY) for step in (theirs, ours))
        restarts = [(action, node) for node in sorted(NODES, key=lambda node: node == old) for action in ("stop", "start")]
        return _notified([*restarts[:-2], ("demote", old), ("promote", new), *restarts[-2:]])
    if _is_reshuffled(theirs):
        listed["renumbering"] += 1
        node, = {node for action, node in actions if action == "start"} - {node for action, node in actions if action == "stop"}
        return _notified([("stop", node), ("start", node)])[3:]
    if event in ("start", "stop"):
        listed["one change"] += 1
    return phases


def _is_reshuffled(theirs: Step) -> bool:
    return theirs.event in ("node is undrained", "node returns") and any(action == "stop" for action, _ in _actions(theirs))


def _probes(ours: Step, listed: Counter[str]) -> Iterator[str]:
    """Pacemaker probes a resource once, when it or the node is new."""
    for call in ours.calls:
        if call.is_probe and call.code != 7:
            yield f"a probe on {call.node} found an instance that the cluster has started"
        elif call.is_probe and ours.event not in ("start", "node returns"):
            listed["checks"] += 1


def _words(call: Call, name: str) -> list[str]:
    return call.variables.get(f"{META}notify_{name}_uname", "").split()


def _is_one_change(step: Step) -> bool:
    """True for a switchover, and for the stop, the start or the restart of one replica."""
    return step.event not in ("start", "stop", "edit") and not _is_reshuffled(step) and not any(
        (_words(call, "demote") or _words(call, "promote")) and (_words(call, "stop") or _words(call, "start")) for call in step.calls)


def _value(name: str, value: str | None) -> object:
    """Pacemaker orders its lists, and numbers its instances, as it happens to place them."""
    is_list = value is not None and value != " " and name.endswith(("_uname", "_resource"))
    return sorted(re.sub(r":\d+", ":N", str(value)).split(" ")) if is_list else value


def _variables(call: Call, theirs: Step, ours: Step, listed: Counter[str]) -> Iterator[str]:
    role = call.variables.get(META + "role")
    peers = [other for other in theirs.calls if (other.action, other.variables.get(META + "role")) == (call.action, role)]
    if not peers or (ours.event, call.action) in (("node returns", "stop"), ("second primary", "demote")):
        return
    expected = peers[-1].variables | {META + "on_node": call.node}
    ignored = ONLY_PACEMAKER | (ONLY_QUORATE - expected.keys())
    if ours.event == "edit" or (call.action == "stop" and int(expected[EDITION]) < int(call.variables[EDITION])):
        ignored.add(EDITION)  # Pacemaker has left an instance out of an edit, and stops it with the old parameters
    if not _is_one_change(theirs) and not call.is_check:
        listed["one change"] += 1
        ignored |= {name for name in expected.keys() & call.variables.keys() if LIST.match(name)}
        yield from _own_lists(call, ours)
    for name in (expected.keys() | call.variables.keys()) - ignored:
        if _value(name, call.variables.get(name)) != _value(name, expected.get(name)):
            yield f"{call.action} has {name}={call.variables.get(name)!r}, and under Pacemaker {expected.get(name)!r}"


def _own_lists(call: Call, ours: Step) -> Iterator[str]:
    """Where Pacemaker lists several changes, Quorate's lists must agree with what it does."""
    operation = call.action.rpartition("-")[2]
    actors = {node for action, node in _actions(ours) if action == operation} or set(NODES) - {other.node for other in _ordered(ours)}
    named = _words(call, operation)
    if len(named) != 1 or named[0] not in actors:
        yield f"{call.action} names {named} for the {operation}, which ran on {sorted(actors)}"
    if sorted(_words(call, "promoted") + _words(call, "unpromoted")) != _words(call, "active"):
        yield f"the roles in {call.action} are not those of the active instances"
    if not set(_words(call, "demote")) <= set(_words(call, "promoted")):
        yield f"{call.action} does not list the demoted instance as promoted"
