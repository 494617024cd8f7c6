"""The services of a benchmark, and the records that their agent writes."""

import shutil
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from .processes import HARNESS, wait_for

CHECK_SECONDS = 10
MOVED = "moved"


@dataclass(frozen=True)
class Workload:
    """The cluster runs `services` and one more, MOVED, for relocations."""

    directory: Path
    nodes: list[str]
    services: list[str]
    token: int
    fence_delay: int = 0  # seconds before the first node is fenced

    @staticmethod
    def create(directory: Path, nodes: list[str], services: int, token: int, fence_delay: int = 0) -> "Workload":
        (directory / "running").mkdir(parents=True)
        for name in "starts", "stops", "checks":
            (directory / name).touch()
        return Workload(directory, nodes, [f"s{n}" for n in range(services)], token, fence_delay)

    def fence_delay_of(self, node: str) -> int:
        return self.fence_delay if node == self.nodes[0] else 0

    def starts(self) -> list[tuple[float, str, str]]:
        """Time, node and service of every start."""
        complete_lines = (self.directory / "starts").read_text().split("\n")[:-1]
        return [(float(at), node, service) for at, node, service in map(str.split, complete_lines)]

    def owners(self) -> dict[str, str]:
        return {service: node for _, node, service in self.starts()}

    def is_placed(self, node: str | None) -> bool:
        """True if everything runs, and all of `services` on the node if one is given."""
        running = {tuple(file.name.split("@")) for file in (self.directory / "running").iterdir()}
        owners = self.owners()
        if not all((service, owners.get(service)) in running for service in [*self.services, MOVED]):
            return False
        return node is None or all(owners[service] == node for service in self.services)

    def has_kept_running(self, service: str, node: str, since: float) -> bool:
        is_restarted = any(at > since and started == service for at, _, started in self.starts())
        return not is_restarted and (self.directory / "running" / f"{service}@{node}").exists()

    def forget(self, node: str) -> None:
        """Nothing runs on a node that has lost power."""
        for file in (self.directory / "running").glob(f"*@{node}"):
            file.unlink()

    def stops(self) -> int:
        return (self.directory / "stops").stat().st_size

    def checks(self) -> int:
        return (self.directory / "checks").stat().st_size

    def time_starts(self, services: list[str], cause: Callable[[], object]) -> list[float]:
        """Seconds from the cause to the start of each service."""
        began = time.time()
        cause()

        def delays() -> dict[str, float]:
            return {service: at - began for at, _, service in self.starts() if at > began}

        wait_for(f"{len(services)} services to start", lambda: delays().keys() >= set(services), seconds=600, interval=0.25)
        return [delay for service, delay in delays().items() if service in services]


def agent_script(name: str, directory: str) -> str:
    return (HARNESS / name).read_text().replace("@WORK@", directory)


@contextmanager
def workload(nodes: int, services: int, token: int, keep: bool, fence_delay: int = 0) -> Iterator[Workload]:
    """The directory is kept on request and after a failure. It is in /var/tmp, because /tmp may not be on a disk."""
    directory = Path(tempfile.mkdtemp(prefix="quorate-bench-", dir="/var/tmp"))
    directory.chmod(0o755)
    print(f"Working in {directory}", flush=True)
    for source, target in ("resource-agent", directory / "ocf/bench/Idle"), ("fence-agent", directory / "fence/fence_bench"):
        target.parent.mkdir(parents=True)
        target.write_text(agent_script(source, str(directory)))
        target.chmod(0o755)
    yield Workload.create(directory, [f"n{n + 1}" for n in range(nodes)], services, token, fence_delay)
    if not keep:
        shutil.rmtree(directory)
