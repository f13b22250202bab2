#!/usr/bin/env python3
"""bundle.py PREFIX ARCHIVE: packs the kondctl and the plugins below PREFIX as the directory /konductor, which runs in any image.

  bin/kondctl       a static launcher: launcher.c
  libexec/kondctl   the program
  lib               its dynamic loader and libraries, and the plugins in konductor/1
  share             CAs for images that have none, and licences
"""

import gzip
import struct
import sys
from pathlib import Path

from dpkg_records import owners
from system_files import (
    CA_DIRECTORY,
    Failure,
    authorities,
    gcc_runtime,
    gcc_version,
    libraries,
    machine_of,
    output_of,
    static_program,
)
from tree import Tree

HERE = Path(__file__).resolve().parent
LOADER = "/konductor/lib/ld.so"  # no longer than the system's path, whose place it takes in the program
PT_INTERP = 3
# Plugins of others may need them, and those of the image do not fit our libc.
PARTS_OF_GLIBC = ("libdl.so.2", "libm.so.6", "libpthread.so.0", "libresolv.so.2", "librt.so.1", "libutil.so.1")
# Debian's notices refer to these texts.
LICENCES = ("GPL-3", "LGPL-2.1", "MPL-2.0")


def with_own_loader(program: Path) -> tuple[bytes, Path]:
    """A 64-bit program that names LOADER, and the dynamic loader that it named before."""
    data = program.read_bytes()
    headers, header_size, count = struct.unpack_from("<Q14xHH", data, 32)
    for index in range(count):
        kind, start, size = struct.unpack_from("<I4xQ16xQ", data, headers + index * header_size)
        if kind == PT_INTERP and size > len(LOADER):
            before = data[start:start + size].rstrip(b"\0").decode()
            return data[:start] + LOADER.encode().ljust(size, b"\0") + data[start + size:], Path(before)
    raise Failure(f"{program} names no dynamic loader that {LOADER} can replace. Link it dynamically, with glibc.")


def notices(shared: list[str], machine: str) -> dict[str, Path | bytes]:
    """By their file names. Only Debian's packages tell where their notices are, and small systems delete them."""
    found: dict[str, Path | bytes] = {"konductor.copyright": HERE / "copyright", "Apache-2.0": HERE.parents[1] / "LICENSE"}
    if packages := sorted(owners([*map(Path, shared), CA_DIRECTORY], machine)):
        names = [package.partition(":")[0] for package in packages]
        found |= {f"{name}.copyright": Path("/usr/share/doc", name, "copyright") for name in names}
        found |= {name: Path("/usr/share/common-licenses", name) for name in LICENCES}
        line = "${Package} ${Version}: apt-get source ${source:Package}=${source:Version}\n"
        of_gcc = f"libstdc++ and libgcc: the sources of GCC {gcc_version(machine)}, from https://gcc.gnu.org/releases.html\n"
        found["sources.txt"] = (output_of("dpkg-query", "--show", f"--showformat={line}", *packages) + of_gcc).encode()
    return {name: notice for name, notice in found.items() if isinstance(notice, bytes) or notice.exists()}


def bundle(kondctl: Path, plugins: list[Path]) -> Tree:
    tree = Tree()
    machine = machine_of(kondctl)
    program, loader = with_own_loader(kondctl)
    tree.add("konductor/bin/kondctl", static_program(HERE / "launcher.c", machine), 0o755)
    tree.add("konductor/libexec/kondctl", program, 0o755)
    tree.add(LOADER, loader, 0o755)
    shared = [name for name, file in libraries([kondctl, *plugins]).items() if file != loader.resolve()]
    libc = next(Path(name) for name in shared if name.endswith("/libc.so.6"))
    for library in [*map(libc.with_name, PARTS_OF_GLIBC), *map(Path, shared)]:
        tree.add(f"konductor/lib/{library.name}", library)
    for name, content in gcc_runtime(machine).items():
        tree.add(f"konductor/lib/{name}", content)
    for plugin in plugins:
        tree.add(f"konductor/lib/konductor/1/{plugin.name}", plugin)
    tree.add("konductor/share/ca-certificates.crt", authorities())
    for name, notice in notices(shared, machine).items():
        tree.add(f"konductor/share/licenses/{name}", notice)
    return tree


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    prefix, archive = map(Path, sys.argv[1:])
    try:
        tree = bundle(prefix / "bin/kondctl", sorted(prefix.glob("lib/konductor/1/*.so")))
        if "konductor/share/licenses/libc6.copyright" not in tree.files:
            raise Failure("this machine lacks the licences of the bundled libraries. Make packages on a Debian that has /usr/share/doc.")
        archive.write_bytes(gzip.compress(tree.tar(), 6, mtime=0))
    except (Failure, OSError) as failure:
        sys.exit(f"bundle: {failure}")


if __name__ == "__main__":
    main()
