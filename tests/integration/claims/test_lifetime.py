"""A claim that lasts as long as its Pod: no time ends it, whatever its ttl, and nobody renews it."""
import contextlib
import json

from harness.checks import condition
from harness.hold import Hold
from harness.kinds import permit, phase, reason, semaphore
from harness.pods import goes_to_the_next, permit_of, pod, pod_exists
from harness.world import ApiError, wait_for

LEASE = {"apiVersion": "sync.konductor.io/v1", "kind": "Lease", "metadata": {"name": "l"}, "spec": {"ttl": "1s", "lifetime": "Pod", "preemptionPolicy": "PreemptLowerPriority"}}


def several_ttls_pass(world, ns):
    """As the operator counts them: claims with the same TTL end, one made after the other."""
    world.api.create(ns, "semaphores", semaphore("clock", 1, ttl="1s"))
    for tick in range(3):
        name = f"tick{tick}"
        world.api.create(ns, "permits", permit(name, "clock"))
        wait_for("a TTL is over", lambda name=name: phase(world.api.get(ns, "permits", name)) == "Expired")


@contextlib.contextmanager
def held(world, claim=None, node="", **spec):
    """A semaphore of one with a TTL of a second, that pod worker holds, and a claim that waits for it."""
    with world.operator(), world.namespace() as ns:
        world.api.create(ns, "semaphores", semaphore("q", 1, ttl="1s", **spec))
        pod_exists(world, ns)
        worker = world.api.create(ns, "pods", pod("worker", **({"nodeName": node} if node else {})))
        world.api.patch(ns, "pods", "worker", {"status": {"phase": "Running"}}, "status")
        world.api.create(ns, "permits", permit_of("mine", worker, **(claim or {})))
        wait_for("it holds", lambda: phase(world.api.get(ns, "permits", "mine")) == "Granted")
        waiting = world.api.create(ns, "pods", pod("waiting"))
        world.api.create(ns, "permits", permit_of("next", waiting, lifetime="Pod"))
        yield ns


def test_it_is_held_until_the_pod_has_ended_whoever_says_so(world):
    for spec, claim in (({"lifetime": "Pod"}, {}), ({}, {"lifetime": "Pod"})):
        with held(world, claim, **spec) as ns:
            several_ttls_pass(world, ns)
            mine = world.api.get(ns, "permits", "mine")
            assert (phase(mine), mine["status"]["lifetime"]) == ("Granted", "Pod"), mine["status"]
            assert phase(world.api.get(ns, "permits", "next")) == "Pending"
            world.api.end_pod(ns, "worker")
            goes_to_the_next(world, ns)


def test_a_primitive_that_says_ttl_allows_nothing_longer_and_the_pod_hears_of_its_loss(world):
    with held(world, {"lifetime": "Pod"}, lifetime="TTL") as ns:
        wait_for("the next has it", lambda: phase(world.api.get(ns, "permits", "next")) == "Granted")
        assert reason(world.api.get(ns, "permits", "mine")) == "TTLExpired"
        told = lambda: [one for one in world.api.list(ns, "events") if one["involvedObject"]["kind"] == "Pod" and one["reason"] == "TTLExpired"]
        wait_for("an Event on the Pod", told)
        assert told()[0]["involvedObject"]["name"] == "worker" and "mine" in told()[0]["message"], told()


def test_the_api_server_refuses_it_without_a_pod(world, ns):
    try:
        world.api.create(ns, "permits", permit("nobody", "q", lifetime="Pod"))
    except ApiError as refusal:
        assert refusal.status == 422 and "must name its Pod in spec.pod" in str(refusal), refusal
    else:
        raise AssertionError("it was accepted")


def test_a_lost_node_is_named_with_its_cure(world):
    world.api.request("POST", "/api/v1/nodes", {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "lost"}})
    try:
        gone = {"type": "Ready", "status": "Unknown", "reason": "NodeStatusUnknown", "message": "Kubelet stopped posting node status."}
        world.api.request("PATCH", "/api/v1/nodes/lost/status", {"status": {"conditions": [gone]}}, "application/merge-patch+json")
        with held(world, node="lost", lifetime="Pod") as ns:
            said = wait_for("the condition", lambda: condition(world, ns, "semaphores", "q", "HolderUnreachable"))
            assert said["status"] == "True" and "pod worker on node lost" in said["message"] and "kubectl delete node lost" in said["message"], said
            assert phase(world.api.get(ns, "permits", "mine")) == "Granted"
            world.kubectl("delete", "pod", "worker", "-n", ns, "--force", "--grace-period=0")
            goes_to_the_next(world, ns)
            wait_for("nobody is lost any more", lambda: condition(world, ns, "semaphores", "q", "HolderUnreachable")["status"] == "False")
    finally:
        world.api.request("DELETE", "/api/v1/nodes/lost")


def test_asked_back_it_is_held_until_the_pod_has_ended_and_a_condition_names_the_pod(world, operator, ns):
    world.api.create(ns, "leases", LEASE)
    pod_exists(world, ns)

    def ask(name, priority):
        meta = world.api.create(ns, "pods", pod(name))["metadata"]
        spec = {"lease": "l", "holder": name, "priority": priority, "pod": {"name": name, "uid": meta["uid"]}}
        world.api.create(ns, "leaserequests", {"apiVersion": "sync.konductor.io/v1", "kind": "LeaseRequest", "metadata": {"name": name}, "spec": spec})
        return lambda: phase(world.api.get(ns, "leaserequests", name))
    low = ask("low", 0)
    wait_for("it holds", lambda: low() == "Granted")
    high = ask("high", 5)
    said = wait_for("the condition", lambda: condition(world, ns, "leases", "l", "HolderAskedBack"))
    assert said["status"] == "True" and "pod low" in said["message"], said
    several_ttls_pass(world, ns)
    assert (low(), high()) == ("Revoking", "Pending")
    world.api.request("DELETE", world.api.path(ns, "pods", "low"), {"gracePeriodSeconds": 0})
    wait_for("the next has it", lambda: high() == "Granted")


def test_run_and_hold_ask_for_ttl_because_they_renew(world, operator, ns):
    pod_exists(world, ns)
    world.api.create(ns, "semaphores", semaphore("q", 1, lifetime="Pod"))
    meta = world.api.create(ns, "pods", pod("worker"))["metadata"]
    env = {"POD_NAME": "worker", "POD_NAMESPACE": ns, "POD_UID": meta["uid"]}
    look = ("kubectl", "--kubeconfig", str(world.kubeconfig), "get", "permits", "-n", ns, "-o", "json")
    seen = json.loads(world.kondctl("semaphore", "run", "q", "-n", ns, "--", *look, env=env, check=True).stdout)["items"]
    with Hold(world, ns, "q", env=env) as hold:
        wait_for("it holds", hold.is_held)
        seen += world.api.list(ns, "permits")
    for claim in seen:
        assert (phase(claim), claim["spec"]["lifetime"], claim["status"].get("lifetime")) == ("Granted", "TTL", None), claim
    assert len(seen) == 2, seen


def test_kondctl_says_when_a_claim_ends_before_its_pod(world, operator, ns):
    pod_exists(world, ns)
    world.api.create(ns, "semaphores", semaphore("q", 9, ttl="1m"))
    world.api.create(ns, "semaphores", semaphore("short", 9, ttl="1m", lifetime="TTL"))

    def acquire(name, *flags):
        uid = world.api.create(ns, "pods", pod(name))["metadata"]["uid"]
        return world.kondctl("semaphore", "acquire", *flags, "-n", ns, env={"POD_NAME": name, "POD_NAMESPACE": ns, "POD_UID": uid}, check=True)
    expiring = acquire("a", "q", "--lifetime", "TTL")
    assert "the claim ends at" in expiring.stderr and "even if this Pod still works" in expiring.stderr, expiring
    lasting = acquire("b", "q")
    assert lasting.stderr == "" and "until its Pod has ended" in lasting.stdout, lasting
    less = acquire("c", "short", "--lifetime=pod")
    assert f"spec.lifetime of semaphore {ns}/short says so" in less.stderr, less
    outside = world.kondctl("semaphore", "acquire", "q", "--lifetime", "pod", "-n", ns)
    assert outside.returncode == 2 and "runs in no Pod" in outside.stderr, outside
