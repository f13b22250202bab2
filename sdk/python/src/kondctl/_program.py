"""Finds the program kondctl."""

import os
import shutil
import sys
from pathlib import Path

from ._errors import NotInstalled

HOW_TO_INSTALL = (
    "install Konductor's wheel, which contains kondctl, or put kondctl into PATH, or set KONDCTL to its path "
    "(docs/install.md#python-package in Konductor's repository)"
)
WHAT_IT_NEEDS = "kondctl needs glibc 2.34 and OpenSSL 3, which Alpine and older distributions lack"

_BUNDLE = Path(__file__).resolve().parent / "_bundle"


def find_program() -> list[str]:
    """The first words of each command line."""
    if sys.platform != "linux":
        raise NotInstalled(
            f"kondctl runs only on Linux, and this is {sys.platform}; "
            "run the program in a container, or use kondctl.testing in tests"
        )
    if named := os.environ.get("KONDCTL"):
        return [named]
    if _BUNDLE.is_dir():
        # A user who can write to these plugins can also write to this file, so their check would protect nothing.
        return [str(_BUNDLE / "bin/kondctl"), f"--trust-plugin-dir={_BUNDLE / 'lib/konductor/1'}"]
    if found := shutil.which("kondctl"):
        return [found]
    raise NotInstalled(f"there is no kondctl in PATH: {HOW_TO_INSTALL}")
