"""The PostgreSQL guide under a writing client, and then a standby that has missed commits."""

import time

import guide
from api import Api
from clone_clusters import Cluster
from databases import Load, Postgres
from installation import SETUP_SECONDS_MAX
from layout import ADDRESSES
from redundancy import Redundancy
from shell import Failure, check, say, wait
from testbed import Testbed

ELECTION_SECONDS = 30  # an eligible standby has a score after four checks
HOLD_SECONDS = 8  # longer than a check
LOG = "/var/log/postgresql/db.log"


class GuideDatabase(Postgres):
    clone, port, password = "db", 5432, "change-me"


class Story:
    def __init__(self, testbed: Testbed) -> None:
        self._bed, self._cluster, self._database = testbed, Cluster(testbed), GuideDatabase()
        self._alpha, self._beta = testbed.machines["alpha"], testbed.machines["beta"]
        self._load = Load(self._database)

    def play(self) -> None:
        try:
            self.follow_guide()
            self.leave_standby_behind()
            self.refuse_standby()
            self.drain_primary()
            check("two servers were never writable at once", not self._load.has_overlap(), self._load.primaries())
        except Failure:
            for machine in self._bed.servers:
                if machine.is_running:
                    report = f"quorate status; quorate attributes; quorate why primary:db; quorate logs clone:db | tail -40; tail -40 {LOG}"
                    say(f"--- {machine.name}\n{machine.attempt(f'set +e; exec 2>&1; {report}').stdout}")
            raise
        finally:
            self._load.stop()

    def follow_guide(self) -> None:
        values = f"ALPHA={ADDRESSES['alpha']} ADDRESS={self._database.address}"
        guide.follow("guide-postgresql.md", values, self._run_block, self._cut_power)
        self._expect_all_commits("after the repair", self._alpha.address)

    def leave_standby_behind(self) -> None:
        """The primary on beta loses its standby while no scheduler can store that, and dies just after it has continued alone."""
        self._await_redundancy()
        self._bed.on_each(lambda machine: machine.run("systemctl mask --runtime --now quorate-scheduler"))
        self._alpha.run(f"ip route add blackhole {self._database.address}")
        wait("the agent gives up the standby", lambda: not self._beta.succeeds("grep alpha /srv/db.agent/rep_mode.conf"))
        count = len(self._load.acknowledged)
        time.sleep(HOLD_SECONDS)
        check("commits wait while the cluster takes the standby for current", len(self._load.acknowledged) == count)
        self._bed.on_each(lambda machine: machine.run("systemctl unmask --runtime quorate-scheduler; systemctl start quorate-scheduler"))
        wait("the primary commits alone", lambda: len(self._load.acknowledged) > count, interval=0.02)
        self._beta.lose_power()
        self._alpha.run(f"ip route delete blackhole {self._database.address}")
        check("the standby has missed a commit", set(self._load.acknowledged) - self._database.numbers(self._alpha.address))

    def refuse_standby(self) -> None:
        wait("alpha has fenced beta", lambda: self._beta.is_switched_on)
        self._expect_no_primary("after the primary's loss")
        self._alpha.lose_power()
        self._beta.switch_off()  # otherwise alpha would not start alone
        self._alpha.restore_power()
        self._alpha.await_boot()
        self._expect_no_primary("as the only machine that boots")
        self._beta.restore_power()
        self._beta.await_boot()
        check("the former primary is promoted again", self._cluster.owner("primary:db") == "beta")
        self._cluster.wait("alpha is promotable", lambda: "alpha" in self._cluster.scored("db"))
        self._expect_all_commits("after the primary's return", self._alpha.address)

    def drain_primary(self) -> None:
        self._alpha.type("quorate drain beta")
        check("a drain switches over", self._cluster.owner("primary:db") == "alpha")
        self._expect_all_commits("after the drain", self._database.address)

    def _run_block(self, name: str, script: str) -> str:
        machine = self._bed.machines[name]
        output = machine.run(f"exec 2>&1\n{script}", seconds=SETUP_SECONDS_MAX)
        if "written on alpha" in script:
            self._database.query(self._database.address, "CREATE TABLE rows (number bigint)")
            self._expect_all_commits("at first", self._database.address)
        elif "quorate drill" in script:
            self._expect_all_commits("after the switchovers", self._database.address)
        elif "written on beta" in script:
            check("the table has both rows", "written on alpha" in output and "written on beta" in output)
            self._expect_all_commits("while the survivor is alone", self._database.address)
            self._alpha.restore_power()
            self._alpha.await_boot()
            self._cluster.wait_until_complete()
            time.sleep(ELECTION_SECONDS)
            self._alpha.type(f"tail -8 {LOG}; quorate wait clone:db --for degraded")
            check("a former primary that has diverged is not promotable", "alpha" not in self._cluster.scored("db"))
        return output

    def _cut_power(self, name: str) -> None:
        """The primary has a write that it has not sent, so it needs the guide's repair."""
        self._await_redundancy()
        [sender] = self._database.query(self._database.address, "SELECT pid FROM pg_stat_replication")
        self._bed.machines[name].run(f"kill -STOP {sender}; sleep 2")
        self._bed.machines[name].lose_power()

    def _await_redundancy(self) -> None:
        redundancy = Redundancy(self._bed, Api(self._bed))
        wait("the control plane is redundant", lambda: redundancy.engines() is None)

    def _expect_all_commits(self, when: str, host: str) -> None:
        count = len(self._load.acknowledged)
        wait(f"writes are acknowledged {when}", lambda: len(self._load.acknowledged) >= count + 10)
        acknowledged = set(self._load.acknowledged.copy())
        wait(f"{host} has all {len(acknowledged)} acknowledged commits", lambda: acknowledged <= self._database.numbers(host), 5)

    def _expect_no_primary(self, when: str) -> None:
        self._cluster.wait("only the standby runs", lambda: {name for name, owner in self._cluster.owners().items() if owner}
                           == {"clone:db@alpha"})
        deadline = time.monotonic() + ELECTION_SECONDS
        while time.monotonic() < deadline and not self._database.is_writable(self._alpha.address):
            time.sleep(0.5)
        check(f"the standby is not promoted {when}", not self._database.is_writable(self._alpha.address))
        self._alpha.type("quorate why primary:db; quorate attributes")
