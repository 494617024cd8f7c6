"""A server loses power after a PostgreSQL tool has written the control file, and before that tool has flushed the data."""

import time

import journal
from engines import ENGINES, PSQL
from machine import Machine
from scene import Scene

DATA = ENGINES["postgres"].data
COUNT = f"cd /; {PSQL} --dbname quorate --command 'select count(*) from quorate.operations'"


def rewind(scene: Scene) -> None:
    """The former primary returns."""
    victim = scene.victim("primary")
    victim.lose_power()
    scene.judge.expect_service([victim.name])
    victim.restore_power()
    _interrupt(scene, victim, "pg_rewind", "-s backup_label && ! backup_label -nt global/pg_control")


def copy(scene: Scene) -> None:
    """A standby has lost its data."""
    victim = scene.victim("standby")
    victim.run(f"systemctl stop quorate-postgresql; rm -rf {DATA}; systemctl start --no-block quorate-postgresql")
    _interrupt(scene, victim, "pg_basebackup", "-s global/pg_control")


def _interrupt(scene: Scene, victim: Machine, tool: str, is_written: str) -> None:
    """The kernel may write any file early, so the ones that let PostgreSQL start are flushed."""
    judge, began = scene.judge, time.time()
    victim.run(f"""until pid=$(pgrep --oldest --full '^[^ ]*/{tool} -(D|-pgdata)'); do sleep 0.02; done
        until cd {DATA} 2>/dev/null && [[ {is_written} ]]; do :; done
        kill -STOP "$pid"
        sync backup_label global/pg_control global .""", seconds=judge.bounds.repair_seconds)
    victim.lose_power()
    judge.expect_service([victim.name])
    victim.restore_power()
    judge.expect_redundancy()
    stored = int(scene.testbed.machines[scene.others(victim)[0]].run(COUNT))

    def missing() -> str | None:
        result = victim.attempt(COUNT)
        return None if int(result.stdout or 0) >= stored else f"it has {result.stdout.strip()} of {stored} {result.stderr}"

    judge.expect(f"all commands on {victim.name}", missing, 10)
    if "interrupted rewind or copy" not in journal.read([victim], began, "quorate-repair"):
        judge.report(f"{victim.name} did not notice that {tool} was interrupted")
