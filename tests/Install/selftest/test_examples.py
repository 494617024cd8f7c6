"""Each example of the README and the manual belongs to a test."""

import re
import unittest

import examples
from shell import ROOT

PAGES = ["README.md", *(f"docs/{page.name}" for page in sorted((ROOT / "docs").glob("*.md")))]
# The unit tests generate the reference and read the XML. The end-to-end tests follow the tutorial's console. A text is output.
OTHER_PAGES = ("docs/cli-reference.md",)
OTHER_LANGUAGES = ("xml", "console", "text")
NOT_RUN = (
    "./quorate demo",  # the tests themselves
    "docker pull rabbitmq",  # needs a registry
)


def declared():
    for name, value in vars(examples).items():
        members = value.values() if isinstance(value, dict) else value if isinstance(value, tuple) else [value]
        yield from ((name, member) for member in members if name.isupper() and isinstance(member, examples.Example))


def text_of(directory, pattern):
    return "\n".join(file.read_text() for file in (ROOT / directory).glob(pattern))


class Examples(unittest.TestCase):
    def test_a_story_uses_each_that_is_declared(self):
        used = set(re.findall(r"examples\.([A-Z_]+)", text_of("tests/Install", "**/*.py")))

        self.assertEqual(set(), {name for name, _ in declared()} - used)

    def test_each_block_is_run(self):
        run = {(example.page, example.text()) for _, example in declared()}
        pasted = re.findall(r'PasteAsync\("(.*?)", "(.*?)"', text_of("tests/Containers", "*.cs"))
        stories = text_of("tests/Install", "*_stor*.py") + text_of("tests/Install/guests", "*.py")
        followed = {f"docs/{page}" for page in re.findall(r'follow\(\s*(?:testbed, )?"(\S+\.md)"', stories)}

        def is_run(page, language, text):
            return ((page, text) in run or text.startswith(NOT_RUN) or language in OTHER_LANGUAGES
                    or (page in followed and language == "sh" and re.match("# (on|your values|cut the power)", text))
                    or any(page == other and text.startswith(beginning) for other, beginning in pasted))

        blocks = [(page, *block) for page in PAGES if page not in OTHER_PAGES for block in examples.blocks_of(page)]
        self.assertEqual([], [block for block in blocks if not is_run(*block)])
