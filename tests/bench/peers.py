"""Konductor beside Kueue, Argo Workflows, Redis and etcd, on one cluster: docs/reference/benchmarks.md."""
from __future__ import annotations

import peer_jobs
import peer_locks
import peer_pods
import peer_tenants
import peer_workflows
from base import Failure
from frameworks.programs import folder_of
from peer_line import Sizes
from rig import Rig, scenario


def build_peers() -> None:
    for name in ("kueue", "argo"):
        folder_of(name)  # builds them now, and not beside a measurement


@scenario(cluster="own", by_default=False)
def peers(rig: Rig) -> None:
    if not peer_locks.has_redis():
        raise Failure("the scenario peers needs redis-server and redis-cli. Install Debian's package redis-server.")
    build_peers()
    sizes = Sizes(handoffs=2, short=6, waiting=rig.claims) if rig.claims else Sizes(handoffs=7)
    peer_locks.compare(rig)
    peer_jobs.compare(rig, sizes)
    peer_workflows.compare(rig, sizes, meanwhile=lambda: peer_locks.cut_all_off(rig))


@scenario(cluster="own", by_default=False)
def gated_peers(rig: Rig) -> None:
    build_peers()
    peer_pods.compare(rig, Sizes(handoffs=2, short=6, waiting=rig.claims) if rig.claims else Sizes(handoffs=7, short=24, waiting=200))


@scenario(cluster="own", by_default=False, needs_driver=False)
def tenant_peers(rig: Rig) -> None:
    folder_of("kueue")  # builds it now, and not beside a measurement
    peer_tenants.compare(rig, rig.claims or 300)
