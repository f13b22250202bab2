"""Work that needs two or three Semaphores, beside work that needs only the scarcest one. The controllers are far from the API server."""
from __future__ import annotations

import contextlib
import dataclasses
import time
from pathlib import Path

from distance import DELAY_SECONDS, DistantProxy
from figures import RATIO, Figure
from gated import QUIET, WRITTEN
from harness.gated_pods import pods_account
from harness.jobs import job, policies
from harness.kinds import semaphore
from harness.transitions import watched
from harness.world import create_all, load_kubeconfig, wait_for
from observing import POD
from peer_line import first_heard, name_of
from pod_flow import OURS, PATIENCE, WORK, Limits, pod_flow, until_quiet, waiting_pod
from rig import Rig, scenario

SCENARIO = "several-locks"
PODS, JOBS = 40, 40
SCARCE, SCARCE_PERMITS, OTHER_PERMITS = "db", 5, 10
JOBS_DELAY_SECONDS = 0.1  # each way
SLOWEST = 2.5             # a row is stopped after so many times its ideal duration

# The Semaphores of each row, and whether they have a key for each Pod. Locks are acquired in the order of their names.
ROWS = (
    {"api": False, SCARCE: False},
    {SCARCE: False, "web": False},
    {"api": True, SCARCE: False},
    {SCARCE: False, "web": True},
    {"api": True, "cache": False, SCARCE: False},
    {"api": False, SCARCE: False, "web": True},
    {SCARCE: False, "mail": True, "web": False},
)


@dataclasses.dataclass(frozen=True)
class Row:
    name: str
    starts_a_second: float
    requests_for_each: float
    note: str


def through(proxy: DistantProxy, kubeconfig: Path) -> Path:
    """A copy of the kubeconfig that has the proxy as its server."""
    copy = kubeconfig.with_name(f"{kubeconfig.name}-distant")
    copy.write_text(kubeconfig.read_text().replace(load_kubeconfig(kubeconfig)["server"], proxy.url))
    return copy


def create_semaphores(rig: Rig, semaphores: dict[str, bool]) -> str:
    """Returns their new namespace."""
    ns = rig.namespace()
    for name, has_keys in semaphores.items():
        per_key = {"perKey": {"permits": 1}} if has_keys else {}
        rig.world.api.create(ns, "semaphores", semaphore(name, SCARCE_PERMITS if name == SCARCE else OTHER_PERMITS, **per_key))
    return ns


def measure_row(rig: Rig, ns: str, semaphores: dict[str, bool], count: int) -> Row:
    pods = [waiting_pod(f"w{number:04}", f"tenant-{number}", semaphores) for number in range(count)]
    with pod_flow(rig.world, ns, Limits(SCARCE_PERMITS, 1)) as flow:
        before = rig.requests(*WRITTEN)
        rate = flow.starts_a_second(pods, timeout=SLOWEST * WORK * count / SCARCE_PERMITS)
        until_quiet(rig, 0.5, *WRITTEN)
        requests = rig.requests(*WRITTEN) - before - flow.own_requests()
    started = len(flow.starts())
    name = " + ".join(f"{one} with keys" if has_keys else one for one, has_keys in semaphores.items())
    return Row(name, rate, requests / started, f"{count} Pods" if started == count else f"stopped after {started} of {count} Pods")


def compare_pods(rig: Rig, count: int) -> None:
    rows = (*ROWS, {SCARCE: False})  # the reference is last, so that the cost of new connections does not improve the ratios
    namespaces = [create_semaphores(rig, semaphores) for semaphores in rows]
    time.sleep(1.1)  # a claim that is not newer than its Semaphore, in whole seconds, costs a write more
    *several, alone = (measure_row(rig, ns, semaphores, count) for ns, semaphores in zip(namespaces, rows, strict=True))
    for row in (alone, *several):
        rig.add(Figure(SCENARIO, f"{row.name}: starts", row.starts_a_second, "/s", 2, note=row.note),
                Figure(SCENARIO, f"{row.name}: requests for each start", row.requests_for_each))
        if row is not alone:
            rig.add(Figure(SCENARIO, f"starts: {row.name} / {alone.name}", row.starts_a_second / alone.starts_a_second, RATIO, 2, 0.8, at_least=True))


def seconds_to_start_jobs(rig: Rig, proxy: DistantProxy, names: tuple[str, ...], count: int) -> float:
    """The Jobs wait for Semaphores without permits. The time begins when the limits are raised so that all Jobs fit."""
    api, ns = rig.world.api, rig.namespace()
    proxy.delay = 0  # the preparation is not measured
    create_all(rig.world, ns, "semaphores", [semaphore(name, 0) for name in names])
    needs = {OURS + "for": ", ".join(f"semaphore/{name}" for name in names)}
    with watched(rig.world, ns, "jobs") as jobs:
        create_all(rig.world, ns, "jobs", [job(f"w{number:04}", {OURS + "wait": "true"}, needs, template={"spec": POD}) for number in range(count)])
        wait_for("all Jobs say why they wait",
                 lambda: len(first_heard(jobs, name_of, lambda one: OURS + "waiting" in one["metadata"]["annotations"])) == count, PATIENCE, 0.25)
        until_quiet(rig, QUIET, "jobs", *WRITTEN)

        def starts() -> dict[str, float]:
            return first_heard(jobs, name_of, lambda one: not one["spec"]["suspend"])
        proxy.delay = JOBS_DELAY_SECONDS
        began = time.monotonic()
        for name in reversed(names):
            api.patch(ns, "semaphores", name, {"spec": {"permits": count}})
        wait_for(lambda: f"all {count} Jobs have started; only {len(starts())} did", lambda: len(starts()) == count, PATIENCE, 0.25)
        return max(starts().values()) - began


def compare_jobs(rig: Rig, proxy: DistantProxy, count: int) -> None:
    two, one = (seconds_to_start_jobs(rig, proxy, names, count) for names in (("a", "b"), ("a",)))
    rig.add(Figure(SCENARIO, f"{count} Jobs that all fit: two Semaphores / one", two / one, RATIO, 2, 4,
                   note=f"{two:.1f} and {one:.1f} s, {JOBS_DELAY_SECONDS * 1000:g} ms away"))


@scenario(cluster="own", needs_driver=False)
def several_locks(rig: Rig, pods: int = PODS, jobs: int = JOBS) -> None:
    """The rows run one after the other, because they would compete for the processor, and the API server counts requests only in total."""
    world = rig.world
    with contextlib.closing(DistantProxy(world.api.host.port, DELAY_SECONDS)) as proxy:
        distant = through(proxy, world.kubeconfig)
        with world.operator(kubeconfig=distant):
            with pods_account(world) as account, world.operator("pods", kubeconfig=through(proxy, account), log_name="pods.log"):
                compare_pods(rig, rig.claims or pods)
            with policies(world), world.operator("jobs", kubeconfig=distant, log_name="jobs.log"):
                compare_jobs(rig, proxy, jobs)
