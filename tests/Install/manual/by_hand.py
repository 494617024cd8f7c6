"""Follows docs/manual-installation.md with the engines on alpha, and then restores the database."""

import examples
from manual.reader import VALUES, Reader
from shell import check
from story import Stage

ENGINES_ON_ALPHA = {"delta": "alpha", "./quorate ": "quorate "}
CONFIGURATION = f"""<cluster name="hand" config_version="1"><clusternodes>
  <clusternode name="alpha" nodeid="1"/><clusternode name="beta" nodeid="2"/><clusternode name="gamma" nodeid="3"/></clusternodes>
  <rm><service name="web"><ip address="{VALUES['192.0.2.10']}/24"/></service></rm></cluster>"""
PSQL = "runuser -u postgres -- env --chdir=/ psql --set ON_ERROR_STOP=1 quorate"


def play(stage: Stage) -> None:
    reader = Reader(stage.bed)
    reader.prepare(stage.package)
    client = examples.HAND_CLIENT.text()
    _install(reader)
    reader.alpha.run(f"install --mode 600 quorate-secrets/token.operator /etc/quorate\n{client}quorate wait web; quorate status")
    _add_reader(reader)
    _restore_database(reader, client)
    stage.judge.accept_abandoned_database(stage.bed.servers)
    _list_servers(reader)
    _encrypt(reader)


def _install(reader: Reader) -> None:
    reader.bed.on_each(lambda machine: machine.write("/root/cluster.conf", CONFIGURATION))
    reader.everywhere(examples.HAND_PROGRAMS.text())
    reader.alpha.run("systemctl start rabbitmq-server")  # as Debian's package would
    for example in examples.HAND_ENGINES, examples.HAND_SECRETS, examples.HAND_COPY:
        reader.type(example, ENGINES_ON_ALPHA)
    for line in examples.HAND_START.lines():
        reader.everywhere(line)


def _add_reader(reader: Reader) -> None:
    for example in examples.ADD_READER, examples.RESERVE_LOCKS:
        reader.alpha.machine.run(PSQL, stdin=example.text())
    query = "psql postgresql://grafana:secret@alpha/quorate --command"
    reader.beta.check("the reader sees the service", f"{query} 'TABLE quorate.services' | grep service:web")
    reader.beta.refuses(f"{query} 'SELECT pg_advisory_lock(1)'", "permission denied")


def _restore_database(reader: Reader, client: str) -> None:
    prefix = examples.AS_POSTGRES.lines()[0]
    reader.type(examples.DUMP_DATABASE, before=prefix)
    reader.alpha.run(f"{client}quorate service add later")
    reader.everywhere("systemctl stop quorate-quorum quorate-scheduler")
    reader.type(examples.RESTORE_DATABASE, before=prefix)
    for console in reader.consoles:
        console.wait("the service has stopped", f"! ip address | grep {VALUES['192.0.2.10']}/")
    reader.everywhere("systemctl start quorate-quorum quorate-scheduler")
    reader.alpha.wait("the restored database is accepted", f"{client}quorate arbiter accept --yes >&2")
    services = reader.alpha.run(f"{client}quorate wait web --timeout 120; quorate relocate web; quorate service list")
    check("the configuration is that of the dump", "later" not in services, services)


def _list_servers(reader: Reader) -> None:
    """Only the last server of each list exists."""
    password = reader.gamma.machine.run("cat /etc/quorate/secrets/database").strip().partition("Password=")[2]
    values = {
        "db1": "beta", "db2": "gamma", "db3:5433": "alpha:5432", "quorate;Password=secret": f"quorate_writer;Password={password}",
        "rabbit2": "gamma", "rabbit3": "alpha",
    }
    reader.gamma.machine.run("cat >/etc/quorate/secrets/database", stdin=examples.HAND_DATABASES.text(values))
    reader.gamma.machine.run("cat >>/etc/quorate/environment", stdin=examples.HAND_BROKERS.text(values))
    reader.gamma.run("sed -i s/@alpha/@beta/ /etc/quorate/secrets/scheduler; systemctl restart quorate-scheduler")
    reader.gamma.wait("the scheduler finds both servers", "quorate health http://127.0.0.1:8080 >&2")


def _encrypt(reader: Reader) -> None:
    reader.gamma.machine.write("/etc/systemd/system/quorate-quorum.service.d/override.conf", examples.HAND_TLS.text())
    reader.gamma.run("""cd /etc/quorate/secrets
        openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=gamma -keyout http.key -out http.pem 2>/dev/null; chown quorate http.*
        systemctl daemon-reload; systemctl restart quorate-quorum""")
    reader.gamma.wait("the replica serves HTTPS, and HTTP on loopback", """quorate health http://127.0.0.1:8091 >&2
        curl --fail --cacert /etc/quorate/secrets/http.pem https://gamma:8081/health/ready""")
