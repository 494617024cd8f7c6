"""Reads the files in which quorate init and quorate join record their progress. This works before the package is installed."""

from __future__ import annotations

import hashlib
import json
from dataclasses import dataclass
from pathlib import Path
from typing import Any

SETUP_DIRECTORY = Path("/etc/quorate/setup")


@dataclass(frozen=True)
class Machine:
    """Has none of the files' secrets."""

    node: str | None = None
    cluster: str | None = None
    cluster_id: str | None = None
    is_founder: bool = False
    is_server: bool = False
    is_witness: bool = False
    is_complete: bool = False

    @staticmethod
    def read(directory: Path = SETUP_DIRECTORY) -> Machine:
        """Raises OSError if a file is unreadable or damaged."""
        state, record = _read(directory / "machine.json"), _read(directory / "cluster.json")
        if not state or not record or (directory / "excluded.json").exists():  # such a machine must join again
            return Machine()
        node = state["node"]
        return Machine(
            node=node,
            cluster=record["name"],
            cluster_id=hashlib.sha256(f"{record['authority']}{record.get('founding') or ''}".encode()).hexdigest()[:16],
            is_founder=any(member["name"] == node and member.get("sponsor") is None for member in record["members"]),
            is_server=node in record["servers"],
            is_witness=node == record.get("witness"),
            is_complete=state.get("isComplete", False),
        )


def _read(path: Path) -> Any:
    try:
        return json.loads(path.read_bytes())
    except FileNotFoundError:
        return None
    except ValueError:
        raise OSError(f"{path} is damaged; restore it from a backup") from None
