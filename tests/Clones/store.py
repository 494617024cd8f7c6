"""The files of one clone whose agent is the Recorder."""

from dataclasses import dataclass
from pathlib import Path

NODES = ("n1", "n2", "n3")
META = "OCF_RESKEY_CRM_meta_"
REPLICA, STOPPED, PRIMARY = 0, 7, 8


@dataclass
class Call:
    """`began` and `ended` are line numbers of the record. A call that was killed has no code."""

    node: str
    action: str
    variables: dict[str, str]
    began: int
    ended: int
    code: int | None = None

    @property
    def is_notification(self) -> bool:
        return self.action.startswith(("pre-", "post-"))

    @property
    def is_check(self) -> bool:
        return self.action in ("monitor", "validate-all")

    @property
    def is_probe(self) -> bool:
        return self.action == "monitor" and self.variables.get(META + "interval", "0") == "0"


class Store:
    def __init__(self, parent: Path, name: str) -> None:
        self.name, self.directory = name, parent / name
        self.directory.mkdir()
        self.write("record")
        self._taken = 0

    def write(self, file: str, content: object = "") -> None:
        (self.directory / "new").write_text(f"{content}\n" if content != "" else "")
        (self.directory / "new").replace(self.directory / file)

    def remove(self, file: str) -> None:
        (self.directory / file).unlink(missing_ok=True)

    def roles(self) -> dict[str, int]:
        return {node: self._role(node) for node in NODES}

    def primary(self) -> str | None:
        """None unless there is exactly one."""
        promoted = [node for node, role in self.roles().items() if role == PRIMARY]
        return promoted[0] if len(promoted) == 1 else None

    def has_faults(self) -> bool:
        return any(self.directory.glob("*.*.*")) or any(self.directory.glob("*.broken"))

    def calls(self) -> list[Call]:
        """The calls since the last `take`."""
        calls, newest = [], dict[tuple[str, str], Call]()
        for number, line in enumerate((self.directory / "record").read_text().split("\n")[:-1]):
            node, action, *fields = line.split("|")
            if fields[0].startswith("="):
                newest[node, action].ended, newest[node, action].code = number, int(fields[0][1:])
            else:
                variables = dict(field.split("=", 1) for field in fields if field)
                newest[node, action] = Call(node, action, {**variables, "OCF_RESKEY_directory": ""}, number, number)
                calls.append(newest[node, action])
        return calls[self._taken:]

    def take(self) -> list[Call]:
        calls = self.calls()
        self._taken += len(calls)
        return calls

    def _role(self, node: str) -> int:
        try:
            return int((self.directory / f"{node}.role").read_text())
        except FileNotFoundError:
            return STOPPED
