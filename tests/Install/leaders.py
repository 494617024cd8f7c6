"""Moves the leadership of etcd and of the brokers to one machine, whose loss is then the worst case."""

import base64
import time

from api import ETCD_PORT, Api, Unavailable
from machine import Machine
from shell import Failure
from testbed import Testbed

ETCD_SECONDS_MAX = 30
BROKER_SETTLE_SECONDS = 12

# Prints the number of queues with a member on this broker, and how many of them another broker still leads. A queue can expire.
GATHER_QUEUES = """
Members = [{Name, node()} || Queue <- rabbit_amqqueue:list(), amqqueue:get_type(Queue) =:= rabbit_quorum_queue,
                             {Name, _} <- [amqqueue:get_pid(Queue)], whereis(Name) =/= undefined],
Gather = fun Try(Member, Rounds) ->
  case catch ra:members(Member) of
    {ok, _, Member} -> true;
    {ok, _, Leader} when Rounds > 0 -> catch ra:transfer_leadership(Leader, Member), timer:sleep(100), Try(Member, Rounds - 1);
    _ when Rounds > 0 -> timer:sleep(100), Try(Member, Rounds - 1);
    _ -> whereis(element(1, Member)) =:= undefined
  end
end,
{length(Members), length([Member || Member <- Members, not Gather(Member, 50)])}.
"""


def gather(api: Api, testbed: Testbed, target: Machine) -> int:
    """Returns the number of queues that the target leads. Independent brokers have no leaders to move."""
    queues = _gather_queues(target) if testbed.has_broker_cluster() else 0
    if target.active_broker() not in (None, target.name):
        _activate_broker(api, target)
    _gather_etcd(api, {name: testbed.machines[name] for name in testbed.layout.voters}, target)
    return queues


def _activate_broker(api: Api, target: Machine) -> None:
    key, value = (base64.b64encode(text.encode()).decode() for text in ("/service/quorate-brokers/active", target.name))
    api.request(target, ETCD_PORT, "/v3/kv/put", {"key": key, "value": value})
    time.sleep(BROKER_SETTLE_SECONDS)
    if target.active_broker() != target.name:
        raise Failure(f"the broker on {target.name} did not stay active")


def _gather_queues(target: Machine) -> int:
    output = target.run('quorate-rabbitmqctl eval "$(cat)"', stdin=GATHER_QUEUES)
    queues, elsewhere = map(int, output.split()[-1].strip("{}").split(","))
    if elsewhere or not queues:
        raise Failure(f"{target.name} leads only {queues - elsewhere} of {queues} quorum queues")
    return queues


def _gather_etcd(api: Api, machines: dict[str, Machine], target: Machine) -> None:
    deadline = time.monotonic() + ETCD_SECONDS_MAX
    while time.monotonic() < deadline:
        try:
            statuses = {name: api.request(machine, ETCD_PORT, "/v3/maintenance/status", {})[1] for name, machine in machines.items()}
            own = statuses[target.name]["header"]["member_id"]
            if statuses[target.name]["leader"] == own:
                return
            for name, status in statuses.items():
                if status["leader"] == status["header"]["member_id"]:
                    api.request(machines[name], ETCD_PORT, "/v3/maintenance/transfer-leadership", {"targetID": own})
        except (Unavailable, KeyError):
            pass  # an election is in progress
        time.sleep(0.2)
    raise Failure(f"etcd on {target.name} did not become the leader within {ETCD_SECONDS_MAX} s")
