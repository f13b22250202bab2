"""Many gated Pods that are created at once: how many start in a second, and how many run at the same time."""
from __future__ import annotations

import collections
import contextlib
import dataclasses
import time
from collections.abc import Iterator

from base import Failure
from gated import small_pod
from harness.transitions import History, watched
from harness.world import World, create_all, wait_for
from peer_line import (
    FOR_EVER,
    Kubelet,
    Object,
    first_heard,
    has_no_gate,
    has_succeeded,
    name_of,
)
from rig import Rig

OURS = "sync.konductor.io/"
TENANT = "example.com/tenant"  # a label, by which the benchmark checks the limit of each tenant
WORK = 1.0                     # seconds that a Pod runs
PATIENCE = 120                 # seconds


@dataclasses.dataclass(frozen=True)
class Limits:
    in_all: int
    per_tenant: int

    def __str__(self) -> str:
        return f"{self.in_all} in all and {self.per_tenant} of one tenant"


def tenant_pod(name: str, tenant: str) -> Object:
    return {**small_pod(name), "metadata": {"name": name, "labels": {TENANT: tenant}}}


def waiting_pod(name: str, tenant: str, semaphores: dict[str, bool]) -> Object:
    """A Pod that needs all these Semaphores. The value says whether the Pod uses its tenant as the key."""
    pod = tenant_pod(name, tenant)
    items = (f"semaphore/{one},key={tenant}" if has_keys else f"semaphore/{one}" for one, has_keys in semaphores.items())
    pod["metadata"]["annotations"] = {OURS + "for": ", ".join(items)}
    pod["spec"]["schedulingGates"] = [{"name": OURS + "wait"}]
    return pod


def until_quiet(rig: Rig, seconds: float, *plurals: str) -> None:
    """Waits until no object of these types was written for so many seconds."""
    def is_quiet() -> bool:
        before = rig.writes(*plurals)
        time.sleep(seconds)
        return rig.writes(*plurals) == before
    wait_for("the controllers have stopped writing", is_quiet, PATIENCE)


class Flow:
    def __init__(self, world: World, ns: str, history: History) -> None:
        self.world, self.ns, self.history = world, ns, history

    def starts(self) -> dict[str, float]:
        return first_heard(self.history, name_of, has_no_gate)

    def own_requests(self) -> int:
        """The benchmark has created each Pod, and has written each later phase."""
        return len({(name_of(pod), pod["status"]["phase"]) for _, _, pod in list(self.history.events)})

    def most_at_once(self) -> Limits:
        """A Pod counts from the removal of its gate until its success, in the order in which the API server stored the changes."""
        running: dict[str, str] = {}
        in_all = per_tenant = 0
        for _, _, pod in list(self.history.events):
            if has_succeeded(pod):
                running.pop(name_of(pod), None)
            elif has_no_gate(pod):
                running[name_of(pod)] = pod["metadata"]["labels"][TENANT]
                in_all, per_tenant = max(in_all, len(running)), max(per_tenant, *collections.Counter(running.values()).values())
        return Limits(in_all, per_tenant)

    def starts_a_second(self, pods: list[Object], timeout: float, finish: bool = True) -> float:
        """From the first creation until the last Pod has succeeded, or without `finish` until it has started. After `timeout` the starts so far count."""
        kubelet = Kubelet(self.world, self.ns, self.history, WORK)
        kubelet.may_end = FOR_EVER if finish else 0
        kubelet.start()
        began = time.monotonic()
        try:
            create_all(self.world, self.ns, "pods", pods)
            while len(done := first_heard(self.history, name_of, has_succeeded if finish else has_no_gate)) < len(pods):
                if self.history.error or not kubelet.is_alive():
                    raise Failure(f"in namespace {self.ns}: {self.history.error or 'the script that plays the kubelet has failed'}")
                if (seconds := time.monotonic() - began) > timeout:
                    if not self.starts():
                        raise Failure(f"no Pod in namespace {self.ns} has started within {timeout:.0f} s")
                    return len(self.starts()) / seconds
                time.sleep(0.25)
            return len(pods) / (max(done.values()) - began)
        finally:
            kubelet.is_over = True
            kubelet.join()


@contextlib.contextmanager
def pod_flow(world: World, ns: str, limits: Limits) -> Iterator[Flow]:
    """Fails if more Pods have run at once than `limits` allow, because the figures would then mean nothing."""
    with watched(world, ns, "pods") as history:
        flow = Flow(world, ns, history)
        yield flow
    most = flow.most_at_once()
    if most.in_all > limits.in_all or most.per_tenant > limits.per_tenant:
        raise Failure(f"too many Pods ran at once in namespace {ns}: {most}, but the limits are {limits}")
