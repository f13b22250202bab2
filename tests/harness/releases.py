"""The programs and plugins of former releases, which people go on using. tests/run/former-releases builds them from their commits."""
import contextlib
import functools
import shutil
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from harness.world import ROOT, Operator, World

V0_1_0, V0_2_0, V0_3_0, V0_4_0, V0_5_0, V0_6_0, V0_7_0 = COMMITS = (
    "f63b314", "4df69e3", "f88f4ee6", "f18a99e6", "373cff9f", "9ca9e52e", "a0cf1e3a")
PREVIOUS, PREVIOUS_VERSION = COMMITS[-1], "0.7.0"  # the release that benchmarks compare with
Test = Callable[[World], None]


def needs_release(test: Test) -> Test:
    """The test runs programs of a former release. Their first build takes minutes, so `make test` leaves the test out."""
    return pytest.mark.long(pytest.mark.former_release(test))


def built(commit: str, *flags: str) -> Path:
    """The release's directory in the cache. It is built first if it is not there."""
    done = subprocess.run([ROOT / "tests/run/former-releases", *flags, commit], check=False, stdin=subprocess.DEVNULL, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return Path(done.stdout.rstrip("\n"))


class Release:
    """A copy of one release in the world's directory."""

    def __init__(self, world: World, commit: str, *build_flags: str) -> None:
        self.world, self.commit = world, commit
        folder = world.dir / commit
        if not folder.exists():  # the host loads no plugin from below a directory that others may write to, and the cache may be one
            shutil.copytree(built(commit, *build_flags), folder)
        self.konductor, self.program, self.plugins = folder / "bin/konductor", folder / "bin/kondctl", folder / "lib/konductor/1"

    def operator(self, *flags: str, plugin_dir: Path | None = None) -> Operator:
        return Operator(self.world, *flags, program=self.konductor, plugin_dir=plugin_dir or self.plugins)

    def kondctl(self, *arguments: str, kubeconfig: Path | None = None, **options) -> subprocess.CompletedProcess:
        files = "--plugin-dir", str(self.plugins), "--kubeconfig", str(kubeconfig or self.world.kubeconfig)
        return self.world.run(str(self.program), *files, *arguments, **options)

    def apply_manifests(self, plugin_dir: Path | None = None) -> None:
        """Its CRDs and roles, in the place of today's. A former operator does not start with newer ones."""
        manifests = self.world.run(str(self.konductor), "manifests", "--plugin-dir", str(plugin_dir or self.plugins)).stdout
        self.world.kubectl("apply", "--server-side", "--force-conflicts", "-f", "-", input=manifests)
        self.world.wait_until_served()


def with_each_release(test: Callable[[World, Release], None]) -> Test:
    """Like `needs_release`, and runs the test once with each former release."""
    @functools.wraps(test)
    def with_each(world: World) -> None:
        for commit in COMMITS:
            try:
                test(world, Release(world, commit))
            except Exception as error:
                raise AssertionError(f"failed with release {commit}") from error
    del with_each.__wrapped__  # else pytest takes the parameter `release` for a fixture
    return needs_release(with_each)


@contextlib.contextmanager
def crds_as_before(world: World) -> Iterator[None]:
    """Other tests get today's CRDs back."""
    try:
        yield
    finally:
        world.apply_manifests()
        world.wait_until_served()
