"""The package for Python as its users install it, in a Debian without a compiler. Needs `make package`."""
import os
import platform
import runpy
import shutil
import sys
import tomllib

import pytest
from harness.kinds import semaphore
from harness.node import container, exit_code, is_finished, pod
from harness.pages import first_block
from harness.world import ROOT, wait_for
from root import KINDS, Root, output_of
from tree import Tree

pytestmark = pytest.mark.long
PACKAGES = ROOT / "build/packages"
PYTHON, EXAMPLE = "/opt/venv/bin/python", "/opt/example.py"
BUNDLE = "opt/venv/lib/python3*/site-packages/kondctl/_bundle"
NOT_IN_IMAGE = ("dev/", "proc/", "packages/", "root/", "usr/share/", "var/")


@pytest.fixture
def debian(world, ns):
    """It has a virtual environment, the first example of the manual, and a kubeconfig for a namespace with the example's Semaphore."""
    assert any(PACKAGES.glob("*.whl")), f"there is no wheel in {PACKAGES}: run make package"
    root = Root("bookworm", PACKAGES, "git", "libffi8")
    with root.folder:
        # Debian's own Python is too old for the package.
        shutil.copytree(sys.base_prefix, root.path / "opt/python", symlinks=True, ignore=shutil.ignore_patterns("site-packages", "test", "*.a"))
        root.run("/opt/python/bin/python3", "-m", "venv", "/opt/venv")
        (root.path / EXAMPLE[1:]).write_text(first_block((ROOT / "docs/sdk/python.md").read_text(), "python"))
        kubeconfig = shutil.copy(world.kubeconfig, root.path / "root/kubeconfig")
        world.run("kubectl", "--kubeconfig", str(kubeconfig), "config", "set-context", "--current", f"--namespace={ns}")
        world.api.create(ns, "semaphores", semaphore("api-quota", 5))
        yield root


def commit_sdk(repository):
    """Into a new repository. Not a clone, which might be shallow: from a shallow one, pip lets git 2.39 start processes without end."""
    output_of("git", "init", "--bare", repository)
    git = ["git", "-C", ROOT, f"--git-dir={repository}", "--work-tree=.", "-c", "user.name=test", "-c", "user.email=test@example.com"]
    output_of(*git, "add", "sdk/python")
    output_of(*git, "commit", "--no-gpg-sign", "--message=SDK")


def import_image(world, root, name):
    tree = Tree()
    for path in root.path.rglob("*"):
        if not (inside := str(path.relative_to(root.path))).startswith(NOT_IN_IMAGE):
            tree.add(inside, os.readlink(path) if path.is_symlink() else None if path.is_dir() else path, path.lstat().st_mode & 0o1777)
    packaging = runpy.run_path(str(ROOT / "packaging/release/image"))
    file = world.dir / "image.tar"
    file.write_bytes(packaging["archive"]([packaging["Image"]([name], platform.machine(), [tree], {"User": "65532:65532"})]))
    world.run(world.cluster, "image", str(file), "--dir", str(world.cluster_dir), timeout=600)


def the_example_runs(world, ns, root, image):
    """In the root, and then in a Pod that has its files, but no kubeconfig and nothing to write to."""
    assert root.run(PYTHON, EXAMPLE).strip()
    import_image(world, root, image)
    world.api.create(ns, "pods", pod("example", [container("main", PYTHON, EXAMPLE, image=image)]))
    ended = world.wait_for_pod(ns, "example", "has ended", is_finished)
    said = world.logs(ns, "example")
    assert exit_code(ended) == 0 and said.strip(), said
    wait_for("no permit is left", lambda: not world.api.list(ns, "permits"))


def test_the_wheel_runs_the_first_example_with_its_own_kondctl(world, ns, debian):
    debian.run(PYTHON, "-m", "pip", "install", "--no-index", f"/packages/{next(PACKAGES.glob('*.whl')).name}")
    bundle = next(debian.path.glob(BUNDLE))
    assert debian.run("/opt/venv/bin/kondctl", "plugin", "list", "-o", "name").split() == KINDS
    assert debian.run("/opt/venv/bin/kondctl", "__complete", "--", "semap").split()[0] == "semaphore"
    assert "api-quota" in debian.run("/opt/venv/bin/kondctl", "semaphore", "list")
    assert {file.name for file in bundle.parents[1].glob("kondctl-*.dist-info/licenses/*")} == {"LICENSE", "copyright"}
    the_example_runs(world, ns, debian, "example.com/python-wheel:1")


def test_the_package_from_a_git_url_runs_the_first_example_with_the_kondctl_in_path(world, ns, debian):
    backend = tomllib.loads((ROOT / "sdk/python/pyproject.toml").read_text())["build-system"]["requires"]
    output_of(sys.executable, "-m", "pip", "download", "--dest", debian.path / "packages", *backend)
    commit_sdk(debian.path / "packages/konductor.git")
    debian.run(PYTHON, "-m", "pip", "install", "--no-index", "--find-links=/packages", "git+file:///packages/konductor.git#subdirectory=sdk/python")
    assert not any(debian.path.glob(BUNDLE)) and not (debian.path / "opt/venv/bin/kondctl").exists()
    without = debian.process(PYTHON, EXAMPLE)
    assert without.returncode == 1 and "PATH" in without.stdout.splitlines()[-1], without.stdout

    debian.install("kondctl", "konductor-plugin-semaphore")
    the_example_runs(world, ns, debian, "example.com/python-git:1")
