"""Installs and upgrades from the signed repositories of scripts/package: the server with apt, and the node with Debian's dnf."""

import contextlib
import tempfile
from collections.abc import Iterator
from pathlib import Path

import examples
import images
import installation
from console import Console
from layout import SHARED, SHARED_MOUNT
from shell import ROOT, run, say
from story import Stage

URL = "http://127.0.0.1:8100"
VALUES = {"https://example.com/quorate": URL}
WITH_OTHER_KEY = VALUES | {"https://example.com/quorate/quorate.asc": f"{URL}/other.asc"}
KEY, OTHER_KEY = "builder@example.com", "other@cluster.test"
FIRST, NEXT = "1.0.0", "1.0.1"
DNF = "dnf --assumeyes --releasever 9 --refresh --setopt skip_if_unavailable=0"
NODE_PROCESS = "systemctl show --value --property MainPID quorate-node"

SERVER = f"""[Service]
ExecStart=python3 -m http.server --bind 127.0.0.1 --directory {SHARED_MOUNT}/site/repository 8100
[Install]
WantedBy=multi-user.target"""

# The machine has these from Debian's packages, which rpm does not know. The names are those of RHEL 9.
DEPENDENCIES = """\
Name: dependencies
Version: 1
Release: 1
Summary: What dpkg has installed
License: Apache-2.0
Provides: glibc = 2.36, libgcc_s.so.1()(64bit), libstdc++.so.6()(64bit), libssl.so.3()(64bit), libgssapi_krb5.so.2()(64bit), /bin/sh
Provides: bash, ca-certificates, coreutils, findutils, grep, kmod, psmisc, util-linux, resource-agents
Provides: iproute, perl-interpreter, procps-ng, shadow-utils
%description
%files
"""


def play(stage: Stage) -> None:
    server, node = consoles = [Console(stage.bed.machines[name]) for name in stage.bed.layout.nodes]
    with builder(stage.package) as directory:
        publish(directory, FIRST)
        for console in consoles:
            serve(console)
        _install_with_apt(server)
        _install_with_dnf(node)
        node.run(server.init(f"quorate init --nodes {server.name},{node.name} --servers 1"))
        server.await_nodes(2)
        stage.bed.on_each(installation.install_agent)
        installation.add_local_service(server.machine, "web", node.name)
        publish(directory, NEXT)

    for console, upgrade in (server, "apt-get update --error-on=any && apt-get upgrade --yes"), (node, f"{DNF} upgrade"):
        process = console.run(NODE_PROCESS)
        console.run(upgrade)
        console.check("the next version is selected", f"grep ^{NEXT}- /opt/quorate/build-id")
        console.check("the node keeps its process and files", f'[ "$({NODE_PROCESS})" = {process} ] && test -e /opt/quorate-{FIRST}-*')
    server.await_status("the service still runs there", f'.services[0] | .state == "started" and .owner == "{node.name}"')
    node.run("quorate node refresh --restart")
    node.check("the restarted node runs the next version", f"readlink /proc/$({NODE_PROCESS})/exe | grep quorate-{NEXT}-")
    server.await_nodes(2)
    server.check("the first version remains available", f"apt-cache madison quorate | grep -F ' {FIRST} '")
    node.check("the installed files are those of the RPM", "rpm --verify --nodeps quorate")


@contextlib.contextmanager
def builder(package: Path) -> Iterator[Path]:
    """Gives a keyring's directory, which also has the programs of the package."""
    with tempfile.TemporaryDirectory() as directory:
        try:
            for key in KEY, OTHER_KEY:
                run("gpg", "--homedir", directory, "--batch", "--passphrase=", "--quick-generate-key", key, "rsa3072", "sign")
            run("dpkg-deb", "--extract", package, f"{directory}/tree")
            (SHARED / "site/repository").mkdir(parents=True)
            (SHARED / "site/repository/other.asc").write_text(run("gpg", "--homedir", directory, "--armor", "--export", OTHER_KEY))
            yield Path(directory)
        finally:
            run("gpgconf", "--homedir", directory, "--kill", "gpg-agent")


def publish(directory: Path, version: str, formats: tuple[str, ...] = ("deb", "rpm")) -> None:
    say(f"publishing {version}")
    options = f"--published {directory}/tree/usr/lib/quorate --version {version} --format {' --format '.join(formats)}"
    run("env", f"--chdir={ROOT}", f"GNUPGHOME={directory}", "bash", "-ec", examples.SIGN.text({"OUTDIR": f"{SHARED}/site {options}"}),
        seconds=images.BUILD_SECONDS_MAX)


def serve(console: Console) -> None:
    console.machine.write("/etc/systemd/system/repositories.service", SERVER)
    console.run("systemctl enable --now repositories")
    console.wait("the repositories are served", f"curl --fail {URL}/quorate.asc")


def _install_with_apt(console: Console) -> None:
    console.run("rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*")
    console.refuses(examples.APT.text(WITH_OTHER_KEY), "is not signed")
    console.run(f"export DEBIAN_FRONTEND=noninteractive\n{examples.APT.text(VALUES)}")


def _install_with_dnf(console: Console) -> None:
    machine = console.machine
    machine.run("cat >/root/dependencies.spec; rpmbuild -bb /root/dependencies.spec", stdin=DEPENDENCIES)
    machine.run("rpm --force-debian --install /root/rpmbuild/RPMS/*/dependencies-*.rpm")
    machine.run("install -D --mode 644 /dev/stdin /etc/yum.repos.d/quorate.repo", stdin=examples.DNF.text(WITH_OTHER_KEY))
    console.refuses(f"{DNF} install quorate", "repomd.xml GPG signature verification error")
    machine.run("cat >/etc/yum.repos.d/quorate.repo", stdin=examples.DNF.text(VALUES))
    console.run(f"{DNF} install quorate")
    console.check("the RPM has the builder's signature", f"rpm --checksig {SHARED_MOUNT}/site/repository/rpm/*.rpm | grep 'signatures OK'")
