"""Follows docs/installation.md on blank machines: the packages, init and join with their refusals, upkeep, and removal."""

import contextlib
import shutil
from collections.abc import Iterator

import examples
import images
import installation
from console import Console
from layout import DOMAIN, SHARED, SHARED_MOUNT, SUBNET
from shell import check, parallel
from story import Stage

CURL = "curl -sS --cacert /etc/quorate/trust/ca.pem"
PATRONI = f"{CURL} -f https://$(jq -r .node /etc/quorate/setup/machine.json):8018"
RECORDS = f"{SHARED_MOUNT}/witness"
IS_STARTED = '.services[0].state == "started"'


def one_server(alpha: Console, beta: Console, _: Console) -> None:
    """One server and one plain node, from an existing cluster.conf."""
    _check_package(alpha)
    alpha.machine.write("/etc/cluster/cluster.conf", """
        <cluster name="old" config_version="7"><totem token="3000"/><cman two_node="1" expected_votes="1"/>
        <clusternodes><clusternode name="alpha" nodeid="1"/><clusternode name="beta" nodeid="2"/></clusternodes><rm></rm></cluster>""")
    alpha.refuses("chmod 700 /etc/cluster; quorate init --servers 1", "chmod go+x /etc/cluster")
    join = alpha.init("chmod go+x /etc/cluster; quorate init --servers 1")
    beta.run(f"{join} --dry-run; test ! -e /etc/quorate; {join}")
    beta.await_nodes(2)
    beta.check("it holds no private key", "clustat; ! grep -r 'PRIVATE KEY' /etc/quorate")
    _add_service(alpha, beta)
    _use_native_client(beta, alpha.run("quorate token add beta-admin --role operator 2>/dev/null"))

    alpha.refuses("quorate node refresh --restart", "only quorum replica")
    alpha.run("quorate drain alpha; quorate maintenance on")
    with _undisturbed(alpha):
        alpha.run("quorate node refresh --restart; quorate maintenance off; quorate undrain alpha")
    configuration = alpha.run("quorate config show")
    beta.run(f"quorate node remove beta --force; {_join_command(alpha)} --replace")
    beta.await_nodes(2)
    check("a replaced node keeps the configuration", alpha.run("quorate config show") == configuration)
    beta.run("quorate node remove beta")

    alpha.refuses("quorate node remove alpha", "disable it first")
    alpha.run("quorate disable web; systemctl stop quorate-rabbitmq; quorate certificates renew")
    beta.refuses(_join_command(alpha), "cannot connect to alpha:5681")
    alpha.refuses("quorate node remove beta --force", "only this machine")
    alpha.run("quorate node remove alpha --force")
    alpha.check("the data and the original cluster.conf are kept, and init can start over",
                "test -s /var/lib/quorate-removed-*/quorate-postgresql/data/PG_VERSION; quorate init --dry-run | grep 'cluster old'")


def existing_engines(alpha: Console, beta: Console, gamma: Console) -> None:
    """gamma provides a database and a broker, and is not a node. Then beta tries each format of the package."""
    init = "quorate init --nodes alpha,beta --database 'Host=gamma;Username=app;Password=secret;Database'"
    broker = "--broker amqp://gamma/quorate --management http://admin:secret@gamma:15672"
    gamma.run(r"""cd /; pg_conftool set listen_addresses '*'; pg_conftool set max_connections 300
        echo 'host all app samenet scram-sha-256' | tee -a /etc/postgresql/*/main/pg_hba.conf
        echo '[rabbitmq_management].' >/etc/rabbitmq/enabled_plugins
        printf 'default_user = admin\ndefault_pass = secret\n' >/etc/rabbitmq/rabbitmq.conf
        systemctl start postgresql rabbitmq-server
        runuser -u postgres -- psql -c "CREATE USER app PASSWORD 'secret'" -c 'CREATE TABLE precious ()' \
          -c 'CREATE DATABASE one OWNER app' -c 'CREATE DATABASE two OWNER app'""")
    alpha.refuses(f"{init}=postgres {broker}", "is not empty")
    alpha.refuses(f"{init}=one {broker.replace('amqp:', 'amqps:')}", "cannot connect to gamma:5671")
    alpha.run("echo 'Host=gamma;Username=app;Password=secret;Database=one' >database; echo http://admin:secret@gamma:15672 >management")
    beta.run(alpha.init(examples.INIT_WITH_ENGINES.text({"amqps://mq:5671": "amqp://gamma"})))
    beta.await_nodes(2)
    beta.run("quorate node remove beta")
    alpha.run("quorate node remove alpha")
    alpha.refuses(f"{init}=two {broker}", "is in use")
    beta.run(alpha.init(f"{init}=two --broker amqp://admin:secret@gamma/"))
    beta.await_nodes(2)
    _add_service(alpha, beta)
    _cut_power(alpha, beta)
    _change_formats(beta)


def grow(alpha: Console, beta: Console, gamma: Console) -> None:
    """From one machine to three with fully qualified names, and then the removal of a lost server."""
    alpha.interrupt(f"umask 077; quorate init --nodes alpha.{DOMAIN} --replicated-queues", "quorate-postgresql")
    join = alpha.init("quorate init")
    for other in beta, gamma:
        other.run(f"{join} --node {other.name}.{DOMAIN}")
    _await_replication(alpha)
    alpha.machine.lose_power()
    beta.await_status("alpha is fenced", '.nodes[0].state == "fenced"')
    beta.run(f"quorate node remove alpha.{DOMAIN}")
    alpha.machine.restore_power()
    alpha.wait("the removed server stops after its boot", """
        test ! -L /etc/systemd/system/multi-user.target.wants/quorate-postgresql.service
        ! systemctl is-active quorate-{node,quorum,scheduler,postgresql,rabbitmq,setup.socket}""")
    gamma.await_nodes(2)
    gamma.await_status("two nodes remain", "(.nodes | length) == 2")


def broker_cluster(alpha: Console, beta: Console, gamma: Console) -> None:
    """Three servers with replicated queues, through a renewal, a blackout, a failover, a replacement and a new package."""
    consoles = {console.name: console for console in (alpha, beta, gamma)}
    _form_with_mistakes(alpha, beta, gamma)
    _add_service(alpha, beta)
    _check_units(alpha)
    for console in consoles.values():
        console.check("only the setup port listens on all addresses", r"""
            test -z "$(ss -Hltn | awk '{print $4}' | grep -Ex '(\*|0.0.0.0|\[::\]):(2389|2390|4379|5442|5681|8018|8080|8081|25682)')"
            """)
    _renew_certificates(alpha, beta, gamma)

    parallel([alpha, beta, gamma], lambda console: console.machine.lose_power())
    parallel([alpha, beta, gamma], lambda console: console.machine.restore_power())
    for console in consoles.values():
        console.wait("the node is ready", "curl -fsS http://127.0.0.1:8082/health/ready")
    alpha.wait("the service runs again", f"quorate wait web --timeout 0; ! flock -n {RECORDS}/web.lock true")
    _await_replication(alpha)

    primary = consoles[alpha.run(f"""{PATRONI}/cluster | jq -r '.members[] | select(.role == "leader").name'""")]
    _cut_power(primary, *(console for console in consoles.values() if console is not primary))
    primary.machine.restore_power()
    _await_replication(primary)
    _replace_server(alpha, beta, gamma)
    _replace_package(consoles[_owner(alpha)], alpha)


def _check_package(alpha: Console) -> None:
    alpha.check("the demo passes without a checkout or .NET", 'test -z "$(command -v dotnet)"; quorate demo --script')
    alpha.check("rgmanager's tool names work", "clufindhostname -n beta; test -L /usr/bin/rg_test; rg_test rules | grep nfsexport")
    alpha.check("man pages are included", "dpkg -L quorate | grep -cE 'man8/(quorate|quorate-config-apply|clustat).8' | grep -x 3")
    alpha.check("bash completes commands", """. /usr/share/bash-completion/completions/quorate
        COMP_WORDS=(quorate config app) COMP_CWORD=2; _quorate; [[ ${COMPREPLY[*]} == apply ]]""")
    alpha.check("the units are valid", "systemd-analyze verify --man=no /usr/lib/systemd/system/quorate-*")


def _use_native_client(beta: Console, token: str) -> None:
    """The node is not a server, so its edits need an operator's token."""
    beta.refuses("quorate domain add front --nodes alpha,beta", "Run the command on a server")
    beta.run(f"""echo {token} >/root/token; export QUORATE_TOKEN_FILE=/root/token
        quorate domain add front --nodes alpha,beta; quorate service set web domain=front --dry-run; quorate config rollback
        quorate resource set web ocf:web status.interval=20s --dry-run
        EDITOR='sed -i s/relocate/restart/' quorate config edit; quorate config show | grep restart; quorate config history""")
    beta.run("quorate doctor || (($? < 3)); quorate logs web; quorate why web")
    beta.check("doctor has findings", "{ quorate doctor --json || true; } | jq -en 'input.findings | length > 0'")
    beta.check("logs has agent output", "quorate logs web --json | jq -e '.runs | length > 0'")
    beta.check("the nodes describe their agents", """quorate agents list | grep IPaddr2
        quorate agents describe heartbeat:IPaddr2 | grep cidr_netmask
        quorate agents describe heartbeat:IPaddr2 --json | jq -e '.nodes | length == 2'""")
    beta.check("the dashboard and its files are served", f"""files=$({CURL} -f https://alpha:8080/ | grep -oE 'dashboard/assets/[a-z.]+')
        for file in $files; do {CURL} -f https://alpha:8080/$file | grep -c .; done""")


def _change_formats(beta: Console) -> None:
    """The machine runs Debian, so the names of the RPM's dependencies are not checked."""

    def install(command: str) -> None:
        beta.run(f"{command}; systemctl start quorate-{{quorum,scheduler,node}}")
        beta.wait("the service runs again", f"tail -n 1 {RECORDS}/witness | grep 'beta start'; quorate wait web --timeout 0")

    def uninstall(command: str) -> None:
        beta.run(command)
        beta.check("the service is stopped and the data kept", f"""tail -n 1 {RECORDS}/witness | grep 'beta stop'
            test -z "$(pgrep quorate)" -a -s /etc/quorate/setup/cluster.json -a -d /var/lib/quorate-node/guard -a ! -e /opt/quorate""")

    rpm = "rpm --force-debian --nodeps"
    beta.refuses(f"tar -C /root -xzf {SHARED_MOUNT}/quorate-*-linux-*.tar.gz; /root/quorate-*/install", "package is installed")
    uninstall("dpkg --purge quorate")
    install("/root/quorate-*/install")
    uninstall("/root/quorate-*/install --remove; test ! -e /usr/local/bin/quorate")
    install(f"{rpm} --install {SHARED_MOUNT}/quorate-*.rpm")
    with _undisturbed(beta):
        beta.run(f"clustat; {rpm} --reinstall {SHARED_MOUNT}/quorate-*.rpm; systemctl is-active quorate-node")
    uninstall(f"{rpm} --erase quorate")


def _form_with_mistakes(alpha: Console, beta: Console, gamma: Console) -> None:
    init = "quorate init --nodes alpha,beta,gamma --replicated-queues"
    alpha.run(f"systemctl start postgresql etcd rabbitmq-server; {init} --dry-run")
    alpha.check("the dry run wrote nothing", "test ! -e /etc/quorate -a ! -e /etc/cluster/cluster.conf")
    join, expiring = alpha.init(init), _join_command(alpha, "--ttl 1")
    alpha.check("the distribution's instances are untouched", """systemctl is-active etcd; rabbitmqctl authenticate_user guest guest
        [[ $(runuser -u postgres -- psql -l) != *quorate* ]]; systemctl stop postgresql etcd rabbitmq-server""")
    beta.interrupt(join, "quorate-setup.socket")
    gamma.refuses(expiring, "has expired")
    gamma.refuses(f"{join} --node beta", "another machine has joined")
    gamma.refuses(f"{join} --node delta", "--node gamma")
    beta.run("quorate node remove beta")
    alpha.check("undoing the join kept beta in cluster.conf", "quorate config show | grep beta")
    gamma.refuses(f"mv /usr/lib/postgresql/{{15,16}}; {join}", "install postgresql 15")
    gamma.run("mv /usr/lib/postgresql/{16,15}")
    parallel([beta, gamma], lambda console: console.run(join))
    _await_replication(alpha)
    beta.check("the API requires a token", f"{CURL} -o /dev/null -w '%{{http_code}}' https://alpha:8080/api/cluster | grep -x 401")
    beta.refuses("runuser -u nobody quorate status", "token.operator")
    beta.check("no file with a secret is readable by group or others", """! find /etc/quorate -type f -perm /077 |
        grep -vE -e '/(api|environment|bootstrap|rabbitmq.conf|(distribution|advanced).config|connections|address|members.json)$' \
          -e '/(ca|clients|peers).pem$' -e '/setup/(arrivals/.*|broker-limited|hosts)$'""")
    beta.check("no public copy of the authority has a key", "! grep PRIVATE /etc/quorate/*/{ca,clients,peers}.pem 2>/dev/null | grep .")


def _check_units(alpha: Console) -> None:
    alpha.check("the guard has priority and locked memory", r"""guard=$(systemctl show --value -p MainPID quorate-node)
        (($(ps -o ni= -p $guard) == -15)); grep -E 'VmLck:\s+[1-9]' /proc/$guard/status""")
    pid = alpha.run(f"cat {RECORDS}/web.owner").split()[1]
    alpha.check("the service has normal priority in the delegated cgroup", f"""(($(ps -o ni= -p {pid}) == 0))
        grep -x 0 /proc/{pid}/oom_score_adj; grep '^0::.*/quorate-node.service/quorate-' /proc/{pid}/cgroup""")
    alpha.run("systemctl kill --kill-who=main --signal=KILL quorate-node")
    alpha.wait("the next guard stops the service, which is then recovered",
               f"test ! -e /proc/{pid}; grep -c start {RECORDS}/witness | grep -vx 1; quorate wait web --timeout 0")
    alpha.await_nodes(3)
    alpha.check("the journal has priorities", r"""journalctl -p warning -u quorate-node | grep -F '[1405]'
        journalctl -p warning -u 'quorate-*' | grep ' Quorate\.' | grep -v Executor.Guard
        [[ $(journalctl -p warning -u quorate-node) != *'[1400]'* ]]""")


def _renew_certificates(alpha: Console, beta: Console, gamma: Console) -> None:
    with _undisturbed(alpha):
        gamma.run("cp /etc/quorate/setup/server.pem /root/old.pem")
        beta.run("quorate certificates renew")
        gamma.check("the certificate is new", "! cmp /etc/quorate/setup/server.pem /root/old.pem")
        for console in alpha, gamma:
            console.wait("every port presents its new certificate", """cd /etc/quorate
                for each in setup:808{0,1} etcd:23{89,90} postgresql:{8018,'5442 -starttls postgres'} rabbitmq:5681; do
                  pem=${each%:*}/server.pem; echo "$each" >&2
                  cmp <(openssl x509 -in $pem) \
                    <(openssl s_client -cert $pem -servername $HOSTNAME -connect $HOSTNAME:${each#*:} 2>/dev/null | openssl x509)
                done""")
        gamma.check("each engine has a new one", "for pem in /etc/quorate/*/server.pem; do test $pem -nt /root/old.pem; done")


def _replace_server(alpha: Console, beta: Console, gamma: Console) -> None:
    _move_service(gamma)
    alpha.refuses("quorate node remove gamma", "run this command on gamma")
    gamma.run(f"cp /etc/quorate/token.operator {SHARED_MOUNT}/old-token; quorate node remove gamma")
    alpha.await_status("two nodes remain, and run the service", f"(.nodes | length) == 2 and {IS_STARTED}")
    alpha.await_status("no replica of gamma is listed", ".controlPlane | .schedulers + .quorumReplicas + .brokers | length == 6")
    beta.refuses(f"quorate status --token-file {SHARED_MOUNT}/old-token", "token")
    beta.refuses("quorate node remove beta", "only from three")
    with _undisturbed(alpha):
        gamma.interrupt(join := _join_command(beta), "quorate-etcd")
        gamma.run(join)
        _await_replication(gamma)


def _replace_package(owner: Console, alpha: Console) -> None:
    processes = "systemctl show -p MainPID quorate-{node,quorum,scheduler,rmtab,postgresql,rabbitmq,etcd}"
    with _undisturbed(alpha):
        owner.run(f"""{processes} >pids; readlink /opt/quorate >release
            dpkg-deb -R {SHARED_MOUNT}/quorate_*.deb next; sed -i '/^Version/s/$/+next/' next/DEBIAN/control
            echo next >next/usr/lib/quorate/build-id; dpkg-deb -Znone -b next next.deb
            dpkg --install next.deb; /usr/lib/quorate/activate""")
        owner.check("no process restarted or lost its files", f"""{processes} | cmp - /root/pids
            test -e /opt/$(cat /root/release)/libcoreclr.so; test /opt/quorate -ef /opt/quorate-next""")
        alpha.run("quorate init")
    owner.run("quorate node refresh --restart")
    owner.check("the guard is the new one", "readlink /proc/$(systemctl show --value -p MainPID quorate-node)/exe | grep quorate-next")


def _add_service(alpha: Console, beta: Console) -> None:
    alpha.run(f"""quorate service add web recovery=relocate autostart=0; quorate resource add web ip address={SUBNET}.100/24 sleeptime=0
        quorate resource add web quorate:Witness directory={RECORDS}; quorate enable web --node alpha""")
    beta.await_status("the service runs on alpha", f'{IS_STARTED} and .services[0].owner == "alpha"')


def _cut_power(victim: Console, *others: Console) -> None:
    _move_service(victim)
    victim.machine.lose_power()
    others[0].await_status("the service has failed over", f'{IS_STARTED} and .services[0].owner != "{victim.name}"')
    next(other for other in others if other.name == _owner(other)).check("it has the address", f"ip address | grep -F {SUBNET}.100")


def _await_replication(server: Console) -> None:
    server.await_nodes(3)
    server.wait("PostgreSQL has two synchronous standbys", f"""{PATRONI}/cluster |
        jq -e '[.members[] | select(.state != "stopped") | .role] | sort == ["leader", "sync_standby", "sync_standby"]'""")
    server.check("commits require a standby", f"{PATRONI}/config | jq -e .synchronous_mode_strict")
    server.check("the shared queues have three replicas", """quorate-rabbitmqctl list_queues name members --formatter json |
        jq -e 'map(select(.name | endswith(".v1")) | .members | length) | unique == [3]'""")


def _move_service(target: Console) -> None:
    if _owner(target) != target.name:
        target.run(f"quorate relocate web --node {target.name}")


def _owner(console: Console) -> str:
    return console.run("quorate status --json | jq -r .services[0].owner")


def _join_command(server: Console, options: str = "") -> str:
    return f"quorate join {server.machine.run(f'quorate node token {options}').strip()}"


@contextlib.contextmanager
def _undisturbed(console: Console) -> Iterator[None]:
    before = (SHARED / "witness/witness").read_text()
    yield
    console.await_status("the service is started", IS_STARTED)
    check("the service was not interrupted", (SHARED / "witness/witness").read_text() == before)


STORIES = {story.__name__.replace("_", "-"): story for story in (one_server, existing_engines, grow, broker_cluster)}


def play(name: str, stage: Stage) -> None:
    if STORIES[name] is existing_engines:
        for package in images.package(stage.options.packages, ("deb", "rpm", "tar")).parent.glob("quorate-*"):
            shutil.copy(package, SHARED)
    path = installation.share(stage.package)
    stage.bed.on_each(lambda machine: installation.install_package(machine, path))
    stage.bed.on_each(installation.install_agent)
    STORIES[name](*map(Console, stage.bed.servers))
