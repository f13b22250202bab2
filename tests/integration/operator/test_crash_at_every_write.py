"""The operator dies, or its connection, at each of its writes in turn: the world comes to the same end all the same.

Operators with just that plugin, each behind a fault proxy of its own, in lanes that run side by side: one alone, which is
started again, or two, of which the standby takes over.
What is promised is judged by every transition of the claims, as a watch tells them, and not only by looks.
"""
import contextlib

import fault_proxy
import pytest
from harness.crashes import STANDBY_WAYS, WAYS, Lane, side_by_side
from harness.kinds import BOOKSHELF, SEMAPHORE, held, phase, semaphore
from harness.pods import pod, pod_exists


class ElectionLane(Lane):
    """Of the writes, only those of the lock are counted."""

    COUNTS = ("--count-leases",)

    def counts(self, path):
        return fault_proxy.LEASES.match(path)


def judge(lane, primitive, order):
    """No transition breaks a promise, and each was served once, in the right order."""
    claims, tokens = {}, {}
    for version, kind, claim in lane.history.of(primitive):
        name, status = claim["metadata"]["name"], claim.get("status", {})
        before = claims.get(name)
        if kind == "DELETED":
            del claims[name]
            continue
        claims[name] = claim
        if before is not None and phase(before) not in ("", "Pending"):
            moved = (phase(before), phase(claim)) in (("Granted", "Granted"), ("Granted", "Expired"), ("Expired", "Expired"), ("Denied", "Denied"))
            assert moved, f"{name} went from {phase(before)} to {phase(claim)}"
        if phase(claim) == "Granted":
            assert tokens.setdefault(name, status["token"]) == status["token"], f"{name} was granted twice"
        limit = [limit for since, limit in lane.limits if since <= version][-1:] or [0]
        units = held(claims.values())
        assert units <= limit[0], f"{units} units held of {limit[0]} at resourceVersion {version}"
    served = [name.removeprefix(primitive + "-") for name in sorted(tokens, key=tokens.get)]
    assert served == order, f"served {served} by their tokens, not {order}"


def semaphore_run(lane, name):
    """Two grants in one record, weights, a raised limit, one that does not wait, releases."""
    def ask(claim, units, **spec):
        lane.ask(name, claim, permits=units, requestedAt=f"2026-01-01T00:00:00.{'abcdef'.index(claim):06d}Z", **spec)

    for claim, units in (("a", 1), ("b", 1), ("c", 2), ("d", 1)):
        ask(claim, units)
    lane.limit(lane.api.create(lane.ns, "semaphores", semaphore(name, 2)))
    lane.until_phase(name, "ab", "Granted")
    ask("f", 2, wait=False)
    lane.until_phase(name, "f", "Denied")
    lane.release(name, "ab")
    lane.until_phase(name, "c", "Granted")
    lane.limit(lane.api.patch(lane.ns, "semaphores", name, {"spec": {"permits": 3}}))
    lane.until_phase(name, "d", "Granted")
    ask("e", 2)
    lane.release(name, "c")
    lane.until_phase(name, "e", "Granted")
    lane.until_shown(name, inUse=3, available=0, waiting=0)
    lane.release(name, "def")
    lane.until_shown(name, inUse=0, available=3, waiting=0)
    lane.until_gone(name, 6)
    judge(lane, name, list("abcde"))


def takeover_run(lane, name, meanwhile=lambda: None):
    """A short one, as each of its runs costs a takeover: marks, two grants in one record, a release, a grant after it."""
    for claim, units in (("a", 1), ("b", 1), ("c", 2)):
        lane.ask(name, claim, permits=units, requestedAt=f"2026-01-01T00:00:00.{'abc'.index(claim):06d}Z")
    lane.limit(lane.api.create(lane.ns, "semaphores", semaphore(name, 2)))
    lane.until_phase(name, "ab", "Granted")
    meanwhile()
    lane.release(name, "ab")
    lane.until_phase(name, "c", "Granted")
    lane.release(name, "c")
    lane.until_shown(name, inUse=0, available=2, waiting=0)
    lane.until_gone(name, 3)
    judge(lane, name, list("abc"))


def bookshelf_run(lane, name):
    """The first holder says nothing more and expires; only then the second has its turn."""
    pod_exists(lane.world, lane.ns)
    reader = lane.api.create(lane.ns, "pods", pod(name))["metadata"]
    lane.limit(lane.api.create(lane.ns, "bookshelves", BOOKSHELF.primitive(name)))
    # Of a Pod: else its time would run while it waits, too, and be over before it is granted where that goes slowly.
    lane.ask(name, "a", ttl="1s", pod={"name": reader["name"], "uid": reader["uid"]})
    lane.until_phase(name, "a", "Granted")
    lane.ask(name, "b")
    lane.until_phase(name, "a", "Expired")
    lane.until_phase(name, "b", "Granted")
    lane.until_shown(name, readers=0, writers=1, waiting=0)
    lane.release(name, "ab")
    lane.until_shown(name, readers=0, writers=0, waiting=0)
    lane.until_gone(name, 2)
    judge(lane, name, list("ab"))


@pytest.mark.waits
def test_the_end_is_the_same_wherever_the_operator_or_its_connection_dies(world):
    side_by_side(world, (SEMAPHORE, "semaphore.so", semaphore_run, "semaphore", WAYS),
                 (BOOKSHELF, "bookshelf.so", bookshelf_run, "bookshelf", WAYS))


@pytest.mark.long
@pytest.mark.waits
def test_a_standby_takes_over_wherever_the_leader_dies(world):
    side_by_side(world, (SEMAPHORE, "semaphore.so", takeover_run, "standby", STANDBY_WAYS, True))


@pytest.mark.waits
def test_a_standby_takes_over_wherever_a_write_of_the_election_is_lost(world, ns):
    """The leader's renewal; and besides the write by which the next one takes the lock."""
    with contextlib.closing(ElectionLane(world, ns, SEMAPHORE, "semaphore.so", "election", True)) as lane:
        for way, kill in STANDBY_WAYS:
            for writes in ((1,), (1, 2)):
                lane.arm(way, writes, kill)
                takeover_run(lane, f"{way}-{len(writes)}".replace("_", "-"), lambda: lane.until("the fault has come", lambda: lane.hit))
