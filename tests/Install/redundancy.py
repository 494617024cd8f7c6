"""Asks the engines themselves what the cluster lacks. Each check returns the first defect, or None."""

import json
from collections.abc import Iterable
from typing import Any

from api import ETCD_PORT, PATRONI_PORT, Api, Unavailable
from engines import PSQL
from layout import NAMES, WITNESS_SERVICES
from machine import Machine
from testbed import Testbed

# If only one standby is synchronous, as in release 0.2.0, it is "standby".
ROLES = ("primary", "standby", "other")
SYNCHRONOUS_STATES = ("sync", "quorum")
TOOL_SECONDS_MAX = 45


class Redundancy:
    def __init__(self, testbed: Testbed, api: Api) -> None:
        self._machines = testbed.machines
        self._api = api

    def primary(self, among: Iterable[str] = NAMES) -> Machine | None:
        for name in among:
            try:
                if self._api.request(self._machines[name], PATRONI_PORT, "/primary")[0] == 200:
                    return self._machines[name]
            except Unavailable:
                continue
        return None

    def roles(self) -> dict[str, Machine]:
        """The machine of each of ROLES. Raises Unavailable unless both standbys stream, and as many are synchronous as configured."""
        primary = self.primary()
        if primary is None:
            raise Unavailable("there is no primary")
        replication = self._api.request(primary, PATRONI_PORT, "/patroni")[1].get("replication") or []
        streams = {row["application_name"]: row["sync_state"] for row in replication if row["state"] == "streaming"}
        standbys = [name for name in NAMES if name != primary.name]
        if missing := [name for name in standbys if name not in streams]:
            raise Unavailable(f"no standby streams on {', '.join(missing)}")
        standbys.sort(key=lambda name: streams[name] not in SYNCHRONOUS_STATES)
        if lagging := [name for name in standbys[: self._synchronous_count(primary)] if streams[name] not in SYNCHRONOUS_STATES]:
            raise Unavailable(f"the standby on {', '.join(lagging)} is not synchronous")
        return dict(zip(ROLES, (primary, *(self._machines[name] for name in standbys)), strict=True))

    def engines(self) -> str | None:
        """Cheap enough for polling. It does not look into the brokers."""
        if off := [name for name, machine in self._machines.items() if not machine.is_running]:
            return f"{', '.join(off)} is off"
        try:
            self.roles()
        except Unavailable as error:
            return str(error)
        for machine in self._machines.values():
            if defect := self.etcd_and_database(machine):
                return defect
            try:
                self._api.greet_broker(machine)
            except Unavailable as error:
                return str(error)
        return None

    def etcd_and_database(self, machine: Machine) -> str | None:
        try:
            if self._api.request(machine, ETCD_PORT, "/health")[1].get("health") != "true":
                return f"etcd on {machine.name} is unhealthy"
            members = self._api.request(machine, ETCD_PORT, "/v3/cluster/member/list", {})[1].get("members", [])
            voters = sorted(member.get("name", "") for member in members if not member.get("isLearner"))
            if voters != sorted(NAMES):
                return f"etcd on {machine.name} has the voters {voters}"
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
        for machine in self._machines.values():
            result = machine.attempt(f"cd /; {PSQL} --command 'select slot_name from pg_replication_slots'")
            if result.returncode != 0:
                return f"psql fails on {machine.name}"
            if result.stdout.split():
                return f"PostgreSQL on {machine.name} still has the replication slots {result.stdout.split()}"
        return None

    def brokers(self) -> str | None:
        """Costs several seconds of CPU time."""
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

    def _settings(self, machine: Machine) -> Any:
        status, settings = self._api.request(machine, PATRONI_PORT, "/config")
        if status != 200:
            raise Unavailable(f"Patroni on {machine.name} cannot read its settings")
        return settings

    def _synchronous_count(self, machine: Machine) -> int:
        return max(1, int(self._settings(machine).get("synchronous_node_count", 1)))
