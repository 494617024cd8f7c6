"""Docker and Podman run services on installed machines without fence devices. No story may cause two writers or a reboot."""

import contextlib
import json
import time
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import installation
import network
import writers
from installation import operate
from machine import Machine
from shell import wait
from story import Stage
from testbed import Testbed
from writers import lives, require, writer

EXIT_SECONDS = 6
DOCKER, PODMAN = ("box", "shop", "legacy"), ("pod", "store")
SERVICES = DOCKER + PODMAN
OPTIONS = " ".join(["--network=host", *(f"--volume={volume}" for volume in writers.VOLUMES)])
HEALTH = "--health-cmd='test ! -e /unhealthy' --health-interval=5s --health-retries=1"


def install(bed: Testbed, package: Path) -> None:
    """All services begin on gamma, where two of them already run."""
    installation.install(bed, package)
    for machine in bed.servers:
        writers.import_image(machine, ("docker", "podman"))
        writers.write_project(machine, "shop", EXIT_SECONDS, port=8000)
        writers.write_project(machine, "store", EXIT_SECONDS, port=0)
        writers.write_project(machine, "legacy", EXIT_SECONDS, port=0)
        machine.run("cd /srv/legacy; jq 'del(.services.job)' compose.yaml >docker-compose.yml; rm compose.yaml")
    gamma = bed.machines["gamma"]
    gamma.run(f"docker run -d --name box --restart=always {OPTIONS} {HEALTH} localhost/writer:1 write box 1")
    gamma.run("cd /srv/shop; docker-compose up -d")
    operate(gamma, "quorate service add shop --compose /srv/shop")
    operate(gamma, "quorate service add store autostart=0 --compose /srv/store --engine podman")
    gamma.run("quorate service add legacy autostart=0; quorate resource add legacy heartbeat:docker-compose dirpath=/srv/legacy")
    for name, engine in ("box", "docker"), ("pod", "podman"):
        gamma.run(f"""quorate service add {name} autostart=0; quorate resource add {name} container engine={engine} \
            image=localhost/writer:1 options="{OPTIONS} {HEALTH} --restart=always" command='write {name} {EXIT_SECONDS}'""")
    for name in ("box", "legacy", *PODMAN):
        operate(gamma, f"quorate enable {name} --node gamma; quorate wait {name}")
    gamma.run("quorate wait shop --node gamma")
    require(len(lives("box")) == len(lives("shop")) == 1, "running containers are adopted")
    for name in SERVICES:
        require(f"{name} runs on gamma" in gamma.run(f"quorate logs {name}"), f"logs shows the output of {name}")


def relocate(console: Machine, services: Iterable[str], node: str) -> None:
    def move(name: str) -> None:
        console.run(f"quorate wait {name} --for ok,degraded")
        console.run(f"quorate wait {name} --node {node} --timeout 0 || quorate relocate {name} --node {node}")
        wait(f"{name} writes on {node}", lambda: writer(name) == node)

    with ThreadPoolExecutor() as pool:
        list(pool.map(move, services))


def await_takeover(services: Iterable[str] = SERVICES) -> None:
    wait("the services run elsewhere", lambda: all(writer(name) != "gamma" for name in services))


def await_return(console: Machine) -> None:
    query = """quorate status --json | jq -e 'all(.nodes[]; .state == "online")'"""
    wait("all nodes are online", lambda: console.attempt(query).returncode == 0)


@contextlib.contextmanager
def hung_engines(machine: Machine) -> Iterator[None]:
    """Podman has no daemon, but every command waits for the lock of its database."""
    machine.run("""systemctl kill --kill-who=main --signal=STOP docker
        systemd-run --unit=lock flock /var/lib/containers/storage/libpod/bolt_state.db sleep 600""")
    try:
        wait("Podman hangs", lambda: machine.attempt("timeout --signal=KILL 2 podman ps").returncode != 0)
        yield
    finally:
        machine.attempt("systemctl kill --kill-who=main --signal=CONT docker; systemctl stop lock")


def paused(alpha: Machine, gamma: Machine) -> None:
    gamma.run("docker pause $(docker ps -q); podman pause --all")
    alpha.run("quorate drain gamma --wait 100; quorate undrain gamma")
    await_takeover()
    require(not gamma.run("docker ps -q; podman ps -aq --filter status=paused"), "no paused container is left")


def unhealthy(alpha: Machine, gamma: Machine) -> None:
    before = {name: lives(name) for name in ("box", "pod", "shop")}
    gamma.run("docker exec box touch /unhealthy; podman exec pod touch /unhealthy; docker rm -f shop_web_1")
    wait("the services are restarted", lambda: all(lives(name) != old for name, old in before.items()))
    require("container pod is unhealthy" in alpha.run("quorate logs pod"), "logs gives the cause")


def restart_policy(alpha: Machine, gamma: Machine) -> None:
    """One container of a project ends, and only that one is started again."""
    before, listing = lives("shop"), "docker ps -q | sort; podman ps -q | sort"
    containers = gamma.run(listing)
    gamma.run("""kill -KILL $(docker inspect --format '{{.State.Pid}}' shop_web_1 box) \\
        $(podman inspect --format '{{.State.Pid}}' pod store_writer_1); sleep 1""")
    wait("the same containers run again", lambda: gamma.run(listing) == containers)
    require(lives("shop") == before, "the other container keeps running")
    alpha.run("quorate freeze shop")
    gamma.run("docker stop shop_web_1; quorate wait shop --for down; docker start shop_web_1; quorate wait shop --for degraded")
    gamma.run("kill -KILL $(docker inspect --format '{{.State.Pid}}' shop_web_1); quorate wait shop --for down")
    require(gamma.run(listing) != containers, "no policy applies during a freeze")
    alpha.run("quorate unfreeze shop")
    wait("the policy applies after the freeze", lambda: gamma.run(listing) == containers)


def slow_database(alpha: Machine, gamma: Machine) -> None:
    """An application exits until its database is ready, which takes longer than the start action."""
    common: dict[str, object] = {"image": "localhost/writer:1", "volumes": ["/srv/slow:/data"], "stop_signal": "SIGKILL"}
    services = {
        "db": common | {"restart": "always", "command": ["sh", "-c", "echo >>/data/starts; sleep 12; touch /data/ready; sleep 9999"]},
        "app": common | {"deploy": {"restart_policy": {"condition": "on-failure", "max_attempts": 3}},
                         "command": ["sh", "-c", "sleep 4; test -e /data/ready && touch /data/serving && sleep 9999"]},
    }
    gamma.run("rm -rf /srv/slow; mkdir /srv/slow; cat >/srv/slow/compose.yaml", stdin=json.dumps({"services": services}))
    alpha.run("quorate service add slow autostart=0 --compose /srv/slow; quorate enable slow --node gamma")
    wait("the application serves", lambda: gamma.succeeds("test -e /srv/slow/serving"))
    require(gamma.run("wc -l </srv/slow/starts").strip() == "1", "the database has started once")
    alpha.run("quorate disable slow; quorate service remove slow")


def local_volume(alpha: Machine, gamma: Machine) -> None:
    project = {"services": {"db": {"image": "localhost/writer:1", "volumes": ["stock:/data"]}}, "volumes": {"stock": {"external": True}}}
    gamma.run("docker volume create stock; mkdir -p /srv/stock; cat >/srv/stock/compose.yaml", stdin=json.dumps(project))
    report = alpha.run("""quorate service add stock autostart=0 --compose /srv/stock >/dev/null; quorate service add orders autostart=0
        quorate resource add orders container image=localhost/writer:1 options='-v orders:/data' >/dev/null
        quorate doctor || true; quorate service remove stock; quorate service remove orders""")
    require(all(f"the volume {name} stays on its node" in report for name in ("stock", "orders")), f"doctor names both volumes:\n{report}")


def partition(alpha: Machine, gamma: Machine) -> None:
    network.drop(gamma.name)
    await_takeover()
    network.heal()
    await_return(alpha)


def hung_engine(alpha: Machine, gamma: Machine) -> None:
    before = list(map(lives, SERVICES))
    with hung_engines(gamma):
        alpha.run("quorate wait box --for degraded; quorate wait store --for degraded")
        require(list(map(lives, SERVICES)) == before, "a hung engine stops no service")
        relocate(alpha, ("box", "store"), "beta")
        partition(alpha, gamma)


def stopped_engine(alpha: Machine, gamma: Machine) -> None:
    gamma.run("systemctl stop docker.socket docker; mv /usr/bin/podman /usr/bin/podman.off")
    await_takeover(DOCKER)
    relocate(alpha, PODMAN, "beta")
    report = alpha.attempt("quorate doctor").stdout
    require("docker does not work" in report and "podman is not installed" in report, f"doctor names the engines:\n{report}")
    for name in "box", "legacy", "pod":
        alpha.run(f"quorate wait {name}; quorate relocate {name} --node gamma || true; quorate wait {name}")
    gamma.run("systemctl start docker; mv /usr/bin/podman.off /usr/bin/podman; docker tag localhost/writer:1 kept")
    report = gamma.run("docker rmi localhost/writer:1; quorate doctor || true; docker tag kept localhost/writer:1")
    require("the image localhost/writer:1 is missing" in report, f"doctor names the image:\n{report}")


def reboot(alpha: Machine, gamma: Machine) -> None:
    gamma.shut_down()
    await_takeover()
    gamma.restore_power()
    await_return(alpha)


def power_loss(alpha: Machine, gamma: Machine) -> None:
    gamma.lose_power()
    await_takeover()
    gamma.restore_power()
    await_return(alpha)


STORIES: dict[str, Callable[[Machine, Machine], None]] = {
    story.__name__.replace("_", "-"): story
    for story in (restart_policy, slow_database, local_volume, paused, unhealthy, partition, hung_engine, stopped_engine,
                  reboot, power_loss)
}


def play(name: str, stage: Stage) -> None:
    alpha, _, gamma = servers = stage.bed.servers
    boots = sum(machine.boots for machine in servers) + (STORIES[name] in (reboot, power_loss))
    stage.judge.touch(gamma.name)
    relocate(alpha, SERVICES, gamma.name)
    STORIES[name](alpha, gamma)
    alpha.run("; ".join(f"quorate wait {service}" for service in SERVICES))
    time.sleep(2)  # for a copy that an engine would start again
    require(all(map(lives, SERVICES)), "all services have written")
    require(sum(machine.boots for machine in servers) == boots, "no needless reboot")
    stage.judge.expect_recovery()
