"""Stories with a libvirt guest."""

from xml.etree import ElementTree

import examples
from guest import Guest
from guests.cluster import Cluster
from shell import check, parallel, wait

TINY_GUEST = """<domain type="qemu">
  <name>tiny</name>
  <memory unit="MiB">16</memory><os><type arch="x86_64">hvm</type></os><devices>
  <disk type="file"><source file="/var/tmp/tiny.img"/><target dev="hda"/><driver type="raw" cache="none"/><shareable/></disk>
  <controller type="usb" model="none"/><memballoon model="none"/>
</devices></domain>"""
# rdtsc; mov [0x500], eax; sti; again: hlt; inc dword [0x504]; jmp again. The first word identifies the boot, the second counts ticks.
BOOT_SECTOR = bytes.fromhex("0f31 66a30005 fb f4 66ff060405 ebf8").ljust(510, b"\0") + b"\x55\xaa"
# libvirt refuses to migrate a guest with a local disk. Both nodes have a copy, and the guest never writes to it.
DEFINITION = """<vm name="tiny" domain="guests" autostart="{autostart}" path="/etc/guests" migrate_options="--unsafe">
    <action name="stop" timeout="20"/><action name="status" depth="*" interval="10"/></vm>"""
CIB = """<cib><configuration><nodes><node id="1" uname="alpha"/><node id="2" uname="beta"/></nodes><resources>
  <primitive id="moved" class="ocf" provider="heartbeat" type="VirtualDomain">
    <instance_attributes><nvpair name="config" value="/etc/guests/tiny.xml"/><nvpair name="migration_transport" value="ssh"/>
      <nvpair name="migrate_options" value="--unsafe"/></instance_attributes>
    <meta_attributes><nvpair name="allow-migrate" value="true"/></meta_attributes>
    <operations><op name="monitor" interval="10s"/><op name="stop" timeout="20s"/><op name="migrate_to" timeout="200s"/></operations>
  </primitive></resources></configuration></cib>"""


def prepare(node: Guest) -> None:
    node.write("/etc/guests/tiny.xml", TINY_GUEST)
    escaped = "".join(f"\\x{byte:02x}" for byte in BOOT_SECTOR)
    node.run(f"rm -f /var/tmp/tiny.img; printf '{escaped}' >/var/tmp/tiny.img; truncate -s 1M /var/tmp/tiny.img")
    node.run("systemctl enable --now ssh; virsh domcapabilities --virttype qemu; sync")


def memory(node: Guest) -> list[int]:
    return [int(word, 16) for word in node.run("virsh qemu-monitor-command tiny --hmp 'xp /2wx 0x500'").split()[1:]]


def await_boot(node: Guest) -> int:
    wait("the guest has booted", lambda: all(memory(node)))
    return memory(node)[0]


def check_only_copy(cluster: Cluster, owner: Guest, boot: int) -> None:
    found, ticks = memory(owner)
    check("the guest has kept its memory", found == boot)
    wait(f"the guest executes on {owner.name}", lambda: memory(owner)[1] > ticks)
    for node in cluster.guests:
        if node is not owner:
            check(f"{node.name} runs no guest", not node.run("virsh list --name"))


def libvirt(cluster: Cluster) -> None:
    """A libvirt guest migrates over SSH without restarting."""
    alpha, beta = cluster.guests
    parallel(cluster.guests, prepare)
    cluster.configure(DEFINITION.format(autostart=0))
    cluster.command("enable", "vm:tiny", alpha)
    boot = await_boot(alpha)
    cluster.command("migrate", "vm:tiny", beta)
    check_only_copy(cluster, beta, boot)
    cluster.command("disable", "vm:tiny")
    check("beta runs no guest", not beta.run("virsh list --name"))


def vmguide(cluster: Cluster) -> None:
    """The commands of docs/guide-vm.md adopt a running guest, and drill it."""
    alpha, beta = cluster.guests
    parallel(cluster.guests, prepare)
    cluster.configure("")
    alpha.type("virsh create /etc/guests/tiny.xml")
    boot = await_boot(alpha)
    alpha.type(examples.DUMP_GUEST.text({"erp": "tiny"}))
    beta.write("/etc/guests/tiny.xml", alpha.run("cat /etc/guests/tiny.xml"))
    values = {"erp": "tiny", "path=": "domain=guests migrate_options=--unsafe path="}
    check("the drill visits beta", "beta" in cluster.server.type(examples.ADD_GUEST.text(values), 3 * cluster.wait_seconds))
    check_only_copy(cluster, alpha, boot)
    cluster.server.type("quorate service remove vm:tiny")
    check_only_copy(cluster, alpha, boot)
    alpha.run("virsh destroy tiny")


def adoption(cluster: Cluster) -> None:
    """A guest that was booted or migrated by hand is adopted, and a drain whose migration fails leaves it running."""
    alpha, beta = cluster.guests
    parallel(cluster.guests, prepare)
    beta.type("virsh create /etc/guests/tiny.xml")
    boot = await_boot(beta)
    cluster.configure(DEFINITION.format(autostart=1))
    cluster.await_service("vm:tiny", beta)
    check_only_copy(cluster, beta, boot)

    beta.type("virsh migrate --live --unsafe tiny qemu+ssh://alpha/system")
    cluster.await_service("vm:tiny", alpha)
    check_only_copy(cluster, alpha, boot)

    beta.type("systemctl stop ssh")
    try:
        result = cluster.server.attempt("quorate drain alpha --wait 150 2>&1", seconds=cluster.wait_seconds)
        check("the drain fails and names the guest", result.returncode and "vm:tiny" in result.stdout, result)
        check_only_copy(cluster, alpha, boot)
    finally:
        cluster.server.type("quorate undrain alpha")
        beta.type("systemctl start ssh")

    beta.type("virsh create /etc/guests/tiny.xml")
    result = cluster.server.attempt("quorate doctor")
    check("doctor reports the stray copy", result.returncode and "vm:tiny also runs on beta" in result.stdout, result)
    beta.type("virsh destroy tiny")
    cluster.command("disable", "vm:tiny")
    check("alpha runs no guest", not alpha.run("virsh list --name"))


def imported(cluster: Cluster) -> None:
    """A guest that VirtualDomain has started is imported and adopted, reports its size, and migrates live."""
    alpha, beta = cluster.guests
    parallel(cluster.guests, prepare)
    beta.type("env OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=moved OCF_RESKEY_config=/etc/guests/tiny.xml "
              "/usr/lib/ocf/resource.d/heartbeat/VirtualDomain start")
    boot = await_boot(beta)
    cluster.server.write("/root/cib.xml", CIB)
    [guest] = ElementTree.fromstring(cluster.server.run("quorate import pacemaker /root/cib.xml 2>/dev/null || test $? = 1")).iter("vm")
    guest.attrib |= {"uses": "libvirt", "domain": "guests"}
    cluster.configure(ElementTree.tostring(guest, encoding="unicode"))
    cluster.await_service("vm:moved", beta)
    check_only_copy(cluster, beta, boot)
    wait("its size is known", lambda: "cpu=1 memory=16" in cluster.server.run("quorate attributes"))
    cluster.command("migrate", "vm:moved", alpha)
    check_only_copy(cluster, alpha, boot)
    cluster.command("disable", "vm:moved")
    cluster.command("enable", "vm:moved", beta)
    await_boot(beta)
    cluster.command("disable", "vm:moved")
