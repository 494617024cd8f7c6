"""Builds the machines' image and the package."""

import shutil
from pathlib import Path

from builds import product_id
from debian_packages import CLIENT_PACKAGES, DEBS
from shell import ROOT, Failure, attempt, run, say

BUILD_SECONDS_MAX = 1800
PACKAGES = ROOT / ".build/packages"
NEWEST_ENGINES = "/var/cache/quorate/newest"  # delete it to get later releases
RELEASES = ("bookworm", "trixie")


def machine_image(release: str) -> str:
    image = f"quorate-test-machine:{release}"
    _base_image(release)
    say(f"building {image}")
    argument = [] if release == "bookworm" else ["--build-arg", f"RELEASE={release}"]
    run("docker", "build", "--quiet", *argument, "--tag", image, ROOT / "tests/Install", seconds=BUILD_SECONDS_MAX)
    return image


def clone_image() -> str:
    """A Debian 12 machine with the software and the agents of the clone stories."""
    base, image = machine_image("bookworm"), "quorate-test-machine:clones"
    say(f"building {image}")
    recipe = (ROOT / "tests/Install/Dockerfile.clones").read_text()
    run("docker", "build", "--quiet", "--build-arg", f"BASE={base}", "--tag", image, "-", stdin=recipe, seconds=BUILD_SECONDS_MAX)
    return image


def daemon_image(tag: str = "packages", debs: tuple[str, ...] = DEBS, clients: tuple[str, ...] = CLIENT_PACKAGES) -> str:
    """A Debian 12 machine with packages of debian_packages.py."""
    base, image = machine_image("bookworm"), f"quorate-test-machine:{tag}"
    say(f"building {image}")
    run("docker", "build", "--quiet", f"--build-arg=BASE={base}", f"--build-arg=PACKAGES={' '.join(debs)}",
        f"--build-arg=CLIENTS={' '.join(clients)}", f"--tag={image}", "-",
        stdin=(ROOT / "tests/Install/Dockerfile.packages").read_text(), seconds=BUILD_SECONDS_MAX)
    return image


def newest_image() -> str:
    """A Debian 13 machine with the newest RabbitMQ and PostgreSQL of conda-forge."""
    base, image = machine_image("trixie"), "quorate-test-machine:newest"
    say(f"building {image}")
    script = """source "$ROOT/scripts/build.sh"; source "$ROOT/scripts/engines.sh"
        conda_prefix rabbitmq-server && conda_prefix postgresql || die "install micromamba, or see $ENGINES_DIRECTORY/*.log" """
    run("env", f"ROOT={ROOT}", f"QUORATE_ENGINES_DIRECTORY={NEWEST_ENGINES}", "bash", "-c", script, seconds=BUILD_SECONDS_MAX)
    run("docker", "build", "--quiet", f"--build-arg=BASE={base}", f"--build-arg=PREFIXES={NEWEST_ENGINES}", f"--tag={image}",
        f"--file={ROOT}/tests/Install/Dockerfile.newest", NEWEST_ENGINES, seconds=BUILD_SECONDS_MAX)
    return image


def engine_image(is_bare: bool) -> str:
    """A Debian 12 machine with Docker and nothing else, or else with Podman and the package's dependencies too."""
    base, image = ("debian:bookworm-slim", "host") if is_bare else (machine_image("bookworm"), "engines")
    return with_docker(base, image, "" if is_bare else "docker-compose podman podman-compose")


def with_docker(base: str, image: str, packages: str) -> str:
    say(f"building quorate-test-machine:{image}")
    run("docker", "build", "--quiet", f"--build-arg=BASE={base}", f"--build-arg=PACKAGES={packages}", f"--tag=quorate-test-machine:{image}",
        "-", stdin=(ROOT / "tests/Install/Dockerfile.containers").read_text(), seconds=BUILD_SECONDS_MAX)
    return f"quorate-test-machine:{image}"


def host_image(package: Path) -> str:
    _base_image("trixie")
    say("building quorate-host:test")
    run(ROOT / "deploy/hosts/build", package, "quorate-host:test", seconds=BUILD_SECONDS_MAX)
    return "quorate-host:test"


def _base_image(release: str) -> None:
    base = f"debian:{release}-slim"
    if attempt("docker", "info").returncode != 0:
        raise Failure("Docker does not respond; start it")
    if attempt("docker", "image", "inspect", base).returncode != 0 and attempt("docker", "pull", base).returncode != 0:
        _bootstrap(release, base)


def _bootstrap(release: str, base: str) -> None:
    sites = run("apt-get", "indextargets", "--format", "$(SITE)", "Created-By: Packages", "Label: Debian").split()
    if not sites:
        raise Failure(f"cannot pull {base}, and apt has no Debian source to build it from; run apt-get update")
    say(f"cannot pull {base}; building it with mmdebstrap")
    script = 'mmdebstrap --variant=minbase --include=ca-certificates,tzdata "$1" - "deb $2 $1 main" | docker import - "$3"'
    run("bash", "-o", "pipefail", "-c", script, "bash", release, sites[0], base, seconds=BUILD_SECONDS_MAX)


def guest_image(directory: Path | None) -> str:
    image = (directory or ROOT / ".build/machines").resolve() / "image"
    say("building the image of the guests")
    run(ROOT / "tests/Install/guests/image", image, seconds=BUILD_SECONDS_MAX)
    return str(image)


def package(directory: Path | None, formats: tuple[str, ...] = ("deb",)) -> Path:
    """The .deb in a directory, or one built from this checkout. The other formats are beside it."""
    if directory is None:
        directory = PACKAGES / product_id()
        for old in set(PACKAGES.glob("*/")) - {directory}:
            shutil.rmtree(old)
        _build_packages(ROOT, directory, formats)
    found = [directory] if directory.is_file() else list(directory.glob("quorate_*.deb"))
    if len(found) != 1:
        raise Failure(f"{directory} must contain exactly one quorate_*.deb")
    return found[0]


def released_package(version: str) -> Path:
    tree = Path(run(ROOT / "scripts/build-release", version, seconds=BUILD_SECONDS_MAX).strip())
    _build_packages(tree, tree / ".build/packages", ("deb",))
    return package(tree / ".build/packages")


def _build_packages(tree: Path, directory: Path, formats: tuple[str, ...]) -> None:
    for name in formats:
        if not (stamp := directory / f"{name}.built").exists():
            say(f"building the {name} package of {tree}")
            run(tree / "scripts/package", directory, "--format", name, seconds=BUILD_SECONDS_MAX)
            stamp.touch()
