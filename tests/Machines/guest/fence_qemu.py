#!/usr/bin/python3
"""A fence agent for QEMU's monitor. A guest is off when it has been reset and its processor has not started."""

import json
import socket
import sys
import time
from typing import Any

METADATA = """<resource-agent name="fence_qemu"><parameters>
<parameter name="ip"><content type="string"/></parameter><parameter name="ipport"><content type="integer"/></parameter>
<parameter name="delay"><content type="second"/></parameter>
</parameters><actions>
<action name="on"/><action name="off"/><action name="reboot"/><action name="status"/><action name="monitor"/><action name="metadata"/>
</actions></resource-agent>"""
COMMANDS: dict[str, list[str]] = {
    "on": ["cont"], "off": ["stop", "system_reset"], "reboot": ["system_reset", "cont"], "status": [], "monitor": [],
}


def execute(address: tuple[str, int], *commands: str) -> Any:
    """Returns the result of the last command."""
    with socket.create_connection(address, timeout=20) as connection, connection.makefile() as lines:
        for command in ("qmp_capabilities", *commands):
            connection.sendall(json.dumps({"execute": command}).encode())
            reply: Any = next((reply for reply in map(json.loads, lines) if reply.keys() & {"return", "error"}), {})
            if "return" not in reply:
                raise OSError(f"{command} failed: {reply}")
    return reply["return"]


def main() -> int:
    options = {"action": sys.argv[-1]} if sys.argv[1:] else dict(line.strip().split("=", 1) for line in sys.stdin if "=" in line)
    if options["action"] == "metadata":
        print(METADATA)
        return 0
    if options["action"] in ("off", "reboot"):
        time.sleep(float(options.get("delay", 0)))
    state = execute((options["ip"], int(options["ipport"])), *COMMANDS[options["action"]], "query-status")
    return 2 if options["action"] == "status" and state["status"] == "prelaunch" else 0


if __name__ == "__main__":
    sys.exit(main())
