"""Checks who can reach the engines: which users, and on which addresses."""

import ipaddress

from engines import LOCAL_PSQL
from machine import Machine
from shell import Failure

ENGINES = ("etcd", "postgresql", "rabbitmq")
DOCUMENTED_DUMP = "runuser -u postgres -- env --chdir=/ PGHOST=/run/quorate-postgresql PGPORT=5442 pg_dump quorate >/dev/null"
OTHER_PORTS = (4369, *range(35672, 35683))  # of Debian's epmd.socket, and of a running rabbitmqctl


def check_accounts(server: Machine) -> None:
    for unit in (f"quorate-{engine}" for engine in ENGINES):
        user = server.run(f"stat --format=%U /proc/$(systemctl show --value --property MainPID {unit})").strip()
        if user != unit:
            raise Failure(f"{unit} on {server.name} runs as {user}")
    if files := server.attempt("find /etc/quorate /var/lib/quorate-* -user postgres -o -user etcd -o -user rabbitmq").stdout:
        raise Failure(f"the distribution's users own files on {server.name}:\n{files}")
    keys = {server.run(f"sed -n '/PRIVATE/,$p' /etc/quorate/{owner}/server.pem") for owner in (*ENGINES, "setup")}
    if len(keys) <= len(ENGINES):
        raise Failure(f"engines on {server.name} share a key")
    server.run(f"{LOCAL_PSQL} --command 'SELECT 1'")
    if server.attempt(DOCUMENTED_DUMP).returncode == 0:
        raise Failure(f"the user postgres can dump the database on {server.name}")


def check_listeners(machine: Machine, others: tuple[int, ...] = ()) -> None:
    for line in machine.run("ss --no-header --listening --tcp --numeric --processes").splitlines():
        host, _, port = line.split()[3].rpartition(":")
        host = host.strip("[]").replace("*", "::")
        if host != machine.address and not ipaddress.ip_address(host).is_loopback and int(port) not in (*OTHER_PORTS, *others):
            raise Failure(f"{machine.name} listens on another address: {line}")
