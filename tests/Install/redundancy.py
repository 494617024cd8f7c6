"""Asks the engines themselves what the cluster lacks. Each check returns the first defect, or None."""

import json
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from api import AMQP_DIRECT_PORT, ETCD_PORT, PATRONI_PORT, Api, Refused, Unavailable
from engines import PSQL
from layout import NAMES, PAIR, WITNESS_SERVICES
from machine import Machine
from testbed import Testbed

PAIR_STATUS = "/run/quorate-pair/status.json"
SYNCHRONOUS_STATES = ("sync", "quorum")
TOOL_SECONDS_MAX = 45


class Redundancy:
    def __init__(self, testbed: Testbed, api: Api) -> None:
        self._testbed = testbed
        self._machines = testbed.machines
        self._api = api

    def primary(self, among: Iterable[str] | None = None) -> Machine | None:
        for name in self._testbed.layout.servers if among is None else among:
            try:
                if self._api.request(self._machines[name], PATRONI_PORT, "/primary")[0] == 200:
                    return self._machines[name]
            except Unavailable:
                continue
        return None

    def roles(self) -> dict[str, Machine]:
        """The machine of each role. Raises Unavailable unless all standbys stream, and as many are synchronous as configured."""
        layout, primary = self._testbed.layout, self.primary()
        if primary is None:
            raise Unavailable("there is no primary")
        replication = self._api.request(primary, PATRONI_PORT, "/patroni")[1].get("replication") or []
        streams = {row["application_name"]: row["sync_state"] for row in replication if row["state"] == "streaming"}
        standbys = [name for name in layout.servers if name != primary.name]
        if missing := [name for name in standbys if name not in streams]:
            raise Unavailable(f"no standby streams on {', '.join(missing)}")
        standbys.sort(key=lambda name: streams[name] not in SYNCHRONOUS_STATES)
        if lagging := [name for name in standbys[: self._synchronous_count(primary)] if streams[name] not in SYNCHRONOUS_STATES]:
            raise Unavailable(f"the standby on {', '.join(lagging)} is not synchronous")
        return dict(zip(layout.roles, (self._machines[name] for name in (primary.name, *standbys, *layout.witnesses)), strict=True))

    def engines(self) -> str | None:
        """Cheap enough for polling. It does not look into the brokers."""
        layout = self._testbed.layout
        if off := [name for name in layout.members if not self._machines[name].is_running]:
            return f"{', '.join(off)} is off"
        try:
            self.roles()
        except Unavailable as error:
            return str(error)
        for name in layout.voters:
            if defect := self.etcd_and_database(self._machines[name]):
                return defect
        try:
            if layout.has_two_servers:
                return self._two_servers()
            for machine in self._testbed.servers:
                self._api.greet_broker(machine)
                if machine.active_broker() is not None:
                    self._api.greet_broker(machine, AMQP_DIRECT_PORT)
        except Unavailable as error:
            return str(error)
        choices = {machine.active_broker() for machine in self._testbed.servers}
        return None if len(choices) == 1 else f"the servers use the brokers {choices}"

    def etcd_and_database(self, machine: Machine) -> str | None:
        try:
            if self._api.request(machine, ETCD_PORT, "/health")[1].get("health") != "true":
                return f"etcd on {machine.name} is unhealthy"
            members = self._api.request(machine, ETCD_PORT, "/v3/cluster/member/list", {})[1].get("members", [])
            voters = sorted(member.get("name", "") for member in members if not member.get("isLearner"))
            if voters != sorted(self._testbed.layout.voters):
                return f"etcd on {machine.name} has the voters {voters}"
            if machine.name in self._testbed.layout.witnesses:
                return None
            if self._api.request(machine, PATRONI_PORT, "/health")[0] != 200:
                return f"PostgreSQL on {machine.name} is not running"
            roles = [member["role"] for member in self._api.request(machine, PATRONI_PORT, "/cluster")[1].get("members", [])]
            if roles.count("sync_standby") + roles.count("quorum_standby") < self._synchronous_count(machine):
                return f"Patroni has too few synchronous standbys to promote: {roles}"
        except Unavailable as error:
            return str(error)
        return None

    def nodes_and_services(self) -> str | None:
        try:
            cluster = self._api.get("/api/cluster")
        except Unavailable as error:
            return str(error)
        if cluster["freshness"] != "fresh" or not cluster["isQuorate"]:
            return f"the status is {cluster['freshness']}, isQuorate is {cluster['isQuorate']}"
        if (names := sorted(node["name"] for node in cluster["nodes"])) != sorted(self._testbed.layout.nodes):
            return f"the nodes are {names}"
        for node in cluster["nodes"]:
            if node["state"] != "online":
                return f"node {node['name']} is {node['state']}"
        for service in cluster["services"]:
            if service["name"].removeprefix("service:") in WITNESS_SERVICES and service["state"] != "started":
                return f"{service['name']} is {service['state']}: {service['reason']}"
        return None

    def slots(self) -> str | None:
        """A replication slot that Patroni no longer manages would keep WAL until the disk is full."""
        try:
            if self._settings(self._machines[NAMES[0]]).get("postgresql", {}).get("use_slots", True):
                return None
        except Unavailable as error:
            return str(error)
        for machine in self._testbed.servers:
            result = machine.attempt(f"cd /; {PSQL} --command 'select slot_name from pg_replication_slots'")
            if result.returncode != 0:
                return f"psql fails on {machine.name}"
            if result.stdout.split():
                return f"PostgreSQL on {machine.name} still has the replication slots {result.stdout.split()}"
        return None

    def brokers(self) -> str | None:
        """Costs several seconds of CPU time."""
        return self._clustered_brokers() if self._testbed.has_broker_cluster() else self._independent_brokers()

    def _independent_brokers(self) -> str | None:
        for machine in self._testbed.servers:
            if machine.active_broker():  # engines() has greeted this broker, and its file lists the members
                members = machine.attempt("cat /var/lib/quorate-rabbitmq/data/*/cluster_nodes.config").stdout
                if [name for name in NAMES if name in members] == [machine.name]:
                    continue
            result = machine.attempt("quorate-rabbitmqctl cluster_status --formatter json", seconds=TOOL_SECONDS_MAX)
            try:
                status = json.loads(result.stdout)
                if len(status["running_nodes"]) != 1 or len(status["disk_nodes"]) != 1:
                    return f"the broker on {machine.name} has the members {status['disk_nodes']}, of which {status['running_nodes']} run"
            except (ValueError, KeyError, TypeError):
                return f"rabbitmqctl fails on {machine.name}"
        return None

    def _clustered_brokers(self) -> str | None:
        machine = self._machines[NAMES[0]]
        try:
            status = json.loads(machine.attempt("quorate-rabbitmqctl cluster_status --formatter json", seconds=TOOL_SECONDS_MAX).stdout)
            if len(status["running_nodes"]) != len(NAMES) or status["partitions"]:
                return f"the running brokers are {status['running_nodes']}, with the partitions {status['partitions']}"
            listing = machine.attempt("quorate-rabbitmqctl list_queues name type online --formatter json", seconds=TOOL_SECONDS_MAX)
            shared = [queue for queue in json.loads(listing.stdout) if queue["type"] == "quorum" and queue["name"].endswith(".v1")]
        except (ValueError, KeyError, TypeError):
            return f"rabbitmqctl fails on {machine.name}"
        for queue in shared:
            if not isinstance(queue["online"], list) or len(queue["online"]) != len(NAMES):
                return f"the online members of the queue {queue['name']} are {queue['online']}"
        return None if shared else "there are no shared quorum queues"

    def _two_servers(self) -> str | None:
        is_pair, active = self._testbed.layout == PAIR, []
        for machine in self._testbed.servers:
            try:
                self._api.greet_broker(machine)
                active.append(machine.name)
            except Refused:
                pass
            expected = {"isArmed": is_pair, "isAlone": False, "awaitsPeer": False, "isBrokerActive": machine.name in active}
            status = _pair_status(machine)
            if not expected.items() <= status.items():
                return f"quorate-pair on {machine.name} reports {status}; expected {expected}"
            if bool(self._settings(machine).get("synchronous_mode_strict")) != is_pair:
                return f"Patroni's strict mode is {'off' if is_pair else 'on'}"
        return None if len(active) == 1 else f"the brokers that accept connections are {active}"

    def _settings(self, machine: Machine) -> Any:
        status, settings = self._api.request(machine, PATRONI_PORT, "/config")
        if status != 200:
            raise Unavailable(f"Patroni on {machine.name} cannot read its settings")
        return settings

    def _synchronous_count(self, machine: Machine) -> int:
        configured = max(1, int(self._settings(machine).get("synchronous_node_count", 1)))
        return min(configured, len(self._testbed.layout.servers) - 1)


def _pair_status(machine: Machine) -> Any:
    try:
        return json.loads(Path(f"/proc/{machine.pid}/root{PAIR_STATUS}").read_text())
    except (OSError, ValueError) as error:
        raise Unavailable(f"cannot read {PAIR_STATUS} on {machine.name}: {error}") from error
