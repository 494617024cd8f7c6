"""The storm's faults. Each returns when the fault has ended; the caller then waits for recovery."""

from collections.abc import Callable
from functools import partial

import fencing
import network
import witness
from engines import ENGINES, Engine, write_wal
from layout import PAIR
from machine import Machine
from name_server import Mode
from scene import Scene
from shell import Failure, say

Fault = Callable[[Scene], None]
LOW_DISK_BYTES = 30 << 20
MEMBER_EXPIRY_SECONDS = 25  # Patroni's ttl and a loop


def power_loss(scene: Scene, role: str | None = None, has_leaders: bool = False) -> None:
    victim = scene.victim(role)
    if has_leaders:
        scene.gather_leaders(victim)
        scene.judge.expect_service()
    delays = fencing.delays(scene.roles["primary"], scene.layout) if scene.layout.has_two_servers else {}
    lost_at = witness.now()
    victim.lose_power()
    scene.judge.expect_service([victim.name])
    if victim.name in scene.layout.nodes:
        scene.judge.check_first_start(lost_at, delays.get(victim.name, 0))
    scene.hold(0, 10)
    victim.restore_power()


def cut(scene: Scene) -> None:
    victim = scene.victim()
    if scene.layout == PAIR:
        scene.allow_one_loser()  # when the cut heals early, the victim can still reach the device first
    if _is_race(scene):
        network.drop_between(victim.name, scene.peer(victim).name)
    else:
        network.drop(victim.name, dns=scene.random.choice((True, False)))
    scene.hold(5, 45)
    network.heal()


def one_way_loss(scene: Scene) -> None:
    victim, is_mute = scene.victim(), scene.random.choice((True, False))
    say(f"  dropping what it {'sends' if is_mute else 'receives'}")
    if _is_race(scene):
        scene.allow_one_loser()
        switched_off = scene.watch_fence_device()
        network.drop_between(victim.name, scene.peer(victim).name, sent=is_mute, received=not is_mute)
        scene.judge.expect_service(scene.await_fencing(switched_off))
    else:
        network.drop(victim.name, sent=is_mute, received=not is_mute)
        scene.judge.expect_service([victim.name])
    scene.hold(0, 15)
    network.heal()


def _is_race(scene: Scene) -> bool:
    is_race = scene.layout == PAIR and scene.random.choice((True, False))
    if is_race:
        say("  only between the servers: both reach the fence device")
    return is_race


def long_absence(scene: Scene, role: str | None = None) -> None:
    victim = scene.server_victim(role)
    victim.lose_power()
    scene.judge.expect_service([victim.name])
    scene.judge.hold(MEMBER_EXPIRY_SECONDS)
    primary = scene.judge.redundancy.primary()
    if primary is None:
        raise Failure("the remaining machines have no primary")
    write_wal(primary)
    victim.restore_power()


def blackout(scene: Scene, returning: int | None = None) -> None:
    machines = scene.random.sample(list(scene.roles.items()), len(scene.roles))
    count = returning or scene.random.randint(1, len(scene.roles))
    first, late = [machine for _, machine in machines[:count]], [machine for _, machine in machines[count:]]
    say(f"  first to return: {', '.join(f'{machine.name} ({role})' for role, machine in machines[:count])}")
    scene.judge.touch(*scene.layout.members)
    scene.testbed.on_each(Machine.lose_power, scene.layout.members)
    scene.judge.hold(3)
    for machine in first:
        machine.restore_power()
    if count == 1:
        scene.hold(*((10, 25) if scene.layout.has_two_servers else (20, 60)))
    else:
        scene.judge.expect_service([machine.name for machine in late], scene.judge.bounds.repair_seconds)
        scene.judge.touch(*(machine.name for machine in late))
    for machine in late:
        machine.restore_power()


def fill_disk(free_bytes: int, scene: Scene) -> None:
    victim = scene.victim()
    scene.forbid_fencing()
    victim.disk.fill(free_bytes)
    scene.hold(20, 50)
    scene.judge.expect_service()
    victim.free_disk()


def dns_down(mode: Mode, scene: Scene) -> None:
    """The cluster must repair a second fault without the name server."""
    victim = scene.victim()
    scene.forbid_fencing()
    scene.testbed.name_server.mode = mode
    if scene.random.choice((True, False)):
        say("  with a reboot")
        reboot(scene, victim)
    else:
        name = scene.random.choice(list(ENGINES)) if victim.name in scene.layout.servers else "etcd"
        say(f"  with {name} killed")
        _signal(ENGINES[name], victim, "KILL")
    scene.judge.expect_service()
    scene.judge.expect_redundancy()
    scene.testbed.name_server.mode = "up"


def reboot(scene: Scene, machine: Machine) -> None:
    boots = machine.boots
    machine.begin_reboot()
    scene.judge.expect("reboot", lambda: None if machine.boots > boots else "it is shutting down", scene.judge.bounds.repair_seconds)


def kill(engine: Engine, scene: Scene) -> None:
    _signal(engine, _engine_victim(engine, scene), "KILL")
    scene.judge.expect_service()


def freeze_and_thaw(engine: Engine, scene: Scene) -> None:
    victim = _engine_victim(engine, scene)
    _signal(engine, victim, "STOP")
    scene.hold(5, 45)
    engine.signal(victim, "CONT")


def freeze_and_leave(engine: Engine, scene: Scene) -> None:
    _signal(engine, _engine_victim(engine, scene, needs_repair=True), "STOP")
    scene.judge.expect_service()


def crashing_primary(scene: Scene) -> None:
    victim = scene.victim("primary")
    scene.forbid_fencing()

    def crash_until_replaced() -> str | None:
        ENGINES["postgres"].signal(victim, "KILL")
        return None if scene.judge.redundancy.primary(scene.others(victim)) else "no standby is promoted"

    scene.judge.expect("promotion", crash_until_replaced, scene.judge.bounds.takeover_seconds)
    scene.judge.expect_service()


def damage_data(engine: Engine, damage: Callable[[Engine, Machine], None], scene: Scene) -> None:
    victim = _engine_victim(engine, scene, needs_repair=True)
    _signal(engine, victim, "STOP")
    damage(engine, victim)
    engine.signal(victim, "KILL")
    scene.judge.expect_service()


def delete_all_broker_data(scene: Scene) -> None:
    broker, servers = ENGINES["rabbitmq"], scene.layout.servers
    scene.forbid_fencing()
    scene.testbed.on_each(lambda machine: _signal(broker, machine, "STOP"), servers)
    scene.testbed.on_each(broker.delete_data, servers)
    scene.testbed.on_each(lambda machine: broker.signal(machine, "KILL"), servers)


def _engine_victim(engine: Engine, scene: Scene, needs_repair: bool = False) -> Machine:
    """The only engine of a witness is etcd, and no quorate-repair runs there."""
    scene.forbid_fencing()
    return scene.victim() if engine == ENGINES["etcd"] and not needs_repair else scene.server_victim()


def _signal(engine: Engine, machine: Machine, name: str) -> None:
    if not engine.signal(machine, name):
        raise Failure(f"{engine.unit} on {machine.name} has no process to signal")


_WITH_DATA = {name: engine for name, engine in ENGINES.items() if engine.data}

# The storm takes one fault of each family in turn.
FAMILIES: tuple[dict[str, Fault], ...] = (
    {"power-loss": power_loss},
    {"cut": cut},
    {"one-way-loss": one_way_loss},
    {"long-absence": long_absence},
    {"blackout": blackout},
    {"disk-low": partial(fill_disk, LOW_DISK_BYTES)},
    {"disk-full": partial(fill_disk, 0)},
    {"dns-silent": partial(dns_down, "silent"), "dns-servfail": partial(dns_down, "servfail")},
    {f"kill-{name}": partial(kill, engine) for name, engine in ENGINES.items()},
    {f"pause-{name}": partial(freeze_and_thaw, engine) for name, engine in ENGINES.items()},
    {f"freeze-{name}": partial(freeze_and_leave, engine) for name, engine in ENGINES.items()},
    {"crashing-primary": crashing_primary},
    {f"delete-{name}": partial(damage_data, engine, Engine.delete_data) for name, engine in _WITH_DATA.items()},
    {f"corrupt-{name}": partial(damage_data, engine, Engine.corrupt_data) for name, engine in _WITH_DATA.items()},
    {"delete-all-brokers": delete_all_broker_data},
)
