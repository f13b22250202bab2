"""Each documented way to install gives a new cluster an operator that runs the README's Job, also where every Pod must be restricted."""
import contextlib
import json
from collections.abc import Iterator

import pytest
from harness.typist import Typist, commands_below
from harness.world import World

SYSTEM = "konductor-system"
RESTRICTED = "pod-security.kubernetes.io/enforce=restricted"


class User(Typist):
    def runs_the_first_job(self) -> None:
        self.types("kubectl create rolebinding konductor-user --clusterrole=konductor-user --serviceaccount=default:default")
        self.types("kubectl apply -f docs/examples/first.yaml")
        self.types("kubectl wait --for=condition=Complete job/first --timeout=120s")


@contextlib.contextmanager
def new_cluster(world: World) -> Iterator[User]:
    cluster = world.dir / "new-cluster"
    with world.another_cluster(cluster, "--node"):
        world.run(world.cluster, "image", str(world.first_dir / "konductor.tar"), str(world.first_dir / "work.tar"), "--dir", str(cluster))
        user = User(world, cluster / "kubeconfig")
        user.types(f"kubectl create namespace {SYSTEM} && kubectl label namespace {SYSTEM} default {RESTRICTED}")
        yield user


@pytest.mark.long
@pytest.mark.alone
def test_install_yaml_is_all_that_a_cluster_needs(world: World) -> None:
    with new_cluster(world) as user:
        user.types(f"packaging/release/manifests {world.dir} && kubectl apply --server-side -f {world.dir}/install.yaml")
        user.types(f"kubectl -n {SYSTEM} rollout status deployment konductor --timeout=30s")
        user.runs_the_first_job()


@pytest.mark.long
@pytest.mark.alone
def test_the_documented_helm_commands_install_test_upgrade_and_uninstall(world: World) -> None:
    install, test = (command for command in commands_below("install.md", "Install the operator") if command.startswith("helm "))
    upgrade, uninstall = commands_below("operate/upgrade.md", "Upgrade")[:2], commands_below("operate/uninstall.md", "Uninstall")[:2]
    for version in (3, 4):
        with new_cluster(world) as user:
            user.installs_helm(version)
            user.types(install.replace("--wait", "--wait --timeout=30s"))
            user.runs_the_first_job()
            assert "Succeeded" in user.types(test)
            old_pods = " ".join(user.types(f"kubectl -n {SYSTEM} get pods --field-selector status.phase=Running -o name").split())
            user.types(upgrade[0], f"{upgrade[1]} --set podAnnotations.replaced=once --wait")
            user.types(f"kubectl -n {SYSTEM} wait --for=delete {old_pods} --timeout=90s")
            history = json.loads(user.types("kondctl history semaphore/api-quota -o json"))
            assert len(history["holds"]) == 6 and not history["coverage"]["gaps"], history
            user.types(*uninstall)
            assert user.types("kubectl get semaphore api-quota -o name") and not user.types(f"kubectl -n {SYSTEM} get deployments -o name")
