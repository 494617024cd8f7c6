"""A machine is installed anew, and takes the place of the old one or restores a backup by mistake."""

import examples
import network
from faults import Fault
from installation import address_option, operate, prepare_machine
from layout import SHARED, SHARED_MOUNT, STEADY_SERVICES, TOGGLED_SERVICE
from machine import Machine
from scene import Scene
from shell import Failure
from upkeep import BACKUP

STAYS_OUT = "stays out of the cluster"


def reinstall(machine: Machine, has_new_address: bool = False) -> None:
    machine.erase(has_new_address)
    prepare_machine(machine, f"{SHARED_MOUNT}/{max(SHARED.glob('quorate_*.deb')).name}")


def take_place(scene: Scene, machine: Machine, sponsor: Machine) -> None:
    scene.judge.api.read_credentials(sponsor.name)  # the token of the replaced machine is revoked
    operate(machine, examples.REPLACE.text({"TOKEN": sponsor.run("quorate node token").strip() + address_option(machine.name)}))


def expect_refusal(machine: Machine, command: str, reason: str) -> None:
    result = machine.attempt(command)
    if result.returncode != 1 or reason not in result.stderr:
        raise Failure(f"{command} exits with {result.returncode}: {result.stdout}{result.stderr}")


def expect_exclusion(scene: Scene, machine: Machine, reason: str) -> None:
    scene.judge.expect_text(machine, "quorate status", f"{STAYS_OUT}, because {reason}", must_fail=True)
    expect_refusal(machine, "quorate backup /root/backup", STAYS_OUT)
    programs = "pgrep --list-name '^(etcd|postgres|beam.smp|quorate-(quorum|witness|schedul|guard))$'"
    scene.judge.expect("its programs end", lambda: machine.attempt(programs).stdout or None, scene.judge.bounds.takeover_seconds)


def replace(scene: Scene, role: str | None = None, has_new_address: bool = False) -> None:
    """The node keeps its settings, and its service returns. No other service stops."""
    judge, victim = scene.judge, scene.victim(role)
    sponsor = scene.testbed.machines[scene.others(victim)[0]]
    is_node = victim.name in scene.layout.nodes
    if is_node:
        sponsor.run(f"""quorate domain add home restricted=1 --nodes {victim.name}; quorate service add pinned domain=home
            quorate attributes set {victim.name} rack r7; quorate ban {TOGGLED_SERVICE} --node {victim.name}""")
    settings = "quorate config show; quorate status --json | jq '[.services[].bans]'" + "; quorate attributes | grep -c r7" * is_node
    before = sponsor.run(settings)
    victim.lose_power()
    judge.expect_service([victim.name])
    reinstall(victim, has_new_address)
    judge.touch()
    scene.expect_switched_off()
    expect_refusal(victim, f"quorate join {(token := sponsor.run('quorate node token').strip())}", "quorate join --replace")
    expect_refusal(victim, f"quorate join --replace --node {sponsor.name} {token}", "is still running")
    take_place(scene, victim, sponsor)
    if (after := (victim if is_node else sponsor).run(settings)) != before:
        judge.report(f"the settings have changed from\n{before}\nto\n{after}")
    if is_node:
        sponsor.run(f"""quorate wait pinned; quorate disable pinned; quorate service remove pinned; quorate domain remove home
            quorate attributes delete {victim.name} rack; quorate unban {TOGGLED_SERVICE} --node {victim.name}""")


def restore_beside_cluster(scene: Scene) -> None:
    """It is refused. Behind a cut it succeeds, and the restored server must give way when the link returns."""
    judge, victim = scene.judge, scene.server_victim()
    sponsor = scene.testbed.machines[scene.others(victim)[0]]
    operate(sponsor, f"quorate backup {BACKUP}")
    judge.api.read_credentials(sponsor.name)
    victim.lose_power()
    judge.expect_service([victim.name])
    reinstall(victim)
    judge.touch()
    scene.expect_switched_off()
    for command in (f"restore {BACKUP}", f"init --nodes {','.join(scene.layout.nodes)}"):
        expect_refusal(victim, f"quorate {command}", "quorate join --replace")
    for name in set(scene.layout.members) - {victim.name}:
        network.drop_between(victim.name, name)
    with judge.client.paused():  # it has the tokens, and would accept commands
        operate(victim, f"quorate restore {BACKUP}")
        network.heal()
        expect_exclusion(scene, victim, "it was restored from a backup")
    expect_refusal(victim, "quorate node resume", "the cluster still runs")
    judge.expect_service([victim.name])
    take_place(scene, victim, sponsor)


def left_over(scene: Scene) -> None:
    """The cluster is restored while the other machines are off. They boot with their old disks, and are then added again."""
    judge, (first, *others) = scene.judge, (scene.testbed.machines[name] for name in scene.layout.members)
    judge.touch(*scene.layout.members)
    with judge.client.paused():
        operate(first, f"quorate backup {BACKUP}")
        scene.testbed.on_each(Machine.lose_power, scene.layout.members)
        reinstall(first)
        scene.expect_switched_off()
        operate(first, f"quorate restore {BACKUP}")
        judge.api.read_credentials()
        for machine in others:
            machine.restore_power()
        for machine in others:
            expect_exclusion(scene, machine, "the cluster was restored from a backup")
        judge.expect_text(first, "quorate status", f"{others[0].name} {STAYS_OUT}")
        if running := [service for service in STEADY_SERVICES if judge.witness.node_of(service) not in (None, first.name)]:
            judge.report(f"a machine that is left over runs {running}")
        for machine in others:
            kind = "--witness" if machine.name in scene.layout.witnesses else ""
            operate(machine, f"quorate join --replace {kind} {first.run('quorate node token')}")


FAMILY: dict[str, Fault] = {"replace": replace, "restore-beside-cluster": restore_beside_cluster}
