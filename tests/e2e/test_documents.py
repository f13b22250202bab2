"""The pages that people follow first: each command works as typed, in a fresh clone, on a cluster with a node."""
import contextlib
import json
import os
import re
import shlex
import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.buildah import Buildah, contents_of
from harness.node import BUSYBOX
from harness.pages import commands_of, steps_of
from harness.terminal import terminal
from harness.world import BUILD, ROOT, World
from stage import most_at_once

# What runs this test, what this machine lacks, what test_install.py types, and what would change this machine: tests/packages does that in a root.
LEFT_OUT = re.compile(r"make (unit|test|verify)\b|helm |sudo ")
# No Docker engine and no kind run here: buildah builds, and the test cluster imports.
# Syft is the real program. It gets no network, because it would look for a newer version of itself.
STAND_INS = """docker() {{ {buildah} "$1" --layers --isolation chroot --pull-never "${{@:2}}"; }}
kind() {{
  local archive=$3
  if [[ $2 == docker-image ]]; then
    archive=$(mktemp -u ../image-XXXXXX.tar)
    {buildah} push --quiet "$3" "docker-archive:$archive:$3"
  fi
  tests/cluster/cluster image --dir {cluster} "$archive"
}}
syft() {{ SYFT_CHECK_FOR_APP_UPDATE=false unshare --net "$(packaging/setup --path syft)" "$@"; }}
eval "$(tests/cluster/cluster env --dir {cluster})"
"""
# What install.md says with PREFIX. The commands before it have uninstalled Konductor.
INSTALL_ELSEWHERE = """eval "$(tests/cluster/cluster env --dir {cluster})"
prefix=$(realpath ..)/prefix
cmake --install build/release --prefix "$prefix"
"$prefix/bin/konductor" manifests | kubectl apply --server-side -f -
kubectl wait --for=condition=Established crd --all
"$prefix/bin/kondctl" semaphore create api-quota --permits 2 --ttl 10m
{{ "$prefix/bin/kondctl" semaphore run api-quota --wait --timeout=2s -- true 2>&1 || true; }} | grep "timed out.*no operator has answered"
"$prefix/bin/konductor" --metrics-address=off & operator=$!
trap 'kill $operator' EXIT  # else a failure would leave the output open
"$prefix/bin/kondctl" semaphore run api-quota --wait --timeout=60s -- true
grep -F "$prefix/lib/konductor/1/semaphore.so" /proc/$operator/maps
"$prefix/bin/kondctl" plugin list | grep -F "$prefix/lib/konductor/1/semaphore.so"
trap - EXIT; kill $operator; wait $operator
"""
PATIENCE = 2 * 3600  # seconds for a page: the first command builds everything


def environment() -> dict[str, str]:
    """As in a shell that knows nothing of the tests' own build."""
    path = [folder for folder in os.environ["PATH"].split(":") if not folder.startswith(str(BUILD))]
    return {**{name: value for name, value in os.environ.items() if not name.startswith("KONDUCTOR_")}, "PATH": ":".join(path)}


class Reader:
    """Follows pages on one cluster, each in a new shell."""

    def __init__(self, clone: Path, cluster: Path, buildah: Buildah) -> None:
        self.clone, self.cluster, self.buildah = clone, cluster, buildah

    def shell(self, script: str) -> None:
        file = self.clone.parent / "script"
        file.write_text(script)
        typed = subprocess.Popen(["bash", "-eo", "pipefail", "-v", str(file)], cwd=self.clone, env=environment(), start_new_session=True,
                                 stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        try:
            said = typed.communicate(timeout=PATIENCE)[0]
        finally:
            with contextlib.suppress(ProcessLookupError):  # the rule
                os.killpg(typed.pid, signal.SIGTERM)
        assert typed.returncode == 0, f"the last line that is typed here ends with {typed.returncode}:\n{said[-4000:]}"

    def read(self, page: str) -> str:
        return (self.clone / page).read_text()

    def follow(self, text: str) -> None:
        typed = [command for command in commands_of(text) if not LEFT_OUT.match(command)]
        self.shell(STAND_INS.format(buildah=shlex.join(self.buildah.command), cluster=self.cluster) + "\n".join([*typed, ""]))

    def takes_the_tour(self, tour: str) -> None:
        with terminal(self.clone, environment(), self.clone.parent / "screen", PATIENCE) as shell:
            try:
                for command, output in steps_of(tour):
                    shell.types(command, output)
            except BaseException:
                if (end := self.clone / "build/end-demo").exists():
                    subprocess.run([end], check=False)
                raise

    def completes(self, job: str) -> None:
        self.shell(f"kubectl --kubeconfig {self.cluster}/kubeconfig wait --for=condition=Complete job/{job} --timeout=300s")


@contextlib.contextmanager
def reader(world: World) -> Iterator[Reader]:
    """With a fresh clone and a new cluster."""
    world.new_dir()
    clone, cluster = world.dir / "clone", world.dir / "readers-cluster"
    world.run("git", "clone", "-q", str(ROOT), str(clone))
    with world.another_cluster(cluster, "--node", timeout=600):
        world.run(world.cluster, "image", world.make_image("busybox.tar", "--shell", "--name", BUSYBOX), "--dir", str(cluster))
        yield Reader(clone, cluster, Buildah(world))


def most_pods_at_work(world: World, cluster: Path, *jobs: str) -> int:
    """By the times at which the kubelet saw their main containers start and end."""
    selector = f"job-name in ({','.join(jobs)})"
    pods = json.loads(world.run("kubectl", "--kubeconfig", f"{cluster}/kubeconfig", "get", "pods", "-l", selector, "-o", "json").stdout)
    ended = [pod["status"]["containerStatuses"][0]["state"]["terminated"] for pod in pods["items"]]
    return most_at_once([(one["startedAt"], one["finishedAt"]) for one in ended])


@pytest.mark.long
@pytest.mark.alone
def test_readme_works_as_typed_and_so_do_the_pages_that_follow_it(world: World) -> None:
    with reader(world) as user:
        user.follow(user.read("README.md"))
        quick_start, clean_up, tour = re.split("\n### Delete the Jobs and the Semaphore\n|\n## Try kondctl\n", user.read("docs/quick-start.md"))
        user.follow(quick_start)
        assert most_pods_at_work(world, user.cluster, "export-1", "export-2", "export-3") == 1
        user.follow(clean_up)
        user.takes_the_tour(tour)
        user.follow(user.read("docs/examples/README.md"))
        assert most_pods_at_work(world, user.cluster, "first") == 2
        user.completes("init-container")


@pytest.mark.long
@pytest.mark.alone
def test_install_page_works_as_typed_and_the_dockerfile_builds_the_images_of_make_image(world: World) -> None:
    with reader(world) as user:
        pages = ("install", "configure", "operate/upgrade", "operate/uninstall")
        user.follow("".join(user.read(f"docs/{page}.md") for page in pages))
        made = contents_of(user.clone / "build/konductor-image.tar")
        for target in ("konductor", "operator", "cli"):
            name = f"konductor.io/{target}:dev"
            assert user.buildah.contents_of(name) == made[name], name
        user.shell(INSTALL_ELSEWHERE.format(cluster=user.cluster))
