"""Decides which command brings a service to the wanted state. See docs/status.md."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

STATES = ("started", "stopped", "disabled", "restarted", "frozen", "unfrozen")
TRANSIENT_STATES = ("uninitialized", "starting", "stopping", "recoverable", "migrating")
RUNNING_STATES = ("starting", "started", "migrating")
# Only the reason distinguishes stop --hold from a stop that ends with the next change of membership.
HOLD_REASON = "until it is enabled"


@dataclass(frozen=True)
class Service:
    state: str
    node: str | None
    is_frozen: bool = False
    is_kept_stopped: bool = False
    is_held: bool = False

    @staticmethod
    def of(view: Mapping[str, Any]) -> Service:
        """Reads an element of `services` in the output of quorate status --json."""
        flags = view["flags"]
        return Service(view["state"], view.get("owner"), "frozen" in flags, HOLD_REASON in view["reason"], "held" in flags)

    def summary(self) -> dict[str, object]:
        return {"state": self.state, "node": self.node, "frozen": self.is_frozen}


@dataclass(frozen=True)
class Goal:
    state: str
    node: str | None = None
    migrates: bool = False

    def command(self, service: Service) -> list[str]:
        """The command and its options; empty if the service is as wanted."""
        target = [f"--node={self.node}"] if self.node else []
        if self.state in ("frozen", "unfrozen"):
            return [] if service.is_frozen == (self.state == "frozen") else ["unfreeze" if service.is_frozen else "freeze"]
        if self.state == "disabled":
            return [] if service.state == "disabled" and not service.is_held else ["disable"]
        if self.state == "stopped":
            # Freezing replaces the reason. A frozen service stays stopped in any case, and refuses the command.
            stays = service.is_kept_stopped or service.is_frozen
            is_stopped = service.state == "disabled" or (service.state == "stopped" and stays)
            return [] if is_stopped and not service.is_held else ["stop", "--hold"]
        if service.state not in RUNNING_STATES:
            return ["enable", *target]
        if self.node not in (None, service.node):
            return ["migrate" if self.migrates else "relocate", *target]
        return ["restart"] if self.state == "restarted" else []

    def needs_settled(self, service: Service) -> bool:
        """True while a transition would make the cluster refuse the command, or could make the command unnecessary."""
        if self.state in ("stopped", "disabled"):
            return service.state in ("uninitialized", "migrating") and not service.is_frozen
        return service.state in TRANSIENT_STATES and not service.is_frozen and self.state != "unfrozen"

    def forecast(self, service: Service) -> Service:
        """The service after its command, for check mode."""
        if not self.command(service):
            return service
        if self.state in ("frozen", "unfrozen"):
            return Service(service.state, service.node, self.state == "frozen")
        if self.state in ("stopped", "disabled"):
            return Service(self.state, None, service.is_frozen)
        return Service("started", self.node or service.node, service.is_frozen)
