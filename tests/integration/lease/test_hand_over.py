"""A holder hands its place over, to a claim that is named or to whoever is next, and who may ask for that."""
import json
import subprocess
from typing import Any

import pytest
from harness.client import end_of, kondctl
from harness.credentials import allow, user
from harness.world import Operator, World, wait_for

pytestmark = pytest.mark.main

LEASE = {"apiVersion": "sync.konductor.io/v1", "kind": "Lease", "metadata": {"name": "l"}, "spec": {"ttl": "1h", "gracePeriod": "1s"}}


def requests(world: World, ns: str) -> dict[str, dict[str, Any]]:
    """Of those that are not over, by their holders."""
    return {one["spec"]["holder"]: one for one in world.api.list(ns, "leaserequests")
            if one.get("status", {}).get("phase") in ("Pending", "Granted", "Revoking")}


def phase_of(world: World, ns: str, holder: str) -> str:
    return requests(world, ns).get(holder, {}).get("status", {}).get("phase", "")


def holds(world: World, ns: str, holder: str) -> subprocess.Popen:
    """A worker that holds the lease, or waits for it: its claim is there, and an operator has answered."""
    worker = world.start_kondctl("lease", "hold", "l", "-n", ns, "--wait", "--holder", holder)
    wait_for(f"{holder} has asked", lambda: phase_of(world, ns, holder))
    return worker


def test_the_next_holder_is_who_was_named_or_who_is_next(world: World, operator: Operator, ns: str) -> None:
    world.api.create(ns, "leases", LEASE)
    workers = {name: holds(world, ns, name) for name in ("a", "b", "c", "d")}
    try:
        claims = {name: one["metadata"]["name"] for name, one in requests(world, ns).items()}
        said = kondctl(world, ns, "lease", "transfer", "l", "--to", "c").stdout
        assert said == f"asked a (claim {claims['a']}) to hand lease {ns}/l over to c (claim {claims['c']})\n", said
        code, _, err = end_of(workers["a"], 60)
        told = f"kondctl: lease {ns}/l asks this holder to leave: a hand-over to c (claim {claims['c']}) was requested"
        assert code == 125 and told in err, f"{code}: {err}"
        wait_for("c holds it", lambda: phase_of(world, ns, "c") == "Granted")
        assert phase_of(world, ns, "b") == "Pending", "it is older, and was not named"
        asked = json.loads(kondctl(world, ns, "lease", "step-down", "l", "--holder", "c", "-o", "json").stdout)
        assert asked["claim"] == claims["c"] and asked["holder"] == "c" and asked["successor"] == "*", asked
        assert end_of(workers["c"], 60)[0] == 125
        wait_for("b holds it", lambda: phase_of(world, ns, "b") == "Granted")
        assert phase_of(world, ns, "d") == "Pending"
    finally:
        for worker in workers.values():
            worker.kill()


def test_what_can_not_be_handed_over_is_said(world: World, operator: Operator, ns: str) -> None:
    world.api.create(ns, "leases", LEASE)
    for words in (("step-down", "l"), ("transfer", "l", "--to", "b")):
        assert "nobody holds lease" in kondctl(world, ns, "lease", *words, expect=4).stderr
    workers = [holds(world, ns, name) for name in ("a", "b")]
    try:
        for to, code, words in (("a", 2, "holds lease"), ("nobody", 4, "waiting claims: "), ("", 2, "--to must not be empty")):
            said = kondctl(world, ns, "lease", "transfer", "l", "--to", to, expect=code).stderr
            assert words in said, said
        assert "is Pending" in kondctl(world, ns, "lease", "step-down", "l", "--holder", "b", expect=4).stderr, "it only waits"
        assert phase_of(world, ns, "a") == "Granted"
    finally:
        for worker in workers:
            worker.kill()


def test_holders_of_two_namespaces_with_one_name_are_not_mixed_up(world: World, operator: Operator, ns: str) -> None:
    with world.namespace() as other:
        world.api.create(ns, "leases", {**LEASE, "spec": {**LEASE["spec"], "allowedNamespaces": {"from": "All"}}})
        workers = [holds(world, ns, name) for name in ("a", "b")]
        try:
            workers.append(world.start_kondctl("lease", "hold", f"{ns}/l", "-n", other, "--wait", "--holder", "b"))
            wait_for("b of the other namespace has asked", lambda: phase_of(world, other, "b"))
            claims = [f"{place}/{requests(world, place)['b']['metadata']['name']}" for place in (ns, other)]
            said = kondctl(world, ns, "lease", "transfer", "l", "--to", "b", expect=2).stderr
            assert all(claim in said for claim in claims), f"{claims}: {said}"
            said = kondctl(world, ns, "lease", "transfer", "l", "--to", f"{other}/b", expect=4).stderr
            assert f"{claims[1]} cannot be the successor" in said, said
            kondctl(world, ns, "lease", "transfer", "l", "--to", f"{ns}/b")
            wait_for("b of the Lease's namespace holds it", lambda: phase_of(world, ns, "b") == "Granted", 60)
            assert phase_of(world, other, "b") == "Pending"
            kondctl(world, ns, "lease", "step-down", "l", "--claim", claims[0])
            wait_for("b of the other namespace holds it", lambda: phase_of(world, other, "b") == "Granted", 60)
            asked = json.loads(kondctl(world, ns, "lease", "step-down", "l", "-o", "json").stdout)
            assert f"{asked['claimNamespace']}/{asked['claim']}" == claims[1], asked
        finally:
            for worker in workers:
                worker.kill()


def test_who_holds_needs_no_list(world: World, operator: Operator, ns: str) -> None:
    world.api.create(ns, "leases", LEASE)
    name = f"worker-{ns}"
    file = user(world, name)
    allow(world, ns, name, {"verb": "get,patch", "resource": "leaserequests.sync.konductor.io"})
    workers = [holds(world, ns, holder) for holder in ("a", "b")]
    try:
        claim = requests(world, ns)["b"]["metadata"]["name"]
        own = ("lease", "transfer", "l", "--holder", "a")
        said = kondctl(world, ns, *own, "--to", "b", expect=5, kubeconfig=file).stderr
        assert "no claim or holder" in said and "list" in said, said
        assert claim in kondctl(world, ns, *own, "--to", claim, kubeconfig=file).stdout
        wait_for("b holds it", lambda: phase_of(world, ns, "b") == "Granted", 60)
    finally:
        for worker in workers:
            worker.kill()
