"""The programs and plugins of the previous release. tests/run/previous-release builds them from its commit."""
import contextlib
import shutil
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from harness.world import ROOT, Operator, World

# The commits of all releases. Tests use the objects and manifests of each release, but run only the programs of the last one.
V0_1_0, V0_2_0, V0_3_0, V0_4_0, V0_5_0, V0_6_0, V0_7_0 = "f63b314", "4df69e3", "f88f4ee6", "f18a99e6", "373cff9f", "9ca9e52e", "a0cf1e3a"
PREVIOUS, PREVIOUS_VERSION = V0_7_0, "0.7.0"
Test = Callable[..., None]


def needs_release(test: Test) -> Test:
    """The test needs the git history, or the programs of the previous release. Their first build takes minutes, so `make test` leaves the test out."""
    return pytest.mark.long(pytest.mark.previous_release(test))


def files_of(world: World, commit: str, *paths: str) -> Path:
    """A directory that has these paths of the repository as they were in that release."""
    folder = world.dir / f"source-{commit}"
    world.run("git", "-C", str(ROOT), "archive", "-o", f"{folder}.tar", commit, *paths)
    shutil.unpack_archive(f"{folder}.tar", folder)
    return folder


def built(*flags: str) -> Path:
    """The previous release's directory in the cache. It is built first if it is not there."""
    done = subprocess.run([ROOT / "tests/run/previous-release", *flags], check=False, stdin=subprocess.DEVNULL, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return Path(done.stdout.rstrip("\n"))


class Release:
    """A copy of the previous release in the world's directory."""

    def __init__(self, world: World, *build_flags: str) -> None:
        self.world = world
        folder = world.dir / PREVIOUS
        if not folder.exists():  # the host loads no plugin from below a directory that others may write to, and the cache may be one
            shutil.copytree(built(*build_flags), folder)
        self.konductor, self.program, self.plugins = folder / "bin/konductor", folder / "bin/kondctl", folder / "lib/konductor/1"

    def operator(self, *flags: str, plugin_dir: Path | None = None) -> Operator:
        return Operator(self.world, *flags, program=self.konductor, plugin_dir=plugin_dir or self.plugins)

    def kondctl(self, *arguments: str, kubeconfig: Path | None = None, **options) -> subprocess.CompletedProcess:
        files = "--plugin-dir", str(self.plugins), "--kubeconfig", str(kubeconfig or self.world.kubeconfig)
        return self.world.run(str(self.program), *files, *arguments, **options)

    def apply_manifests(self, plugin_dir: Path | None = None) -> None:
        """Its CRDs and roles, in the place of today's. The previous operator does not start with newer ones."""
        manifests = self.world.run(str(self.konductor), "manifests", "--plugin-dir", str(plugin_dir or self.plugins)).stdout
        self.world.kubectl("apply", "--server-side", "--force-conflicts", "-f", "-", input=manifests)
        self.world.wait_until_served()


@contextlib.contextmanager
def crds_as_before(world: World) -> Iterator[None]:
    """Other tests get today's CRDs back."""
    try:
        yield
    finally:
        world.apply_manifests()
        world.wait_until_served()
