"""What differs on a standby of Debian's daemons is found before a failover needs that node, and interrupts nothing."""

import json
import time
from typing import Any

import package_story
from debian_packages import PACKAGES
from machine import Machine
from package_trial import Cluster, Trial, client_machine
from shell import Failure, parallel, say
from story import Stage

DOCTOR_SECONDS_MAX = 60
SERVICES = 100
SECRET = "correct-horse-battery"
VERIFIED = {"postgresql", "nginx", "apache", "haproxy", "bind", "postfix", "samba"}

# What differs between machines on which the packages were installed separately.
OWN_FILES = """postconf myhostname=$(uname -n).cluster.test; rndc-confgen -a 2>/dev/null
    echo "# written on $(uname -n) at $(date -Ins)" >>/etc/redis/redis.conf"""
OLDER_PACKAGE = """cd /tmp; dpkg-deb -R /opt/packages/haproxy_*.deb older; sed -i 's/^Version: .*/Version: 2.6.0-1/' older/DEBIAN/control
    dpkg-deb -Znone -b older older.deb; dpkg -i older.deb"""
TLS_SITE = """mkdir -p /etc/ssl/shop; cp /etc/ssl/certs/ssl-cert-snakeoil.pem /etc/ssl/private/ssl-cert-snakeoil.key /etc/ssl/shop
    echo 'server { listen 8443 ssl; ssl_certificate /etc/ssl/shop/ssl-cert-snakeoil.pem;
        ssl_certificate_key /etc/ssl/shop/ssl-cert-snakeoil.key; }' >/etc/nginx/conf.d/shop.conf"""
DROP_IN = "/etc/systemd/system/apache2.service.d/limits.conf"

# The service, the fault on its standby, the repair, and what the findings must name.
FAULTS = (
    ("nginx", f"echo '{SECRET};' >>/etc/nginx/nginx.conf", "sed -i '$d' /etc/nginx/nginx.conf",
     ("would not start", "/etc/nginx/nginx.conf:")),
    ("nginx", "mv /etc/ssl/shop/ssl-cert-snakeoil.pem /root", "mv /root/ssl-cert-snakeoil.pem /etc/ssl/shop",
     ("would not start", "/etc/ssl/shop/ssl-cert-snakeoil.pem")),
    ("haproxy", OLDER_PACKAGE, "dpkg -i /opt/packages/haproxy_*.deb", ("Package haproxy", "2.6.0-1")),
    ("redis", "id -u redis >/root/uid; usermod --uid 4321 redis", "usermod --uid $(cat /root/uid) redis", ("User redis", "4321")),
    ("nginx", "chown www-data:adm /etc/nginx/nginx.conf", "chown root:root /etc/nginx/nginx.conf",
     ("/etc/nginx/nginx.conf", "owned by www-data:adm")),
    ("postgresql", "gpasswd --delete postgres ssl-cert", "gpasswd --add postgres ssl-cert", ("Membership postgres", "ssl-cert")),
    ("apache", f"printf '[Service]\\nEnvironment=KEY={SECRET}\\n' >{DROP_IN}", f"rm {DROP_IN}", (DROP_IN,)),
    ("bind", "truncate --size 20G /etc/bind/huge; ln -s loop /etc/bind/loop; ln -s /proc/1/mem /etc/bind/special; mkfifo /etc/bind/pipe",
     "cd /etc/bind; rm huge loop special pipe", ("/etc/bind/huge", "too large", "/etc/bind/loop", "link loop")),
)


def play(stage: Stage) -> None:
    with client_machine(stage.bed) as client_pid:
        cluster = Cluster(stage.bed, client_pid)
        trials = {package.name: Trial(cluster, package, stage.options.takeover_seconds) for package in PACKAGES}
        stage.bed.on_each(lambda machine: machine.run(f"{OWN_FILES}\n{TLS_SITE}"))
        for name in ("postgresql", "mariadb"):
            refuses_local_data(trials[name])
        for trial in trials.values():
            package_story.add(trial)
        parallel(list(trials.values()), Trial.settle)
        epochs = [cluster.service(name)["epoch"] for name in trials]

        passed = " ".join(finding["text"] for finding in examine(cluster.console, expects_problems=False) if finding["severity"] == "ok")
        require("passes" in passed, "no verification has passed")
        states = {view["state"] for view in standbys(cluster.console)}
        require(states == {"owner", "ready"}, f"fresh installations are not all ready: {standbys(cluster.console)}")
        for name, fault, repair, words in FAULTS:
            find(trials[name], fault, repair, words)
        for name in VERIFIED:
            breaks(trials[name])
        examine(cluster.console, expects_problems=False)
        require(epochs == [cluster.service(name)["epoch"] for name in trials], "a service was interrupted")
        avoids_failing_node(trials["nginx"])
        time_diff(trials["nginx"])
    if defects := [f"{trial.name}: {defect}" for trial in trials.values() for defect in trial.defects[trial.step]]:
        raise Failure("; ".join(defects))


def require(holds: object, defect: str) -> None:
    if not holds:
        raise Failure(defect)


def standbys(console: Machine) -> list[dict[str, Any]]:
    return list(json.loads(console.run(
        'curl -fsS --cacert /etc/quorate/trust/ca.pem -H "Authorization: Bearer $(cat /etc/quorate/token.operator)"'
        " https://$(uname -n):8080/api/standbys")))


def examine(console: Machine, expects_problems: bool) -> list[dict[str, Any]]:
    """The findings about the standbys."""
    began = time.monotonic()
    report = console.attempt("quorate doctor --json", seconds=DOCTOR_SECONDS_MAX).stdout
    findings = [one for one in json.loads(report)["findings"] if one["check"] in ("difference", "verification", "installation")]
    problems = [finding["text"] for finding in findings if finding["severity"] != "ok"]
    say(f"  doctor took {time.monotonic() - began:.1f} s" + "".join(f"\n    {text}" for text in problems))
    diff = console.attempt("quorate diff")
    require(SECRET not in report + diff.stdout + diff.stderr, "the output has a secret")
    require(expects_problems or not (problems or diff.returncode), f"equal nodes have findings: {problems} {diff.stdout}")
    return findings


def refuses_local_data(trial: Trial) -> None:
    if not trial.cluster.service(trial.name):
        result = trial.type(f"quorate service add {trial.name} --unit {trial.unit} --address {trial.address}")
        trial.expect(result.returncode == 1 and f"not changed: service:{trial.name}: the data in {trial.package.data}" in result.stdout,
                     "its local data was not refused")


def warnings_of(trial: Trial, standby: Machine) -> str:
    return " ".join(
        finding["text"] for finding in examine(trial.console, expects_problems=True)
        if finding["severity"] == "warning" and standby.name in finding["text"] and f"service:{trial.name}" in finding["text"])


def find(trial: Trial, fault: str, repair: str, words: tuple[str, ...]) -> None:
    standby = trial.standby
    standby.run(fault)
    text = warnings_of(trial, standby)
    trial.expect(all(word in text for word in words), f"doctor does not name {words} on {standby.name}")
    standby.run(repair)
    examine(trial.console, expects_problems=False)


def breaks(trial: Trial) -> None:
    """The default verification finds the mistake with which the daemons' story breaks the package, and writes nothing."""
    standby, file = trial.standby, trial.package.configuration
    standby.run(f"cp -a {file} /root/good; echo '{trial.package.mistake}' >>{file}; touch /root/before")
    trial.expect("would not start" in warnings_of(trial, standby), "its verification does not fail")
    written = standby.run("find /run/nginx.pid /var/log/nginx /etc -newer /root/before 2>/dev/null || true")
    trial.expect(not written or trial.name != "nginx", f"the verification wrote {written}")
    standby.run(f"cp -a /root/good {file}")


def avoids_failing_node(trial: Trial) -> None:
    """No examination lies between a change on the target and the command."""
    owner, standby, epoch = trial.owner, trial.standby, trial.cluster.service("nginx")["epoch"]
    other = next(machine for machine in trial.machines if machine not in (owner, standby))
    standby.run("echo 'nonsense;' >>/etc/nginx/nginx.conf")
    refusal = trial.type(f"time quorate relocate nginx {standby.name}")
    trial.expect(refusal.returncode == 1 and "--force" in refusal.stdout, "the relocation was not refused")
    other.run("echo 'nonsense;' >>/etc/nginx/nginx.conf")
    refusal = trial.type(f"time quorate drain {owner.name}")
    trial.expect(refusal.returncode == 1 and "its verification fails" in refusal.stdout, "the drain was not refused")
    trial.expect(trial.cluster.service("nginx")["epoch"] == epoch, "a refused command has interrupted it")
    other.run("sed -i '$d' /etc/nginx/nginx.conf")
    trial.type("quorate relocate nginx")
    trial.settle(other)
    standby.run("sed -i '$d' /etc/nginx/nginx.conf")
    trial.expect(trial.type(f"time quorate relocate nginx {standby.name}").returncode == 0, "the repaired node was refused")
    trial.settle(standby)
    trial.expect(trial.type(f"time quorate relocate nginx {owner.name} --force").returncode == 0, "the forced relocation failed")


def time_diff(trial: Trial) -> None:
    """Each further service has its own unit, program and directory of ten files."""
    count = SERVICES - len(PACKAGES)
    trial.cluster.bed.on_each(lambda machine: machine.run(f"""for n in $(seq {count}); do
        mkdir -p /etc/app$n; for f in $(seq 10); do seq $n 999 >/etc/app$n/$f.conf; done; cp /bin/sleep /usr/local/bin/app$n
        printf '[Service]\\nUser=www-data\\nExecStart=/usr/local/bin/app%s -c /etc/app%s\\n' $n $n >/etc/systemd/system/app$n.service
        done; systemctl daemon-reload"""))
    services = "".join(
        f'<service name="app{n}" autostart="0"><systemd name="app{n}" unit="app{n}"/></service>' for n in range(1, count + 1))
    trial.console.run(f"quorate config show | sed 's,</rm>,{services}</rm>,' | quorate config apply - --auto-version --force")
    for _ in range(3):
        began = time.monotonic()
        result = trial.type("quorate diff")
        say(f"  diff of {SERVICES} services took {time.monotonic() - began:.1f} s")
        trial.expect(result.returncode == 0, "equal nodes differ")
