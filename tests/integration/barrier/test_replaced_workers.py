"""Workers that a Barrier counts by their Pods, and that a controller replaces. The tests play the kubelet."""
import contextlib

import pytest
from harness.barriers import a_barrier, conditions, shown, status
from harness.client import kondctl
from harness.kinds import barrier
from harness.participants import job, kill, pods_of
from harness.pods import pod_exists
from harness.releases import Release, crds_as_before, needs_release
from harness.world import wait_for


def arrive(world, ns, pod, at="b"):
    """Returns the warnings."""
    env = {"POD_NAME": pod["metadata"]["name"], "POD_UID": pod["metadata"]["uid"], "POD_NAMESPACE": ns}
    return kondctl(world, ns, "barrier", "arrive", at, env=env).stderr


def replicas(world, ns, kind, count):
    labels = {"job-name": "load"}  # by which pods_of() selects
    spec = {"replicas": count, "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "c", "image": "none"}]}}}
    if kind == "StatefulSet":
        spec["podManagementPolicy"] = "Parallel"
    world.api.request("POST", f"/apis/apps/v1/namespaces/{ns}/{kind.lower()}s", {"metadata": {"name": "load"}, "spec": spec})


def reasons(world, ns):
    return sorted(one["reason"] for claim in world.api.list(ns, "arrivals") for one in claim.get("status", {}).get("conditions", []))


@pytest.mark.parametrize("kind", [pytest.param("Deployment", marks=pytest.mark.main), "StatefulSet"])
def test_a_replaced_replica_counts_once(world, kind):
    with a_barrier(world, 3) as ns:
        pod_exists(world, ns)
        replicas(world, ns, kind, 3)
        first, second, slow = pods = pods_of(world, ns, "load", 3)
        assert arrive(world, ns, first) == ""
        kill(world, ns, first)
        replacement, = pods_of(world, ns, "load", 1, [one["metadata"]["uid"] for one in pods])
        arrive(world, ns, replacement)
        arrive(world, ns, second)
        shown(world, ns, phase="Waiting", progress="2/3")
        assert reasons(world, ns).count("PodReplaced") > 0
        arrive(world, ns, slow)
        shown(world, ns, phase="Open", progress="3/3")


def test_a_failed_worker_of_a_job_stops_counting_and_one_that_succeeded_outlasts_its_pod(world, ns):
    pod_exists(world, ns)
    world.api.create(ns, "barriers", barrier("b", 3))
    job(world, ns, "load", completions=4, parallelism=4)
    failed, succeeded, *others = pods_of(world, ns, "load", 4)
    with world.operator():
        assert [arrive(world, ns, one) for one in (failed, succeeded)] == ["", ""]
        shown(world, ns, progress="2/3")
        world.api.end_pod(ns, failed["metadata"]["name"], "Failed")
        world.api.end_pod(ns, succeeded["metadata"]["name"], "Succeeded")
        wait_for("both ends are stored", lambda: {"PodFinished", "PodReplaced"} <= {*reasons(world, ns)})
    kill(world, ns, succeeded)
    with world.operator():
        arrive(world, ns, others[0])
        shown(world, ns, phase="Waiting", progress="2/3")
        arrive(world, ns, others[1])
        shown(world, ns, phase="Open")


@needs_release
def test_a_barrier_that_the_previous_release_opened_stays_open_and_a_waiting_one_gets_the_rule(world, ns):
    pod_exists(world, ns)
    for name, expected in (("open", 2), ("b", 3)):
        world.api.create(ns, "barriers", barrier(name, expected))
    job(world, ns, "load", completions=3, parallelism=3)
    failed, second, _ = pods_of(world, ns, "load", 3)
    release = Release(world)
    with crds_as_before(world), contextlib.ExitStack() as stack:
        release.apply_manifests()
        previous = release.operator()
        stack.callback(previous.kill)
        previous.start()
        for at in ("open", "b"):
            for one in (failed, second):
                arrive(world, ns, one, at)
        opened = shown(world, ns, "open", phase="Open")
        shown(world, ns, progress="2/3")
    world.api.end_pod(ns, failed["metadata"]["name"], "Failed")
    with world.operator():
        shown(world, ns, phase="Waiting", progress="1/3")
        wait_for("the running Pod's controller is stored", lambda: "PodOfJob" in reasons(world, ns))
        now = status(world, ns, "open")
        assert (now["phase"], now["progress"], conditions(now)["Open"]) == ("Open", "2/2", conditions(opened)["Open"])
        assert reasons(world, ns).count("PodIsParticipant") == 2, "the Arrivals of the open Barrier are unchanged"
