"""Each documented way to install gives a new cluster an operator that runs the README's Job, also where every Pod must be restricted."""
import contextlib
import os
from collections.abc import Iterator
from pathlib import Path

import pytest
from go_program import go_program
from harness.pages import commands_of
from harness.world import ROOT, World

SYSTEM = "konductor-system"
RESTRICTED = "pod-security.kubernetes.io/enforce=restricted"


class User:
    """Types commands in the repository, for a cluster of its own."""

    def __init__(self, world: World, cluster: Path) -> None:
        self.world = world
        self.environment = {"KUBECONFIG": str(cluster / "kubeconfig")}

    def installs_helm(self, version: int) -> None:
        folder = self.world.dir / f"helm{version}"
        folder.mkdir()
        (folder / "helm").symlink_to(go_program(ROOT / f"tests/integration/helm{version}"))
        self.environment["PATH"] = f"{folder}:{os.environ['PATH']}"

    def types(self, command: str) -> str:
        return self.world.run("bash", "-c", f"cd {ROOT} && {command}", env=self.environment, timeout=300).stdout

    def runs_the_first_job(self) -> None:
        self.types("kubectl create rolebinding konductor-user --clusterrole=konductor-user --serviceaccount=default:default")
        self.types("kubectl apply -f docs/examples/first.yaml")
        self.types("kubectl wait --for=condition=Complete job/first --timeout=120s")


@contextlib.contextmanager
def new_cluster(world: World) -> Iterator[User]:
    cluster = world.dir / "new-cluster"
    with world.another_cluster(cluster, "--node"):
        world.run(world.cluster, "image", str(world.first_dir / "konductor.tar"), str(world.first_dir / "work.tar"), "--dir", str(cluster))
        user = User(world, cluster)
        user.types(f"kubectl create namespace {SYSTEM} && kubectl label namespace {SYSTEM} default {RESTRICTED}")
        yield user


@pytest.mark.long
@pytest.mark.alone
def test_install_yaml_is_all_that_a_cluster_needs(world: World) -> None:
    with new_cluster(world) as user:
        user.types(f"packaging/manifests {world.dir} && kubectl apply --server-side -f {world.dir}/install.yaml")
        user.types(f"kubectl -n {SYSTEM} rollout status deployment konductor --timeout=30s")
        user.runs_the_first_job()


@pytest.mark.long
@pytest.mark.alone
def test_the_documented_helm_commands_install_test_upgrade_and_uninstall(world: World) -> None:
    pages = (ROOT / "docs/install.md").read_text() + (ROOT / "docs/operate/upgrade.md").read_text()
    install, test, uninstall, upgrade = (
        command for command in commands_of(pages)
        if command.startswith("helm ") and "priorityClassName" not in command and "networkPolicy" not in command)  # test_placement has these settings
    for version in (3, 4):
        with new_cluster(world) as user:
            user.installs_helm(version)
            user.types(install.replace("--wait", "--wait --timeout=30s"))
            user.runs_the_first_job()
            assert "Succeeded" in user.types(test)
            user.types(upgrade)
            user.types(uninstall)
            assert user.types("kubectl get semaphore api-quota -o name") and not user.types(f"kubectl -n {SYSTEM} get deployments -o name")
