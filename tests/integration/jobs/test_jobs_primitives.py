"""`konductor jobs`: Jobs that wait for a Once, a Pool, an RWLock, a RateLimit, or a key of a Semaphore."""
from __future__ import annotations

import pytest
from harness.jobs import FOR_JOB, STOP, Jobs, Object, job, starting_jobs
from harness.kinds import ONCE, POOL, RATE_LIMIT, RW_LOCK, SEMAPHORE, phase
from harness.pods import pod_exists
from harness.primitive import Primitive
from harness.transitions import watched
from harness.world import World, wait_for

pytestmark = pytest.mark.usefixtures("job_policies")

PREFIX = "sync.konductor.io/"


def waits_for(name: str, *words: str, **annotations: str) -> Object:
    """A Job that waits for the object q of each of these kinds."""
    return job(name, {PREFIX + word: "q" for word in words}, {PREFIX + key: value for key, value in annotations.items()})


def until_condition(jobs: Jobs, name: str, wanted: str) -> None:
    conditions = lambda: jobs.api.get(jobs.ns, "jobs", name).get("status", {}).get("conditions", [])
    wait_for(lambda: f"job {name} is {wanted}: {conditions()} {jobs.events(name)}",
             lambda: any(one["type"] == wanted and one["status"] == "True" for one in conditions()))


def test_jobs_try_a_once_in_turn_and_the_others_are_complete_without_a_pod(world: World) -> None:
    with starting_jobs(world) as jobs, watched(world, jobs.ns, "pods") as pods:
        once = Primitive(world, jobs.ns, ONCE).create()
        jobs.create(waits_for("fails", "once", key="v1"))
        first = jobs.pod("fails")
        for number, name in enumerate(("succeeds", "waited"), 1):
            jobs.create(waits_for(name, "once", key="v1"))
            once.shows(waiting=number)
        world.api.end_pod(jobs.ns, first["metadata"]["name"], "Failed")
        jobs.succeed("succeeds")
        until_condition(jobs, "waited", "Complete")
        jobs.create(waits_for("late", "once", "semaphore", **{"once-key": "v1"}), waits_for("next", "once", key="v2"))
        until_condition(jobs, "late", "Complete")
        jobs.succeed("next")
        wait_for("no claim is left", lambda: not once.claims() and jobs.free())
        assert {one["metadata"]["labels"][FOR_JOB] for _, _, one in pods.events} == {"fails", "succeeds", "next"}
        assert not once.kondctl("run", "--key", "v2", "--", "echo", "it runs").stdout


def test_a_once_learns_of_a_success_although_the_manifest_was_applied_again(world: World, ns: str) -> None:
    jobs = Jobs(world, ns)
    pod_exists(world, ns)
    with world.operator():
        once = Primitive(world, ns, ONCE).create()
        with world.operator("jobs", log_name="jobs.log"):
            jobs.create(waits_for("setup", "once"))
            jobs.pod("setup")
        jobs.succeed("setup")
        until_condition(jobs, "setup", "Complete")
        world.api.patch(ns, "jobs", "setup", {"spec": {"suspend": True}})
        with world.operator("jobs", log_name="jobs.log"):
            wait_for("no claim is left", lambda: not once.claims())
        assert not once.kondctl("run", "--", "echo", "it runs again").stdout


def test_the_pods_of_a_job_are_told_their_item_and_a_job_that_cannot_tell_them_is_refused(world: World) -> None:
    with starting_jobs(world) as jobs:
        pool = Primitive(world, jobs.ns, POOL).create(items=["x", "y"])
        lock = Primitive(world, jobs.ns, RW_LOCK).create()
        item = lambda name: jobs.pod(name)["metadata"]["annotations"][PREFIX + "item"]
        jobs.create(*(waits_for(name, "pool", "rwlock", mode="Read") for name in "ab"))
        items = {name: item(name) for name in "ab"}
        assert items == {one["spec"]["holder"].removeprefix("job/"): one["status"]["given"] for one in pool.claims()}
        assert sorted(items.values()) == ["x", "y"]
        jobs.create(waits_for("c", "pool"), waits_for("writer", "rwlock"))
        lock.shows(waiting=1)
        jobs.succeed("a")
        assert item("c") == items["a"]
        assert jobs.running() == {"b", "c"}
        jobs.succeed("b")
        jobs.pod("writer")

        pod = jobs.pod("c")
        world.api.patch(jobs.ns, "jobs", "c", {"metadata": {"annotations": {STOP: ""}}, "spec": {"suspend": True}})
        wait_for("its Pod has to end", lambda: "deletionTimestamp" in jobs.pod("c")["metadata"])
        world.api.end_pod(jobs.ns, pod["metadata"]["name"], "Failed")
        wait_for("its item is free", lambda: not pool.claims())
        world.api.patch(jobs.ns, "jobs", "c", {"metadata": {"annotations": {STOP: None}}})
        jobs.until_event("c", "InvalidRequest: ")
        assert jobs.running() == {"writer"}


def test_replace_fails_a_waiting_job_and_stops_no_running_one(world: World) -> None:
    with starting_jobs(world, permits=9) as jobs, watched(world, jobs.ns, "permits") as permits:
        semaphore = Primitive(world, jobs.ns, SEMAPHORE)
        semaphore.edit(perKey={"whenBusy": "Replace"}, ttl="10m")
        wait_for("the operator has seen the edit", lambda: (one := semaphore.get()).get("status", {}).get("observedGeneration") == one["metadata"]["generation"])
        jobs.create(waits_for("runs", "semaphore", key="x"))
        first = jobs.pod("runs")
        jobs.create(waits_for("displaced", "semaphore", key="x"))
        semaphore.shows(waiting=1)
        jobs.create(waits_for("newest", "semaphore", key="x"), waits_for("other", "semaphore", key="y"))
        until_condition(jobs, "displaced", "Failed")
        jobs.pod("other")
        assert jobs.running() == {"runs", "other"}
        assert not world.api.get(jobs.ns, "jobs", "runs")["spec"]["suspend"] and "deletionTimestamp" not in jobs.pod("runs")["metadata"]
        jobs.end(first)
        jobs.pod("newest")
        assert sum(what == "ADDED" and one["spec"]["holder"] == "job/displaced" for _, what, one in permits.events) == 1, "it does not ask again"


def test_a_job_takes_its_rate_last(world: World) -> None:
    with starting_jobs(world) as jobs, watched(world, jobs.ns, RATE_LIMIT.claim_plural) as takes:
        rate = Primitive(world, jobs.ns, RATE_LIMIT).create(limit=1, per="1h", burst=1)
        jobs.create(job("holds"))
        jobs.pod("holds")
        jobs.create(waits_for("a", "ratelimit", "semaphore"))
        jobs.until_event("a", "Waiting: semaphore q")
        takes.catch_up()
        assert not [one for _, _, one in takes.events if phase(one) == "Granted"]
        jobs.succeed("holds")
        jobs.pod("a")
        jobs.create(waits_for("b", "ratelimit"))
        jobs.until_event("b", "Waiting: ratelimit q")
        assert jobs.running() == {"a"}
        rate.edit(limit=100, per="1s")
        jobs.pod("b")
