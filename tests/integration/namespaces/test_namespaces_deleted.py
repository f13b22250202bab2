"""Namespaces that are deleted while others use their objects, or they use those of others. The operator is killed in between."""
import contextlib
import time

from harness.jobs import NODE, node_exists
from harness.kinds import arrival, barrier, permit, phase, semaphore
from harness.pods import permit_of, pod, pod_exists
from harness.teams import ALL
from harness.world import wait_for


def names(world, ns, plural):
    return [one["metadata"]["name"] for one in world.api.list(ns, plural)]


def delete_namespace(world, ns):
    """Kubernetes begins to delete what is in it 5 s later."""
    world.api.delete("", "namespaces", ns)


def shows(world, ns, name, **wanted):
    """Waits until the status of this Barrier has these members."""
    status = lambda: world.api.get(ns, "barriers", name).get("status", {})
    wait_for(f"barrier {name} shows {wanted}", lambda: wanted.items() <= status().items())


def arrivals_go_with_either_namespace_and_all_others_still_count(world, home, near, far, other):
    def arrive(ns, name, primitive, of):
        world.api.create(ns, "arrivals", arrival(name, primitive, name, namespace=of))

    for ns, name, expected in ((home, "goes", 2), (far, "waits", 4), (far, "open", 1)):
        world.api.create(ns, "barriers", barrier(name, expected, allowedNamespaces=ALL))
    for name in ("waits", "open"):
        arrive(near, name, name, far)
    arrive(other, "goes", "goes", home)
    arrive(other, "first", "waits", far)
    shows(world, home, "goes", arrived=1)
    shows(world, far, "waits", arrived=2)
    shows(world, far, "open", phase="Open")
    for ns in (home, near):
        delete_namespace(world, ns)
    yield
    wait_for("what was in them is gone", lambda: not names(world, home, "barriers") + names(world, near, "arrivals"))
    for name in ("second", "third"):
        arrive(other, name, "waits", far)
    yield
    wait_for("only the Arrival of the deleted Barrier is gone", lambda: names(world, other, "arrivals") == ["first", "second", "third"])
    shows(world, far, "waits", phase="Waiting", arrived=3)
    arrive(other, "last", "waits", far)
    shows(world, far, "waits", phase="Open", arrived=4)
    shows(world, far, "open", phase="Open", arrived=1)


def a_place_is_free_when_the_pod_has_ended(world, home, near, far, _):
    world.api.create(home, "semaphores", semaphore("q", 1, allowedNamespaces=ALL))
    node_exists(world)
    pod_exists(world, near)
    worker = world.api.create(near, "pods", pod("worker", nodeName=NODE))  # it stays until somebody ends it
    world.api.create(near, "permits", permit_of("mine", worker, namespace=home))
    wait_for("it holds", lambda: phase(world.api.get(near, "permits", "mine")) == "Granted")
    world.api.create(far, "permits", permit("next", "q", namespace=home))
    following = lambda: phase(world.api.get(far, "permits", "next"))
    wait_for("the next waits", lambda: following() == "Pending")
    delete_namespace(world, near)
    yield
    wait_for("the Pod has to end", lambda: "deletionTimestamp" in world.api.get(near, "pods", "worker")["metadata"])
    # Kubernetes before 1.33 deletes claims and Pods at once. Later releases delete the Pods first.
    world.api.delete(near, "permits", "mine", expect_ok=False)
    yield
    holders = lambda: [one["name"] for one in world.api.get(home, "semaphores", "q")["status"].get("holders", [])]
    wait_for("the Semaphore shows who still counts", lambda: holders() == [f"{near}/deleted"])
    until = time.monotonic() + 2  # the operator asks for the Pod every second
    while time.monotonic() < until:
        assert following() == "Pending", "the Pod still works"
        time.sleep(0.05)
    world.api.request("DELETE", world.api.path(near, "pods", "worker"), {"gracePeriodSeconds": 0})
    wait_for("the next has it", lambda: following() == "Granted")


def test_nothing_is_lost_or_left_if_a_namespace_is_deleted_while_the_operator_is_away(world, operator):
    """Each story stops twice: when the operator is killed, and when it starts again."""
    with contextlib.ExitStack() as stack:
        stories = [story(world, *(stack.enter_context(world.namespace()) for _ in range(4)))
                   for story in (arrivals_go_with_either_namespace_and_all_others_still_count, a_place_is_free_when_the_pod_has_ended)]
        for change in (operator.kill, operator.start):
            for story in stories:
                next(story)
            change()
        for story in stories:
            next(story, None)
