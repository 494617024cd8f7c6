"""Prepares the software of the clone stories on three machines, and adds the clones to cluster.conf."""

from xml.etree import ElementTree

import fencing
from databases import Postgres, Redis
from layout import ADDRESSES, SUBNET
from machine import Machine
from testbed import Testbed

BIN = "/usr/lib/postgresql/15/bin"
DATA = "/srv/ledger"
SITE_ADDRESS = f"{SUBNET}.50"
UPLINK_ADDRESS = f"{SUBNET}.1"
CHECKS = '<action name="monitor" interval="5s"/><action name="monitor" role="promoted" interval="2s"/>'
RM = f"""<rm status_poll_interval="1">
  <clone name="proxy"><systemd name="nginx" unit="nginx.service"><action name="monitor" interval="2s"/></systemd></clone>
  <service name="site" depend="clone:proxy"><ip address="{SITE_ADDRESS}/24" sleeptime="0"/></service>
  <clone name="uplink">
    <ocf name="pingd" agent="pacemaker:ping" host_list="{UPLINK_ADDRESS}" attempts="1" timeout="1" dampen="2s">
      <action name="monitor" interval="3s"/>
    </ocf>
  </clone>
  <service name="mail" where="pingd gt 0"/>
  <clone name="ledger" promotable="1">
    <ocf name="pg" agent="heartbeat:pgsqlms" bindir="{BIN}" pgdata="{DATA}" pghost="/tmp" pgport="{Postgres.port}">{CHECKS}</ocf>
  </clone>
  <service name="ledger-ip" depend="primary:ledger" depend_mode="soft"><ip address="{Postgres.address}/24" sleeptime="0"/></service>
  <clone name="cache" promotable="1"><ocf name="redis" agent="heartbeat:redis" config="/etc/redis-clone.conf">{CHECKS}</ocf></clone>
  <service name="cache-ip" depend="primary:cache"><ip address="{Redis.address}/24" sleeptime="0"/></service>
</rm>"""
REDIS_SETTINGS = """protected-mode no
dir /var/lib/redis
appendonly yes
replicaof no-such-master 6379
repl-diskless-sync-delay 0
"""


def set_up(bed: Testbed) -> None:
    """Does nothing on machines that have the clones."""
    first = bed.servers[0]
    if "<clone " in first.run("quorate config show"):
        return
    fencing.set_fence_devices(first, True)
    create_databases(*bed.servers)
    cluster = ElementTree.fromstring(first.run("quorate config show"))
    for old in cluster.findall("rm"):
        cluster.remove(old)
    cluster.append(ElementTree.fromstring(RM))
    cluster.set("config_version", str(int(cluster.attrib["config_version"]) + 1))
    first.run("cat >/root/clones.conf; quorate config apply /root/clones.conf", stdin=ElementTree.tostring(cluster, "unicode"))


def create_databases(first: Machine, *others: Machine) -> None:
    """Leaves them stopped. Replication is synchronous only if a standby remains after a failover."""
    for machine in (first, *others):
        machine.run("cat >/etc/redis-clone.conf", stdin=REDIS_SETTINGS)
    first.run(f"rm -rf {DATA}; install -d -m 700 -o postgres {DATA}; cd /; runuser -u postgres -- {BIN}/initdb --no-sync {DATA}")
    _configure(first)
    if len(others) > 1:
        first.run(f"cat >>{DATA}/postgresql.conf", stdin="synchronous_standby_names = 'ANY 1 (*)'\n")
    first.run(f"""cd /; runuser -u postgres -- sh -ec '{BIN}/pg_ctl -D {DATA} -l /tmp/ledger.log start
        PGOPTIONS="-c synchronous_commit=local" psql -h /tmp -p {Postgres.port} -c "CREATE TABLE rows (number bigint)"'""")
    for machine in others:
        copy_database(machine, ADDRESSES[first.name])
    first.run(f"cd /; runuser -u postgres -- {BIN}/pg_ctl -D {DATA} stop")


def copy_database(machine: Machine, source: str) -> None:
    machine.run(f"""rm -rf {DATA} {DATA}.new; install -d -m 700 -o postgres {DATA}.new; cd /
        runuser -u postgres -- {BIN}/pg_basebackup -h {source} -p {Postgres.port} -D {DATA}.new --checkpoint fast --no-sync""")
    _configure(machine, f"{DATA}.new")
    machine.run(f"mv {DATA}.new {DATA}")


def _configure(machine: Machine, directory: str = DATA) -> None:
    machine.run(f"cat >{directory}/postgresql.auto.conf", stdin=f"""listen_addresses = '*'
port = {Postgres.port}
unix_socket_directories = '/tmp'
shared_buffers = 16MB
wal_keep_size = 128MB
wal_retrieve_retry_interval = 500ms
wal_receiver_timeout = 5s
wal_sender_timeout = 5s
primary_conninfo = 'host={Postgres.address} port={Postgres.port} user=postgres connect_timeout=2 application_name={machine.name}'
""")
    machine.run(f"cat >{directory}/pg_hba.conf", stdin=f"""local all all trust
host replication all {Postgres.address}/32 reject
host replication all {ADDRESSES[machine.name]}/32 reject
host replication all {SUBNET}.0/24 trust
host all all {SUBNET}.0/24 trust
""")
