"""What `service add --unit` does beyond docs/guide-daemon.md, on the three machines that the guide leaves."""

from functools import partial

from layout import SHARED, SHARED_MOUNT
from shell import Failure, wait
from testbed import Testbed

SECONDS_MAX = 180
DAEMON = "[Service]\nExecStart=/bin/sleep infinity\n"
UNITS = {
    # Its stop needs nginx, which only the cluster knows. Without an order, systemd would stop both at once.
    "front@": f"{DAEMON}ExecStop=/bin/sleep 2\nExecStop=-/usr/bin/curl --silent --output {SHARED_MOUNT}/last-page http://127.0.0.1/",
    "late": f"[Unit]\nAfter=multi-user.target\n{DAEMON}",
}
BRITTLE = "[Service]\nExecStart=/bin/sh -c 'test -e /etc/broken || exec sleep infinity; sleep 3; exit 1'\n"


def add_unprepared(testbed: Testbed) -> None:
    """nginx is enabled and runs everywhere. After following the advice, the remaining copy is adopted."""
    alpha = testbed.machines["alpha"]
    wait("the cluster is redundant", lambda: alpha.succeeds("quorate doctor"), SECONDS_MAX)
    alpha.type("quorate node list; quorate stop web; quorate start web; quorate disable web; quorate service delete web")
    testbed.on_each(lambda machine: machine.run("systemctl enable --now nginx"))
    advice = alpha.type("quorate service add site --unit nginx --check tcp://127.0.0.1:80")
    if advice.count("systemctl disable nginx") != len(testbed.machines) or "quorate enable site" not in advice:
        raise Failure("service add did not say what to change on each node")
    testbed.on_each(lambda machine: machine.run("systemctl disable nginx"))
    testbed.on_each(lambda machine: machine.run("systemctl stop nginx"), ("alpha", "beta"))
    alpha.type("quorate enable site; quorate wait site --node gamma; quorate service list", SECONDS_MAX)


def break_daemons(testbed: Testbed) -> None:
    """Two daemons exit soon after each start on beta. The cluster moves one, and reports the other, which systemd restarts."""
    alpha, beta = testbed.machines["alpha"], testbed.machines["beta"]
    for machine in testbed.machines.values():
        machine.write("/etc/systemd/system/exits.service", BRITTLE)
        machine.write("/etc/systemd/system/loops.service", f"{BRITTLE}Restart=on-failure\n")
    beta.write("/etc/broken", "")
    for name in ("exits", "loops"):
        alpha.type(f"quorate service add {name} autostart=0 --unit {name}; quorate start {name} beta")
    if alpha.succeeds("quorate wait loops --timeout 25"):
        raise Failure("a unit in a restart loop counts as working")
    wait("the loop is reported", partial(alpha.succeeds, "quorate why loops | grep 'loops repeatedly\\|NRestarts'"), SECONDS_MAX)
    alpha.type("quorate wait exits --timeout 120; quorate history exits", SECONDS_MAX)
    if not any(machine.succeeds("systemctl is-active exits") for machine in testbed.machines.values() if machine is not beta):
        raise Failure("the daemon did not leave the node on which it is broken")
    beta.run("rm /etc/broken")
    alpha.type("quorate wait loops --timeout 120; quorate service remove exits; quorate service remove loops", SECONDS_MAX)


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
