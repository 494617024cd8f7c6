"""Identifies the product, and the build that a story tests, by the content of the checkout, whether or not it is committed."""

import functools
import hashlib
import os
from collections.abc import Iterable
from pathlib import Path

from shell import ROOT, run
from sources import LAB, RUNNER

NOT_PRODUCT = ("*.md", "docs", "tests", "bench", ".ci", "scripts/lint", *LAB, *RUNNER)


def product_id(root: Path = ROOT) -> str:
    """Does not change with the tests, so that they need no new package."""
    return _content_id(root, (f":!{path}" for path in NOT_PRODUCT))


def build_ids(sources: dict[str, tuple[str, ...]], root: Path = ROOT) -> dict[str, str]:
    """Takes the source files of each story. Its id changes with the product and with these files, and with nothing else."""
    product, own_id = product_id(root), functools.cache(lambda paths: _content_id(root, paths))
    return {story: f"{product}-{own_id(paths)[:6]}" for story, paths in sources.items()}


def _content_id(root: Path, pathspecs: Iterable[str]) -> str:
    listing = run("git", "-C", root, "ls-files", "-z", "--cached", "--others", "--exclude-standard", *pathspecs)
    digest = hashlib.sha256()
    for name in sorted(set(listing.split("\0"))):
        path = root / name
        if path.is_symlink() or path.is_file():
            content = os.fsencode(path.readlink()) if path.is_symlink() else path.read_bytes()
            digest.update(f"{name}\0{path.lstat().st_mode & 0o100}\0{len(content)}\0".encode() + content)
    return digest.hexdigest()[:12]
