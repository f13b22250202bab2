"""Two `konductor jobs` are killed again and again while Jobs come and go: no limit is exceeded, each Job finishes, no claim is left."""
from __future__ import annotations

import contextlib
import random
import time

import pytest
from harness.jobs import FOR_JOB, Jobs, job, policies
from harness.kinds import semaphore
from harness.pods import pod_exists
from harness.slowness import in_time
from harness.transitions import History, watched
from harness.world import Operator, World, wait_for

LIMIT = 5


def most_jobs_at_once(pods: History) -> int:
    """How many Jobs had a Pod that had not ended, at the most. The watch has every change of a Pod, in the order of etcd."""
    running: dict[str, str] = {}  # UID of a Pod: its Job
    most = 0
    for _, what, pod in pods.events:
        if what == "DELETED" or pod["status"]["phase"] in ("Succeeded", "Failed"):
            running.pop(pod["metadata"]["uid"], None)
        else:
            running[pod["metadata"]["uid"]] = pod["metadata"]["labels"][FOR_JOB]
        most = max(most, len(set(running.values())))
    return most


def kill_some(replicas: list[Operator]) -> None:
    """One or both of them, wherever they are in their work. They start again at once."""
    victims = random.sample(replicas, random.choice((1, 1, 2)))
    for victim in victims:
        victim.kill()
    for victim in victims:
        victim.start(ready=False)


def storm(world: World, number: int, patience: float) -> None:
    with policies(world), world.operator(), world.namespace() as ns, contextlib.ExitStack() as ended:
        pod_exists(world, ns)
        world.api.create(ns, "semaphores", semaphore("q", LIMIT, ttl="5s"))
        jobs = Jobs(world, ns)
        pods = ended.enter_context(watched(world, ns, "pods"))
        replicas = [Operator(world, "jobs", log_name=f"jobs-{name}.log") for name in ("first", "second")]  # both lead: there is no election
        for one in replicas:
            ended.callback(one.kill)
            one.start()
        jobs.create(*(job(f"job-{one}") for one in range(number)))
        wait_for("as many run as the limit allows", lambda: len(jobs.running()) >= LIMIT, 120)

        finished = lambda: sum(1 for one in world.api.list(ns, "jobs") if one["status"].get("succeeded"))
        until, next_kill = time.monotonic() + patience, 0.0
        while (count := finished()) < number:
            in_time(time.monotonic() < until, f"{count} of {number} Jobs have finished within {patience:.0f} s")
            if time.monotonic() > next_kill:
                kill_some(replicas)
                next_kill = time.monotonic() + random.uniform(1, 4)
            for pod in jobs.pods():
                if random.random() < 0.5:
                    jobs.end(pod)
            time.sleep(0.2)
        wait_for("no claim is left", jobs.free, 120)
        pods.catch_up()
        assert (most := most_jobs_at_once(pods)) == LIMIT, f"{most} Jobs ran at once, and the limit is {LIMIT}"


@pytest.mark.waits
def test_twenty_jobs_keep_the_limit_while_both_replicas_are_killed(world: World) -> None:
    storm(world, 20, patience=300)


@pytest.mark.waits
@pytest.mark.long
def test_two_hundred_jobs_keep_the_limit_while_both_replicas_are_killed(world: World) -> None:
    storm(world, 200, patience=1200)
