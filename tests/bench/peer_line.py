"""Jobs, Workflows or Pods that wait for one limit, whoever keeps it. A script plays the kubelet."""
from __future__ import annotations

import contextlib
import dataclasses
import itertools
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from harness.transitions import History, watched
from harness.world import World, wait_for

Object = dict[str, Any]
PATIENCE = 600     # seconds
WORK = 0.5         # seconds that a Pod runs
QUIET = 1.5        # seconds without a change, after which the controllers count as at rest
RESTLESS = 12      # seconds for which a contender that never comes to rest may settle
FOR_EVER = 10**9   # as a number of Pods


@dataclasses.dataclass(frozen=True)
class Contender:
    plural: str                           # of what waits
    record: str                           # the plural of what the contender writes for each that waits
    pod_label: str | None                 # has the name of the Pod's Job or Workflow; None: the limit is on single Pods
    is_finished: Callable[[Object], bool]
    manifest: Callable[[str], Object]     # of one with this name
    limit: Callable[[str, int], None]     # lets so many run in this namespace


@dataclasses.dataclass(frozen=True)
class Sizes:
    handoffs: int
    short: int = 50
    waiting: int = 500


@dataclasses.dataclass(frozen=True)
class Handoffs:
    """The milliseconds until the next has its Pod."""
    from_end_of_pod: list[float]
    from_finished: list[float]  # can be negative: Argo frees its semaphore before it writes that the Workflow has finished


def first_heard(history: History, name_of: Callable[[Object], str], wanted: Callable[[Object], bool] = bool) -> dict[str, float]:
    """For each name, when the watch first showed a wanted object. The earliest comes first."""
    heard: dict[str, float] = {}
    for version, _, one in list(history.events):
        if name_of(one) not in heard and wanted(one):
            heard[name_of(one)] = history.heard[version]
    return heard


def name_of(one: Object) -> str:
    return one["metadata"]["name"]


def has_no_gate(pod: Object) -> bool:
    return not pod["spec"].get("schedulingGates")


def has_succeeded(pod: Object) -> bool:
    return pod["status"]["phase"] == "Succeeded"


class Kubelet(threading.Thread):
    """Says that each Pod without a gate runs, and `work` seconds later that it has succeeded. Only the first `may_end` Pods end."""

    def __init__(self, world: World, ns: str, pods: History, work: float = WORK) -> None:
        super().__init__(daemon=True)
        self.api, self.ns, self.pods, self.work = world.api, ns, pods, work
        self.may_end, self.is_over, self.most_at_once = 0, False, 0

    def run(self) -> None:
        running: list[tuple[float, str]] = []
        started: set[str] = set()
        read = ended = 0
        while not self.is_over:
            for _, _, one in self.pods.events[read:]:
                read += 1
                if has_no_gate(one) and name_of(one) not in started:
                    started.add(name_of(one))
                    running.append((time.monotonic() + self.work, name_of(one)))
                    self.most_at_once = max(self.most_at_once, len(running))
                    self.api.end_pod(self.ns, name_of(one), "Running")
            while running and ended < self.may_end and running[0][0] <= time.monotonic():
                self.api.end_pod(self.ns, running.pop(0)[1])
                ended += 1
            with self.pods.changed:
                if read == len(self.pods.events):
                    self.pods.changed.wait(0.02 if running else 0.5)


class Line:
    def __init__(self, world: World, ns: str, contender: Contender, watches: contextlib.ExitStack) -> None:
        self.api, self.ns, self.contender = world.api, ns, contender
        histories = {plural: watches.enter_context(watched(world, ns, plural)) for plural in {"pods", contender.plural, contender.record}}
        self.pods, self.objects, self.records = histories["pods"], histories[contender.plural], histories[contender.record]
        self.kubelet = Kubelet(world, ns, self.pods)
        self.numbers = itertools.count()

    def create(self, count: int) -> None:
        for number in itertools.islice(self.numbers, count):
            self.api.create(self.ns, self.contender.plural, self.contender.manifest(f"w{number:04}"))

    def owner_of(self, pod: Object) -> str:
        return pod["metadata"]["labels"][self.contender.pod_label] if self.contender.pod_label else name_of(pod)

    def started(self) -> dict[str, float]:
        return first_heard(self.pods, self.owner_of, has_no_gate)

    def finished(self) -> dict[str, float]:
        return first_heard(self.objects, name_of, self.contender.is_finished)

    def until(self, what: str, condition: Callable[[], Any]) -> None:
        def look() -> Any:
            assert self.kubelet.is_alive(), f"the script that plays the kubelet has failed in namespace {self.ns}"
            assert not (broken := self.pods.error or self.objects.error or self.records.error), f"a watch in namespace {self.ns}: {broken}"
            return condition()
        wait_for(f"{what} in namespace {self.ns}", look, PATIENCE, 0.5)

    def fill(self, waiting: int) -> float:
        """One runs, and the others wait. Returns the seconds from their creation until the last write for them."""
        self.create(1)
        self.until("the first has a Pod", self.started)
        began = time.monotonic()
        self.create(waiting)

        def last_change() -> float:
            return max(history.heard[history.events[-1][0]] for history in (self.objects, self.records))
        self.until("all wait", lambda: len(first_heard(self.records, name_of)) > waiting and time.monotonic() - last_change() > QUIET)
        return last_change() - began

    def fill_restless(self, waiting: int) -> None:
        """As fill(), for Argo: it writes each Workflow that waits for its semaphore again and again."""
        self.create(1)
        self.until("the first has a Pod", self.started)
        self.create(waiting)
        self.until("all wait", lambda: len(first_heard(self.records, name_of, lambda one: "status" in one)) > waiting
                   and len(first_heard(self.objects, name_of, lambda one: "status" in one)) > waiting)
        time.sleep(RESTLESS)

    def until_next_start(self, since: dict[str, float]) -> list[float]:
        """For each that has handed over, the milliseconds from its moment in `since` until the next Pod may start."""
        started = self.started()
        return [1000 * (started[following] - since[ending]) for ending, following in itertools.pairwise(started)]

    def pod_handoffs(self, count: int) -> list[float]:
        """Lets so many Pods end. The milliseconds from each end until the next Pod may start."""
        self.kubelet.may_end = count
        self.until(f"{count} have handed over", lambda: len(self.started()) > count)
        return self.until_next_start(first_heard(self.pods, self.owner_of, has_succeeded))

    def handoffs(self, count: int) -> Handoffs:
        """Call it after fill()."""
        from_end_of_pod = self.pod_handoffs(count)
        self.until(f"{count} have finished", lambda: len(self.finished()) >= count)
        return Handoffs(from_end_of_pod, self.until_next_start(self.finished()))

    def makespan(self, count: int) -> float:
        """The seconds from the creation of the first until the last shows that it has finished."""
        self.kubelet.may_end = FOR_EVER
        began = time.monotonic()
        self.create(count)
        self.until(f"all {count} have finished", lambda: len(self.finished()) == count)
        return max(self.finished().values()) - began


@contextlib.contextmanager
def line(world: World, ns: str, contender: Contender, limit: int) -> Iterator[Line]:
    """Fails if more Pods than `limit` have run at once: figures of a limit that does not hold would mean nothing."""
    contender.limit(ns, limit)
    with contextlib.ExitStack() as watches:
        waiting = Line(world, ns, contender, watches)
        waiting.kubelet.start()
        try:
            yield waiting
        finally:
            waiting.kubelet.is_over = True
            waiting.kubelet.join()
    assert waiting.kubelet.most_at_once <= limit, f"{waiting.kubelet.most_at_once} Pods ran at once in namespace {ns}, with a limit of {limit}"
