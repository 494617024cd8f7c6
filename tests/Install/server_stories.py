"""An operator changes a server's software or its address."""

import faults
import isolation
from installation import operate
from scene import Scene

LATER_ETCD = '#!/bin/sh\n[ "$1" != --version ] || exec echo etcd Version: 3.99.0\nexec /usr/bin/etcd "$@"\n'
PUBLIC_PORTS = (2389, 2390, 5442, 5681, 8018, 8080, 8081, 8084)


def untested_engine(scene: Scene) -> None:
    """doctor names that engine and no other, so the installed ones count as tested."""
    server = scene.testbed.servers[0]
    server.run("install /dev/stdin /usr/local/bin/etcd; systemctl restart quorate-repair", stdin=LATER_ETCD)
    scene.judge.expect_text(server, "quorate doctor", "etcd 3.99")
    findings = " ".join(server.attempt("quorate doctor").stdout.split())
    if findings.count("(tested up to") != findings.count("etcd 3.99") or "lacks protections" in findings:
        scene.judge.report(f"doctor reports an installed engine: {findings}")
    server.run("rm /usr/local/bin/etcd; systemctl restart quorate-repair")


def undo_address(scene: Scene) -> None:
    server = scene.server_victim()

    def change(option: str) -> None:
        operate(server, f"quorate node refresh {option}")
        faults.reboot(scene, server)
        scene.judge.expect_service()
        scene.judge.expect_redundancy()

    server.run("sed -i /^127.0.1.1/d /etc/hosts")
    change(f"--address {server.address}")
    isolation.check_listeners(server)
    change("--all-addresses")
    for port in PUBLIC_PORTS:
        server.run(f": </dev/tcp/127.0.0.2/{port}")
