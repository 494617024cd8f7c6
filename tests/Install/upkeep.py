"""Rotation, restore and reports, as in docs/security.md and docs/backup.md."""

import re
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

import examples
from engines import LOCAL_PSQL
from installation import install_package, operate, share
from layout import SHARED_MOUNT
from machine import Machine
from scene import Scene
from shell import Failure

BACKUP = f"{SHARED_MOUNT}/cluster.backup"
CURL = "curl --silent --fail --cacert /etc/quorate/trust/ca.pem"
PSQL = "psql --no-password --host $HOSTNAME --port 5442 --file /dev/null --username"
CRASHED = "its recovery policy has disabled it"
PLANTED = "planted-Tr0ub4dor"
# Each runs in a copy of /etc/quorate.
LOGINS = {
    "operator token": f'{CURL} --oauth2-bearer "$(cat token.operator)" https://$HOSTNAME:8080/api/whoami',
    "node token": f'{CURL} --oauth2-bearer "$(cat secrets/token)" https://$HOSTNAME:8081/silence',
    "authority": "curl --silent --fail --cacert trust/ca.pem https://$HOSTNAME:8080/health/live",
    "etcd": f"{CURL} --cert etcd/server.pem https://$HOSTNAME:2389/version",
    "Patroni": f"{CURL} --cert postgresql/server.pem --request POST https://$HOSTNAME:8018/reload",
    "writer": rf"PGPASSWORD=$(grep -oP 'Password=\K\w+' secrets/database) {PSQL} quorate_writer quorate",
    **{user: rf"PGPASSWORD=$(grep -oP '{user}, password: .\K\w+' postgresql/patroni.yaml) {PSQL} {user} {target}"
       for user, target in (("postgres", "postgres"), ("replicator", "replication=true"))},
    **{f"broker user {user}": rf"quorate-rabbitmqctl authenticate_user -- $(grep -oP '//\K[^@]+' secrets/{user} | tr : ' ')"
       for user in ("operator", "executor", "rmtab")},
}


def rotation(scene: Scene) -> None:
    """The command is killed just after the passwords have changed, and another server completes it. No service may stop."""
    judge, (first, second, *_) = scene.judge, scene.testbed.servers
    scene.expect_switched_off()
    first.run(f"rm -rf {SHARED_MOUNT}/old; cp -r /etc/quorate {SHARED_MOUNT}/old")

    def rotate(machine: Machine, command: str) -> None:
        with ThreadPoolExecutor() as pool:
            running = pool.submit(operate, machine, command)
            while not running.done():
                judge.hold(0.5)
                judge.api.read_credentials()
            print(running.result())

    with judge.client.hurrying(scene.layout.servers) as successes:
        rotate(first, "quorate rotate >/run/out & until grep -q 'use the new' /run/out; do kill -0 $!; sleep 0.1; done; kill -KILL $!")
        judge.expect_text(second, "quorate doctor", "A rotation is unfinished")
        judge.api.read_credentials()
        judge.expect_service()
        rotate(second, "quorate rotate")
    judge.check_pause(successes)
    for server in scene.testbed.servers:
        for name, login in LOGINS.items():
            server.run(f"cd /etc/quorate; {login}")
            if server.attempt(f"cd {SHARED_MOUNT}/old; {login}").returncode == 0:
                judge.report(f"{server.name} accepts an old secret: {name}")


def restore(scene: Scene, keeps_services: bool, package: Path | None = None) -> None:
    """All machines are erased. The judge's audit then needs every earlier command, with the earlier token and authority.

    A `package` is installed between the backup and the restore.
    """
    judge, testbed, first = scene.judge, scene.testbed, scene.testbed.servers[0]
    judge.api.read_credentials(first.name)  # the other machines get new tokens
    token = first.run("quorate token add backed-up --role observer").strip()
    scene.roles["primary"].run(f"{LOCAL_PSQL} -c 'DROP ROLE IF EXISTS reports' -c 'CREATE ROLE reports LOGIN IN ROLE quorate_reader'")
    judge.touch(*(() if keeps_services else scene.layout.nodes))
    judge.doctor.is_enabled = False
    with judge.client.paused():
        first.run("""quorate service add crashed recovery=disable autostart=0; quorate resource add crashed heartbeat:Dummy state=/run/up
            quorate enable crashed --node $HOSTNAME; rm /run/up""")
        judge.expect_text(first, "quorate doctor", CRASHED)
        configuration = first.run("quorate config show")
        operate(testbed.servers[-1], f"quorate backup {BACKUP}")
        _expect_refusal(first, BACKUP, "belongs to a cluster")
        if not keeps_services:
            first.run("quorate maintenance on")  # so that the machines need not hand over to each other
        erase = "quorate node remove $HOSTNAME --force" + " --keep-services --database-lost" * keeps_services
        testbed.on_each(lambda machine: operate(machine, f"{erase}; rm -rf /var/lib/quorate-* /etc/cluster/*"), scene.layout.members)
        if package:
            testbed.on_each(partial(install_package, path=share(package)))
        first.run(f"head --bytes=-200 {BACKUP} >/root/damaged")
        _expect_refusal(first, "/root/damaged", "is damaged")
        first.run("test ! -e /etc/quorate")
        join = re.findall(r"--adopt (\S{40,})", operate(first, examples.RESTORE.lines({"FILE": BACKUP})[0]))[0]
        for name in scene.layout.members[1:]:
            testbed.machines[name].run("install -D /dev/stdin /etc/quorate/environment", stdin=first.run("cat /etc/quorate/environment"))
            operate(testbed.machines[name], examples.RESTORE.lines({"TOKEN": join})[2 if name in scene.layout.witnesses else 1])
    if first.run("quorate config show") != configuration:
        judge.report("the restored configuration differs")
    judge.expect_text(first, "quorate doctor", CRASHED)
    first.run("quorate service remove crashed")
    judge.doctor.is_enabled = True
    judge.expect_service()
    testbed.servers[-1].run(f"QUORATE_TOKEN={token} quorate history web; {LOCAL_PSQL} -c 'SET ROLE reports' quorate")


def report(scene: Scene) -> None:
    """Neither a configured nor a generated secret is in a report, although a journal has them."""
    first = scene.testbed.servers[0]
    first.run(f"quorate device add planted fence_ipmilan ip=127.0.0.1 password={PLANTED} --nodes beta")
    secrets = [PLANTED, *first.run("cat /etc/quorate/token.operator; jq -r .secrets.seed /etc/quorate/setup/cluster.json").split()]
    first.run(f"systemd-run --wait --unit=quorate-leak sh -c 'echo leaked {secrets[0]} {secrets[1]}; sleep 1'")
    text = first.run("rm -f /root/report; quorate report /root/report --since 10m; tar --to-stdout -xzf /root/report")
    first.run("quorate device remove planted")
    if "leaked ***" not in text or any(secret in text for secret in secrets):
        scene.judge.report("the report lacks the journal, or has a secret")


def forgotten_ban(scene: Scene) -> None:
    """The last node that may run a service cannot be removed."""
    first, *others = scene.testbed.servers
    first.run(f"quorate service add pinned autostart=0; quorate resource add pinned heartbeat:Dummy; quorate enable pinned -n {first.name}")
    for other in others:
        first.run(f"quorate ban pinned --node {other.name}")
    result = first.attempt(f"quorate node remove {first.name}")
    if result.returncode != 1 or "service:pinned would stop" not in result.stderr:
        raise Failure(f"node remove exits with {result.returncode}: {result.stdout}{result.stderr}")
    first.run("quorate wait pinned --timeout 0; quorate disable pinned; quorate service remove pinned")


def _expect_refusal(machine: Machine, file: str, reason: str) -> None:
    result = machine.attempt(f"quorate restore {file}")
    if result.returncode != 1 or reason not in result.stderr:
        raise Failure(f"the restore of {file} exits with {result.returncode}: {result.stdout}{result.stderr}")
