"""What lets a scanner name the packages in an image: os-release, and dpkg's record of each package that the image has files of."""

import shutil
import subprocess
from collections.abc import Iterable
from pathlib import Path

from system_files import ARCHITECTURES, CA_DIRECTORY, output_of
from tree import Tree

RECORDS = "var/lib/dpkg/status.d"  # one file for each package, as in the distroless images
OS_RELEASE = Path("/usr/lib/os-release")
# These fields are the same on each machine that has the package. Scanners look vulnerabilities up by Source and Version.
FIELDS = ("Package", "Priority", "Section", "Maintainer", "Architecture", "Source", "Version", "Homepage")


def owners_in(answer: str, architecture: str) -> set[str]:
    """The packages in the output of `dpkg-query --search`. If a file belongs to several architectures, only this one counts."""
    found = set()
    for line in answer.splitlines():
        if not line.startswith(("diversion by ", "local diversion ")):
            names = line.partition(": ")[0].split(", ")
            found.update([name for name in names if name.endswith(f":{architecture}")] or names)
    return found


def owners(files: Iterable[Path], machine: str) -> set[str]:
    """The packages that brought these files to this machine. Files of the build belong to none."""
    if not shutil.which("dpkg-query"):
        return set()
    real = {str(file.resolve()) for file in files}
    # Debian 12 has moved /lib and /bin into /usr, but dpkg still knows many files by their old names.
    names = sorted({*real, *(name.removeprefix("/usr") for name in real)})
    answer = subprocess.run(["dpkg-query", "--search", *names], check=False, capture_output=True, text=True).stdout
    return owners_in(answer, ARCHITECTURES.get(machine, machine))


def record(package: str) -> bytes:
    fields = "".join(f"{field}: ${{{field}}}\n" for field in FIELDS)
    text = output_of("dpkg-query", "--show", f"--showformat={fields}Status: install ok installed\nDescription: ${{binary:Summary}}\n", package)
    return "".join(f"{line}\n" for line in text.splitlines() if not line.endswith(": ")).encode()


def add_records(layer: Tree, machine: str) -> None:
    """For the files that the layer has now, and for the CAs. A machine without dpkg has no records, so it adds nothing."""
    if not shutil.which("dpkg-query"):
        return
    layer.add("usr/lib/os-release", OS_RELEASE)
    layer.add("etc/os-release", "../usr/lib/os-release")
    copied = [content for content in layer.files.values() if isinstance(content, Path)]
    for package in owners([*copied, CA_DIRECTORY], machine):
        layer.add(f"{RECORDS}/{package.partition(':')[0]}", record(package))
