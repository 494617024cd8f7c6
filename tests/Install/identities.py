"""What root can do on a machine that is not a server, as in docs/security.md."""

import json
import re

from engines import LOCAL_PSQL
from installation import operate
from judge import Judge
from machine import Machine
from replacements import expect_refusal
from scene import Scene
from shell import Failure

PLANTED = "planted-Tr0ub4dor"
CURL = "curl --silent --output /dev/null --write-out '%{http_code}' --cacert /etc/quorate/trust/ca.pem"
WITNESS_FILES = "/etc/quorate /etc/cluster /etc/systemd/system /var/lib/quorate-* /run/quorate*"
SECRET = re.compile(r"(?<![\w-])(?:[0-9a-f]{64}|[\w-]{43})(?![\w-])")
SERVER_SECRETS = r"""cd /etc/quorate
    jq --raw-output '.secrets.seed, .rmtabPassword, (.secrets.authorityKey | split("\n")[1])' setup/cluster.json
    cat token.operator secrets/token; grep --only-matching --no-filename -P '(Password=|password: .|//[^:]+:)\K\w{40,}' \
        secrets/{database,executor,operator,observer,quorum,scheduler} postgresql/patroni.yaml"""
USER_SECONDS_MAX = 120
IGNORED_SECONDS_MAX = 90
EDIT_PATRONI = "patronictl --config-file /etc/quorate/postgresql/patroni.yaml edit-config --force"
REMEDY = "Run the command on a server"


def witness_files(scene: Scene) -> None:
    """The witness's files hold no secret of a server, and nothing in them edits or reads the configuration, or speaks for a node."""
    server, witness = scene.testbed.servers[0], scene.testbed.machines[scene.layout.witnesses[0]]
    server.run(f"quorate device add planted fence_ipmilan ip=127.0.0.1 --secret password --nodes {server.name}", stdin=PLANTED)
    witness.run("quorate node refresh; quorate status")
    secrets = [PLANTED, *(secret for each in scene.testbed.servers for secret in each.run(SERVER_SECRETS).split())]
    search = f"grep --recursive --files-with-matches --no-messages --fixed-strings --file=- {WITNESS_FILES}"
    if files := witness.attempt(search, stdin="\n".join(secrets)).stdout:
        scene.judge.report(f"the witness has secrets of a server in {files.split()}")
    held = set(SECRET.findall(witness.run("find /etc/quorate -type f ! -name '*.pem' -exec cat {} +")))
    if witness.run("cat /etc/quorate/token.operator").strip() not in held:
        raise Failure("the search finds no token on the witness")
    for secret in held:
        for request, status in _requests(witness, server, secret).items():
            if status not in ("401", "403"):
                scene.judge.report(f"a secret of the witness gets {status} for {request}")
    for command in "config show", f"drain {server.name}", "service add intruder", f"fence {server.name}":
        expect_refusal(witness, f"quorate {command}", REMEDY)

    def user() -> str | None:
        return next((each.name for each in scene.testbed.servers if witness.name in each.run("quorate-rabbitmqctl list_users")), None)

    scene.judge.expect("no broker has a user for the witness", user, USER_SECONDS_MAX, poll=5)
    server.run("quorate device remove planted")
    server.run(f"{EDIT_PATRONI} --pg 'archive_command=/bin/true %p'")
    scene.judge.expect_text(server, "quorate doctor", "ignores postgresql.parameters.archive_command", seconds=IGNORED_SECONDS_MAX)
    server.run(f"{EDIT_PATRONI} --pg archive_command=null")


def plain_node(judge: Judge) -> None:
    """A node joins, reads, drains and removes itself, and can do nothing else."""
    server, other, node = (judge.testbed.machines[name] for name in ("alpha", "beta", "gamma"))
    judge.doctor.is_enabled = False
    judge.touch(node.name)
    operate(node, f"quorate join {server.run('quorate node token').strip()}")
    node.run(f"quorate status; quorate drain {node.name}; quorate undrain {node.name}; quorate node refresh --restart")
    for command in "config show", f"drain {other.name}", "service add intruder", "restart web", "maintenance on":
        expect_refusal(node, f"quorate {command}", REMEDY)
    token = server.run("quorate token add visitor --role operator").strip()
    node.run(f"QUORATE_TOKEN={token} quorate config show")
    if (status := _requests(node, other, node.run("cat /etc/quorate/secrets/token").strip(), server)["a heartbeat"]) != "403":
        judge.report(f"a node's token gets {status} for a heartbeat of another node")
    operate(node, f"quorate node remove {node.name}")
    if node.name in server.run("quorate token revoke visitor >/dev/null; quorate config show"):
        judge.report("the removed node is still in cluster.conf")
    judge.doctor.is_enabled = True
    judge.expect_service()


def set_patroni_parameter(scene: Scene) -> None:
    """An operator's setting from before the upgrade, which a witness may not change afterwards."""
    scene.testbed.servers[0].run(f"{EDIT_PATRONI} --pg log_min_duration_statement=50s")


def check_limited(scene: Scene) -> None:
    """After an upgrade, every server has ended the credentials of the previous release."""
    for server in scene.testbed.servers:
        if server.run("jq .identities /etc/quorate/setup/cluster.json").strip() != "2":
            scene.judge.report(f"{server.name} still accepts the credentials of the previous release")
        if server.run(f"{LOCAL_PSQL} --command 'SHOW log_min_duration_statement'").strip() != "50s":
            scene.judge.report(f"{server.name} has lost an operator's setting of Patroni")
    if scene.layout.witnesses:
        scene.judge.expect_text(scene.testbed.servers[0], "quorate doctor", "quorate rotate")
        witness_files(scene)


def _requests(sender: Machine, victim: Machine, token: str, server: Machine | None = None) -> dict[str, str]:
    """The HTTP status of each request."""
    host = (server or victim).name
    curl = f"{CURL} --oauth2-bearer {token}"
    post = f"{curl} --header 'Content-Type: application/json' --data @-"
    promise = {"stopDeadlineMilliseconds": 1000, "watchdogMilliseconds": 0, "isSelfFencing": False}
    heartbeat = {
        "node": victim.name, "incarnation": "forged", "sequence": 1, "newestAnswer": 0, "newestBusAnswer": 0, "promise": promise}
    return {
        "the configuration": sender.run(f"{curl} https://{host}:8080/api/config"),
        "an edit": sender.run(f"{post} https://{host}:8080/api/config", stdin=json.dumps({"text": "<cluster/>"})),
        "a heartbeat": sender.run(f"{post} https://{host}:8081/heartbeats", stdin=json.dumps(heartbeat)),
    }
