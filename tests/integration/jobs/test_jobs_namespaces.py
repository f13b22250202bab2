"""`konductor jobs`: Jobs that wait for a Semaphore, a Barrier or a Gate of another namespace."""
from __future__ import annotations

import time
from datetime import datetime

import pytest
from harness.gates import gate, shown
from harness.jobs import Jobs, Object, job, starting_jobs
from harness.kinds import barrier
from harness.pods import pod_exists
from harness.slowness import in_time
from harness.world import World, wait_for

pytestmark = pytest.mark.usefixtures("job_policies")

ALL = {"from": "All"}
OPEN = {"job": "load", "missing": "Pass"}  # a Gate with this condition opens at once


def waits_for(name: str, what: str) -> Object:
    return job(name, {"sync.konductor.io/wait": "true"}, {"sync.konductor.io/for": what})


def test_jobs_of_two_namespaces_start_together_at_a_barrier_of_a_third_one(world: World) -> None:
    with starting_jobs(world) as near, world.namespace() as other, world.namespace() as home:
        pod_exists(world, other)
        far = Jobs(world, other)
        world.api.create(home, "barriers", barrier("all", 2, allowedNamespaces=ALL))
        near.create(waits_for("a", f"barrier/{home}/all"))
        near.until_event("a", f"Waiting: barrier {home}/all is not Open")
        assert not near.running()
        assert [one["spec"]["namespace"] for one in world.api.list(near.ns, "arrivals")] == [home]
        far.create(waits_for("b", f"barrier/{home}/all"))
        near.pod("a")
        far.pod("b")
        assert world.api.list(home, "arrivals") == [], "an Arrival is in the namespace of its Job"
        near.succeed("a")
        wait_for("its Arrival is gone", lambda: not world.api.list(near.ns, "arrivals"))


@pytest.mark.waits
def test_a_job_whose_namespace_is_deleted_keeps_its_place_until_its_pod_is_gone(world: World) -> None:
    with starting_jobs(world) as home, world.namespace() as other:
        pod_exists(world, other)
        far = Jobs(world, other)
        world.api.patch(home.ns, "semaphores", "q", {"spec": {"allowedNamespaces": ALL}})
        far.create(waits_for("a", f"semaphore/{home.ns}/q"))
        far.pod("a")
        home.create(job("b"))
        home.until_event("b", "Waiting: semaphore q: ")
        world.api.delete("", "namespaces", other)
        wait_for("its Pod has to end", lambda: "deletionTimestamp" in far.pod("a")["metadata"])
        world.api.request("DELETE", world.api.path(other, "permits"))  # as Kubernetes before 1.33 does at once
        time.sleep(3)  # what is tested is that nothing happens
        assert not home.running(), "the Pod of the deleted namespace still works"
        pod = far.pod("a")["metadata"]["name"]
        far.kill_pods("a")
        # With podReplacementPolicy: Failed, the Job's finalizer keeps the Pod until its kubelet reports its end.
        world.api.patch(other, "pods", pod, {"status": {"phase": "Failed"}}, "status", expect_ok=False)
        home.pod("b")
        wait_for("the namespace is gone", lambda: world.api.request("GET", f"/api/v1/namespaces/{other}", expect_ok=False)[0] == 404, 90)


def test_a_job_starts_when_an_open_gate_of_another_namespace_allows_it(world: World) -> None:
    with starting_jobs(world) as jobs, world.namespace() as home:
        chosen = {"from": "Selector", "selector": {"matchLabels": {"example.com/data": "shared"}}}
        world.api.create(home, "gates", gate("loaded", OPEN, allowedNamespaces=chosen))
        shown(world, home, "loaded", phase="Open")
        jobs.create(waits_for("a", f"gate/{home}/loaded"))
        jobs.until_event("a", f"NotAvailable: gate {home}/loaded does not exist, or its spec.allowedNamespaces does not include namespace {jobs.ns}")
        assert not jobs.running()
        world.kubectl("label", "namespace", jobs.ns, "example.com/data=shared")
        jobs.pod("a")


@pytest.mark.long
@pytest.mark.waits
def test_what_does_not_exist_and_what_is_not_allowed_give_the_same_events_at_the_same_time(world: World) -> None:
    with starting_jobs(world) as jobs, world.namespace() as home:
        world.api.create(home, "barriers", barrier("there", 1))
        world.api.create(home, "gates", gate("there", OPEN))
        shown(world, home, "there", phase="Open")
        for kind in ("barrier", "gate"):
            asked = {f"{kind}-there": f"{home}/there", f"{kind}-guessed": f"{home}/guessed", f"{kind}-nowhere": f"{home}-no/there"}
            jobs.create(*(waits_for(name, f"{kind}/{full}") for name, full in asked.items()))
            for name in asked:
                jobs.until_event(name, "NotAvailable: ", 60)  # for a Barrier the operator answers after 30 s
            said = {str(jobs.events(name)).replace(full, "IT") for name, full in asked.items()}
            assert len(said) == 1, said
            times = [datetime.fromisoformat(one["firstTimestamp"]) for one in world.api.list(jobs.ns, "events")
                     if one["reason"] == "NotAvailable" and one["involvedObject"]["kind"] == "Job" and one["involvedObject"]["name"] in asked]
            assert len(times) == 3, times
            in_time((max(times) - min(times)).total_seconds() < 3, times)
        assert not jobs.running()
