"""The check that the packages run before they replace any file."""

import subprocess
import tempfile
import unittest
from pathlib import Path

SCRIPT = Path(__file__).parents[3] / "deploy/package/check-processor"


def check(cpuinfo):
    with tempfile.NamedTemporaryFile("w") as file:
        file.write(cpuinfo)
        file.flush()
        script = SCRIPT.read_text().replace("/proc/cpuinfo", file.name)
        return subprocess.run(["sh", "-c", script], capture_output=True, text=True, check=False, timeout=60)


class ProcessorCheck(unittest.TestCase):
    def test_the_default_model_of_qemu_is_refused(self):
        result = check("processor\t: 0\nflags\t\t: fpu sse sse2 lm pni cx16 hypervisor lahf_lm\n")
        self.assertEqual(1, result.returncode)
        self.assertIn("lacks popcnt", result.stderr)

    def test_x86_64_v2_is_accepted(self):
        self.assertEqual(0, check("flags\t\t: fpu sse sse2 pni ssse3 cx16 sse4_1 sse4_2 popcnt lahf_lm\n").returncode)

    def test_another_architecture_is_accepted(self):
        self.assertEqual(0, check("processor\t: 0\nFeatures\t: fp asimd evtstrm crc32\n").returncode)
