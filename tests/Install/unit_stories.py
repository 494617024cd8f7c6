"""What `service add --unit` does beyond docs/guide-daemon.md, on the three machines that the guide leaves."""

from functools import partial

from layout import SHARED, SHARED_MOUNT
from machine import Machine
from shell import Failure, check, wait
from testbed import Testbed

SECONDS_MAX = 180
DAEMON = "[Service]\nExecStart=/bin/sleep infinity\n"
UNITS = {
    # Its stop needs nginx, which only the cluster knows. Without an order, systemd would stop both at once.
    "front@": f"{DAEMON}ExecStop=/bin/sleep 2\nExecStop=-/usr/bin/curl --silent --output {SHARED_MOUNT}/last-page http://127.0.0.1/",
    "late": f"[Unit]\nAfter=multi-user.target\n{DAEMON}",
}
BRITTLE = "[Service]\nExecStart=/bin/sh -c 'test -e /etc/broken || exec sleep infinity; sleep 3; exit 1'\n"


def _where(testbed: Testbed, command: str) -> list[str]:
    return [name for name, machine in testbed.machines.items() if machine.succeeds(command)]


def _start_nginx(machine: Machine) -> None:
    starts = partial(machine.succeeds, "systemctl enable --now nginx; systemctl is-active nginx")
    wait(f"systemctl can start nginx on {machine.name} again", starts, SECONDS_MAX)


def add_unprepared(testbed: Testbed) -> None:
    """nginx is enabled and runs everywhere. Only --force stops the extra copies. A single copy is adopted."""
    alpha, everywhere = testbed.machines["alpha"], list(testbed.machines)
    line = "quorate service add site --unit nginx --check tcp://127.0.0.1:80"
    wait("the cluster is redundant", lambda: alpha.succeeds("quorate doctor"), SECONDS_MAX)
    alpha.type("quorate node list; quorate stop web; quorate start web; quorate disable web; quorate service delete web")
    testbed.on_each(_start_nginx)

    alpha.type(f"{line} --dry-run || true")
    refusal = alpha.attempt(f"exec 2>&1; {line}")
    names = [name for name in everywhere if name in refusal.stdout]
    check("service add refuses, and names the extra copies", refusal.returncode == 1 and len(names) >= 2, refusal.stdout)
    check("nothing has changed", _where(testbed, "systemctl is-active nginx; systemctl is-enabled nginx") == everywhere)

    alpha.type(f"{line} --force; quorate wait site", SECONDS_MAX)
    check("nginx is disabled", _where(testbed, '[ "$(systemctl is-enabled nginx)" = disabled ]') == everywhere)
    check("systemctl start succeeds on every node", _where(testbed, "systemctl start nginx") == everywhere)
    check("one copy runs", len(copies := _where(testbed, "systemctl is-active nginx")) == 1, copies)

    alpha.type("quorate service remove site", SECONDS_MAX)
    wait("nginx has stopped", lambda: not _where(testbed, "systemctl is-active nginx"), SECONDS_MAX)
    _start_nginx(testbed.machines["gamma"])
    alpha.type(f"{line} --force; quorate wait site --node gamma; quorate service list", SECONDS_MAX)


def break_daemons(testbed: Testbed) -> None:
    """Two daemons exit soon after each start on beta. The cluster moves both, also the one that systemd restarts."""
    alpha, beta = testbed.machines["alpha"], testbed.machines["beta"]
    for machine in testbed.machines.values():
        machine.write("/etc/systemd/system/exits.service", BRITTLE)
        machine.write("/etc/systemd/system/loops.service", f"{BRITTLE}Restart=on-failure\n")
    beta.write("/etc/broken", "")
    for name in ("exits", "loops"):
        alpha.type(f"quorate service add {name} autostart=0 --unit {name}; quorate start {name} beta")
    if alpha.succeeds("quorate wait loops --node beta --timeout 25"):
        raise Failure("a unit in a restart loop counts as working")
    for name in ("exits", "loops"):
        alpha.type(f"quorate wait {name} --timeout 150; quorate history {name}", SECONDS_MAX)
        copies = _where(testbed, f"systemctl is-active {name}")
        check(f"{name} has left the node on which it is broken", copies in (["alpha"], ["gamma"]), copies)
    beta.run("rm /etc/broken")
    alpha.type("quorate service remove exits; quorate service remove loops", SECONDS_MAX)


def shut_down_owner(testbed: Testbed) -> None:
    """An adopted and a started unit stop in the service's order. A unit that cannot be ordered causes a warning, and no cycle."""
    alpha, owner = testbed.machines["alpha"], testbed.machines["gamma"]
    for machine in testbed.machines.values():
        for name, text in UNITS.items():
            machine.write(f"/etc/systemd/system/{name}.service", text)
    alpha.type("quorate resource add site systemd unit=front@1")
    if "stops too early" not in " ".join(alpha.type("quorate service add late autostart=0 --unit late").split()):
        raise Failure("service add did not warn of After=multi-user.target")
    alpha.type("quorate start late gamma")
    for unit in ("nginx", "front@1"):
        wait(f"{unit} is ordered", partial(owner.succeeds, f"systemctl show --property=Before {unit} | grep quorate-order"), SECONDS_MAX)
    owner.type("systemctl daemon-reload; journalctl --unit quorate-node | grep 'late.service is ordered after'")
    owner.shut_down()
    if not (SHARED / "last-page").exists():
        raise Failure("systemd stopped nginx before the cluster did")
    alpha.type("quorate wait site; quorate wait late; quorate node list | grep 'gamma .* left'", SECONDS_MAX)
