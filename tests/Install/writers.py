"""Containers that write to shared storage, and the checks of what they wrote."""

import itertools
import json

from layout import SHARED, SHARED_MOUNT
from machine import Machine
from shell import Failure, say, wait

DATA = SHARED / "writers"
VOLUMES = f"{SHARED_MOUNT}/writers:/data", "/etc/hostname:/node:ro"

# After SIGTERM it fails its health check, and writes on for longer than the stop deadline.
PROGRAM = """#!/bin/sh
trap 'touch /unhealthy; left=${left:-$(($2 * 4))}' TERM
read -r node </node
life=$node-$(cat /proc/sys/kernel/random/uuid)
echo "$1 runs on $node"
while [ -z "$left" ] || [ $((left -= 1)) -gt 0 ]; do echo "$life" >>"/data/$1"; sleep 0.25; done
"""


def import_image(machine: Machine, engines: tuple[str, ...]) -> None:
    DATA.mkdir(exist_ok=True)
    machine.run(f"""install -D /dev/stdin /root/image/bin/write; cd /root/image; cp /bin/busybox bin
        for tool in sh cat sleep touch test true httpd; do ln -sf busybox bin/$tool; done
        for engine in {" ".join(engines)}; do tar -c . | $engine import --change 'ENV PATH=/bin' - localhost/writer:1; done
        """, stdin=PROGRAM)
    machine.disk.sync()


def write_project(machine: Machine, name: str, exit_seconds: int, port: int) -> None:
    """A project as its author wrote it for one machine, with restart policies and a job."""
    common: dict[str, object] = {"image": "localhost/writer:1", "volumes": VOLUMES}
    services = {
        "writer": common | {"command": ["write", name, str(exit_seconds)], "restart": "always"},
        "job": common | {"command": ["true"]},
    }
    if port:
        services["writer"]["depends_on"] = {"job": {"condition": "service_completed_successfully"}}
        services["web"] = common | {
            "command": ["httpd", "-f"], "ports": [f"{port}:80"], "restart": "always", "stop_signal": "SIGKILL",
        }
    machine.run(f"mkdir -p /srv/{name}; cat >/srv/{name}/compose.yaml", stdin=json.dumps({"services": services}))


def lives(name: str) -> list[str]:
    """The containers that have written, in order. It fails if one wrote after its successor."""
    order = [life for life, _ in itertools.groupby((DATA / name).read_text().split())] if (DATA / name).exists() else []
    if len(set(order)) != len(order):
        raise Failure(f"{name} had two writers: {order[-6:]}")
    return order


def writer(name: str) -> str:
    """The node that wrote last."""
    return "".join(lives(name)[-1:]).split("-")[0]


def require(is_true: object, claim: str) -> None:
    if not is_true:
        raise Failure(f"expected: {claim}")


def await_doctor(console: Machine) -> None:
    try:
        wait("doctor passes", lambda: console.attempt("quorate doctor").returncode == 0, interval=4)
    except Failure:
        say(console.attempt("quorate doctor").stdout)
        raise
