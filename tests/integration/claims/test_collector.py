"""The garbage collector deletes a Pod's claim only after the Pod has ended."""
from __future__ import annotations

from typing import Any

import pytest
from harness.jobs import NODE, node_exists
from harness.kinds import BOOKSHELF, LEASE, ONCE, POOL, RW_LOCK, SEMAPHORE, Kind, phase
from harness.pods import collector_knows, pod, pod_exists
from harness.primitive import Primitive
from harness.type_checks import type_warnings
from harness.world import Operator, World, wait_for

Object = dict[str, Any]
COLLECTORS = "system:serviceaccount:kube-system:generic-garbage-collector", "system:kube-controller-manager"


def running_pod(world: World, ns: str, name: str = "worker") -> Object:
    """It terminates until the test ends it."""
    node_exists(world)
    pod_exists(world, ns)
    return world.api.create(ns, "pods", pod(name, nodeName=NODE, terminationGracePeriodSeconds=300))


def owned(kind: Kind, name: str, named: Object, owner: Object | None, blocks: bool = False, **spec: Any) -> Object:
    claim: Object = kind.claim(name, "q", pod={key: named["metadata"][key] for key in ("name", "uid")}, **spec)
    if owner:
        claim["metadata"]["ownerReferences"] = [{"apiVersion": "v1", "kind": owner["kind"], "name": owner["metadata"]["name"],
                                                 "uid": owner["metadata"]["uid"], "blockOwnerDeletion": blocks}]
    return claim


def may_delete(world: World, ns: str, plural: str, name: str, user: str = COLLECTORS[0]) -> bool:
    done = world.kubectl("-n", ns, "delete", plural, name, "--dry-run=server", f"--as={user}", "--as-group=system:masters", check=False)
    assert done.returncode == 0 or "held until its Pod has ended" in done.stderr, done.stderr
    return bool(done.returncode == 0)


@pytest.mark.main
def test_a_pod_that_is_deleted_in_the_foreground_holds_until_it_has_ended(world: World, ns: str, operator: Operator) -> None:
    worker = running_pod(world, ns)
    kinds = SEMAPHORE, LEASE, ONCE, POOL, RW_LOCK, BOOKSHELF
    collector_knows(world, ns, *kinds)
    primitives = [Primitive(world, ns, kind).create() for kind in kinds]
    for one in primitives:
        world.api.create(ns, one.kind.claim_plural, owned(one.kind, "mine", worker, worker, blocks=one.kind is LEASE))
    for one in primitives:
        one.until("mine", "Granted")
        one.ask("next")
        world.api.create(ns, one.kind.claim_plural, owned(one.kind, "waiting", worker, worker))
    # The collector has a watch for each type, and deletes only those dependents that it has seen before the Pod's deletion.
    collector_knows(world, ns, *kinds)
    names = lambda: {claim["metadata"]["name"] for one in primitives for claim in one.claims()}
    world.api.request("DELETE", world.api.path(ns, "pods", "worker"), {"propagationPolicy": "Foreground"})
    wait_for("the collector has deleted the Pod's waiting claims", lambda: "waiting" not in names(), 60)
    for one in primitives:
        phases = {claim["metadata"]["name"]: phase(claim) or "Pending" for claim in one.claims()}
        assert phases == {"mine": "Granted", "next": "Pending"}, one.kind.kind
    world.api.end_pod(ns, "worker", "Failed")
    for one in primitives:
        one.until("next", "Granted")
    finalizers = lambda: [name for one in world.api.list(ns, "pods") for name in one["metadata"].get("finalizers", [])]
    wait_for("the claim with blockOwnerDeletion no longer keeps the Pod", lambda: not finalizers(), 60)
    # As the kubelet does. Without its finalizer, a Pod that still exists keeps the claims that the collector has not deleted yet.
    world.api.request("DELETE", world.api.path(ns, "pods", "worker"), {"gracePeriodSeconds": 0}, expect_ok=False)
    wait_for("no claim of the Pod is left", lambda: names() == {"next"}, 60)


def test_only_claims_that_end_with_their_owner_are_kept_and_never_in_a_deleted_namespace(world: World, ns: str) -> None:
    worker = running_pod(world, ns)
    other = world.api.create(ns, "configmaps", {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "other"}})
    claims = {"held": (worker, {}, "Granted"), "revoking": (worker, {}, "Revoking"), "waiting": (worker, {}, "Pending"),
              "ended": (worker, {}, "Expired"), "kept": (worker, {"lifetime": "UntilReleased"}, "Granted"),
              "of-another": (other, {}, "Granted"), "of-nobody": (None, {}, "Granted")}
    for name, (owner, spec, its_phase) in claims.items():
        world.api.create(ns, "permits", owned(SEMAPHORE, name, worker, owner, **spec))
        world.api.patch(ns, "permits", name, {"status": {"phase": its_phase}}, "status")
    assert {name for name in claims if not may_delete(world, ns, "permits", name)} == {"held", "revoking"}
    assert not may_delete(world, ns, "permits", "held", COLLECTORS[1]) and may_delete(world, ns, "permits", "held", "somebody")

    world.api.patch(ns, "permits", "held", {"metadata": {"finalizers": ["example.com/test"]}})
    try:
        world.api.request("DELETE", world.api.path("", "namespaces", ns))
        wait_for("controllers that share one name may empty the namespace", lambda: may_delete(world, ns, "permits", "held", COLLECTORS[1]))
    finally:
        world.api.patch(ns, "permits", "held", {"metadata": {"finalizers": None}})
    assert not type_warnings(world, "konductor-held-claims.semaphore", "konductor-keys.semaphore")
