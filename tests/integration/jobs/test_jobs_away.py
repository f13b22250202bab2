"""Waiting Jobs keep their order: within one second, and while `konductor jobs` is away for a minute."""
import datetime
import time

import pytest
from harness.jobs import Jobs, job, starting_jobs
from harness.kinds import phase, semaphore
from harness.pods import pod_exists
from harness.world import wait_for

AWAY = 60  # seconds: many times the TTL


def test_a_job_asks_with_the_exact_time_so_that_jobs_of_one_second_keep_their_order(world):
    with starting_jobs(world) as jobs:
        for number in range(5):
            before = time.time()
            jobs.create(job(f"job-{number}"))
            permits = wait_for("it has asked", lambda seen=number: len(found := world.api.list(jobs.ns, "permits")) > seen and found, every=0.005)
            after = time.time()
            asked = max(datetime.datetime.fromisoformat(one["spec"]["requestedAt"]) for one in permits)
            assert before <= asked.timestamp() <= after


@pytest.mark.waits
@pytest.mark.long
def test_waiting_jobs_keep_their_order_while_konductor_jobs_is_away_for_a_minute(world, operator, ns):
    with world.operator("jobs", log_name="jobs.log") as program:
        pod_exists(world, ns)
        world.api.create(ns, "semaphores", semaphore("q", 1, ttl="5s"))
        jobs = Jobs(world, ns)
        jobs.create(job("holds"))
        jobs.pod("holds")
        for name in ("second", "last"):  # the order of their names is another one
            jobs.create(job(name))
            jobs.until_event(name, "Waiting: semaphore q: ")
        program.kill()
        until, phases = time.monotonic() + AWAY, lambda: sorted(phase(one) for one in world.api.list(ns, "permits"))
        while time.monotonic() < until:
            assert (jobs.running(), phases()) == ({"holds"}, ["Granted", "Pending", "Pending"])
            time.sleep(0.2)
        jobs.succeed("holds")
        wait_for("it has finished", lambda: world.api.get(ns, "jobs", "holds")["status"].get("succeeded"))
        assert (jobs.running(), phases()) == (set(), ["Granted", "Pending", "Pending"]), "only `konductor jobs` gives it back"
        program.start()
        for name in ("second", "last"):
            jobs.pod(name)
            assert jobs.running() == {name}
            jobs.succeed(name)
        wait_for("the permit is free", jobs.free)
