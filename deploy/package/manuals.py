"""Writes man pages and bash completion from the programs' own help. Usage: manuals.py PROGRAMS SHARE VERSION TOOL..."""

import gzip
import re
import subprocess
import sys
import textwrap
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

HELP_SECONDS_MAX = 60
TEXTS = ("Description", "Usage", "Examples")
PARAMETERS = ("Arguments", "Options")
COMPLETION = """# bash completion for quorate(8), generated from its help.
_quorate() {
  local -A commands=(%s
  ) options=(%s
  )
  local path=quorate word current=${COMP_WORDS[COMP_CWORD]}
  for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    if [[ -n $word && " ${commands[$path]} " == *" $word "* ]]; then path+=-$word; fi
  done
  if [[ $current == -* ]]; then word=${options[$path]}; else word=${commands[$path]}; fi
  mapfile -t COMPREPLY < <(compgen -W "$word" -- "$current")
}
complete -o default -F _quorate quorate
"""


@dataclass
class Help:
    """The help of one command, by section."""

    name: str
    sections: dict[str, str]

    def entries(self, section: str) -> list[tuple[str, str]]:
        """The terms of a two-column section, each with its description."""
        rows = re.split(r"^  (?=\S)", self.sections.get(section, ""), flags=re.M)[1:]
        return [(term.strip(), " ".join(text.split())) for term, _, text in (row.partition("  ") for row in rows)]

    def commands(self) -> dict[str, str]:
        """The overview has a section for each task. The example at its end has no second column."""
        lists = [section for section in self.sections if section not in TEXTS + PARAMETERS]
        return {term.split()[0].rstrip(","): text for section in lists for term, text in self.entries(section) if text}

    def options(self) -> list[str]:
        return [option for term, _ in self.entries("Options") for option in re.findall(r"--[\w-]+", term)]


def output_of(program: Path, *arguments: str) -> str:
    """rgmanager's tools print their usage to either stream, with any exit status."""
    return subprocess.run([program, *arguments], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, timeout=HELP_SECONDS_MAX, check=False).stdout


def walk(program: Path, words: list[str], tools: list[str]) -> Iterator[Help]:
    text = output_of(program, *words, "--help")
    parts = re.split(r"^([A-Z].*):\n", text, flags=re.M)
    page = Help("-".join(["quorate", *words]), dict(zip(parts[1::2], parts[2::2])))
    if "Usage" not in page.sections:
        sys.exit(f"manuals: quorate {' '.join(words)} --help printed no usage:\n{text}")
    yield page
    for command in page.commands():
        if command not in tools:
            yield from walk(program, [*words, command], tools)


def roff(text: str) -> str:
    return "\n".join("\\&" + line.replace("\\", "\\e").replace("-", "\\-") for line in text.strip().splitlines())


def verbatim(text: str) -> str:
    return roff(textwrap.dedent(text))


def body_of(page: Help) -> str:
    lines = [".SH SYNOPSIS", ".nf", verbatim(page.sections["Usage"]), ".fi", ".SH DESCRIPTION"]
    lines += [f".PP\n{roff(line)}" for line in page.sections["Description"].splitlines() if line.strip()]
    for section in (section for section in page.sections if section not in TEXTS):
        lines += [f".SH {section.upper()}", *(f".TP\n.B\n{roff(term)}\n{roff(text)}" for term, text in page.entries(section))]
    if examples := page.sections.get("Examples"):
        lines += [".SH EXAMPLES", ".nf", verbatim(examples), ".fi"]
    return "\n".join(lines)


def write_page(share: Path, version: str, name: str, description: str, body: str) -> None:
    summary = re.split(r"\.(?:\s|$)", description.strip())[0]
    text = (f'.TH {name.upper()} 8 "" "Quorate {version}"\n.SH NAME\n{name} \\- {roff(summary)}\n{body}\n'
            ".SH SEE ALSO\nquorate(8), quorate\\-COMMAND(8), /usr/share/doc/quorate\n")
    (share / f"man/man8/{name}.8.gz").write_bytes(gzip.compress(text.encode(), mtime=0))


def main(programs: Path, share: Path, version: str, tools: list[str]) -> None:
    pages = list(walk(programs / "quorate", [], tools))
    for page in pages:
        write_page(share, version, page.name, page.sections["Description"], body_of(page))
    for tool in tools:
        usage = output_of(programs / "quorate", tool, "-h")
        write_page(share, version, tool, pages[0].commands()[tool], f".SH SYNOPSIS\n.nf\n{roff(usage)}\n.fi")
    commands = "".join(f"\n    [{page.name}]='{' '.join(page.commands())}'" for page in pages)
    options = "".join(f"\n    [{page.name}]='{' '.join(page.options())}'" for page in pages)
    (share / "bash-completion/completions/quorate").write_text(COMPLETION % (commands, options))


if __name__ == "__main__":
    main(Path(sys.argv[1]), Path(sys.argv[2]), sys.argv[3], sys.argv[4:])
