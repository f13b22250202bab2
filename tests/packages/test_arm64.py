"""Checks what `packaging/release/cross arm64` made, and runs its programs under qemu-aarch64. Needs root, and `make package` to compare with."""
import contextlib
import json
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest
from hardening import check_hardening
from root import ENVIRONMENT, KINDS, output_of

pytestmark = [pytest.mark.root, pytest.mark.timeout(0)]
PROJECT = Path(__file__).resolve().parents[2]
OF_AMD64 = PROJECT / "build/packages"
PACKAGES = PROJECT / "build/arm64/packages"
IMAGES = PROJECT / "build/arm64/konductor-image.tar"
PROGRAMS_AND_PLUGINS = {"kondctl", "konductor", *(f"{kind}.so" for kind in KINDS)}
AARCH64 = 183  # e_machine of ELF
# By each library of GCC, a symbol version that the cross compiler's file has, and Debian 12's file lacks.
NEWER_THAN_DEBIAN = {"libstdc++.so.6": b"GLIBCXX_3.4.34", "libgcc_s.so.1": b"GCC_14.0"}
# $1 is /mnt in the root $0. The mounts are gone with the command.
ENTER = 'mount -t proc proc "$0/proc" && mount --bind "$1" "$0/mnt" && root=$0 && shift && exec chroot "$root" qemu-aarch64 "$@"'


@pytest.fixture(scope="module", autouse=True)
def packages_exist():
    assert any(OF_AMD64.glob("*.deb")), f"there are no packages to compare with in {OF_AMD64}: run make package"
    assert PACKAGES.exists() and IMAGES.exists(), f"there is no {PACKAGES} or no {IMAGES}: run packaging/release/cross arm64"


def cross_root() -> Path:
    """The Debian of packaging/release/cross, which has qemu and the libraries of arm64."""
    root = Path(subprocess.check_output([PROJECT / "packaging/release/cross", "arm64", "--root"], text=True).strip())
    assert root.is_dir(), f"there is no Debian for arm64 in {root}: run packaging/release/cross arm64"
    return root


def emulated(tree: Path, *arguments: str) -> str:
    """What qemu-aarch64 prints, for which the tree is /mnt."""
    command = ["unshare", "--mount", "sh", "-c", ENTER, cross_root(), tree, *arguments]
    done = subprocess.run(command, env=ENVIRONMENT, check=False, capture_output=True, text=True)
    assert done.returncode == 0, f"{' '.join(arguments)} ends with {done.returncode}:\n{done.stdout}{done.stderr}"
    return done.stdout


@contextlib.contextmanager
def unpacked(pattern: str) -> Iterator[Path]:
    """All packages with such a name, in one tree."""
    packages = list(PACKAGES.glob(pattern))
    assert packages, f"there is no {PACKAGES / pattern}"
    with tempfile.TemporaryDirectory() as folder:
        for package in packages:
            if package.suffix == ".deb":
                output_of("dpkg-deb", "--extract", package, folder)
            elif package.suffix == ".whl":
                output_of(sys.executable, "-m", "zipfile", "--extract", package, folder)
            elif package.suffix == ".rpm":
                output_of("bash", "-o", "pipefail", "-c", 'rpm2archive - <"$0" | tar -C "$1" -xz', package, folder)
            else:
                output_of("tar", "-C", folder, "--strip-components=1", "-xf", package)
        yield Path(folder)


def programs_in(tree: Path) -> set[str]:
    """The names of its ELF files, all of which must be for aarch64."""
    names = set()
    for file in tree.rglob("*"):
        head = file.read_bytes()[:20] if file.is_file() and not file.is_symlink() else b""
        if head.startswith(b"\x7fELF"):
            machine = int.from_bytes(head[18:], "little")
            assert machine == AARCH64, f"{file.relative_to(tree)} is for machine {machine}, not for aarch64"
            names.add(file.name)
    return names


def version() -> str:
    return output_of("dpkg-deb", "--field", next(OF_AMD64.glob("kondctl_*.deb")), "Version").strip()


def programs_run(tree: Path, programs: set[str], *qemu: str, prefix: str = "/mnt/usr") -> None:
    for program in sorted(programs):
        said = emulated(tree, *qemu, f"{prefix}/bin/{program}", "version")
        assert said.split()[:2] == [program, version()], said
    if "kondctl" in programs:
        said = emulated(tree, *qemu, f"{prefix}/bin/kondctl", "plugin", "list", "-o", "name")
        assert said.split() == KINDS, said
    if "konductor" in programs:
        said = emulated(tree, *qemu, f"{prefix}/bin/konductor", "manifests")
        assert all(f"singular: {kind}\n" in said for kind in KINDS), "konductor manifests lacks the kind of a plugin"


def check_gcc_runtime(tree: Path) -> None:
    """The SPDX file and the bundle's notice say that these libraries come from the compiler."""
    for name, symbol_version in NEWER_THAN_DEBIAN.items():
        files = list(tree.rglob(name))
        assert files, f"there is no {name}"
        for file in files:
            assert symbol_version in file.read_bytes(), f"{file.relative_to(tree)} is not the cross compiler's file"


def test_has_each_package_of_amd64():
    expected = {file.name.replace("amd64", "arm64").replace("x86_64", "aarch64") for file in OF_AMD64.iterdir()}
    found = {file.name for file in PACKAGES.iterdir()}
    assert found == expected, f"missing: {sorted(expected - found)}, too many: {sorted(found - expected)}"


def test_packages_say_their_architecture():
    for package in [*PACKAGES.glob("*.deb"), *PACKAGES.glob("*.rpm")]:
        with unpacked(package.name) as tree:
            has_programs = bool(programs_in(tree))
        if package.suffix == ".deb":
            said, expected = output_of("dpkg-deb", "--field", package, "Architecture").strip(), "arm64" if has_programs else "all"
        else:
            said, expected = output_of("rpm", "--query", "--package", "--queryformat=%{ARCH}", package), "aarch64" if has_programs else "noarch"
        assert said == expected, f"{package.name} says {said}, not {expected}"


def test_files_are_hardened_and_need_no_newer_libraries_than_rhel_9_has():
    check_hardening(PACKAGES)


def packages_run(pattern: str, prefix: str) -> None:
    with unpacked(pattern) as tree:
        assert programs_in(tree) == PROGRAMS_AND_PLUGINS, programs_in(tree)
        programs_run(tree, {"kondctl", "konductor"}, prefix=prefix)


def test_debs_run():
    packages_run("*.deb", "/mnt/usr")


def test_rpms_run():
    packages_run("*.rpm", "/mnt/usr")


def test_the_archive_runs():
    packages_run("konductor-*.tar.gz", "/mnt")


def test_the_bundle_runs_with_its_own_loader():
    """Without its launcher, because qemu does not follow an exec."""
    with tempfile.TemporaryDirectory() as folder:
        output_of("tar", "-C", folder, "-xf", next(PACKAGES.glob("kondctl-bundle-*")))
        assert programs_in(Path(folder)) >= {"kondctl", "ld.so", "libc.so.6"}
        check_gcc_runtime(Path(folder))
        said = emulated(Path(folder), "-L", "/mnt", "-E", "LD_LIBRARY_PATH=/mnt/konductor/lib", "/mnt/konductor/libexec/kondctl", "plugin", "list", "-o", "name")
        assert said.split() == KINDS, said


def test_the_wheel_has_programs_of_its_architecture():
    with unpacked("*.whl") as tree:
        assert programs_in(tree) == PROGRAMS_AND_PLUGINS - {"konductor"}, programs_in(tree)


def test_images_say_their_architecture_and_run():
    expected = {"konductor.io/konductor": {"kondctl", "konductor"}, "konductor.io/operator": {"konductor"}, "konductor.io/cli": {"kondctl"}}
    with tempfile.TemporaryDirectory() as folder:
        output_of("tar", "-C", folder, "-xf", IMAGES)
        images = {image["RepoTags"][0].split(":")[0]: image for image in json.loads(Path(folder, "manifest.json").read_text())}
        assert images.keys() == expected.keys(), list(images)
        for name, image in images.items():
            architecture = json.loads(Path(folder, image["Config"]).read_text())["architecture"]
            assert architecture == "arm64", f"{name} says {architecture}"
            tree = Path(tempfile.mkdtemp(dir=folder))
            for layer in image["Layers"]:
                output_of("tar", "-C", tree, "-xf", Path(folder, layer))
            assert programs_in(tree) >= expected[name], f"{name} has only {programs_in(tree)}"
            check_gcc_runtime(tree)
            programs_run(tree, expected[name], "-L", "/mnt")  # qemu prefers the image's loader and libraries

