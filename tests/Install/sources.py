"""The source files of a story, as Git pathspecs. A change to one of them discards the story's result."""

from collections.abc import Callable

BED = "tests/Install"
LAB = ("lab", "scripts/lab-*", "scripts/node-init.sh", "scripts/mountd.sh")
RUNNER = ("test", "scripts/test-*", "scripts/containers.sh")

# The other files in which the stories of a module have their steps, including the pages whose commands they run.
_FURTHER_FILES = {
    "alert_story": (f"{BED}/rolls.py", f"{BED}/roll_stories.py"),
    "ansible_stories": (f"{BED}/playbooks.py", f"{BED}/ansible"),
    "bus_stories": ("README.md", "docs/queries.md"),
    "clone_stories": (f"{BED}/clone_*.py", f"{BED}/databases.py", f"{BED}/pacemaker.py"),
    "guests.nfs": ("docs/nfs.md",),
    "guide_stories": (f"{BED}/unit_stories.py", f"{BED}/postgresql_story.py", "docs/guide-daemon.md", "docs/two-machines.md",
                      "docs/guide-postgresql.md"),
    "host_stories": ("docs/containers.md",),
    **{f"manual.{name}": ("README.md", "docs/*.md", f"{BED}/manual/reader.py")
       for name in ("by_hand", "installing", "operations", "programs", "services")},
    "package_story": (f"{BED}/package_trial.py", f"{BED}/debian_packages.py"),
    "roll_stories": (f"{BED}/rolls.py", f"{BED}/package_trial.py", f"{BED}/debian_packages.py", f"{BED}/ansible/upgrade.yml"),
    "process_storm": (f"{BED}/agents",),
}


def module_of(steps: Callable[..., object]) -> str:
    return getattr(steps, "func", steps).__module__


def sources_of(steps: Callable[..., object]) -> tuple[str, ...]:
    """The files of the story that this function plays. The code that all stories share, such as the judge, is not among them."""
    module = module_of(steps)
    return f"{BED}/{module.replace('.', '/')}.py", *_FURTHER_FILES.get(module, ())
