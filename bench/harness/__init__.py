"""Shared parts of the cluster benchmarks. The installed layout uses the modules of tests/Install."""

import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "tests/Install"))
