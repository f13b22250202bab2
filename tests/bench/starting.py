"""Jobs that wait without a Pod: how soon the next one runs, beside a suspended Job that somebody resumes by hand."""
from __future__ import annotations

import contextlib
import itertools
import statistics
import time
from collections.abc import Callable
from typing import Any

from figures import latency, ratio
from harness.transitions import History, watched
from latency import free_semaphore
from observing import POD
from rig import Rig, scenario

PATIENCE = 60  # seconds
# The Job controller looks at a Job up to a second after a change of its Pods. After this time it has nothing left to do.
APART_SECONDS = 1.2
IN_LINE = {"sync.konductor.io/semaphore": "q"}
Object = dict[str, Any]


def heard(history: History, wanted: Callable[[str, Object], bool]) -> float:
    """When the watch told of the first such event, by the monotonic clock."""
    first = lambda: next((version for version, what, one in history.events if wanted(what, one)), 0)
    version = history.wait(first, PATIENCE)
    assert version, f"a watch did not tell what was expected within {PATIENCE} s"
    return history.heard[version]


def has_condition(one: Object, name: str) -> bool:
    return any(condition["type"] == name and condition["status"] == "True" for condition in one.get("status", {}).get("conditions", []))


class Line:
    """Jobs that wait for the only permit of semaphore q, and Jobs without a label."""

    def __init__(self, rig: Rig, ns: str, watches: contextlib.ExitStack) -> None:
        self.api, self.ns, self.count = rig.world.api, ns, 0
        self.jobs, self.pods, self.permits = (watches.enter_context(watched(rig.world, ns, plural)) for plural in ("jobs", "pods", "permits"))
        self.running = self.create(IN_LINE)
        self.pod(self.running)

    def create(self, labels: dict[str, str]) -> str:
        """The name of a new Job. It is suspended."""
        self.count += 1
        name = f"job-{self.count}"
        self.api.create(self.ns, "jobs", {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": name, "labels": labels},
                                          "spec": {"suspend": True, "backoffLimit": 0, "template": {"spec": POD}}})
        return name

    def create_two(self) -> tuple[str, str]:
        """One without a label, and one that waits for the permit. Both controllers know them, and are at rest."""
        by_hand, following = self.create({}), self.create(IN_LINE)
        for name in (by_hand, following):
            heard(self.jobs, lambda _, one, name=name: one["metadata"]["name"] == name and has_condition(one, "Suspended"))
        heard(self.permits, lambda _, one: one["spec"]["holder"] == f"job/{following}" and one.get("status", {}).get("phase") == "Pending")
        time.sleep(APART_SECONDS)
        return by_hand, following

    def pod(self, job: str) -> tuple[str, float]:
        """The name of its Pod, and when the watch told of it."""
        mine = lambda what, one: what == "ADDED" and one["metadata"]["labels"]["batch.kubernetes.io/job-name"] == job
        at = heard(self.pods, mine)
        return next(one["metadata"]["name"] for _, what, one in self.pods.events if mine(what, one)), at

    def resume(self, job: str) -> float:
        """The milliseconds from `suspend: false` until it has its Pod."""
        began = time.monotonic()
        self.api.patch(self.ns, "jobs", job, {"spec": {"suspend": False}})
        return 1000 * (self.pod(job)[1] - began)

    def hand_over(self, following: str) -> tuple[float, float, float]:
        """The Pod of the running Job ends. The milliseconds until the Job controller calls this Job complete, until its permit is
        free, and until the next Job has its Pod."""
        ending, pod = self.running, self.pod(self.running)[0]
        began = time.monotonic()
        self.api.end_pod(self.ns, pod)
        started = self.pod(following)[1]
        complete = heard(self.jobs, lambda _, one: one["metadata"]["name"] == ending and has_condition(one, "Complete"))
        free = heard(self.permits, lambda what, one: what == "DELETED" and one["spec"]["holder"] == f"job/{ending}")
        self.running = following
        return 1000 * (complete - began), 1000 * (free - began), 1000 * (started - began)


@scenario(cluster="own")
def jobs(rig: Rig, blocks: int = 4, rounds: int = 5) -> None:
    """One Job after the other gets the only permit; in turns with Jobs that are resumed by hand."""
    floor, since_free, since_end = ([[] for _ in range(blocks)] for _ in range(3))
    complete = []
    with rig.operator(), rig.world.operator("jobs", log_name="jobs.log"), contextlib.ExitStack() as watches:
        line = Line(rig, free_semaphore(rig, permits=1), watches)
        for block, _ in itertools.product(range(blocks), range(rounds)):
            by_hand, following = line.create_two()
            floor[block].append(line.resume(by_hand))
            completed, free, started = line.hand_over(following)
            complete.append(completed)
            since_free[block].append(started - free)
            since_end[block].append(started)
    # No row of its own: the plot shows all ratios on one scale, and most of this time is the Job controller's.
    times = ratio("jobs", "", since_end, floor).value
    note = f"{times:.0f} × the floor; the Job controller completes the Job after {statistics.median(complete):.0f} ms"
    for name, samples, said in (("jobs: floor, suspend: false by hand", floor, ""),
                                ("jobs: from the free permit to the next Job's Pod", since_free, ""),
                                ("jobs: from the end of a Pod to the next Job's Pod", since_end, note)):
        rig.add(*latency("jobs", name, [*itertools.chain(*rig.keep(name, samples))], said))
    rig.add(ratio("jobs", "jobs: from the free permit / floor", since_free, floor))
