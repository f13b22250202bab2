"""What packages, images and releases say of the project."""

import os
import re
import shutil
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def version() -> str:
    return re.findall(r"^project\(konductor VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text(), re.MULTILINE)[0]


def time_of_the_commit() -> int:
    """In seconds since 1970. It is 0 without git or a git history."""
    if given := os.environ.get("SOURCE_DATE_EPOCH"):
        return int(given)
    if not shutil.which("git"):
        return 0
    git = subprocess.run(["git", "log", "-1", "--format=%ct"], cwd=ROOT, check=False, capture_output=True, text=True)
    return int(git.stdout or 0)
