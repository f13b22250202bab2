"""The same Jobs behind a quota of Kueue, and behind a Semaphore with `konductor jobs`."""
from __future__ import annotations

import contextlib
import dataclasses
import statistics
import time
from collections.abc import Callable, Iterator

from figures import Figure
from frameworks import on_host
from harness.jobs import FOR_JOB, LABEL
from harness.kinds import semaphore
from harness.usage import cpu_seconds, pss_mb
from harness.world import BUILD, World
from observing import POD
from peer_line import Contender, Handoffs, Object, Sizes, line
from rig import Rig

# A negative qps turns the client's rate limit off. StrictFIFO tries the first Job again and again; the default waits for a second.
TUNED = {"clientConnection": {"qps": -1, "burst": 1000},
         "controller": {"groupKindConcurrency": {"Job.batch": 16, "Workload.kueue.x-k8s.io": 16}}}


def jobs_with(labels: dict[str, str], record: str, limit: Callable[[str, int], None]) -> Contender:
    def manifest(name: str) -> Object:
        return {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": name, "labels": labels},
                "spec": {"suspend": True, "backoffLimit": 0, "template": {"spec": POD}}}
    return Contender("jobs", record, FOR_JOB, lambda job: on_host.has_condition(job, "Complete"), manifest, limit)


def create_semaphore(world: World, ns: str, permits: int) -> None:
    world.api.create(ns, "semaphores", semaphore("q", permits))
    time.sleep(1.1)  # a claim that is not newer than its Semaphore, in whole seconds, costs a write more


@contextlib.contextmanager
def konductor(world: World, *flags: str) -> Iterator[list[int]]:
    """The PIDs of the operator and of `konductor jobs`. Their admission policies are installed."""
    printed = world.run(str(BUILD / "bin/konductor"), "manifests", "--jobs", "role", "--plugin-dir", str(world.plugins), *flags).stdout
    world.kubectl("apply", "--server-side", "-f", "-", input=printed)
    with world.operator() as operator, world.operator("jobs", *flags, log_name="jobs.log") as starter:
        yield [operator.process.pid, starter.process.pid]


def erase(rig: Rig) -> None:
    """Takes what a contender has left out of etcd, while it does not run. Nobody would remove the finalizers."""
    for kind in ("pods", "kueue.x-k8s.io/workloads", "sync.konductor.io/permits", "jobs", "argoproj.io/workflows", "events"):
        rig.world.run("etcdctl", "del", "--prefix", f"/registry/{kind}/", env=rig.world.etcd_environment())


def handoff_figure(rig: Rig, what: str, handoffs: Handoffs) -> Figure:
    samples = rig.keep(what, [handoffs.from_end_of_pod])[0]
    note = f"n = {len(samples)}, {min(samples):.0f} to {max(samples):.0f}; {statistics.median(handoffs.from_finished):.0f} ms after it has finished"
    return Figure("peers", what, statistics.median(samples), "ms", 0, note=note)


def measure(rig: Rig, name: str, contender: Contender, pids: list[int], sizes: Sizes) -> None:
    def add(what: str, value: float, unit: str) -> None:
        rig.add(Figure("peers", f"{name}: {what}", value, unit))

    add("memory, idle", sum(map(pss_mb, pids)), "MB")
    with line(rig.world, rig.namespace(), contender, 3) as short:
        add(f"{sizes.short} through 3", short.makespan(sizes.short), "s")
    with line(rig.world, rig.namespace(), contender, 1) as few:
        few.fill(sizes.handoffs)
        rig.add(handoff_figure(rig, f"{name}: handoff", few.handoffs(sizes.handoffs)))
    with line(rig.world, rig.namespace(), contender, 1) as many:
        add(f"until {sizes.waiting} wait", many.fill(sizes.waiting), "s")
        began, used = time.monotonic(), sum(map(cpu_seconds, pids))
        rig.add(handoff_figure(rig, f"{name}: handoff, {sizes.waiting} wait", many.handoffs(sizes.handoffs)))
        add("CPU meanwhile", 100 * (sum(map(cpu_seconds, pids)) - used) / (time.monotonic() - began), "% of a core")
        add(f"memory, {sizes.waiting} wait", sum(map(pss_mb, pids)), "MB")


def compare(rig: Rig, sizes: Sizes) -> None:
    """One contender after the other, each alone in the cluster."""
    world = rig.world
    by_kueue = jobs_with({on_host.QUEUE_LABEL: "team"}, "workloads", lambda ns, limit: on_host.quota(world, ns, limit))
    strictly = dataclasses.replace(by_kueue, limit=lambda ns, limit: on_host.quota(world, ns, limit, queueingStrategy="StrictFIFO"))
    for name, contender, settings in (("Kueue", by_kueue, {}), ("Kueue tuned", strictly, TUNED)):
        with on_host.kueue(world, **settings) as controller:
            measure(rig, f"Jobs, {name}", contender, [controller.pid], sizes)
        erase(rig)
    with konductor(world) as pids:
        measure(rig, "Jobs, Konductor", jobs_with({LABEL: "q"}, "permits", lambda ns, limit: create_semaphore(world, ns, limit)), pids, sizes)
    erase(rig)
