"""Gated Pods with a limit for each tenant and a shared limit: by two Semaphores, and by a cohort of Kueue's ClusterQueues."""
from __future__ import annotations

import dataclasses
from collections.abc import Callable

from figures import RATIO, Figure
from frameworks import on_host
from gated import QUIET, WRITTEN
from harness.gated_pods import opening_gates
from harness.kinds import semaphore
from harness.world import World
from peer_jobs import erase
from peer_line import Object
from peer_pods import TUNED_KUEUE
from pod_flow import WORK, Limits, pod_flow, tenant_pod, until_quiet, waiting_pod
from rig import Rig

SCENARIO = "tenant-peers"
TENANTS = [f"tenant-{number}" for number in range(10)]
BURST = 5     # Pods that a tenant creates in a row. If the tenants took turns with single Pods, only the shared limit would bind.
TIMEOUT = 60  # seconds for each row


@dataclasses.dataclass(frozen=True)
class Row:
    name: str
    limits: Limits
    finish: bool  # whether the Pods finish
    target: float


@dataclasses.dataclass(frozen=True)
class Contender:
    name: str
    limit: Callable[[World, str, Limits], None]  # sets the limits in a namespace
    manifest: Callable[[str, str], Object]       # of a Pod with this name and tenant


def create_cohort(world: World, ns: str, limits: Limits) -> None:
    """The ClusterQueues divide the shared limit evenly, and each may borrow up to the limit of a tenant."""
    own = limits.in_all // len(TENANTS)
    for tenant in TENANTS:
        on_host.quota(world, ns, own, queue=tenant, borrowing=limits.per_tenant - own, cohortName=ns, queueingStrategy="StrictFIFO")


def queued_pod(name: str, tenant: str) -> Object:
    pod = tenant_pod(name, tenant)
    pod["metadata"]["labels"][on_host.QUEUE_LABEL] = tenant
    return pod


def create_semaphores(world: World, ns: str, limits: Limits) -> None:
    world.api.create(ns, "semaphores", semaphore("db", limits.in_all))
    world.api.create(ns, "semaphores", semaphore("tenants", len(TENANTS) * limits.per_tenant, perKey={"permits": limits.per_tenant}))


KUEUE = Contender("Kueue, tuned", create_cohort, queued_pod)
KONDUCTOR = Contender("Konductor", create_semaphores, lambda name, tenant: waiting_pod(name, tenant, {"db": False, "tenants": True}))


def measure(rig: Rig, contender: Contender, row: Row, count: int) -> Figure:
    ns = rig.namespace()
    contender.limit(rig.world, ns, row.limits)
    pods = [contender.manifest(f"w{number:04}", TENANTS[number // BURST % len(TENANTS)]) for number in range(count)]
    until_quiet(rig, QUIET, *WRITTEN, "workloads", "clusterqueues", "localqueues")
    with pod_flow(rig.world, ns, row.limits) as flow:
        rate = flow.starts_a_second(pods, TIMEOUT, row.finish)
    note = f"{len(flow.starts())} of {count} Pods started; at most {flow.most_at_once()} at once"
    return Figure(SCENARIO, f"tenants, {contender.name}: {row.name}", rate, "/s", note=note)


def compare(rig: Rig, count: int) -> None:
    """One contender after the other, each alone in the cluster."""
    rows = (Row(f"work of {WORK:g} s", Limits(20, 3), finish=True, target=1),
            Row("all fit at once", Limits(len(TENANTS) * count, count), finish=False, target=2))
    with on_host.kueue(rig.world, **TUNED_KUEUE):
        theirs = [measure(rig, KUEUE, row, count) for row in rows]
    erase(rig)
    with rig.operator(), opening_gates(rig.world):
        ours = [measure(rig, KONDUCTOR, row, count) for row in rows]
    for row, kueue, konductor in zip(rows, theirs, ours, strict=True):
        ratio = konductor.value / kueue.value
        rig.add(kueue, konductor, Figure(SCENARIO, f"tenants, Konductor / Kueue: {row.name}", ratio, RATIO, 2, row.target, at_least=True))
