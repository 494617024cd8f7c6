"""A second fault or an operator's command, during a fault or its recovery. Unless noted, services may stop on the first victim only."""

import threading

import fence_rules
import network
from engines import ENGINES
from faults import Fault
from installation import operate
from layout import PAIR
from machine import Machine
from scene import Scene
from shell import say
from two_servers import OFF_SECONDS

FLAPS = 3
USAGE_ERROR = 2
REJOIN_SECONDS = (2, 25)  # from the power-on to about full redundancy


def command_during_takeover(scene: Scene) -> None:
    """An operator reacts to a loss before the cluster has. The command may fail, but the takeover may not."""
    victim = scene.server_victim()
    console, verb = _other_server(scene, victim), scene.random.choice(("fence", "fence ack", "drain"))
    victim.lose_power()
    scene.hold(0, 8)
    command = f"quorate {verb} {victim.name} --wait 20"
    result = console.attempt(command)
    say(f"root@{console.name}# {command}: exit status {result.returncode}")
    if result.returncode == USAGE_ERROR:
        scene.judge.report(f"{command} is not understood: {result.stderr}")
    scene.judge.expect_service([victim.name])
    if verb == "drain":
        scene.insist(console, f"quorate undrain {victim.name}")
    victim.restore_power()


def fence_during_outage(scene: Scene) -> None:
    """An operator tries to fence a server that the database needs while another one is lost."""
    victim = _lose(scene, scene.server_victim())
    fence_rules.expect_refusal(scene, _other_server(scene, victim), _other_server(scene, victim))
    victim.restore_power()


def crash_during_outage(scene: Scene) -> None:
    """An engine crashes while a machine is lost. The remaining replicas extend the leases until it has restarted."""
    victim = _lose(scene, scene.victim())
    server, name = _other_server(scene, victim), scene.random.choice(list(ENGINES))
    say(f"  killing {name} on {server.name}")
    scene.judge.expect(
        "crash", lambda: None if ENGINES[name].signal(server, "KILL") else f"{name} is not running", scene.judge.bounds.takeover_seconds)
    scene.judge.expect_service([victim.name], scene.judge.bounds.repair_seconds)
    victim.restore_power()


def loss_during_rejoin(scene: Scene) -> None:
    """A server that returns fails again."""
    victim = _lose(scene, scene.server_victim())
    victim.restore_power()
    scene.hold(*REJOIN_SECONDS)
    _lose(scene, victim).restore_power()


def other_loss_during_rejoin(scene: Scene) -> None:
    """Another server fails while the first rejoins. That can cost the majority, so any service may stop until both are back."""
    first = _lose(scene, scene.victim())
    second = _other_server(scene, first)
    first.restore_power()
    scene.hold(*REJOIN_SECONDS)
    _interrupt_majority(scene, second)
    _expect_restart(scene)


def loss_during_fencing(scene: Scene) -> None:
    """Another server fails after the device has accepted a fence, and before it acts. With two machines off, any service may stop."""
    judge, victim, is_accepted = scene.judge, scene.server_victim(), threading.Event()
    scene.testbed.fence_device.on_off_command = lambda _: is_accepted.set()
    network.drop(victim.name)
    judge.expect("fencing", lambda: None if is_accepted.is_set() else "the device has no command", judge.bounds.takeover_seconds, poll=0.1)
    _interrupt_majority(scene, _other_server(scene, victim))
    network.heal()
    if scene.layout.has_two_servers:
        victim.restore_power()  # the server that boots may have to wait for its peer
    _expect_restart(scene)


def loss_during_handover(scene: Scene) -> None:
    """A server loses power while it hands over its services and the database."""
    victim, is_drain = scene.server_victim(), scene.random.choice((True, False))
    console = _other_server(scene, victim)
    if is_drain:
        operate(console, f"quorate drain {victim.name} --no-wait")
    else:
        say("  during a reboot")
        victim.begin_reboot()
    scene.hold(0, 5)
    _lose(scene, victim)
    if is_drain:
        scene.insist(console, f"quorate undrain {victim.name}")
    victim.restore_power()


def loss_in_maintenance(scene: Scene) -> None:
    """A machine loses power and returns during maintenance. Its services must run when that has ended."""
    victim = scene.victim()
    with fence_rules.maintenance(scene):
        victim.lose_power()
        scene.hold(5, 20)
        victim.restore_power()
    scene.judge.expect_service()


def flapping_link(scene: Scene) -> None:
    """A link returns and fails again while its machine is being fenced."""
    victim = scene.victim()
    if scene.layout == PAIR:
        scene.allow_one_loser()  # with its carrier back, the victim can win the race
    switched_off = scene.watch_fence_device()
    for _ in range(FLAPS):
        if switched_off() - {victim.name}:
            break  # it is the survivor now
        for has_carrier, seconds in ((False, (2, 10)), (True, (1, 4))):
            say(f"  {'with' if has_carrier else 'without'} carrier")
            victim.set_carrier(has_carrier)
            scene.hold(*seconds)
    scene.judge.expect_service()


def _lose(scene: Scene, machine: Machine) -> Machine:
    say(f"  {machine.name} loses power")
    machine.lose_power()
    scene.judge.expect_service([machine.name])
    return machine


def _interrupt_majority(scene: Scene, server: Machine) -> None:
    say(f"  {server.name} loses power too")
    scene.judge.touch(*scene.layout.members)
    server.lose_power()
    scene.hold(OFF_SECONDS, 15)
    server.restore_power()


def _expect_restart(scene: Scene) -> None:
    scene.judge.expect_service(seconds=scene.judge.bounds.repair_seconds)


def _other_server(scene: Scene, machine: Machine) -> Machine:
    return scene.testbed.machines[scene.random.choice(scene.others(machine))]


OVERLAPS: dict[str, Fault] = {
    "command-during-takeover": command_during_takeover,
    "fence-during-outage": fence_during_outage,
    "crash-during-outage": crash_during_outage,
    "loss-during-rejoin": loss_during_rejoin,
    "other-loss-during-rejoin": other_loss_during_rejoin,
    "loss-during-fencing": loss_during_fencing,
    "loss-during-handover": loss_during_handover,
    "loss-in-maintenance": loss_in_maintenance,
    "cut-in-maintenance": fence_rules.cut_in_maintenance,
    "flapping-link": flapping_link,
}
