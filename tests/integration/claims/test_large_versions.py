"""Fencing tokens on a cluster whose resourceVersions have 19 digits, and grow by only 1 for each write."""
import json

import pytest
from harness.checks import condition
from harness.kinds import (
    LEASE,
    ONCE,
    POOL,
    RATE_LIMIT,
    RW_LOCK,
    SEMAPHORE,
    permit,
    phase,
)
from harness.primitive import Primitive
from harness.transitions import watched
from harness.world import World, create_all, wait_for

BATCH = 40
ROOM_FOR_A_BATCH = [(SEMAPHORE, {"permits": BATCH}), (POOL, {"items": [f"i{n}" for n in range(BATCH)]}), (RW_LOCK, {}),
                    (ONCE, {"parallel": BATCH}), (RATE_LIMIT, {"burst": 1000}), (LEASE, {})]


@pytest.fixture(scope="module")
def large():
    world = World()
    try:
        yield world.up("--store", "large-versions")
    finally:
        world.down()


def tokens_in(history, uid):
    """The token of each claim that the object with this UID has granted."""
    granted = (claim for _, _, claim in list(history.events) if phase(claim) == "Granted")
    return {claim["metadata"]["name"]: claim["status"]["token"] for claim in granted if claim["status"]["primitiveUID"] == uid}


def grant_many(q, prefix, count):
    """Returns their tokens. It lists the claims, because a busy API server ends a watch that falls behind."""
    create_all(q.world, q.ns, "permits", [permit(f"{prefix}-{n}", q.name) for n in range(count)])
    ours = lambda: [claim for claim in q.claims() if claim["metadata"]["name"].startswith(prefix) and phase(claim) == "Granted"]
    granted = wait_for("all are granted", lambda: len(now := ours()) == count and now, 300, every=3)
    return sorted(claim["status"]["token"] for claim in granted)


@pytest.mark.long
def test_2000_grants_come_and_their_tokens_grow(large):
    with large.namespace() as ns, large.operator():
        q = Primitive(large, ns, SEMAPHORE).create(permits=2000)
        tokens = [token for wave in range(8) for token in grant_many(q, f"w{wave}", 250)]
        assert tokens == sorted(set(tokens)) and tokens[0] > 2**62


@pytest.mark.long
@pytest.mark.parametrize(("kind", "spec"), ROOM_FOR_A_BATCH, ids=[kind.word for kind, _ in ROOM_FOR_A_BATCH])
def test_tokens_grow_if_the_object_is_created_again_during_a_batch(large, kind, spec):
    with large.namespace() as ns, watched(large, ns, kind.claim_plural) as history:
        q = Primitive(large, ns, kind).create(**spec)
        old_uid = q.get()["metadata"]["uid"]
        for n in range(BATCH):
            q.ask(f"c{n}", **{"once": {"key": f"k{n}"}, "rwlock": {"mode": "Read"}}.get(kind.word, {}))
        with large.operator("--kube-api-qps=10", "--kube-api-burst=1"):
            assert history.wait(lambda: tokens_in(history, old_uid), 120)
        ledger = q.get()["status"]["ledger"]
        large.api.delete(ns, kind.plural, "q")
        new_uid = q.create(**spec).get()["metadata"]["uid"]
        published = tokens_in(history, old_uid)
        assert kind == LEASE or len(published) < len(ledger["pending"]), "the whole batch is published"
        q.release(*published)
        with large.operator():
            expected = 1 if kind == LEASE else BATCH
            granted = lambda: len(tokens_in(history, new_uid)) + len(tokens_in(history, old_uid)) * (kind != LEASE)
            wait_for("the others are granted", lambda: granted() == expected, 120)
        assert min(tokens_in(history, new_uid).values()) > ledger["lastToken"] > 2**62


@pytest.mark.long
def test_the_upgrade_recovers_an_object_that_0_4_0_left_stuck(large):
    """0.4.0 has recorded the token 2**62, could not read that ledger again, and so has not published the grant."""
    with large.namespace() as ns:
        q = Primitive(large, ns, SEMAPHORE).create(permits=1000)
        q.ask("stuck")
        stuck = large.api.get(ns, "permits", "stuck")["metadata"]
        grant = {"claim": f"{ns}/stuck", "rv": stuck["resourceVersion"], "token": 2**62, "uid": stuck["uid"], "units": 1}
        ledger = {"lastToken": 2**62, "pending": [grant], "seen": q.get()["metadata"]["resourceVersion"]}
        large.api.patch(ns, "semaphores", "q", {"status": {"ledger": ledger, "notReady": "LedgerUnreadable"}}, "status")
        q.ask("later")
        with large.operator():
            assert 2**62 <= q.until("stuck", "Granted")["token"] < q.until("later", "Granted")["token"]
            wait_for("it is ready", lambda: condition(large, ns, "semaphores", "q", "Ready")["status"] == "True")


def test_the_last_tokens_are_exact_and_then_a_condition_says_that_none_is_left(world, operator, ns):
    last = 2**63 - 1001
    q = Primitive(world, ns, SEMAPHORE).create(permits=2)
    q.shows(phase="Ready")
    world.api.patch(ns, "semaphores", "q", {"status": {"ledger": {"lastToken": last}}}, "status")
    for verb in ("acquire", "renew", "release"):
        printed = json.loads(q.kondctl(verb, "--holder=ann", "-o", "json").stdout)
        assert (printed["token"], printed["tokenString"]) == (last + 1, str(last + 1)), verb
        if verb == "acquire":
            for shown in (world.kubectl("get", "permits", "-n", ns, "-o", "wide"), q.kondctl("status"), q.kondctl("status", "-o", "yaml"),
                          world.kubectl("get", "permits", "-n", ns, "-o", "jsonpath={.items[0].status.token}")):
                assert str(last + 1) in shown.stdout, shown.args
    operator.says(f'"tokenString":"{last + 1}"')
    q.shows(notReady="TokensExhausted")
    assert "TokensExhausted" in q.kondctl("status").stdout
    assert condition(world, ns, "semaphores", "q", "Stalled")["status"] == "True"
