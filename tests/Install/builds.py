"""Identifies a build by the content of the checkout, whether or not it is committed."""

import hashlib
import os
from pathlib import Path

from shell import ROOT, run

DOCUMENTS = ("*.md", "docs")
TESTS = ("tests", "bench", "test", ".ci", "scripts/test-*", "scripts/lint")


def build_id(root: Path = ROOT, ignored: tuple[str, ...] = DOCUMENTS) -> str:
    listing = run("git", "-C", root, "ls-files", "-z", "--cached", "--others", "--exclude-standard", *(f":!{path}" for path in ignored))
    digest = hashlib.sha256()
    for name in sorted(set(listing.split("\0"))):
        path = root / name
        if path.is_symlink() or path.is_file():
            content = os.fsencode(path.readlink()) if path.is_symlink() else path.read_bytes()
            digest.update(f"{name}\0{path.lstat().st_mode & 0o100}\0{len(content)}\0".encode() + content)
    return digest.hexdigest()[:12]


def product_id() -> str:
    """Does not change with the tests, so that they need no new package."""
    return build_id(ignored=DOCUMENTS + TESTS)
