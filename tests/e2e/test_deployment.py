"""manifests/deploy/operator.yaml as it stands: the operator runs in pods, with its own role, and one replica takes over from the other."""

import pytest
from harness.kinds import permit, phase, semaphore
from harness.node_programs import SYSTEM, in_the_cluster
from harness.world import wait_for


def leader(world):
    """The Pod that leads: identities begin with the host name, which is the Pod's."""
    lock = world.api.request("GET", f"/apis/coordination.k8s.io/v1/namespaces/{SYSTEM}/leases/konductor")
    names = [pod["metadata"]["name"] for pod in world.api.list(SYSTEM, "pods")]
    return next((name for name in names if lock["spec"]["holderIdentity"].startswith(name)), None)


@pytest.mark.alone
def test_the_operator_runs_in_the_cluster_as_its_manifest_says(world):
    with in_the_cluster(world), world.namespace() as ns:
        world.kubectl("-n", SYSTEM, "rollout", "status", "deployment", "konductor", "--timeout=90s", timeout=100)
        world.api.create(ns, "semaphores", semaphore("q", 2))
        for name in ("first", "second"):
            world.api.create(ns, "permits", permit(name, "q"))
            wait_for(f"{name} is granted", lambda: phase(world.api.get(ns, "permits", name)) == "Granted")
            if name == "first":
                world.api.delete(SYSTEM, "pods", wait_for("one leads", lambda: leader(world)))
        assert world.api.get(ns, "semaphores", "q")["status"]["inUse"] == 2
        wait_for("two are ready again", lambda: [all(one["ready"] for one in pod["status"].get("containerStatuses", [{"ready": False}]))
                                                 for pod in world.api.list(SYSTEM, "pods")] == [True, True], 60)
