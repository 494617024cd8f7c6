"""Incidents of the three clustered brokers."""

import time

import network
from installation import operate
from scene import Scene, Skipped

NOTICE_SECONDS_MAX = 8  # the tick time is 3 s, and closing a full TLS connection without a timeout takes 10 s more
EXPIRY_SECONDS = 60
EPMD_PORT = 4379

# Sends more than a socket buffer holds, and records when the broker notices the loss.
FLOOD = """
Peer = 'quorate@{peer}',
Clock = fun() -> erlang:system_time(millisecond) end,
Send = fun Again(0) -> ok; Again(Count) ->
  erlang:send({{nobody, Peer}}, binary:copy(<<1>>, 20000), [noconnect]), timer:sleep(50), Again(Count - 1) end,
spawn(fun() -> Send(400) end),
spawn(fun() -> monitor_node(Peer, true), receive {{nodedown, Peer}} -> persistent_term:put(lost_at, Clock()) after 60000 -> ok end end).
"""

# The names of the queues that are bound to an exchange of their own.
BOUND = """[Name || Queue <- rabbit_amqqueue:list(), Resource = {_, _, _, Name} <- [amqqueue:get_name(Queue)],
  length(rabbit_binding:list_for_destination(Resource)) > 1]."""


def broker_loss(scene: Scene) -> None:
    """A busy broker is lost. The others must notice it in time, and unbind the queues of its machine before they expire."""
    if not scene.testbed.has_broker_cluster():
        raise Skipped("it needs --replicated-queues")
    judge, victim = scene.judge, scene.victim()
    survivor = scene.testbed.machines[scene.others(victim)[0]]

    def evaluate(expression: str) -> str:
        return survivor.run('quorate-rabbitmqctl eval "$(cat)"', stdin=expression)

    evaluate(FLOOD.format(peer=victim.name))
    lost_at = time.time()
    network.drop(victim.name)
    victim.lose_power()
    judge.expect_service([victim.name])
    if (seconds := int(evaluate("persistent_term:get(lost_at).").split()[-1]) / 1000 - lost_at) > NOTICE_SECONDS_MAX:
        judge.report(f"broker loss: {survivor.name} noticed it after {seconds:.1f} s")
    judge.expect(
        "its queues are unbound", lambda: "one is bound" if f"executor.{victim.name}." in evaluate(BOUND) else None,
        lost_at + EXPIRY_SECONDS - time.time(), poll=5)
    network.heal()
    victim.restore_power()


def tool_without_broker(scene: Scene) -> None:
    """rabbitmqctl reaches another broker while the local one is stopped, and starts no epmd on which that one would then depend."""
    if not scene.testbed.has_broker_cluster():
        raise Skipped("it needs --replicated-queues")
    victim = scene.server_victim()
    operate(victim, f"systemctl stop quorate-rabbitmq && quorate-rabbitmqctl eval ok. --node quorate@{scene.others(victim)[0]}")
    if victim.run(f"ss --no-header --listening --tcp sport = {EPMD_PORT}"):
        scene.judge.report(f"epmd runs on {victim.name} outside the broker's unit")
    operate(victim, "systemctl start quorate-rabbitmq && quorate-rabbitmqctl list_queues")
