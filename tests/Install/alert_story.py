"""Counts what Debian's Alertmanager and a mail server receive, and compares `quorate availability` with a client."""

import email
import email.policy
import itertools
import json
import re
import shutil
import time
from collections.abc import Sequence
from datetime import datetime

import package_story
import roll_stories
import rolls
from layout import CLIENT, GUEST_ADDRESSES, PROJECT, SHARED, SHARED_MOUNT
from package_trial import Cluster, Trial, client_machine
from scene import Scene
from shell import Failure, run, say
from story import Stage

RECEIVER = GUEST_ADDRESSES[CLIENT]
CROWD = 100
QUIET_SECONDS = 25  # in which a further alert would be sent
CRITICAL_SECONDS_MAX = 30
DATABASE_SECONDS_MAX = 90
CHECK_SECONDS = 30  # the default status interval
NOTICEABLE_SECONDS = 2
MAIL_SERVER = f"python3 -m aiosmtpd --nosetuid --listen 0.0.0.0:25 --class aiosmtpd.handlers.Mailbox {SHARED_MOUNT}/mail"
SERVERS = f"""
echo '{{route: {{receiver: none}}, receivers: [{{name: none}}]}}' >/tmp/alertmanager.yml
prometheus-alertmanager --config.file=/tmp/alertmanager.yml --storage.path=/tmp --cluster.listen-address= &
{MAIL_SERVER}
"""


class Receivers:
    def __init__(self, scene: Scene) -> None:
        self._judge = scene.judge
        self._seen: set[str] = set()

    def new_mail(self) -> list[tuple[str, str]]:
        """The subject and the incident of each, in the order of arrival."""
        files = sorted((file for file in SHARED.glob("mail/new/*") if file.name not in self._seen), key=lambda file: file.stat().st_mtime)
        self._seen.update(file.name for file in files)
        messages = [email.message_from_bytes(file.read_bytes(), policy=email.policy.default) for file in files]
        found = [(str(one["subject"]), "".join(re.findall(r"^Incident: (\S+)", one.as_string(), re.MULTILINE))) for one in messages]
        for subject, incident in found:
            say(f"  mail: {subject} ({incident})")
        return found

    def await_mail(self, word: str, seconds: float) -> list[tuple[str, str]]:
        """All that has arrived, up to the first with this word."""
        mail: list[tuple[str, str]] = []

        def defect() -> str | None:
            mail.extend(self.new_mail())
            return None if any(word in subject for subject, _ in mail) else f"there is {mail}"

        self._judge.expect(f"a mail with '{word}'", defect, seconds)
        return mail

    def expect_firing(self, *severities: str) -> None:
        def defect() -> str | None:
            alerts = json.loads(run("curl", "--silent", "--noproxy", "*", f"http://{RECEIVER}:9093/api/v2/alerts"))
            found = [alert["labels"] for alert in alerts if alert["labels"]["severity"] != "info"]
            return None if [labels["severity"] for labels in found] == list(severities) else f"it has {found}"

        self._judge.expect(f"Alertmanager has {severities}", defect, QUIET_SECONDS)

    def expect_quiet(self) -> None:
        self._judge.hold(QUIET_SECONDS)
        if mail := self.new_mail():
            self._judge.report(f"needless mail: {mail}")
        self.expect_firing()


def play(stage: Stage) -> None:
    shutil.rmtree(SHARED / "mail", ignore_errors=True)
    with client_machine(stage.bed) as client_pid:
        run("docker", "exec", "--detach", f"{PROJECT}-{CLIENT}", "bash", "-c", SERVERS)
        nginx = Trial(Cluster(stage.bed, client_pid), roll_stories.NGINX, stage.options.takeover_seconds)
        package_story.add(nginx)
        nginx.settle()
        stage.storm.play("alerts", lambda scene: _play(scene, nginx), True)


def _play(scene: Scene, nginx: Trial) -> None:
    receivers = Receivers(scene)
    _add_targets(scene, nginx, receivers)
    with roll_stories.client(nginx) as successes:
        rolls.reboots(scene)
        receivers.expect_quiet()
        _lose_machine(scene, nginx, receivers)
        _break_everywhere(scene, nginx, receivers)
        _stop_database(scene, receivers)
    _compare(scene, nginx, successes)


def _add_targets(scene: Scene, nginx: Trial, receivers: Receivers) -> None:
    console = nginx.console
    console.type(f"quorate alert add ops --mail ops@cluster.test --smtp smtp://{RECEIVER}; quorate alert test ops")
    console.type(f"quorate alert add pager --alertmanager http://{RECEIVER}:9093; quorate alert test pager")
    console.type(f"quorate alert add absent --webhook http://{RECEIVER}:9/secret; quorate alert list")
    scene.judge.expect_text(console, "quorate alert test absent", "Connection refused", must_fail=True)
    console.type("quorate alert remove absent")
    receivers.await_mail("test", QUIET_SECONDS)


def _lose_machine(scene: Scene, nginx: Trial, receivers: Receivers) -> None:
    victim = nginx.owner
    domain = f'<failoverdomain name="crowd" ordered="1" nofailback="1"><failoverdomainnode name="{victim.name}" priority="1"/>'
    services = "".join(f'<service name="crowd{number}" domain="crowd"/>' for number in range(CROWD))
    rm_end = f"<failoverdomains>{domain}</failoverdomain></failoverdomains>{services}</rm>"
    victim.run("quorate config apply - --auto-version --wait 120", victim.run("quorate config show").replace("</rm>", rm_end))
    scene.judge.touch(victim.name)
    victim.lose_power()
    mail = receivers.await_mail("warning", scene.judge.bounds.takeover_seconds)
    receivers.expect_firing("warning")
    scene.judge.expect_service([victim.name])
    scene.judge.hold(QUIET_SECONDS)
    victim.restore_power()
    _expect_incident(mail + receivers.await_mail("Resolved", scene.judge.bounds.repair_seconds), f"warning: {victim.name} ")
    receivers.expect_quiet()


def _break_everywhere(scene: Scene, nginx: Trial, receivers: Receivers) -> None:
    scene.judge.touch()
    scene.testbed.on_each(lambda machine: machine.run("echo 'nonsense;' >/etc/nginx/conf.d/broken.conf"))
    nginx.owner.run("systemctl kill --signal=KILL nginx")
    mail = receivers.await_mail("critical", CRITICAL_SECONDS_MAX)
    receivers.expect_firing("critical")
    scene.testbed.on_each(lambda machine: machine.run("rm /etc/nginx/conf.d/broken.conf"))
    _expect_incident(mail + receivers.await_mail("Resolved", scene.judge.bounds.repair_seconds), "critical: service:nginx")
    receivers.expect_firing()


def _stop_database(scene: Scene, receivers: Receivers) -> None:
    scene.testbed.on_each(lambda machine: machine.run("systemctl stop quorate-postgresql"))
    mail = receivers.await_mail("critical", DATABASE_SECONDS_MAX)
    scene.testbed.on_each(lambda machine: machine.run("systemctl start --no-block quorate-postgresql"))
    mail += receivers.await_mail("Resolved", scene.judge.bounds.repair_seconds)
    scene.judge.expect_redundancy()
    scene.judge.hold(QUIET_SECONDS)
    if len({incident for subject, incident in mail + receivers.new_mail() if "critical" in subject}) != 1:
        raise Failure(f"the outage of the database has several ids: {mail}")
    receivers.expect_firing()


def _expect_incident(mail: Sequence[tuple[str, str]], beginning: str) -> None:
    if len(mail) != 2 or beginning not in mail[0][0] or mail[0][1] != mail[1][1]:
        raise Failure(f"expected '{beginning}' and its end, and got {mail}")


def _compare(scene: Scene, nginx: Trial, successes: Sequence[float]) -> None:
    nginx.console.type("quorate availability nginx")
    (view,) = json.loads(nginx.console.run("quorate availability nginx --json"))
    outages = [
        [datetime.fromisoformat(outage[end]).timestamp() for end in ("startedAt", "endedAt")]
        for outage in view["outages"] if outage["kind"] != "unknown"
    ]
    gaps = [(start, end) for start, end in itertools.pairwise(successes) if end - start > NOTICEABLE_SECONDS]
    for start, end in gaps:
        error = min(max(abs(first - start), abs(last - end)) for first, last in outages)
        say(f"  the client failed for {end - start:.1f} s from {time.strftime('%X', time.gmtime(start))}; Quorate differs by {error:.1f} s")
        if error > CHECK_SECONDS:
            scene.judge.report("availability lacks an outage that the client saw")
    for first, last in outages:
        if last - first > CHECK_SECONDS + sum(max(0, min(last, end) - max(first, start)) for start, end in gaps):
            scene.judge.report(f"availability has an outage of {last - first:.0f} s that the client did not see")
