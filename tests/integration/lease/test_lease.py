"""Lease and LeaseRequest on a real API server: the specification's example, one holder at a time, preemption, and tokens that go on."""
from __future__ import annotations

import contextlib
import json
import re
from typing import Any

import pytest
from harness.client import kondctl
from harness.command import LOGGING, Command, times
from harness.hold import Hold
from harness.kinds import LEASE, phase, reason
from harness.pods import pod, pod_exists
from harness.world import Operator, World, wait_for

pytestmark = pytest.mark.main

EXAMPLE = """
apiVersion: sync.konductor.io/v1
kind: Lease
metadata:
  name: db-migration
spec:
  ttl: 5m
  priority: 1
status:
  holder: pod-xyz-123
  acquired: "2024-01-15T10:30:00Z"
  phase: Held
"""
Object = dict[str, Any]
ON_TERM = "trap 'echo TERM > $D/heard; exit 0' TERM; "


def lease(name: str, **spec: Any) -> Object:
    return {"apiVersion": "sync.konductor.io/v1", "kind": "Lease", "metadata": {"name": name}, "spec": {"ttl": "5m", **spec}}


def status(world: World, ns: str, name: str = "l") -> Object:
    return world.api.get(ns, "leases", name).get("status", {})


def shows(world: World, ns: str, wanted: str, name: str = "l") -> Object:
    """Waits for the phase."""
    return wait_for(f"it is {wanted}", lambda: (seen := status(world, ns, name)).get("phase") == wanted and seen)


def requests(world: World, ns: str) -> dict[str, str]:
    """Phases by holder, of those that are not denied."""
    return {one["spec"]["holder"]: phase(one) for one in world.api.list(ns, "leaserequests") if phase(one) != "Denied"}


def acquire(world: World, ns: str, holder: str, *flags: str, name: str = "l") -> Object:
    return json.loads(kondctl(world, ns, "lease", "acquire", name, "--holder", holder, "-o", "json", *flags).stdout)


def test_the_specifications_example_applies_again_and_again(world: World, operator: Operator) -> None:
    for flags in ((), ("--server-side",)):
        with world.namespace() as ns:
            for _ in range(2):
                world.kubectl("apply", "-n", ns, *flags, "-f", "-", input=EXAMPLE)
            seen = shows(world, ns, "Available", "db-migration")
            assert "holder" not in seen and "acquired" not in seen, seen
            world.kubectl("wait", "-n", ns, "--for=condition=Ready", "klease/db-migration", "--timeout=20s")


def test_one_holds_and_others_hear_that(world: World, operator: Operator, ns: str) -> None:
    world.api.create(ns, "leases", lease("l"))
    first = acquire(world, ns, "me", "--ttl=5m", "--priority=1")
    seen = wait_for("it is shown whole", lambda: (now := status(world, ns)).get("token") == first["token"] and now)
    request, = world.api.list(ns, "leaserequests")
    assert (seen["phase"], seen["holder"], seen["transitions"]) == ("Held", "me", 0), seen
    assert seen["acquired"] == request["status"]["grantedAt"][:19] + "Z", (seen, request["status"])
    assert "held by me" in kondctl(world, ns, "lease", "acquire", "l", "--holder", "you", expect=3).stderr
    kondctl(world, ns, "lease", "renew", "l", "--holder", "me")
    kondctl(world, ns, "lease", "renew", "l", "--holder", "nobody", expect=4)
    said = kondctl(world, ns, "status", "lease", "l").stdout
    assert "Held" in said and request["metadata"]["name"] in said, said
    kondctl(world, ns, "lease", "release", "l", "--holder", "you", "--as", "x", expect=4)
    assert requests(world, ns)["me"] == "Granted", "nobody releases it for another"
    table = world.kubectl("get", "klease", "-n", ns).stdout.split("\n")
    assert table[0].split() == ["NAME", "HOLDER", "PHASE", "SINCE", "WAITING", "AGE"] and " me " in table[1], table
    kondctl(world, ns, "lease", "release", "l", "--holder", "me")
    assert "holder" not in shows(world, ns, "Available")
    second = acquire(world, ns, "you")
    assert second["token"] > first["token"]
    wait_for("the change is counted", lambda: status(world, ns).get("transitions") == 1)


def test_a_pod_holds_it_once_and_until_it_ends(world: World, operator: Operator, ns: str) -> None:
    world.api.create(ns, "leases", lease("l"))
    pod_exists(world, ns)
    worker = {key: value for key, value in world.api.create(ns, "pods", pod("worker"))["metadata"].items() if key in ("name", "uid")}
    for name, of in (("first", {"pod": worker}), ("second", {"pod": worker}), ("next", {})):
        world.api.create(ns, "leaserequests", LEASE.claim(name, "l", **of))
        wait_for(f"{name} is answered", lambda name=name: requests(world, ns).get(name))
    wait_for("one holds", lambda: requests(world, ns) == {"first": "Granted", "second": "Pending", "next": "Pending"})
    world.api.end_pod(ns, "worker")
    wait_for("the next one holds", lambda: requests(world, ns) == {"first": "Expired", "second": "Expired", "next": "Granted"})


def test_values_that_cannot_be_are_refused(world: World, ns: str) -> None:
    for field, value in (("ttl", "0s"), ("priority", 2**31), ("priority", -2**31 - 1)):
        for plural, body in (("leases", lease("l", **{field: value})), ("leaserequests", LEASE.claim("r", "l", **{field: value}))):
            code, answer = world.api.request("POST", world.api.path(ns, plural), body, expect_ok=False)
            assert code == 422 and f"spec.{field}" in answer["message"], (plural, field, answer)


def never_together(earlier: Command, later: Command) -> None:
    assert times(earlier)[-1] < times(later)[0], f"together for {times(earlier)[-1] - times(later)[0]:.3f} s"


def test_a_higher_priority_preempts_and_never_works_beside_the_other(world: World, operator: Operator, ns: str) -> None:
    world.api.create(ns, "leases", lease("l", preemptionPolicy="PreemptLowerPriority"))
    with Command(world, ns, "l", "--holder", "low", "--priority", "1", kind="lease", script=ON_TERM + LOGGING) as low:
        low.wait_for("times")
        kondctl(world, ns, "lease", "acquire", "l", "--holder", "hasty", "--priority", "9", expect=3)
        with Command(world, ns, "l", "--wait", "--holder", "equal", "--priority", "1", kind="lease", script=LOGGING) as equal:
            wait_for("it waits", lambda: requests(world, ns).get("equal") == "Pending")
            assert requests(world, ns)["low"] == "Granted", "neither who does not wait nor an equal one takes it"
            with Command(world, ns, "l", "--wait", "--holder", "high", "--priority", "2", kind="lease", script=LOGGING) as high:
                said = low.end(125)
                assert low.text("heard") == "TERM\n" and "waits with a higher priority" in said and "is lost" not in said, said
                high.wait_for("times")
                never_together(low, high)
                assert requests(world, ns) == {"high": "Granted", "equal": "Pending"} and equal.text("times") == ""


def test_who_was_asked_to_leave_renews_in_vain(world: World, operator: Operator, ns: str) -> None:
    world.api.create(ns, "leases", lease("l", preemptionPolicy="PreemptLowerPriority", gracePeriod="1h"))
    acquire(world, ns, "low")
    with world.start_kondctl("lease", "acquire", "l", "-n", ns, "--wait", "--priority", "1", "--holder", "high") as high:
        seen = shows(world, ns, "Revoking")
        assert seen["holder"] == "low" and seen["waiting"] == 1, seen
        asked = next(one for one in seen["conditions"] if one["type"] == "Revoking")
        assert asked["status"] == "True" and "low is asked to leave" in asked["message"], asked
        wait_for("both are told", lambda: requests(world, ns) == {"low": "Revoking", "high": "Pending"})
        kondctl(world, ns, "lease", "renew", "l", "--holder", "low", expect=125)
        assert requests(world, ns)["high"] == "Pending", "it still holds"
        kondctl(world, ns, "lease", "release", "l", "--holder", "low")
        assert high.wait(20) == 0, high.stderr.read()
    assert shows(world, ns, "Held")["holder"] == "high"


def test_a_holder_hands_over_to_whom_it_names(world: World, operator: Operator, ns: str) -> None:
    world.api.create(ns, "leases", lease("l"))
    for name, priority in (("old", 0), ("important", 9), ("named", 1)):
        world.api.create(ns, "leaserequests", {
            "apiVersion": "sync.konductor.io/v1", "kind": "LeaseRequest", "metadata": {"name": name},
            "spec": {"lease": "l", "holder": name, "priority": priority}})
        wait_for(f"{name} is answered", lambda name=name: requests(world, ns).get(name))
    wait_for("the first one holds", lambda: requests(world, ns)["old"] == "Granted")
    world.api.patch(ns, "leaserequests", "old", {"spec": {"successor": "named"}})
    wait_for("it is asked to leave", lambda: requests(world, ns)["old"] == "Revoking")
    assert reason(world.api.get(ns, "leaserequests", "old")) == "HandedOver"
    world.api.delete(ns, "leaserequests", "old")
    wait_for("the named one holds", lambda: requests(world, ns) == {"named": "Granted", "important": "Pending"})


class Replica(Hold):
    """`kondctl lease hold` as a sidecar that takes part in an election."""

    def __init__(self, world: World, ns: str, holder: str) -> None:
        self.process = world.start_kondctl("lease", "hold", "l", "-n", ns, "-v", "--wait", "--holder", holder, "--probe-address", "127.0.0.1:0")
        ports = (re.search(r"probes on port (\d+)", line) for line in self.process.stderr)
        self.port = int(next(found for found in ports if found).group(1))

    def leads(self) -> bool:
        with contextlib.suppress(OSError):
            return self.probe()[0] == 200
        return False


def test_replicas_elect_one_leader_that_steps_down_for_the_next(world: World, operator: Operator, ns: str) -> None:
    with contextlib.ExitStack() as running:
        world.api.create(ns, "leases", lease("l", ttl="1m", gracePeriod="2s"))
        replicas = {name: running.enter_context(Replica(world, ns, name)) for name in "abc"}

        def leaders() -> list[str]:
            return [name for name, replica in replicas.items() if replica.leads()]
        first, = wait_for("one leads", leaders)
        wait_for("the others wait", lambda: sorted(requests(world, ns).values()) == ["Granted", "Pending", "Pending"])
        claim = next(one["metadata"]["name"] for one in world.api.list(ns, "leaserequests") if phase(one) == "Granted")
        world.api.patch(ns, "leaserequests", claim, {"spec": {"successor": "*"}})
        seen: list[list[str]] = []
        wait_for("another leads", lambda: seen.append(leaders()) or seen[-1] not in ([], [first]), every=0.02)
        assert all(len(now) <= 1 for now in seen) and seen[-1] != [first], seen
        assert replicas[first].process.wait(20) == 125
        assert sorted(requests(world, ns).values()) == ["Granted", "Pending"]


@pytest.mark.alone
def test_a_lease_that_is_made_again_knows_who_holds_it_and_its_tokens_go_on(world: World, operator: Operator, ns: str) -> None:
    world.api.create(ns, "leases", lease("l"))
    first = acquire(world, ns, "me")
    world.api.delete(ns, "leases", "l")
    wait_for("it is gone", lambda: world.api.list(ns, "leases") == [])
    world.api.create(ns, "leases", lease("l"))
    seen = wait_for("it shows its holder", lambda: (now := status(world, ns)).get("token") == first["token"] and now)
    assert (seen["phase"], seen["holder"]) == ("Held", "me"), seen
    kondctl(world, ns, "lease", "acquire", "l", "--holder", "you", expect=3)
    kondctl(world, ns, "lease", "release", "l", "--holder", "me")
    assert acquire(world, ns, "you", "--wait")["token"] > first["token"]
