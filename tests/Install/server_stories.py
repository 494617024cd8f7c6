"""An operator changes a server's software or its address."""

import faults
import isolation
from installation import operate
from layout import DOMAIN
from scene import Scene

LATER_ETCD = '#!/bin/sh\n[ "$1" != --version ] || exec echo etcd Version: 3.99.0\nexec /usr/bin/etcd "$@"\n'
PUBLIC_PORTS = (2389, 2390, 5442, 5681, 8018, 8080, 8081, 8084)
CLOUD_INIT = "/etc/systemd/system/cloud-init.service"
TEMPLATE_LINE = "127.0.0.9 from-template"
CLOUD_INIT_UNIT = f"""[Service]
Type=oneshot
ExecStart=/bin/sh -c '(echo 127.0.1.1 %H.{DOMAIN} %H; echo 127.0.0.1 localhost; echo {TEMPLATE_LINE}) >/etc/hosts'
[Install]
WantedBy=multi-user.target"""
HOSTS_SECONDS = 15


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


def rewritten_hosts(scene: Scene) -> None:
    """A stand-in for cloud-init rewrites /etc/hosts at boot and later, and DNS is down. The server must rejoin."""
    judge, server = scene.judge, scene.server_victim()
    peer = scene.testbed.machines[scene.others(server)[0]]
    line = f"{peer.address} {peer.name} # of the operator"

    def expect_line(file: str) -> None:
        judge.expect(file, lambda: None if server.succeeds(f"grep -x '{line}' {file}") else f"it lacks {line}", HOSTS_SECONDS)

    server.write(CLOUD_INIT, CLOUD_INIT_UNIT)
    server.run(f"systemctl enable cloud-init; sed -i '/ {peer.name}$/d' /etc/hosts; echo '{line}' >>/etc/hosts")
    expect_line("/etc/quorate/setup/hosts")
    scene.testbed.name_server.mode = "servfail"
    server.lose_power()
    judge.expect_service([server.name])
    server.restore_power()
    judge.expect_redundancy()
    server.type(f"cat /etc/hosts; grep -qx '{TEMPLATE_LINE}' /etc/hosts; quorate status")

    server.run("systemctl start cloud-init")
    expect_line("/etc/hosts")

    scene.testbed.name_server.mode = "up"
    server.run(f"systemctl disable cloud-init; rm {CLOUD_INIT}; sed -i '/of the operator/d' /etc/hosts")
    operate(server, "quorate node refresh")
    server.run("! grep 'of the operator' /etc/hosts")
