"""Signals the engines' processes on a machine, and damages their data."""

from dataclasses import dataclass

from machine import Machine

LOCAL_PSQL = "psql --host /run/quorate-postgresql --port 5442 --username postgres -qAtX --set ON_ERROR_STOP=1"
PSQL = f"runuser -u $(stat --format=%U /var/lib/quorate-postgresql) -- {LOCAL_PSQL}"  # for every release
WAL_SEGMENTS = 80  # of 16 MB
SEGMENTS_PER_CHECKPOINT = 10
WAL_SECONDS_MAX = 600


@dataclass(frozen=True)
class Engine:
    unit: str
    program: str | None = None  # None for the unit's main process
    data: str = ""
    vital_files: str = ""  # a test of find(1)

    def signal(self, machine: Machine, name: str) -> bool:
        """Returns false if the engine is not running."""
        if self.program is None:
            pids = f"systemctl show --value --property MainPID {self.unit} | grep -vx 0"
        else:
            group = f"/sys/fs/cgroup$(systemctl show --value --property ControlGroup {self.unit})/cgroup.procs"
            pids = f"""ps -o pid=,comm= -p "$(paste -sd, {group})" | awk '$2 == "{self.program}" {{ print $1 }}'"""
        # A process may exit before the signal.
        return machine.attempt(f'pids=$({pids}); [[ $pids ]]; kill -{name} $pids || true').returncode == 0

    def delete_data(self, machine: Machine) -> None:
        machine.run(f"find {self.data}/ -ignore_readdir_race -mindepth 1 -delete")

    def corrupt_data(self, machine: Machine) -> None:
        machine.run(f"find {self.data}/ -type f -size +0 {self.vital_files} -exec shred --iterations=1 --size=16K {{}} +")


ENGINES = {
    "etcd": Engine("quorate-etcd", "etcd", "/var/lib/quorate-etcd", "-path '*/member/*'"),
    "patroni": Engine("quorate-postgresql"),
    "postgres": Engine("quorate-postgresql", "postgres", "/var/lib/quorate-postgresql/data", "-name pg_control"),
    "rabbitmq": Engine("quorate-rabbitmq", "beam.smp", "/var/lib/quorate-rabbitmq/data"),
}


def write_wal(primary: Machine) -> None:
    """Writes more WAL than the primary keeps for an absent standby."""
    segment = "select pg_logical_emit_message(true, 'test', 'filler'); select pg_switch_wal();\n"
    script = (segment * SEGMENTS_PER_CHECKPOINT + "checkpoint;\n") * (WAL_SEGMENTS // SEGMENTS_PER_CHECKPOINT)
    primary.run(f"cd /; {PSQL}", stdin=script, seconds=WAL_SECONDS_MAX)
