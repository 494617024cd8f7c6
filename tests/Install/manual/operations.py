"""The manual's examples for an operator's work on a running cluster."""

import json
import shutil

import examples
from alert_story import MAIL_SERVER
from layout import SHARED, SHARED_MOUNT
from manual.reader import OUTSIDE, Reader
from shell import check, wait
from story import Stage

ROLL_SECONDS_MAX = 900
WEBHOOK = f"""echo 'HTTP/1.1 204 No Content\n' | busybox nc -l -p 8099 >{SHARED_MOUNT}/webhook"""
OUTLETS = ".1.3.6.1.4.1.318.1.1.12.3.5.1.1"  # of APC's rack PDUs
# OpenIPMI's simulator is the BMC, and net-snmp the PDU. Both report that the power is on, and switch nothing.
DEVICES = f"""
cd /tmp; printf '#!/bin/sh\\necho power:1\\n' >power; chmod +x power
cat >lan.conf <<END
name "bmc"
set_working_mc 0x20
startlan 1
addr {OUTSIDE} 623
priv_limit admin
allowed_auths_admin md5
guid a123456789abcdefa123456789abcdef
endlan
chassis_control "/tmp/power"
user 2 true "admin" "planted" admin 10 md5
END
printf '%s\\n' 'mc_setbmc 0x20' 'mc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02' 'mc_enable 0x20' >bmc.emu
printf '%s\\n' 'rwcommunity planted' 'sysObjectID .1.3.6.1.4.1.318.1.3.4.5' 'override {OUTLETS}.2.1 octet_str alpha' \\
  'override {OUTLETS}.2.2 octet_str beta' 'override {OUTLETS}.4.1 integer 1' 'override {OUTLETS}.4.2 integer 1' >snmpd.conf
snmpd -C -c snmpd.conf udp:{OUTSIDE}:161
ipmi_sim -c lan.conf -f bmc.emu -s /tmp -n
"""


def settings(stage: Stage) -> None:
    reader = Reader(stage.bed)
    alpha = reader.alpha
    check("the engines respond", "Sync Standby" in reader.type(examples.INSPECT_ENGINES))
    check("the token is listed", "oncall" in reader.type(examples.TOKENS))
    alpha.check("it is revoked", "quorate token list | grep 'oncall .* revoked'")
    reader.type(examples.DUMP_DATABASE, before=examples.AS_POSTGRES.lines()[2])
    alpha.check("the dumps are complete", "cd; pg_restore --list quorate.dump | grep -c 'TABLE DATA'; grep quorate_reader roles.sql")
    shutil.rmtree(SHARED / "mail", ignore_errors=True)
    with reader.outside(f"{MAIL_SERVER} &\n{WEBHOOK} &\n{DEVICES}"):
        alpha.wait("the mail server listens", f"true </dev/tcp/{OUTSIDE}/25")
        reader.type(examples.ADD_ALERT)
        check("the mail has arrived", any("ops@example.com" in file.read_text() for file in SHARED.glob("mail/new/*")))
        alpha.run(f"quorate alert add hook --webhook http://{OUTSIDE}:8099/; quorate alert test hook; quorate alert remove hook")
        wait("the webhook has its body", lambda: (SHARED / "webhook").read_text().endswith("}"), 10)
        body = json.loads((SHARED / "webhook").read_text().partition("\n\n")[2])
        shown = json.loads(examples.WEBHOOK_BODY.text()).keys()
        check("it has the fields that the manual shows, except an incident's", shown ^ body.keys() <= {"code", "incident"}, body)
        reader.type(examples.ADD_DEVICES, before="echo planted >/root/community; exec <<<planted")
        alpha.run("quorate alert remove ops; quorate device remove pdu --force; quorate device remove ipmi-alpha --force")


def restarts(stage: Stage) -> None:
    reader = Reader(stage.bed)
    alpha, beta = reader.alpha, reader.beta
    alpha.run("quorate service add web autostart=0; quorate enable web --node alpha")
    reader.await_doctor()
    boots = alpha.machine.boots
    alpha.machine.expect_reboot()
    # As in an operator's shell, the next line also runs if the reboot has closed the connection of ssh.
    beta.run(f"set +e\n{examples.REBOOT.text()}")
    check("alpha has rebooted, and has its service back", (alpha.machine.boots - 1, reader.owner("web").name) == (boots, "alpha"))

    reader.await_doctor()
    reader.type(examples.RESTART_ALL)
    reader.await_doctor()
    before = [console.machine.boots for console in reader.consoles]
    stage.bed.on_each(lambda machine: machine.expect_reboot())
    alpha.machine.attempt(examples.PATCH.text(), seconds=ROLL_SECONDS_MAX)  # ends when alpha reboots
    wait("the roll is complete", lambda: beta.machine.succeeds("""quorate roll status --json | jq -e '.state == "completed"'"""),
         ROLL_SECONDS_MAX)
    check("each machine has rebooted once", [console.machine.boots - 1 for console in reader.consoles] == before)
    alpha.run("quorate wait web --node alpha")
    reader.remove("web")
