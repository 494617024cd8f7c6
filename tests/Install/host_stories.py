"""Machines that have only Docker follow docs/containers.md."""

import http.client
import re
import time
from collections.abc import Callable
from pathlib import Path

import examples
import fencing
import images
import network
import writers
from installation import operate
from layout import SHARED, SHARED_MOUNT, SUBNET
from machine import Machine
from shell import run, say, wait
from story import Stage
from testbed import Testbed
from writers import lives, require, writer

ADDRESS, PORT = f"{SUBNET}.50", 8000
CONTAINERS = {f"quorate-{name}" for name in ("machine", "quorum", "scheduler", "node", "rmtab")}
MEMORY = "docker exec quorate-machine sh -c 'cat /proc/[0-9]*/smaps_rollup; true' | awk '/^Pss:/ {kB += $2} END {print int(kB / 1024)}'"


def documented(example: examples.Example, image: str) -> str:
    return re.sub(r"quorate-host:\S+", image, example.text().strip())


def _set_up(machine: Machine, command: str) -> str:
    """Before the cluster has quorum, the first host cannot report whether it has a watchdog."""
    output = operate(machine, f"{command} 2>&1")
    warning = f"{machine.name} has no fence device{' and does not fence itself' if ' join ' in command else ''}"
    require(warning in output and "modprobe softdog" in output, f"a warning about fencing in:\n{output}")
    return output


def install(bed: Testbed, package: Path) -> None:
    image = images.host_image(package)

    def prepare(machine: Machine) -> None:
        machine.await_boot()
        operate(machine, f"docker load --input {SHARED_MOUNT}/image.tar; docker tag {image} quorate-host:next")
        machine.run(examples.HOST_COMMAND.text())
        writers.import_image(machine, ("docker",))
        writers.write_project(machine, "shop", exit_seconds=1, port=PORT)

    run("docker", "save", "--output", SHARED / "image.tar", image)
    bed.on_each(prepare)
    first, *others = bed.servers
    created = _set_up(first, documented(examples.HOST_INIT[len(bed.layout.nodes)], image))
    for machine in others:
        _set_up(machine, re.findall(r"docker run .* join \S+", created)[0])
    for witness in (bed.machines[name] for name in bed.layout.witnesses):
        operate(witness, documented(examples.HOST_WITNESS, image).replace("TOKEN", first.run("quorate node token").strip()))
        require(witness.run("docker ps --all --format '{{.Names}}'").split() == ["quorate-machine"], "the witness is one container")
        say(f"  the witness uses {witness.run(MEMORY).strip()} MB")
    fencing.set_fence_devices(first, True)
    operate(first, f"quorate service add shop --compose /srv/shop --address {ADDRESS}; quorate wait shop")
    require(set(first.run("docker ps --format '{{.Names}}'").split()) >= CONTAINERS, "each program has its container")


def responder() -> str | None:
    connection = http.client.HTTPConnection(ADDRESS, PORT, timeout=0.25)
    try:
        connection.request("GET", "/node")
        return connection.getresponse().read().decode().strip()
    except (OSError, http.client.HTTPException):
        return None
    finally:
        connection.close()


def move_to(machine: Machine) -> None:
    writers.await_doctor(machine)
    if writer("shop") != machine.name:
        machine.run(f"quorate relocate shop --node {machine.name}")
    wait(f"{machine.name} responds", lambda: responder() == machine.name)


def await_takeover(lost: Machine) -> None:
    wait(f"another host than {lost.name} responds", lambda: responder() not in (None, lost.name), interval=0.05)


def silent_loss(bed: Testbed) -> None:
    """The host keeps running until it is fenced. It boots only after the takeover, whose processors it would share."""
    for machine in bed.servers:
        move_to(machine)
        query = "docker exec quorate-machine psql -U postgres -h /run/quorate-postgresql -p 5442 -Atc 'SELECT pg_is_in_recovery()'"
        say(f"  losing {machine.name}, with {'a standby' if 't' in machine.run(query) else 'the primary'}")
        machine.delay_next_boot()
        time.sleep(3)
        network.drop(machine.name)
        await_takeover(machine)
        network.heal()
        machine.restore_power()


def killed_node(bed: Testbed) -> None:
    """The next guard stops what the killed one has left. If nothing starts one, the host is fenced."""
    machine = bed.servers[-1]
    move_to(machine)
    before = lives("shop")
    machine.run("docker kill quorate-node")
    wait("the project is recovered", lambda: lives("shop") != before and responder())
    move_to(machine)
    fences = len(bed.fence_device.switched_off)
    machine.run("docker kill quorate-machine; docker kill quorate-node")
    await_takeover(machine)
    require(bed.fence_device.switched_off[fences:] == [machine.name], "the host is fenced first")


def power_loss(bed: Testbed) -> None:
    for machine in bed.servers:
        move_to(machine)
        machine.lose_power()
        await_takeover(machine)
        machine.restore_power()
    for witness in (bed.machines[name] for name in bed.layout.witnesses):
        move_to(bed.servers[0])
        witness.lose_power()
        bed.servers[0].run("quorate relocate shop")
        await_takeover(bed.servers[0])
        witness.restore_power()


def killed_engines(bed: Testbed) -> None:
    """The engines start as after a boot, beside a node that still runs the project."""
    move_to(machine := bed.servers[0])
    machine.attempt("docker kill quorate-machine; docker start quorate-machine")
    wait("the project moves", lambda: bed.servers[1].succeeds(f"quorate relocate shop --node {bed.servers[1].name}"), interval=2)
    await_takeover(machine)


def reboot(bed: Testbed) -> None:
    machine, fences = bed.servers[1], len(bed.fence_device.switched_off)
    move_to(machine)
    machine.shut_down()
    await_takeover(machine)
    machine.restore_power()
    machine.await_boot()
    require("timed out" not in machine.run("journalctl _PID=1 --unit docker.service"), "Docker has stopped by itself")
    require(len(bed.fence_device.switched_off) == fences, "no host is fenced")


def override(bed: Testbed) -> None:
    """A volume hides /opt, and then the file gets a typing error."""
    machine, file = bed.servers[-1], "/var/lib/quorate-host/compose.override.yaml"
    for key in ("volumes", "volums"):
        machine.run(f"echo 'services: {{node: {{{key}: [/opt:/opt]}}}}' >{file}")
        machine.run("docker exec quorate-machine systemctl restart quorate-node")
        move_to(machine)
        require("/opt:/opt" in machine.run("docker inspect quorate-node"), "the node has the volume")
    machine.run(f"rm {file}")


def upgrade(bed: Testbed) -> None:
    move_to(bed.servers[0])
    fences = len(bed.fence_device.switched_off)
    for machine in bed.servers:
        operate(machine, documented(examples.HOST_UPGRADE, "quorate-host:next"))
        used = machine.run("docker ps --filter name=quorate- --format '{{.Image}}'").split()
        require(used == ["quorate-host:next"] * len(CONTAINERS), f"all containers are replaced: {used}")
        wait("the project responds", responder)
    for name in bed.layout.witnesses:
        operate(bed.machines[name], documented(examples.HOST_UPGRADE, "quorate-host:next"))
    require(len(bed.fence_device.switched_off) == fences, "no host is fenced")


def _erase(machine: Machine) -> str:
    """Returns the command that runs the image."""
    image = machine.run("docker inspect --format '{{.Config.Image}}' quorate-machine").strip()
    operate(machine, "docker stop quorate-machine; docker rm --force $(docker ps -aq --filter name=quorate-); rm -r /var/lib/quorate-host")
    return documented(examples.HOST_UPGRADE, image).removesuffix(" upgrade")


def hung_scheduler(bed: Testbed) -> None:
    machine, show = bed.servers[-1], "docker inspect --format '{{.State.StartedAt}}' quorate-scheduler"
    before = machine.run(show)
    machine.run("docker kill --signal STOP quorate-scheduler")
    wait("the scheduler is restarted", lambda: machine.attempt(show).stdout not in ("", "\n", before))


def rotation(bed: Testbed) -> None:
    move_to(first := bed.servers[0])
    before, token = lives("shop"), first.run("cat /var/lib/quorate-host/etc/token.operator").strip()
    operate(first, "quorate rotate")
    require(not first.succeeds(f"docker exec --env QUORATE_TOKEN={token} quorate-machine quorate status"), "the old token is refused")
    require(lives("shop") == before, "the project has kept running")


def replace(bed: Testbed) -> None:
    first, _, last = bed.servers
    move_to(first)
    before = lives("shop"), first.run("quorate config show")
    operate(last, f"{_erase(last)} join --replace {first.run('quorate node token')}")
    require((lives("shop"), last.run("quorate config show")) == before, "the project and the configuration are unchanged")
    move_to(last)


def restore(bed: Testbed) -> None:
    first, *others = bed.servers
    configuration = first.run("quorate config show")
    operate(first, "quorate backup backup; mv /var/lib/quorate-host/backup /root")
    command = f"install -D /root/backup /var/lib/quorate-host/backup; {_erase(first)} restore backup"
    require("join --replace" in first.attempt(command).stderr, "the restore is refused while the other hosts run")
    bed.on_each(_erase, [machine.name for machine in others])
    join = re.findall(r"docker run .* join .*", operate(first, command))[0]
    for machine in others:
        operate(machine, join)
    require(others[-1].run("quorate config show") == configuration, "the configuration is restored")
    wait("the project responds", responder)


STORIES: dict[str, Callable[[Testbed], None]] = {
    story.__name__.replace("_", "-"): story
    for story in (
        silent_loss, power_loss, killed_node, killed_engines, reboot, override, upgrade, hung_scheduler, rotation, replace, restore)
}
OF_TWO_SERVERS = ("silent-loss", "power-loss", "killed-node", "killed-engines", "reboot", "upgrade")


def play(name: str, stage: Stage) -> None:
    STORIES[name](bed := stage.bed)
    writers.await_doctor(bed.servers[0])
    require(lives("shop"), "the project has written")
    for machine in bed.servers:
        journal = machine.run("docker exec quorate-machine journalctl _PID=1 --output cat")
        require("restart counter is at 20." not in journal, f"no unit of {machine.name} has restarted in a loop")
