"""The replicated databases of the clone stories: their agents' parameters, and what their operators do by hand."""

from abc import ABC, abstractmethod

from databases import Database, MariaDb, Postgres, Redis, SecondPostgres
from layout import ADDRESSES, NAMES, SUBNET
from machine import Machine

BIN = "/usr/lib/postgresql/15/bin"
SITE_ADDRESS = f"{SUBNET}.50"
UPLINK_ADDRESS = f"{SUBNET}.1"
INTERVALS = {"Unpromoted": "5s", "Promoted": "2s"}
KEEPALIVES = "keepalives_idle=2 keepalives_interval=1"  # a standby would wait for ever for a primary that hung and was fenced
SITE = f"""
  <clone name="proxy"><systemd name="nginx" unit="nginx.service"><action name="monitor" interval="2s"/></systemd></clone>
  <service name="site" depend="clone:proxy"><ip address="{SITE_ADDRESS}/24" sleeptime="0"/></service>
  <clone name="uplink">
    <ocf name="pingd" agent="pacemaker:ping" host_list="{UPLINK_ADDRESS}" attempts="1" timeout="1" dampen="2s">
      <action name="monitor" interval="3s"/>
    </ocf>
  </clone>
  <service name="relay" where="pingd gt 0"/>"""


class Replicated(ABC):
    agent: str
    resource: str
    client: Database
    parameters: dict[str, object]
    data: str
    pid_file: str
    is_synchronous = False
    replicates_through_address = False
    copied_after: tuple[str, ...] = ()  # the faults after which a former primary needs new data

    @abstractmethod
    def create(self, first: Machine, *others: Machine) -> None:
        """Leaves all instances stopped."""

    def copy(self, machine: Machine, source: str) -> None:
        raise NotImplementedError

    def elements(self, timeout: int) -> str:
        """A failed stop fences the node, as it does under Pacemaker."""
        name, mode = self.client.clone, "soft" if self.replicates_through_address else "hard"
        parameters = " ".join(f'{key}="{value}"' for key, value in self.parameters.items())
        actions = "".join(f'<action name="{action}" timeout="{timeout}s"/>' for action in ("monitor", "notify", "demote", "stop"))
        return f"""<clone name="{name}" promotable="1" on_stop_failure="fence">
            <ocf name="{self.resource}" agent="heartbeat:{self.agent}" {parameters}>{actions}
              <action name="monitor" interval="{INTERVALS["Unpromoted"]}"/>
              <action name="monitor" role="promoted" interval="{INTERVALS["Promoted"]}"/></ocf></clone>
            <service name="{name}-ip" depend="primary:{name}" depend_mode="{mode}">
              <ocf name="{name}-ip" agent="heartbeat:IPaddr2" ip="{self.client.address}" cidr_netmask="24">
              <action name="monitor" interval="5s"/></ocf></service>"""


class Pgsqlms(Replicated):
    agent, resource, client, data = "pgsqlms", "pg", Postgres(), "/srv/ledger"
    parameters = {"bindir": BIN, "pgdata": data, "pghost": "/tmp", "pgport": client.port}
    pid_file = f"{data}/postmaster.pid"
    is_synchronous = replicates_through_address = True
    copied_after: tuple[str, ...] = ("kill", "hang", "partition")

    def create(self, first: Machine, *others: Machine) -> None:
        first.run(f"install -d -m 700 -o postgres {self.data}; cd /; runuser -u postgres -- {BIN}/initdb --no-sync {self.data}")
        self._configure(first, self.data)
        first.run(f"cat >>{self.data}/postgresql.conf", stdin=self._shared_settings(len(others)))
        first.run(f"""cd /; runuser -u postgres -- sh -ec '{BIN}/pg_ctl -D {self.data} -l /tmp/{self.resource}.log start
            PGOPTIONS="-c synchronous_commit=local" psql -h /tmp -p {self.client.port} -c "CREATE TABLE rows (number bigint)"'""")
        for machine in others:
            self.copy(machine, ADDRESSES[first.name])
        first.run(f"cd /; runuser -u postgres -- {BIN}/pg_ctl -D {self.data} stop")

    def copy(self, machine: Machine, source: str) -> None:
        machine.run(f"""rm -rf {self.data}.new; install -d -m 700 -o postgres {self.data}.new; cd /
            runuser -u postgres -- {BIN}/pg_basebackup -h {source} -p {self.client.port} -D {self.data}.new --checkpoint fast --no-sync""")
        self._configure(machine, f"{self.data}.new")
        machine.run(f"rm -rf {self.data}; mv {self.data}.new {self.data}; sync -f {self.data}")

    def _shared_settings(self, standbys: int) -> str:
        """Replication is synchronous only if a standby remains after a failover."""
        return "synchronous_standby_names = 'ANY 1 (*)'\n" if standbys > 1 else ""

    def _configure(self, machine: Machine, directory: str) -> None:
        machine.run(f"cat >{directory}/postgresql.auto.conf", stdin=f"""listen_addresses = '*'
port = {self.client.port}
unix_socket_directories = '/tmp'
shared_buffers = 16MB
wal_keep_size = 128MB
wal_retrieve_retry_interval = 500ms
wal_receiver_timeout = 5s
wal_sender_timeout = 5s
primary_conninfo = 'host={self.client.address} port={self.client.port} user=postgres {KEEPALIVES} application_name={machine.name}'
""")
        machine.run(f"cat >{directory}/pg_hba.conf", stdin=f"""local all all trust
host replication all {self.client.address}/32 reject
host replication all {ADDRESSES[machine.name]}/32 reject
host replication all {SUBNET}.0/24 trust
host all all {SUBNET}.0/24 trust
""")


class Pgsql(Pgsqlms):
    agent, resource, client, data = "pgsql", "sql", SecondPostgres(), "/srv/orders"
    parameters = {
        "pgctl": f"{BIN}/pg_ctl", "psql": f"{BIN}/psql", "pgdata": data, "socketdir": "/tmp", "pgport": client.port, "rep_mode": "sync",
        "node_list": " ".join(NAMES), "master_ip": client.address, "tmpdir": f"{data}-agent",
        "xlog_check_count": 1, "stop_escalate": 5, "stop_escalate_in_slave": 5,
    }
    pid_file = f"{data}/postmaster.pid"
    copied_after = ("switchover", *Pgsqlms.copied_after)

    def unlock(self, machine: Machine) -> None:
        """This agent never starts a former primary by itself."""
        machine.run(f"pgrep -f '[-]D {self.data}' || rm -f {self.data}-agent/PGSQL.lock")

    def copy(self, machine: Machine, source: str) -> None:
        super().copy(machine, source)
        self.unlock(machine)

    def _shared_settings(self, standbys: int) -> str:
        """The agent chooses the synchronous standby."""
        return ""


class RedisAgent(Replicated):
    agent, resource, client, data = "redis", "redis", Redis(), "/etc/redis-clone.conf"
    parameters = {"config": data}
    pid_file = "/run/redis/redis-server.pid"
    copied_after = ("hang", "partition")

    def copy(self, machine: Machine, source: str) -> None:
        """A power loss can damage the end of the log, and Redis then refuses to start. A replica copies the data by itself."""
        machine.run("rm -rf /var/lib/redis/appendonlydir")

    def create(self, first: Machine, *others: Machine) -> None:
        for machine in (first, *others):
            machine.run(f"cat >{self.data}", stdin="""protected-mode no
dir /var/lib/redis
appendonly yes
replicaof no-such-master 6379
repl-diskless-sync-delay 0
""")


class Mysql(Replicated):
    agent, resource, client, data = "mysql", "maria", MariaDb(), "/etc/shop.cnf"
    pid_file = "/run/mysqld/mysqld.pid"
    parameters = {"config": data, "binary": "/usr/sbin/mariadbd", "replication_user": "copier", "replication_passwd": "copier"}

    def create(self, first: Machine, *others: Machine) -> None:
        for number, machine in enumerate((first, *others), 1):
            machine.run(f"cat >{self.data}", stdin=f"""[mysqld]
server_id = {number}
log_bin = shop
relay_log = relay
sync_binlog = 1
read_only = 1
skip_name_resolve
slave_skip_errors = 1062
innodb_buffer_pool_size = 16M
""")
            machine.run("install -d -o mysql /var/log/mysql; mariadbd --no-defaults --bootstrap --user=mysql", stdin="""FLUSH PRIVILEGES;
CREATE DATABASE shop;
CREATE TABLE shop.numbers (number bigint PRIMARY KEY);
CREATE USER client, copier IDENTIFIED BY 'copier', copier@localhost IDENTIFIED BY 'copier';
GRANT SELECT, INSERT ON shop.* TO client;
GRANT ALL ON *.* TO copier, copier@localhost;
""")


LEDGER = Pgsqlms()
DATABASES = (LEDGER, Pgsql(), RedisAgent(), Mysql())
