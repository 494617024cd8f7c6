"""The blocks of the README and the manual that stories run as they are written. guide.py runs those that begin with a place."""

import re
import textwrap
from collections.abc import Mapping
from dataclasses import dataclass

from shell import ROOT, Failure


def blocks_of(page: str) -> list[tuple[str, str]]:
    """The language and the text of each."""
    found = re.findall(r"^ *```(\w*)\n(.*?)^ *```", (ROOT / page).read_text(), re.MULTILINE | re.DOTALL)
    return [(language, textwrap.dedent(text)) for language, text in found]


@dataclass(frozen=True)
class Example:
    page: str
    marker: str  # a text that only this block of the page has

    def text(self, values: Mapping[str, str] = {}) -> str:
        """`values` replaces what a reader would replace, such as an address."""
        matches = [text for _, text in blocks_of(self.page) if self.marker in text]
        if len(matches) != 1:
            raise Failure(f"{self.page} has {len(matches)} blocks with '{self.marker}'")
        pattern = "|".join(map(re.escape, sorted(values, key=len, reverse=True)))
        return re.sub(pattern, lambda match: values[match[0]], matches[0]) if values else matches[0]

    def lines(self, values: Mapping[str, str] = {}) -> list[str]:
        return self.text(values).splitlines()


def _in(page: str, marker: str) -> Example:
    return Example(f"docs/{page}.md", marker)


README_SERVICE = Example("README.md", "--check http")
README_INSTALL = Example("README.md", "quorate init")
README_COMMAND = Example("README.md", "amqp-publish")
README_QUERY = Example("README.md", "psql")

INIT = _in("installation", "--nodes alpha,beta,gamma")
INIT_WITH_ENGINES = _in("installation", "--management")
SHUTDOWN_ORDER = _in("installation", "resource-agents-deps")
INSPECT_ENGINES = _in("installation", "patronictl")
SIGN = _in("installation", "--key")
APT = _in("installation", "sources.list")
DNF = _in("installation", "gpgcheck")

FILL_DISK = _in("guide-daemon", "mkfs")
ADD_DATABASE = _in("guide-daemon", "service add db")
DUMP_GUEST = _in("guide-vm", "dumpxml")
ADD_GUEST = _in("guide-vm", "service add")
DRBD_HANDLERS = _in("clones", "fence-peer")
IMPORT = _in("migration", "import pacemaker")

ADD_DAEMON = _in("daemons", "--unit nginx")
ADD_PROJECT = _in("daemons", "--compose")
ADD_CONTAINER = _in("daemons", "image=")
ADD_CHECK = _in("recovery", "check http=")
ADD_RESOURCES = _in("configuration", "resource add")
APPLY = _in("configuration", "config apply")
ADD_DOMAIN = _in("placement", "domain add")
ADD_DEVICES = _in("fencing", "device add")
ADD_ALERT = _in("monitoring", "alert add")
WEBHOOK_BODY = _in("monitoring", '"severity"')
DIAGNOSE = _in("runbooks", "quorate why")
TOKENS = _in("security", "token add")
PATCH = _in("maintenance", "quorate roll")
REBOOT = _in("maintenance", "quorate drain")
RESTART_ALL = _in("upgrading", "quorate roll")

RESTORE = _in("backup", "quorate restore")
REPLACE = _in("backup", "join --replace")
AS_POSTGRES = _in("backup", "as_postgres='runuser")
DUMP_DATABASE = _in("backup", "pg_dumpall")
RESTORE_DATABASE = _in("backup", "pg_restore")

CREDENTIALS = _in("automation", "token add")
HTTP_COMMAND = _in("automation", "curl")
AMQP_COMMAND = _in("automation", "amqp-publish")
AMQP_RESPONSE = _in("automation", "isRefused")
PSQL = _in("queries", "psql")
SQL_QUERIES = tuple(_in("queries", marker) for marker in ("since FROM quorate.services ORDER", "health IN", "state IN", "from_state"))
HTTP_QUERIES = _in("queries", "curl")
BUS_QUERY = _in("queries", "QueryAsync")
ADD_READER = _in("queries", "CREATE ROLE")
RESERVE_LOCKS = _in("queries", "advisory")

ADD_PACKAGE = _in("masstransit", "scripts/pack")
BUS_CREDENTIALS = _in("masstransit", "broker credentials")
CONNECT = _in("masstransit", "UsingQuorate")
BUS_COMMAND = _in("masstransit", "RelocateService")
CREATE_CLIENTS = _in("masstransit", "QuorateHttpClient")
USE_CLIENT = _in("masstransit", "RelocateAsync")

INSTALL_COLLECTION = _in("ansible", "ansible-galaxy")
INVENTORY = _in("ansible", "[quorate]")
PLAYBOOK = _in("ansible", "hosts: quorate")
TEMPLATE = _in("ansible", "<cluster ")

HAND_PROGRAMS = _in("manual-installation", "./quorate_*.deb")
HAND_ENGINES = _in("manual-installation", "CREATE ROLE")
HAND_SECRETS = _in("manual-installation", "broker users")
HAND_COPY = _in("manual-installation", "chmod 600")
HAND_START = _in("manual-installation", "systemctl enable")
HAND_CLIENT = _in("manual-installation", "export ")
HAND_DATABASES = _in("manual-installation", "Host=db1")
HAND_BROKERS = _in("manual-installation", "Quorate__BusNodes")
HAND_TLS = _in("manual-installation", "Kestrel")

HOST_COMMAND = _in("containers", "printf")
HOST_INIT = {3: _in("containers", "alpha,beta,gamma"), 2: _in("containers", "alpha,beta\n")}
HOST_WITNESS = _in("containers", "join --witness")
HOST_UPGRADE = _in("containers", " upgrade")
