"""Finds the program kondctl."""

import functools
import os
import re
import shutil
import signal
import subprocess
import sys
from pathlib import Path

from ._errors import NotInstalled

HOW_TO_INSTALL = (
    "install Konductor's wheel, which contains kondctl, or put kondctl into PATH, or set KONDCTL to its path "
    "(docs/install.md#python-package in Konductor's repository)"
)
WHAT_IT_NEEDS = (
    "kondctl needs glibc 2.34 and OpenSSL 3, which Alpine and older distributions lack; "
    "add /konductor to such an image (docs/use/any-image.md in Konductor's repository)"
)

_OLDEST_RELEASE = (0, 7)  # one minor version before that of this package
_FIRST_WITH_OUTCOMES = (0, 8)
_BUNDLE = Path(__file__).resolve().parent / "_bundle"
_FOR_ANY_IMAGE = Path("/konductor/bin/kondctl")


def find_program() -> list[str]:
    """The first words of each command line."""
    if sys.platform != "linux":
        raise NotInstalled(
            f"kondctl runs only on Linux, and this is {sys.platform}; "
            "run the program in a container, or use kondctl.testing in tests"
        )
    if named := os.environ.get("KONDCTL"):
        return [named]
    return _installed()


def find_version_problem(program: str) -> str | None:
    if not (version := _version_before(_OLDEST_RELEASE, program)):
        return None
    major, minor = _OLDEST_RELEASE
    return f"{program} has the version {version}, and this package needs kondctl {major}.{minor}.0 or later: {HOW_TO_INSTALL}"


def takes_outcomes(program: str) -> bool:
    """Whether the program has the flag --reports-outcome and the end `failed`. The first call starts the program."""
    return not _version_before(_FIRST_WITH_OUTCOMES, program)


def run_bundled() -> None:
    """The command `kondctl` that the wheel installs."""
    for ignored_by_python in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(ignored_by_python, signal.SIG_DFL)
    program, *flags = _installed()
    words = sys.argv[1:]
    # The shell's completion needs its word first.
    before = 0 if words[:1] != ["__complete"] else 2 if words[1:2] == ["--"] else 1
    try:
        os.execv(program, [program, *words[:before], *flags, *words[before:]])
    except OSError as error:
        sys.exit(f"kondctl: cannot start {program}: {error.strerror}; {WHAT_IT_NEEDS}")


def _installed() -> list[str]:
    """The wheel's own program comes first, because it is of this release."""
    own, for_any_image = str(_BUNDLE / "bin/kondctl"), shutil.which(str(_FOR_ANY_IMAGE))
    if not _BUNDLE.is_dir():
        if found := shutil.which("kondctl") or for_any_image:
            return [found]
        raise NotInstalled(f"there is no kondctl in PATH: {HOW_TO_INSTALL}")
    if for_any_image and not _printed_version(own):
        return [for_any_image]
    # A user who can write to these plugins can also write to this file, so their check would protect nothing.
    return [own, f"--trust-plugin-dir={_BUNDLE / 'lib/konductor/1'}"]


def _version_before(release: tuple[int, int], program: str) -> str | None:
    """Returns the program's version if that is known, and is older than `release`."""
    found = re.match(r"kondctl ((\d+)\.(\d+)\S*)", _printed_version(program))
    return found[1] if found and (int(found[2]), int(found[3])) < release else None


@functools.cache
def _printed_version(program: str) -> str:
    """Empty if the program does not run, as in an image without its libraries. A program that ignores SIGCHLD gets no exit code."""
    try:
        done = subprocess.run([program, "--version"], stdin=subprocess.DEVNULL, capture_output=True, timeout=5, check=False)
    except (OSError, subprocess.TimeoutExpired):
        return ""
    return done.stdout.decode(errors="replace")
