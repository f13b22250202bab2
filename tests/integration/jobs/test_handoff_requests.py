"""What a handoff costs the API server: the requests of `konductor jobs` and `konductor pods`, beside those of the previous release."""
from collections import Counter

import pytest
from harness.gated_pods import Pods
from harness.jobs import Jobs, job
from harness.kinds import semaphore
from harness.pods import pod_exists
from harness.releases import Release, needs_release
from harness.requests_seen import requests_seen
from harness.world import wait_for

HANDOFFS = 4


def hand_over_jobs(world, ns, begin):
    jobs, names = Jobs(world, ns), [f"job-{number}" for number in range(HANDOFFS + 1)]
    for name in names:
        jobs.create(job(name))
        jobs.until_event(name, "Started" if name == names[0] else "Waiting")
    begin()
    for name in names[:-1]:
        jobs.succeed(name)
    jobs.until_event(names[-1], "Started")


def hand_over_pods(world, ns, begin):
    pods, names = Pods(world, ns), [f"pod-{number}" for number in range(HANDOFFS + 1)]
    for name in names:
        pods.create(name, "semaphore/q")
        pods.has_event(name, "Started" if name == names[0] else "Waiting")
    begin()
    for name in names[:-1]:
        pods.opens(name)
        pods.end(name)
    pods.has_event(names[-1], "Started")
    wait_for("only the last Pod has a claim", lambda: len(world.api.list(ns, "permits")) == 1)


def requests_of(world, hand_over, *flags, **program):
    """Counts the requests by method and resource."""
    with world.namespace() as ns, requests_seen(world) as (kubeconfig, seen), world.operator(*flags, kubeconfig=kubeconfig, log_name="controller.log", **program):
        pod_exists(world, ns)
        world.api.create(ns, "semaphores", semaphore("q", 1))
        hand_over(world, ns, seen.clear)
        return Counter((method, path.split(f"/namespaces/{ns}/")[1].split("/")[0]) for method, path in seen if f"/namespaces/{ns}/" in path)


@needs_release
@pytest.mark.parametrize(("hand_over", "flags"), [(hand_over_jobs, ["jobs"]), (hand_over_pods, ["pods", "--allow-unconfined"])], ids=["jobs", "pods"])
def test_a_handoff_makes_no_more_requests_than_in_the_previous_release(world, operator, hand_over, flags):
    previous = Release(world)
    before = requests_of(world, hand_over, *flags, program=previous.konductor, plugin_dir=previous.plugins)
    now = requests_of(world, hand_over, *flags)
    assert now <= before
