"""The Debian packages of the story debian/daemons: for each, what a user must change, its client, and a way to break it."""

from dataclasses import dataclass

from layout import SHARED_MOUNT

CLIENT_PACKAGES = ("bind9-dnsutils", "smbclient")
NONSENSE = "nonsense"
TIMER_SECONDS = 10


@dataclass(frozen=True)
class Job:
    """Something that is due once in each period. Every run appends its time and its machine to the ledger."""

    ledger: str  # in the shared directory
    period_seconds: int

    @property
    def command(self) -> str:
        return f"echo $(date -Ins) $(uname -n) >>{SHARED_MOUNT}/{self.ledger}"


@dataclass(frozen=True)
class Package:
    name: str  # also that of its service
    debs: tuple[str, ...]
    unit: str
    program: str | None  # the name of its main process; None for a timer
    client: str  # a command that succeeds if $ADDRESS serves
    configuration: str  # the file to which `mistake` is appended
    setup: str = ""  # runs on every machine
    mistake: str = NONSENSE
    complaint: str = NONSENSE  # what the journal then says
    url: str | None = None  # for its request check, which otherwise runs the client
    data: str | None = None  # the directory that is on a shared disk
    seed: str = ""  # writes what the client needs to the shared disk, and to no local one
    counts: bool = False  # the client commits and prints a number, which must keep rising
    job: Job | None = None
    client_seconds: int = 4


def _web_server(name: str, debs: tuple[str, ...], program: str, port: int, configuration: str, setup: str = "",
                mistake: str = NONSENSE) -> Package:
    url = f"http://$ADDRESS:{port}/"
    return Package(name, debs, debs[0], program, f"curl --silent --show-error --fail {url}", configuration, setup, mistake, url=url)


CRON_JOB, TIMER_JOB = Job("cron-runs", 60), Job("timer-runs", TIMER_SECONDS)

# The machine's own cron keeps running everywhere. This one has its own table and pid file, and is otherwise Debian's unit.
# A minute is too long to wait for, so a job that begins with the daemon responds to the client for as long as the daemon lives.
CRON_SETUP = f"""
sed 's,/etc/default/cron,/etc/default/cluster-cron,' /lib/systemd/system/cron.service >/etc/systemd/system/cluster-cron.service
cat >>/etc/systemd/system/cluster-cron.service <<'END'
[Service]
TemporaryFileSystem=/run /etc/cron.d /var/spool/cron
BindPaths=/run/systemd/journal /etc/cluster-crontab:/etc/crontab
END
cat >/etc/cluster-crontab <<'END'
* * * * * root {CRON_JOB.command}
@reboot root daemon=$(cat /run/crond.pid); while kill -0 $daemon; do rm -f {SHARED_MOUNT}/cron-request.*; sleep 0.3; done 2>/dev/null
END
touch /etc/default/cluster-cron
systemctl enable cluster-cron
"""

# With Debian's Nice=19, a run on the busy test machines can outlast a period, and its entry in the ledger falls into the next.
TIMER_SETUP = f"""
mkdir -p /etc/systemd/system/logrotate.{{timer,service}}.d
printf '%s\\n' [Timer] OnCalendar= OnCalendar=*:*:0/{TIMER_SECONDS} AccuracySec=100ms >/etc/systemd/system/logrotate.timer.d/period.conf
printf '%s\\n' [Service] Nice=0 'ExecStartPre=/bin/sh /etc/record-run' >/etc/systemd/system/logrotate.service.d/record.conf
echo '{TIMER_JOB.command}' >/etc/record-run
printf '%s\\n' '{SHARED_MOUNT}/requests.log {{' 'size 1' 'rotate 0' missingok '}}' >/etc/logrotate.d/requests
"""

PACKAGES = (
    Package(
        "postgresql", ("postgresql", "postgresql-15", "postgresql-common"), "postgresql", "postgres",
        "/usr/lib/postgresql/15/bin/psql -qAt postgresql://shop:secret@$ADDRESS/shop -c 'update counter set n = n + 1 returning n'",
        "/etc/postgresql/15/main/postgresql.conf",
        "pg_conftool set listen_addresses '*'; echo 'host shop shop samenet scram-sha-256' >>/etc/postgresql/15/main/pg_hba.conf",
        data="/var/lib/postgresql", counts=True,
        seed="""runuser -u postgres -- psql -c "create user shop password 'secret'" -c 'create database shop owner shop'
            psql postgresql://shop:secret@localhost/shop -c 'create table counter as select 0 as n'"""),
    Package(
        "mariadb", ("mariadb-server",), "mariadb", "mariadbd",
        "mariadb -N -h $ADDRESS -u shop -psecret shop -e 'update counter set n = n + 1; select n from counter'",
        "/etc/mysql/mariadb.conf.d/50-server.cnf",
        "sed -i 's/^bind-address.*/bind-address = 0.0.0.0/' /etc/mysql/mariadb.conf.d/50-server.cnf",
        data="/var/lib/mysql", counts=True,
        seed="""mariadb -e "create database shop; create table shop.counter as select 0 as n;
            grant all on shop.* to shop identified by 'secret'" """),
    Package(
        "redis", ("redis-server",), "redis-server", "redis-server",
        "REDISCLI_AUTH=secret redis-cli -h $ADDRESS get greeting | grep hello", "/etc/redis/redis.conf",
        "printf '%s\\n' 'bind 0.0.0.0' 'requirepass secret' >>/etc/redis/redis.conf",
        data="/var/lib/redis", seed="REDISCLI_AUTH=secret redis-cli set greeting hello"),
    _web_server("nginx", ("nginx", "nginx-common"), "nginx", 80, "/etc/nginx/nginx.conf", mistake=f"{NONSENSE};"),
    _web_server("apache", ("apache2",), "apache2", 8180, "/etc/apache2/apache2.conf",
                "sed -i 's/\\b80\\b/8180/' /etc/apache2/ports.conf /etc/apache2/sites-available/000-default.conf"),
    _web_server("haproxy", ("haproxy",), "haproxy", 8280, "/etc/haproxy/haproxy.cfg",
                "printf '%s\\n' 'frontend front' ' bind :8280' ' http-request return status 200' >>/etc/haproxy/haproxy.cfg"),
    Package(
        "bind", ("bind9",), "named", "named", "dig +short +tries=1 +timeout=2 @$ADDRESS localhost | grep -x 127.0.0.1",
        "/etc/bind/named.conf.local",
        # A resolver would query the root servers.
        "sed -i 's/dnssec-validation auto;/dnssec-validation no; recursion no;/' /etc/bind/named.conf.options", f"{NONSENSE};"),
    Package(
        "postfix", ("postfix",), "postfix", "master",
        "echo hello | curl --silent --show-error smtp://$ADDRESS/client --mail-from root@localhost --mail-rcpt root@localhost -T -",
        "/etc/postfix/main.cf"),
    Package("samba", ("samba",), "smbd", "smbd", "smbclient --no-pass --list $ADDRESS | grep -F IPC", "/etc/samba/smb.conf",
            mistake=f"[global]\nsecurity = {NONSENSE}", complaint="status=1/FAILURE"),  # it logs the cause to a file
    Package(
        "cron", ("cron",), "cluster-cron", "cron",
        f"request=$(mktemp {SHARED_MOUNT}/cron-request.XXXXXX); while test -e $request; do sleep 0.1; done",
        "/etc/default/cluster-cron", CRON_SETUP, "EXTRA_OPTS=-Z", "invalid option", job=CRON_JOB, client_seconds=2),
    Package(
        "timer", ("logrotate",), "logrotate.timer", None,
        f"echo request >>{SHARED_MOUNT}/requests.log; while test -s {SHARED_MOUNT}/requests.log; do sleep 0.3; done",
        "/etc/systemd/system/logrotate.timer.d/period.conf", TIMER_SETUP, f"OnCalendar=\nOnCalendar={NONSENSE}",
        "bad", job=TIMER_JOB, client_seconds=TIMER_SECONDS + 5),
    # It has only an init script.
    Package("xinetd", ("xinetd",), "xinetd", "xinetd", "bash -c \"grep : </dev/tcp/$ADDRESS/13\"", "/etc/default/xinetd",
            "sed -i '0,/disable.*=.*/s//disable = no/' /etc/xinetd.d/daytime", 'XINETD_OPTS="-stayalive', "Syntax error"),
)
VERIFIED = ("postgresql", "nginx", "apache", "haproxy", "bind", "postfix", "samba")  # Quorate tests their configuration before a move
DEBS = tuple(sorted(deb for package in PACKAGES for deb in package.debs))
DISKS = tuple(package.name for package in PACKAGES if package.data)
