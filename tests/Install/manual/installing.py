"""The manual's ways from blank machines to a cluster."""

import tempfile
from pathlib import Path

import examples
import repository_story
from manual.reader import VALUES, Reader
from playbooks import ansible_settings
from shell import ROOT, check, run, say
from testbed import Testbed

PLAYBOOK_SECONDS_MAX = 1200


def from_repository(bed: Testbed, package: Path) -> None:
    reader = Reader(bed)
    reader.prepare(package)
    with repository_story.builder(package) as builder:
        repository_story.publish(builder, package.name.split("_")[1], ("deb",))
    for console in reader.consoles:
        repository_story.serve(console)
    reader.everywhere(examples.APT.text(repository_story.VALUES))
    # The package is installed, so the first line changes nothing.
    reader.join(reader.alpha.init(examples.INIT.lines()[1]))


def readme(bed: Testbed, package: Path) -> None:
    reader = Reader(bed)
    reader.prepare(package)
    install, init, add, drill = examples.README_INSTALL.lines(VALUES)
    check("Installation has the same commands", examples.INIT.lines() == [line.partition("  #")[0].strip() for line in (install, init)])
    reader.everywhere(install)
    reader.join(reader.alpha.init(init))
    output = reader.alpha.run(f"{add}\n{drill}")
    check("the drill visits every node", all(console.name in output for console in reader.consoles))
    reader.alpha.run(f"curl --fail --silent --output /dev/null http://{VALUES['192.0.2.100']}/")


def ansible(bed: Testbed, package: Path) -> None:
    reader = Reader(bed)
    reader.prepare(package)
    with tempfile.TemporaryDirectory() as name:
        directory = Path(name)
        (directory / "templates").mkdir()
        files = {"hosts": examples.INVENTORY, "site.yml": examples.PLAYBOOK, "templates/cluster.conf.j2": examples.TEMPLATE}
        for file, example in files.items():
            (directory / file).write_text(example.text(VALUES))
        run("dpkg-deb", "--extract", package, directory / "tree")
        install = examples.INSTALL_COLLECTION.text({
            "scripts/package out": f"{ROOT}/scripts/package out --published tree/usr/lib/quorate", " install ": " install --offline "})
        settings = (f"{key}={value}" for key, value in ansible_settings(directory).items())
        script = f"{{ {install}}} >/dev/null; ansible-playbook --inventory hosts site.yml"
        say(run("env", f"--chdir={directory}", *settings, "bash", "-ec", script, seconds=PLAYBOOK_SECONDS_MAX))
    reader.alpha.await_nodes(3)
    reader.alpha.run("quorate wait shop")
    reader.owner("shop").check("it has the address", f"ip address | grep {VALUES['192.0.2.10']}/24")
