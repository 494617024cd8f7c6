"""What a story declares: the cluster that it needs, its own files, and the source that it covers."""

from argparse import Namespace
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import images
from judge import Judge
from layout import Kind, Layout
from storm import Storm
from testbed import Testbed


@dataclass(frozen=True)
class Needs:
    """Machines, and what is installed on them. Stories with the same needs share one cluster."""

    name: str
    layout: Layout
    install: Callable[[Testbed, Path], object] | None  # gets the package; None if the story installs it
    image: Callable[[Namespace], str] = lambda options: images.machine_image(options.release)
    kind: Kind = "package"
    spares: tuple[str, ...] = ()  # machines outside the layout
    has_workload: bool = True  # it runs the judge's services, and gets the judge's commands
    package: Callable[[Namespace], Path] = lambda options: images.package(options.packages)
    disks: tuple[str, ...] = ()  # the names of its shared disks


@dataclass(frozen=True)
class Stage:
    """A borrowed cluster."""

    bed: Testbed
    judge: Judge
    storm: Storm
    options: Namespace

    @property
    def package(self) -> Path:
        return images.package(self.options.packages)


@dataclass(frozen=True)
class Story:
    needs: Needs
    title: str
    play: Callable[[Stage], object]
    sources: tuple[str, ...]  # its own files; see sources.py
    areas: tuple[str, ...]  # the directories of the source that it covers
    seconds: int  # an estimate for two cores, without the installation
    destroys: bool = False  # no other story can use its cluster afterwards

    @property
    def name(self) -> str:
        return f"{self.needs.name}/{self.title}"


@dataclass(frozen=True)
class Suite:
    """A command that needs no borrowed cluster."""

    title: str
    command: str
    sources: tuple[str, ...]
    areas: tuple[str, ...]
    seconds: int

    @property
    def name(self) -> str:
        return f"suite/{self.title}"
