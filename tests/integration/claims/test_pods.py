"""Who is alive: a claim goes with its Pod, however the Pod goes, and not before."""
import contextlib

import pytest
from harness.kinds import held, permit, phase, reason, semaphore
from harness.pods import goes_to_the_next, permit_of, pod, pod_exists
from harness.world import POOL, create_all, wait_for

pytestmark = pytest.mark.main


@contextlib.contextmanager
def held_by_a_pod(world, **pod_spec):
    """A semaphore of one that pod worker holds, and a claim that waits for it."""
    with world.operator(), world.namespace() as ns:
        world.api.create(ns, "semaphores", semaphore("q", 1))
        pod_exists(world, ns)
        worker = world.api.create(ns, "pods", pod("worker", **pod_spec))
        world.api.create(ns, "permits", permit_of("mine", worker))
        wait_for("it holds", lambda: phase(world.api.get(ns, "permits", "mine")) == "Granted")
        world.api.create(ns, "permits", permit("next", "q"))
        wait_for("the next waits", lambda: phase(world.api.get(ns, "permits", "next")) == "Pending")
        yield ns


def test_a_claim_goes_with_its_deleted_pod(world):
    with held_by_a_pod(world) as ns:
        world.api.delete(ns, "pods", "worker")
        goes_to_the_next(world, ns)


def test_a_finished_pod_has_let_go(world):
    with held_by_a_pod(world) as ns:
        world.api.end_pod(ns, "worker")
        goes_to_the_next(world, ns)


def test_an_evicted_pod_has_let_go(world):
    with held_by_a_pod(world) as ns:
        evicted = {"phase": "Failed", "reason": "Evicted", "message": "The node was low on resource: memory."}
        world.api.patch(ns, "pods", "worker", {"status": evicted}, "status")
        goes_to_the_next(world, ns)


def test_a_pod_on_a_lost_node_holds_until_somebody_says_that_it_is_dead(world):
    node = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "lost"}}
    world.api.request("POST", "/api/v1/nodes", node)
    try:
        with held_by_a_pod(world, nodeName="lost") as ns:
            world.api.patch(ns, "pods", "worker", {"status": {"phase": "Running"}}, "status")
            world.api.delete(ns, "pods", "worker")  # nobody confirms it: the kubelet does not answer
            assert world.api.get(ns, "pods", "worker")["metadata"]["deletionTimestamp"]
            # A claim that is created later and told why it waits: the operator has looked since.
            world.api.create(ns, "permits", permit("then", "q"))
            wait_for("it has looked", lambda: phase(world.api.get(ns, "permits", "then")))
            assert phase(world.api.get(ns, "permits", "mine")) == "Granted"
            world.kubectl("delete", "pod", "worker", "-n", ns, "--force", "--grace-period=0")
            goes_to_the_next(world, ns)
    finally:
        world.api.request("DELETE", "/api/v1/nodes/lost")


def test_a_claim_of_a_pod_of_another_uid_is_not_served(world, operator, ns):
    world.api.create(ns, "semaphores", semaphore("q", 1))
    pod_exists(world, ns)
    former = world.api.create(ns, "pods", pod("again"))
    world.api.request("DELETE", world.api.path(ns, "pods", "again"), {"gracePeriodSeconds": 0})
    world.api.create(ns, "pods", pod("again"))
    world.api.create(ns, "permits", permit_of("ghost", former))
    ended = wait_for("it ends", lambda: phase(c := world.api.get(ns, "permits", "ghost")) == "Expired" and c)
    assert reason(ended) == "PodEnded"


@pytest.mark.long
@pytest.mark.alone
def test_three_hundred_pods_force_deleted_at_once_free_all_they_held(world):
    count = 300
    with world.operator(), world.namespace() as ns:
        world.api.create(ns, "semaphores", semaphore("q", count))
        pod_exists(world, ns)
        pods = create_all(world, ns, "pods", [pod(f"w{i:03d}") for i in range(count)])
        create_all(world, ns, "permits", [permit_of(f"h{i:03d}", pods[i]) for i in range(count)])
        wait_for("all hold", lambda: held(world.api.list(ns, "permits")) == count, 60, 0.3)
        create_all(world, ns, "permits", [permit(f"n{i:03d}", "q") for i in range(count)])
        now = {"gracePeriodSeconds": 0}
        list(POOL.map(lambda i: world.api.request("DELETE", world.api.path(ns, "pods", f"w{i:03d}"), now), range(count)))

        def all_passed_on():
            claims = world.api.list(ns, "permits")
            assert held(claims) <= count
            return sum(phase(c) == "Granted" for c in claims if c["metadata"]["name"].startswith("n")) == count
        wait_for("the next hold all of it", all_passed_on, 60, 0.1)
