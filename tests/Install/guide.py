"""Runs the blocks of a guide in docs/ as they are written."""

import re
from collections.abc import Callable, Sequence
from pathlib import Path

from shell import say

DOCS = Path(__file__).resolve().parents[2] / "docs"


def _machines(place: str, names: Sequence[str]) -> Sequence[str]:
    """Those on which a block runs. A guide for several layouts needs the names of all."""
    general = {"every machine": names, "every other machine": names[1:], "alpha, with two machines": names[:1] if len(names) == 2 else []}
    place = place.removeprefix("on ")
    return general[place] if names and place in general else place.split(" and ")


def follow(page: str, values: str, run: Callable[[str, str], str], cut_power: Callable[[str], None], names: Sequence[str] = ()) -> str:
    """Returns all output. `values` overrides the reader's values, and `run` takes a machine's name and a script."""
    shell, output = "cd; export DEBIAN_FRONTEND=noninteractive\n", ""
    for place, script in re.findall(r"^```sh\n# (.*?)\n(.*?)^```", (DOCS / page).read_text(), re.MULTILINE | re.DOTALL):
        if place == "your values":
            shell += f"{script}{values}\n"
        elif victim := re.match(r"cut the power of (\w+)", place):
            cut_power(victim[1])
        else:
            token = "".join(re.findall(r"quorate join (\S{40,})", output)[-1:])
            for name in _machines(place, names):
                say(f"--- {page}, on {name}:\n{script}")
                # A reader needs longer for the next step than the kernel needs to write the files.
                say(text := run(name, f"{shell}TOKEN={token}\n{script}sync --file-system /etc /var/lib"))
                output += text
            shell += "".join(re.findall(r"^\w+\(\) \{.*\n", script, re.MULTILINE))
    return output
