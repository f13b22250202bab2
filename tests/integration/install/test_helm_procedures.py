"""The manual's procedures, as typed, on a Helm release with its own namespace and registry. test_production_restore.py restores etcd."""
import subprocess
from collections.abc import Iterator

import pytest
from harness.credentials import until_access, user
from harness.kinds import semaphore
from harness.releases import PREVIOUS, V0_4_0
from harness.typist import Typist, commands_below
from harness.world import BUILD, Client, World, wait_for

pytestmark = pytest.mark.long

INSTALL = "helm install konductor -n locks --create-namespace --set registry=registry.example.com/team,replicas=3,jobs=true,pods=true"
PLUGINS = BUILD / "lib/konductor/1"


@pytest.fixture(params=[3, 4], ids=["helm3", "helm4"])
def administrator(world: World, request: pytest.FixtureRequest) -> Iterator[Typist]:
    cluster = World(world.dir)
    with world.another_cluster(cluster.cluster_dir, timeout=120):
        typist = Typist(cluster.attach(), cluster.kubeconfig)
        typist.installs_helm(request.param)
        yield typist


@pytest.mark.previous_release
@pytest.mark.parametrize("commit", [V0_4_0, PREVIOUS])  # Helm has stored the values of that chart, and 0.4.0 lacks many of today's
def test_upgrade_rollback_and_restore_keep_the_settings(administrator: Typist, commit: str) -> None:
    def programs_after(*commands: str) -> dict[str, list[str]]:
        administrator.types(*commands)
        specs = {one["metadata"]["name"]: one["spec"] for one in administrator.world.api.list("locks", "deployments")}
        containers = {name: spec["template"]["spec"]["containers"][0] for name, spec in specs.items()}
        assert [(spec["replicas"], containers[name]["image"]) for name, spec in specs.items()] == 3 * [(3, "registry.example.com/team/konductor:dev")]
        return {name: container["command"] for name, container in containers.items()}

    before = programs_after(f"git archive {commit} packaging/helm | tar -x -C {administrator.home}",
                            f"{INSTALL} {administrator.home}/packaging/helm/konductor")
    find, upgrade, *_, restart = commands_below("operate/upgrade.md", "Upgrade")
    reuse = upgrade.replace("--reset-then-", "--")

    def naming(objects: int) -> dict[str, list[str]]:
        flags = f"--metrics-address=:9472 --metrics-objects={objects}"
        return {name: " ".join(command).replace("--metrics-address=:9472", flags).split() for name, command in before.items()}

    assert programs_after(find, *commands_below("operate/upgrade.md", "Before you upgrade"), reuse) == naming(0)
    assert programs_after(commands_below("operate/upgrade.md", "Roll back")[0]) == before
    later = programs_after(f"{reuse} --set 'pods.laterGates={{example.com/a,b}},commonLabels.team=a,metrics.dashboard.enabled=true'")
    assert later == {**naming(1000), "konductor-pods": [*naming(1000)["konductor-pods"], "--later-gates=example.com/a,b"]}
    restore = [one for one in commands_below("backup.md", "Restore with Velero") if "velero" not in one]
    assert programs_after(*restore, commands_below("backup.md", "Restore etcd")[-1]) == later
    assert programs_after(upgrade, restart) == later


def test_running_work_outlasts_the_uninstall(administrator: Typist) -> None:
    cluster = administrator.world
    find, uninstall, *_, remove_policies = commands_below("operate/uninstall.md", "Uninstall")
    administrator.types(f"{INSTALL} packaging/helm/konductor", "kubectl create rolebinding ann --clusterrole=konductor-user --user=ann")
    cluster.wait_until_served()
    cluster.api.create("default", "semaphores", semaphore("q", 1, ttl="20s"))
    until_access(cluster, "default", "ann", "create", "permits.sync.konductor.io")
    run = [BUILD / "bin/kondctl", "--kubeconfig", user(cluster, "ann"), "-n", "default", "semaphore", "run", "q", "--wait", "--"]
    with Client([*run, "sh", "-c", "echo working; cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        with cluster.operator(plugin_dir=PLUGINS):
            assert holder.stdout.readline() == b"working\n"
        administrator.types(find, uninstall, remove_policies)
        renewals = set()
        wait_for("the holder renews for more than a TTL",
                 lambda: renewals.add(cluster.api.list("default", "permits")[0]["spec"].get("renewTime")) or len(renewals) > 4, 60, every=0.5)
        holder.stdin.close()
        assert holder.wait(30) == 0 and not cluster.api.list("default", "permits")
    delete, = commands_below("operate/uninstall.md", "Delete all objects too")
    assert "semaphores.sync.konductor.io" in administrator.types(f"{delete} --wait=false")
    assert "konductor" not in administrator.types("kubectl get -A -o name deployments,clusterroles,clusterrolebindings,validatingadmissionpolicies")
