"""A real Pacemaker cluster on the test's machines, for the stories, the comparison of clones and the benchmarks."""

from collections.abc import Mapping, Sequence
from xml.etree import ElementTree

from clone_setup import INTERVALS, SITE_ADDRESS, UPLINK_ADDRESS, Replicated
from layout import FENCE_ADDRESS, FENCE_PORT
from machine import Machine
from shell import wait


def pairs(kind: str, owner: str, values: dict[str, object]) -> str:
    items = "".join(f'<nvpair id="{owner}-{name}" name="{name}" value="{value}"/>' for name, value in values.items())
    return f'<{kind} id="{owner}-{kind}">{items}</{kind}>'


def primitive(name: str, agent: str, parameters: dict[str, object], checks: Sequence[tuple[str, str]] = (("5s", ""),)) -> str:
    kind, *provider, program = agent.split(":")
    operations = "".join(
        f'<op id="{name}-check-{interval}" name="monitor" interval="{interval}"' + (f' role="{role}"/>' if role else "/>")
        for interval, role in checks
    )
    origin = "".join(f' provider="{word}"' for word in provider)
    return (f'<primitive id="{name}" class="{kind}"{origin} type="{program}">'
            f"{pairs('instance_attributes', name, parameters)}<operations>{operations}</operations></primitive>")


def address(name: str, value: str) -> str:
    return primitive(name, "ocf:heartbeat:IPaddr2", {"ip": value, "cidr_netmask": 24})


def replicated(database: Replicated) -> tuple[str, str]:
    """The resources and the constraints of a promotable clone with an address on its primary."""
    name, floating, stops_last = database.client.clone, database.client.address, database.replicates_through_address
    checks = [(interval, role) for role, interval in INTERVALS.items()]
    instance = primitive(database.resource, f"ocf:heartbeat:{database.agent}", database.parameters, checks)
    order = f'<rsc_order first="{name}" then="{name}-ip" symmetrical="{str(not stops_last).lower()}"'
    return (
        f'<clone id="{name}">{pairs("meta_attributes", name, {"promotable": "true", "notify": "true"})}{instance}</clone>'
        + address(f"{name}-ip", floating),
        f'<rsc_colocation id="{name}-with" rsc="{name}-ip" with-rsc="{name}" with-rsc-role="Promoted" score="INFINITY"/>'
        f'{order} id="{name}-up" first-action="promote" then-action="start"/>'
        + (f'{order} id="{name}-down" first-action="demote" then-action="stop"/>' if stops_last else ""),
    )


DEFAULTS = f"""<rsc_defaults>{pairs("meta_attributes", "defaults", {"resource-stickiness": 100})}</rsc_defaults>
    <op_defaults>{pairs("meta_attributes", "operations", {"timeout": "60s"})}</op_defaults>"""
SITE = (
    '<clone id="uplink">' + primitive("ping", "ocf:pacemaker:ping", {"host_list": UPLINK_ADDRESS, "attempts": 1}) + "</clone>"
    + '<group id="site">' + address("site-ip", SITE_ADDRESS) + primitive("nginx", "ocf:heartbeat:nginx", {}) + "</group>"
    + primitive("marker", "ocf:heartbeat:Dummy", {}),
    '<rsc_location id="site-home" rsc="site" node="beta" score="50"/>'
    '<rsc_location id="marker-home" rsc="marker" node="alpha" score="50"/>'
    '<rsc_location id="site-uplink" rsc="site"><rule id="no-uplink" score="-INFINITY" boolean-op="or">'
    '<expression id="unknown" attribute="pingd" operation="not_defined"/>'
    '<expression id="unreachable" attribute="pingd" operation="lt" value="1" type="integer"/></rule></rsc_location>',
)


def start(members: Mapping[str, Machine], token: int = 3000) -> None:
    """Starts it where it does not run, and waits for all nodes. The keys are the nodes' names, and become their host names."""
    for name, machine in members.items():
        machine.await_boot()
        _prepare(machine, members, token)
        machine.run(f"hostname {name}; systemctl start pacemaker")
    wait("Pacemaker's nodes are online", lambda: all(online(machine) == set(members) for machine in members.values()))


def _prepare(machine: Machine, members: Mapping[str, Machine], token: int) -> None:
    nodes = "".join(f"node {{\nname: {name}\nnodeid: {number}\nring0_addr: {member.address}\n}}\n"
                    for number, (name, member) in enumerate(members.items(), 1))
    machine.run("cat >/etc/corosync/corosync.conf", stdin=f"""totem {{
version: 2
cluster_name: shop
token: {token}
}}
system {{
move_to_root_cgroup: no
allow_knet_handle_fallback: yes
}}
quorum {{
provider: corosync_votequorum
two_node: {int(len(members) == 2)}
}}
nodelist {{
{nodes}}}
""")
    # Docker's default is too small for Corosync's buffers.
    machine.run("install -D /dev/stdin /etc/systemd/system/corosync.service.d/test.conf; systemctl daemon-reload",
                stdin="[Service]\nExecStartPre=/bin/mount -o remount,size=512m /dev/shm\n")


def power_switch(members: Sequence[Machine]) -> tuple[str, str]:
    return primitive("power", "stonith:fence_docker", {
        "ip": FENCE_ADDRESS, "ipport": FENCE_PORT, "ssl_insecure": 1, "pcmk_host_list": ",".join(member.name for member in members),
    }, [("60s", "")]), ""


def configure(machine: Machine, *parts: tuple[str, str], defaults: str = "") -> None:
    """Each part has resources and constraints. The load threshold is raised because the load average is that of all machines together."""
    machine.run("cibadmin --modify --scope configuration --allow-create --xml-pipe", stdin=f"""<configuration>
        <crm_config>{pairs("cluster_property_set", "options", {"load-threshold": "10000%"})}</crm_config>
        <resources>{"".join(part[0] for part in parts)}</resources>
        <constraints>{"".join(part[1] for part in parts)}</constraints>{defaults}</configuration>""")


def status(machine: Machine) -> ElementTree.Element:
    """Empty while Pacemaker does not respond."""
    result = machine.attempt("crm_mon --one-shot --inactive --output-as=xml")
    return ElementTree.fromstring(result.stdout if result.returncode == 0 else "<none/>")


def online(machine: Machine) -> set[str]:
    return {node.attrib["name"] for node in status(machine).iterfind("nodes/node[@online='true']")}


def owners(machine: Machine) -> dict[str, str | None]:
    """The node of each resource, under the name that Quorate would give it. None if it does not run."""
    root, found = status(machine), dict[str, str | None]()

    def node_of(resource: ElementTree.Element) -> str | None:
        node = resource.find("node")
        is_running = resource.get("failed") == "false" and resource.get("role") in ("Started", "Promoted", "Unpromoted")
        return node.get("name") if is_running and node is not None else None

    for resource in (*root.iterfind("resources/resource"), *root.iterfind("resources/group/resource")):
        if resource.get("id") != "power":  # stays stopped in maintenance mode
            found[f"service:{resource.get('id')}"] = node_of(resource)
    for clone in root.iterfind("resources/clone"):
        for number, instance in enumerate(clone):
            found[f"clone:{clone.get('id')}@{node_of(instance) or number}"] = node_of(instance)
        if clone.get("multi_state") == "true":
            found[f"primary:{clone.get('id')}"] = next(map(node_of, clone.iterfind("resource[@role='Promoted']")), None)
    return found
